package screen

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// processList is the table of processes on the overview.
type processList struct {
	table
	ordering
	all []viewmodel.Figures
	// isStale is true if all and the rows do not follow the scene yet. They are built only when the overview needs
	// them, because a large cluster has thousands.
	isStale bool
	// isFocused is true while the keys apply to this table. Otherwise it stays at its top, where the problems are.
	isFocused bool
}

func (p *processList) show(s *viewmodel.Scene) {
	p.scene = s
	p.isStale = true
}

func (p *processList) refresh() {
	if !p.isStale || p.scene == nil {
		return
	}
	p.isStale = false
	p.all = p.all[:0]
	for i := range p.scene.Processes {
		p.all = append(p.all, p.scene.Readings.Of(&p.scene.Processes[i]))
	}
	by := p.fields(Env{}).sortedBy(&p.ordering)
	p.update(len(p.all), func(i int) string { return p.all[i].ID }, p.matches, func(a, b int) int {
		return p.apply(by.compare(&p.all[a], &p.all[b]))
	})
	if !p.isFocused {
		p.list.To(0)
	}
}

func (p *processList) matches(i int) bool {
	type field = viewmodel.Field
	f := &p.all[i]
	return p.filter.Empty() || p.filter.Match(field{Name: "id", Value: f.ID}, field{Name: "zone", Value: f.Zone},
		field{Name: "state", Value: string(f.State)}, field{Name: "ring", Value: f.Ring},
		field{Value: strings.Join(f.Roles, " ")}, field{Value: f.Release})
}

// handleListKey moves, sorts, and opens the selected process in its most important ring.
func (p *processList) handleListKey(key string) (Action, bool) {
	if p.list.HandleKey(key) {
		return nil, true
	}
	if p.handleKey(key, len(p.fields(Env{}).sortable())) {
		p.isStale = true
		p.refresh()
		p.list.To(0)
		return nil, true
	}
	if p.selected() < 0 {
		return nil, false
	}
	selected := &p.all[p.selected()]
	switch key {
	case "enter":
		return openProcess(&selected.ProcessSummary), true
	case "y":
		return Copy{What: selected.ID, Text: jsonText(selected.ProcessStatus)}, true
	}
	return nil, false
}

func openProcess(p *model.ProcessSummary) Action {
	if p.Ring == "" {
		return Notify{Text: p.ID + " is in no ring"}
	}
	return Open{Screen: "instance", Ring: p.Ring, ID: p.ID}
}

// countByState returns a text such as "4 up, 1 down". It counts all processes, whatever the table shows.
func (p *processList) countByState() string {
	counts := map[string]int{}
	for i := range p.all {
		counts[processes.StateName(p.all[i].State)]++
	}
	return states(counts)
}

// notes describes the progress of an upgrade, who has left, and whose figures are missing.
func (p *processList) notes(t *widget.Theme) (notes []widget.Span) {
	var statuses []client.ProcessStatus
	var left []*viewmodel.Figures
	for i := range p.all {
		f := &p.all[i]
		statuses = append(statuses, f.ProcessStatus)
		if f.State == model.ProcessLeft {
			left = append(left, f)
		}
	}
	if upgrade := processes.Upgrade(statuses); upgrade != "" {
		notes = append(notes, widget.Span{Style: t.Info, Text: upgrade})
	}
	if len(left) > 0 {
		last := slices.MaxFunc(left, func(a, b *viewmodel.Figures) int { return a.Since.Compare(b.Since) })
		text := last.ID + " left"
		if !last.Since.IsZero() {
			text += " at " + last.Since.Local().Format("15:04")
		}
		if len(left) > 1 {
			text += ", and " + humanize.Integer(len(left)-1) + " before it"
		}
		notes = append(notes, widget.Span{Style: t.Text, Text: text})
	}
	if r := p.scene.Readings; r != nil && len(r.Unread) > 0 {
		who := ternary(len(r.Unread) == 1, r.Unread[0], humanize.Integer(len(r.Unread))+" processes")
		notes = append(notes, widget.Span{Style: t.Unknown, Text: "no metrics from " + who + "; see --http-port"})
	}
	return notes
}

// drawNotes draws notes in one line, each with a space before and after it.
func drawNotes(c widget.Canvas, notes []widget.Span) {
	x := 0
	for n, note := range notes {
		if n > 0 {
			x = c.Text(x, 0, c.Theme.Dim, c.Theme.Glyph.Separator)
		}
		x = c.Text(x, 0, note.Style, c.Fit(" "+note.Text+" ", max(c.W-x, 0)))
	}
}

// leastProcessTable is the height of a table with one process. With fewer lines, one line stands for the table.
const leastProcessTable = boxEdges + 2

func (p *processList) draw(c widget.Canvas, env Env) {
	t := c.Theme
	if c.H < leastProcessTable {
		counts := widget.Span{Style: t.Text, Text: "Processes: " + p.countByState()}
		drawNotes(c.Top(1), append([]widget.Span{counts}, p.notes(t)...))
		return
	}
	in := c.Box("Processes", p.countByState()).Inset(1)
	drawNotes(c.Sub(2, c.H-1, c.W-4, 1), p.notes(t))
	if len(p.rows) == 0 {
		in.Text(0, 0, t.Dim, "no process matches /"+p.filter.String())
		return
	}
	table := p.fields(env).lay(in.W, &p.ordering, env.Wide)
	if !p.isFocused {
		table = p.fields(env).layPlain(in.W, env.Wide)
	}
	p.list.HidesCursor = !p.isFocused
	table.drawList(in, &p.list, len(p.rows), func(i int) *viewmodel.Figures { return &p.all[p.rows[i]] })
}

// attention orders processes by how much they need it. Those that have left come last.
func attention(f *viewmodel.Figures) int {
	switch {
	case f.State == model.ProcessLeft:
		return -1
	case f.State != model.ProcessUp:
		return 1 + processes.Verdict(f.State).Rank()
	case processes.IsMemoryTight(&f.ProcessStatus), processes.IsDiskTight(&f.ProcessStatus):
		return 1
	}
	return 0
}

func byAttention(a, b *viewmodel.Figures) int {
	return cmp.Or(attention(b)-attention(a), natural(a.ID, b.ID))
}
