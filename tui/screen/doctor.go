package screen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Doctor lists findings, the most severe first, and explains the selected one.
type Doctor struct{ table }

// Show sets the data to draw.
func (d *Doctor) Show(s *viewmodel.Scene, _ *viewmodel.Feed) { d.scene = s; d.collect() }

// SetFilter filters the findings.
func (d *Doctor) SetFilter(f viewmodel.Filter) { d.filter = f; d.collect() }

func (d *Doctor) findings() []viewmodel.Finding {
	if d.scene == nil || d.scene.Poll == nil {
		return nil
	}
	return d.scene.Poll.Findings
}

func (d *Doctor) collect() {
	all := d.findings()
	d.update(len(all), func(i int) string { return all[i].Rule + " " + all[i].Ring + " " + all[i].Subject }, func(i int) bool {
		f := &all[i]
		return d.filter.Match(viewmodel.Field{Name: "rule", Value: f.Rule}, viewmodel.Field{Name: "ring", Value: f.Ring},
			viewmodel.Field{Name: "id", Value: f.Subject}, viewmodel.Field{Name: "state", Value: string(f.Severity)}, viewmodel.Field{Value: f.Cause})
	}, func(a, b int) int { return all[b].Severity.Rank() - all[a].Severity.Rank() })
}

// HandleKey moves the cursor and copies the fix.
func (d *Doctor) HandleKey(key string) (Action, bool) {
	if d.list.HandleKey(key) {
		return nil, true
	}
	i := d.selected()
	if i < 0 {
		return nil, false
	}
	f := &d.findings()[i]
	switch {
	case key == "y":
		return Copy{What: "finding " + f.Rule, Text: jsonText(f)}, true
	case key == "Y" && f.Fix == "":
		return Notify{Text: "this finding has no command"}, true
	case key == "Y":
		return Copy{What: "command", Text: f.Fix}, true
	case key == "enter" && f.Ring == "":
		return Notify{Text: "this finding concerns the cluster, not a ring"}, true
	case key == "enter" && slices.ContainsFunc(d.scene.Snap.Components, func(c model.Component) bool {
		return c.Name == f.Ring
	}):
		return Notify{Text: f.Ring + " is not a ring"}, true
	case key == "enter":
		return Open{Screen: "ring", Ring: f.Ring, ID: f.Subject}, true
	}
	return nil, false
}

// Hints returns the keys of this screen.
func (d *Doctor) Hints() []Hint {
	return []Hint{{"enter", "open ring"}, {"Y", "copy command"}, {"r", "refresh"}, {"/", "filter"}}
}

// View draws the findings.
func (d *Doctor) View(c widget.Canvas, env Env) {
	if d.scene == nil || d.scene.Poll == nil {
		Notice(c, c.Theme.Strong, "Examining the cluster…", "The rules are applied to the views of all members.")
		return
	}
	p := d.scene.Poll
	if p.Err != "" && len(p.Views) == 0 {
		Notice(c, c.Theme.Bad, "No member could be reached", p.Err, "Press r to retry.")
		return
	}
	y := drawHeadline(c.Inset(1), &d.scene.Headline)
	d.summary(c.Below(y).Inset(1), p, env)
	body := c.Below(y + 1)
	if len(d.rows) == 0 {
		in := body.Box("Findings", "")
		if len(p.Findings) > 0 {
			d.noMatch(in, "finding")
		} else {
			Notice(in, c.Theme.Good, c.Theme.Glyph.Good+" no findings", "All rules were applied to "+count(len(p.Views), "view")+".")
		}
		return
	}
	h := min(len(d.rows)+2, max(body.H/2, 4))
	d.findingTable(body.Top(h))
	d.explain(body.Below(h))
}

// summary draws a line that counts the findings.
func (d *Doctor) summary(c widget.Canvas, p *viewmodel.Poll, env Env) {
	bySeverity := map[model.Verdict]int{}
	for i := range p.Findings {
		bySeverity[p.Findings[i].Severity]++
	}
	text := fmt.Sprintf("%d critical, %s", bySeverity[model.Critical], count(bySeverity[model.Warning], "warning"))
	if n := bySeverity[model.OK] + bySeverity[model.Unknown]; n > 0 {
		text += ", " + count(n, "remark")
	}
	x := c.Text(2, 0, c.Theme.Text, text)
	c.In(x+1, 0, c.W-x-1, c.Theme.Dim, fmt.Sprintf("in %s, %s ago", count(len(p.Views), "view"), since(env.Now, p.At)))
}

func (d *Doctor) findingTable(c widget.Canvas) {
	in := c.Box("Findings", count(len(d.rows), "finding")).Inset(1)
	all, ruleW := d.findings(), 12
	for _, i := range d.rows {
		ruleW = min(max(ruleW, widget.Width(all[i].Rule)), 28)
	}
	d.list.Draw(in, len(d.rows), func(line widget.Canvas, i int) {
		f := &all[d.rows[i]]
		sym, st := verdict(c.Theme, f.Severity)
		x := line.In(2, 0, 10, st, sym+" "+string(f.Severity))
		x = line.In(x+2, 0, ruleW, c.Theme.Strong, f.Rule)
		subject, w := strings.TrimSpace(f.Ring+" "+f.Subject), min(28, max(line.W/4, line.W-x-18))
		if widget.Width(subject) > w && f.Subject != "" { // the box below names the ring
			subject = f.Subject
		}
		x = line.In(x+2, 0, w, c.Theme.Dim, subject)
		line.In(x+2, 0, line.W-x-2, c.Theme.Text, f.Cause)
	})
}

func (d *Doctor) explain(c widget.Canvas) {
	f := &d.findings()[d.selected()]
	in := c.Box(f.Rule, f.Ring).Inset(1)
	y := 0
	paragraph := func(st widget.Style, bullet, text string) {
		for i, l := range widget.Wrap(text, in.W-2) {
			if i == 0 {
				in.Text(0, y, in.Theme.Accent, bullet)
			}
			in.Text(2, y, st, l)
			y++
		}
	}
	paragraph(in.Theme.Strong, "", f.Cause)
	if f.Action != "" { // before the evidence, which may be longer than the screen
		paragraph(in.Theme.Text, "", f.Action)
	}
	if f.Fix != "" {
		paragraph(in.Theme.Accent, "$", f.Fix)
	}
	y++
	for _, e := range f.Evidence {
		paragraph(in.Theme.Text, in.Theme.Glyph.Bullet, e)
	}
}
