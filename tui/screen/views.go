package screen

import (
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Views shows whether all members see the same rings, and the differences.
type Views struct{ table }

// Show sets the data to draw.
func (v *Views) Show(s *viewmodel.Scene, _ *viewmodel.Feed) { v.scene = s; v.collect() }

// SetFilter filters the differences.
func (v *Views) SetFilter(f viewmodel.Filter) { v.filter = f; v.collect() }

func (v *Views) disputes() []viewmodel.Dispute {
	if v.scene == nil || v.scene.Poll == nil {
		return nil
	}
	return v.scene.Poll.Disputes
}

func (v *Views) collect() {
	all := v.disputes()
	v.update(len(all), func(i int) string {
		return strings.Join([]string{all[i].Key, all[i].Kind, all[i].ID, all[i].Field, all[i].B}, " ")
	}, func(i int) bool {
		d := &all[i]
		return v.filter.Match(viewmodel.Field{Name: "ring", Value: d.Ring}, viewmodel.Field{Name: "id", Value: d.ID},
			viewmodel.Field{Name: "kind", Value: d.Kind}, viewmodel.Field{Value: d.Field}, viewmodel.Field{Value: strings.Join(d.Members, " ")})
	}, nil)
}

// HandleKey moves the cursor and opens the subject of a difference.
func (v *Views) HandleKey(key string) (Action, bool) {
	if v.list.HandleKey(key) {
		return nil, true
	}
	i := v.selected()
	if i < 0 {
		return nil, false
	}
	d := &v.disputes()[i]
	switch {
	case key == "y":
		return Copy{What: "difference", Text: jsonText(d)}, true
	case key == "enter" && d.Kind == "instance":
		return Open{Screen: "instance", Ring: d.Key, ID: d.ID}, true
	case key == "enter" && d.Kind == "partition":
		return Open{Screen: "partition", Ring: d.Key, ID: d.ID}, true
	}
	return nil, key == "enter"
}

// Hints returns the keys of this screen.
func (v *Views) Hints() []Hint {
	return []Hint{{"enter", "open"}, {"r", "refresh"}, {"/", "filter"}, {"y", "copy"}}
}

// View draws which members agree, and the differences.
func (v *Views) View(c widget.Canvas, env Env) {
	if v.scene == nil || v.scene.Poll == nil {
		Notice(c, c.Theme.Strong, "Reading the views of all members…", "Each member returns its complete state, so that the views can be compared.")
		return
	}
	p := v.scene.Poll
	if p.Err != "" && len(p.Views) == 0 {
		Notice(c, c.Theme.Bad, "No member could be reached", p.Err, "Press r to retry.")
		return
	}
	v.headline(c.Top(2).Inset(1), p, env)
	body := c.Below(2)
	h := min(len(p.Agreements)+3+len(islandLines(p)), body.H*2/3)
	v.agreements(body.Top(h), p)
	v.differences(body.Below(h), p)
}

func (v *Views) headline(c widget.Canvas, p *viewmodel.Poll, env Env) {
	t := c.Theme
	sym, st, title := t.Glyph.Good, t.Good, "AGREED"
	text := fmt.Sprintf("all %d members see the same rings", len(p.Views))
	switch n := p.Disagreeing(); {
	case len(p.Islands) > 1:
		sym, st, title = t.Glyph.Bad, t.Bad, "SPLIT"
		text = fmt.Sprintf("%d groups of members do not know each other", len(p.Islands))
	case n > 0:
		sym, st, title = t.Glyph.Warn, t.Warn, "DISAGREE"
		text = fmt.Sprintf("%s, %s", count(n, "ring"), count(len(p.Disputes), "difference"))
	case len(p.Views) == 1:
		sym, st, title, text = t.Glyph.Unknown, t.Unknown, "ONE VIEW", "only one member could be reached"
	}
	x := c.Text(0, 0, st.With(widget.Bold), sym+" "+title)
	c.In(x+2, 0, c.W-x-2, t.Strong, text)
	line := fmt.Sprintf("  read %s ago from %s", since(env.Now, p.At), count(len(p.Views), "member"))
	if p.Failed {
		line += "; no member could be reached since"
	}
	if p.Err != "" {
		line += ": " + p.Err
	}
	c.In(0, 1, c.W, ternary(p.Err != "", t.Warn, t.Dim), line)
}

// islandLines describes groups of members that do not know each other, if there are any.
func islandLines(p *viewmodel.Poll) []string {
	if len(p.Islands) < 2 {
		return nil
	}
	out := make([]string, len(p.Islands))
	for i, members := range p.Islands {
		out[i] = fmt.Sprintf("group %d: %s: %s", i+1, count(len(members), "member"), humanize.List(members, 4))
	}
	return out
}

func (v *Views) agreements(c widget.Canvas, p *viewmodel.Poll) {
	in := c.Box("Agreement", "").Inset(1)
	in.In(0, 0, 22, in.Theme.Dim, "RING")
	in.In(24, 0, in.W-24, in.Theme.Dim, "MEMBERS WITH THE SAME VIEW, LARGEST GROUP FIRST")
	y := 1
	for _, l := range islandLines(p) {
		in.In(0, y, in.W, in.Theme.Bad, l)
		y++
	}
	for i := range p.Agreements {
		a := &p.Agreements[i]
		in.In(0, y, 22, in.Theme.Strong, a.Name)
		drawGroups(in.Sub(24, y, in.W-24, 1), a)
		y++
	}
}

func drawGroups(c widget.Canvas, a *model.Agreement) {
	t := c.Theme
	if a.Agreed() {
		hash := a.Groups[0].Hash
		c.Spans(0, 0, widget.Span{Style: t.Good, Text: t.Glyph.Good + " "},
			widget.Span{Style: t.Text, Text: "all " + count(len(a.Groups[0].Members), "member")},
			widget.Span{Style: t.Faint, Text: "  " + hash[:min(len(hash), 8)]})
		return
	}
	x := 0
	for i, g := range a.Groups {
		st := ternary(i == 0, t.Text, t.Warn)
		x = c.Spans(x, 0, widget.Span{Style: st.With(widget.Bold), Text: string(rune('A'+i%26)) + " "},
			widget.Span{Style: st, Text: fmt.Sprintf("%d: %s", len(g.Members), humanize.List(g.Members, 2))}) + 3
	}
	if len(a.Missing) > 0 {
		c.Spans(x, 0, widget.Span{Style: t.Bad, Text: fmt.Sprintf("%s missing on %d: %s", t.Glyph.Bad, len(a.Missing), humanize.List(a.Missing, 2))})
	}
}

// disputeFields returns the columns of the table of differences.
func disputeFields() fields[*viewmodel.Dispute] {
	type row = *viewmodel.Dispute
	return fields[row]{{
		column: column{title: "RING", width: 11, grow: true, keep: 40},
		cell:   func(t *widget.Theme, d row) (widget.Style, string) { return t.Dim, d.Ring },
	}, {
		column: column{title: "SUBJECT", width: 20, grow: true, keep: always},
		cell: func(t *widget.Theme, d row) (widget.Style, string) {
			return t.Strong, ternary(d.Kind == "instance", d.ID, strings.TrimSpace(d.Kind+" "+d.ID))
		},
	}, {
		column: column{title: "FIELD", width: 9, keep: 80},
		cell:   func(t *widget.Theme, d row) (widget.Style, string) { return t.Text, d.Field },
	}, {
		column: column{title: "MOST SEE", width: 10, grow: true, keep: 70},
		cell:   func(t *widget.Theme, d row) (widget.Style, string) { return t.Text, d.A },
	}, {
		column: column{title: "MEMBER", width: 12, grow: true, keep: 60},
		cell:   func(t *widget.Theme, d row) (widget.Style, string) { return t.Warn, humanize.List(d.Members, 2) },
	}, {
		column: column{title: "SEES", width: 10, grow: true, keep: always},
		cell:   func(t *widget.Theme, d row) (widget.Style, string) { return t.Warn, d.B },
	}, {
		column: column{title: "BEHIND", width: 6, keep: 30},
		cell: func(t *widget.Theme, d row) (widget.Style, string) {
			return t.Dim, map[string]string{"a": "most", "b": "member"}[d.Behind]
		},
	}}
}

func (v *Views) differences(c widget.Canvas, p *viewmodel.Poll) {
	in := c.Box("Differences", count(len(v.rows), "difference")).Inset(1)
	switch {
	case len(v.rows) > 0:
	case len(p.Disputes) > 0:
		v.noMatch(in, "difference")
		return
	default:
		Notice(in, c.Theme.Good, c.Theme.Glyph.Good+" no differences", "Heartbeats are ignored; small differences are normal.")
		return
	}
	if in.H > 10 {
		v.explain(in.Below(in.H-4), p)
		in = in.Top(in.H - 5)
	}
	disputeFields().layPlain(in.W, true).drawList(in, &v.list, len(v.rows),
		func(i int) *viewmodel.Dispute { return &p.Disputes[v.rows[i]] })
}

// explain describes the selected difference in full.
func (v *Views) explain(c widget.Canvas, p *viewmodel.Poll) {
	d := &p.Disputes[v.selected()]
	t := c.Theme
	c.Rule(0, d.Kind+" "+d.ID)
	majority := 0
	for i := range p.Agreements {
		if a := &p.Agreements[i]; a.Key == d.Key && len(a.Groups) > 0 {
			majority = len(a.Groups[0].Members)
		}
	}
	f := flow{c: c, y: 1}
	f.put(widget.Span{Style: t.Dim, Text: fmt.Sprintf("%s of %s:", d.Field, count(majority, "member"))}, widget.Span{Style: t.Strong, Text: " " + d.A})
	f.put(widget.Span{Style: t.Dim, Text: fmt.Sprintf("of %s:", humanize.List(d.Members, 4))}, widget.Span{Style: t.Warn, Text: " " + d.B})
	switch d.Behind {
	case "a":
		f.put(widget.Span{Style: t.Text, Text: "The majority has the older entry; gossip will update it."})
	case "b":
		f.put(widget.Span{Style: t.Text, Text: "These members have the older entry; gossip has not reached them yet."})
	}
}
