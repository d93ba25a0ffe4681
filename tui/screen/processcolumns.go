package screen

import (
	"cmp"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// processColumn describes a column of the table of processes, which is as wide as its longest text.
type processColumn struct {
	column
	// most bounds the width; zero is no bound.
	most    int
	text    func(*viewmodel.Figures) string
	compare func(a, b *viewmodel.Figures) int
	// isTight reports whether a process is near the limit that the column shows. It may be nil.
	isTight func(*viewmodel.Figures) bool
	// style may be nil for plain text.
	style func(*widget.Theme, *viewmodel.Figures) widget.Style
}

// measuredRows is the number of rows whose texts decide the widths. In a longer table, the other rows are cut.
const measuredRows = 200

// fields returns the columns that have a text in some row.
func (p *processList) fields(env Env) (all fields[*viewmodel.Figures]) {
	first := max(p.list.Cursor-measuredRows/2, 0)
	for _, c := range p.columns(env) {
		width := 0
		for n := first; n < min(first+measuredRows, len(p.rows)) && p.rows[n] < len(p.all); n++ {
			f := &p.all[p.rows[n]]
			width = max(width, widget.Width(c.text(f)))
			if c.isTight != nil && c.isTight(f) { // a column that shows a problem is never left out
				c.keep = always
				width = max(width, widget.Width(c.text(f))+1)
			}
		}
		c.wide = width == 0 && c.keep < always
		c.width = max(min(width, cmp.Or(c.most, width)), len(c.title))
		all = append(all, field[*viewmodel.Figures]{column: c.column, compare: c.compare, cell: c.cell})
	}
	return all
}

func (c processColumn) cell(t *widget.Theme, f *viewmodel.Figures) (widget.Style, string) {
	text := c.text(f)
	switch {
	case text == "":
		return t.Faint, "-"
	case f.State == model.ProcessLeft:
		return t.Dim, text
	case c.isTight != nil && c.isTight(f):
		return t.Warn, t.Glyph.Warn + text
	case c.style != nil:
		return c.style(t, f), text
	}
	return t.Text, text
}

func (p *processList) columns(env Env) []processColumn {
	type row = *viewmodel.Figures
	return []processColumn{{
		column: column{title: "PROCESS", keep: always}, most: 32, compare: byAttention,
		text:  func(f row) string { return f.ID },
		style: func(t *widget.Theme, _ row) widget.Style { return t.Strong },
	}, {
		column: column{title: "ZONE", keep: 20}, most: 16,
		text:  func(f row) string { return f.Zone },
		style: func(t *widget.Theme, f row) widget.Style { return t.Zone(max(p.scene.Zone(f.Zone), 0)) },
	}, {
		column: column{title: "ROLES", keep: 10}, most: 24,
		text:  func(f row) string { return processes.Roles(&f.ProcessSummary) },
		style: func(t *widget.Theme, _ row) widget.Style { return t.Dim },
	}, {
		column: column{title: "STATE", keep: always}, style: processStateStyle,
		text: func(f row) string {
			return processes.StateName(f.State) + ternary(f.Since.IsZero(), "", ", "+age(max(env.Now.Sub(f.Since), 0)))
		},
	}, {
		column: column{title: "RELEASE", keep: 60}, most: 14,
		text:    func(f row) string { return f.Release },
		compare: func(a, b row) int { return natural(a.Release, b.Release) },
	}, {
		column: column{title: "AGE", right: true, keep: 50},
		text: func(f row) string {
			return ternary(f.HasMetrics && !f.Started.IsZero(), age(max(env.Now.Sub(f.Started), 0)), "")
		},
		compare: func(a, b row) int { return b.Started.Compare(a.Started) },
	}, {
		column:  column{title: "CPU", right: true, keep: 30},
		text:    func(f row) string { return ternary(f.HasCPU, strconv.FormatFloat(f.CPU, 'f', 2, 64), "") },
		compare: func(a, b row) int { return cmp.Compare(b.CPU, a.CPU) },
	}, {
		column:  column{title: "MEMORY", right: true, keep: 55},
		text:    func(f row) string { return processes.Memory(&f.ProcessStatus) },
		isTight: func(f row) bool { return processes.IsMemoryTight(&f.ProcessStatus) },
		compare: func(a, b row) int { return cmp.Compare(b.MemoryBytes, a.MemoryBytes) },
	}, {
		column:  column{title: "DISK", right: true, keep: 25},
		text:    func(f row) string { return processes.Disk(&f.ProcessStatus) },
		isTight: func(f row) bool { return processes.IsDiskTight(&f.ProcessStatus) },
		compare: func(a, b row) int {
			return cmp.Compare(processes.DiskShare(&b.ProcessStatus), processes.DiskShare(&a.ProcessStatus))
		},
	}, {
		column:  column{title: "OWNS", right: true, keep: 70},
		text:    func(f row) string { return ternary(f.Ownership > 0, humanize.WholePercent(f.Ownership), "") },
		compare: func(a, b row) int { return cmp.Compare(b.Ownership, a.Ownership) },
	}}
}

// processStateStyle draws the steps of a start or a stop as transitions, and not as failures.
func processStateStyle(t *widget.Theme, f *viewmodel.Figures) widget.Style {
	switch f.State {
	case model.ProcessState(model.Starting), model.ProcessState(model.CatchesUp), model.ProcessState(model.Stopping):
		return t.Info
	default:
		_, st := verdict(t, processes.Verdict(f.State))
		return st
	}
}
