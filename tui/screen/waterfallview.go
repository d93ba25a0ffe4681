package screen

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/widget"
)

const (
	// From detailsBeside columns on, the details of a span are beside the tree, and otherwise below it.
	detailsBeside = 150
	durationWidth = 7
	// The bars get most of the width as soon as the names have leastNames columns.
	leastNames = 36
)

// treeGlyphs are the symbols of the waterfall.
type treeGlyphs struct {
	open, folded string
	bar          [3]string // by tracetree.Cell
}

func treeGlyphsOf(t *widget.Theme) treeGlyphs {
	if t.Glyph.SevenBit {
		return treeGlyphs{"-", "+", [3]string{"", "=", "#"}}
	}
	return treeGlyphs{"▾", "+", [3]string{"", "─", "▆"}}
}

// View draws the tree and the details of the selected span.
func (w *Waterfall) View(c widget.Canvas, _ Env) {
	switch {
	case w.err != nil:
		failure(c, "cannot read the trace", w.err, model.HintOf(w.err))
		return
	case w.trace == nil:
		Notice(c, c.Theme.Strong, "reading trace "+w.ID()+c.Theme.Glyph.More)
		return
	}
	w.headline(c.Top(1).Inset(1))
	if c = c.Below(1); w.trace.Partial {
		c = alert(c, "PARTIAL", "missing: "+w.trace.Missing)
	} else if w.trace.Orphans > 0 {
		c = alert(c, "INCOMPLETE", "the parent of "+count(w.trace.Orphans, "span")+" is not in the trace")
	}
	i := w.selected()
	switch {
	case i < 0:
		Notice(c, c.Theme.Strong, "no span "+ternary(w.onlyPath, "on the critical path ", "")+"matches /"+w.filter.String(),
			"Press Esc to clear the filter.")
	case w.reading:
		w.details.draw(c, &w.trace.Spans[i], true)
	case w.hidden:
		w.tree(c)
	case c.W >= detailsBeside:
		w.tree(c.Sub(0, 0, c.W-c.W/3, c.H))
		w.details.draw(c.Sub(c.W-c.W/3, 0, c.W/3, c.H), &w.trace.Spans[i], false)
	default:
		h := c.H - max(c.H/3, 5)
		w.tree(c.Top(h))
		w.details.draw(c.Below(h), &w.trace.Spans[i], false)
	}
}

func (w *Waterfall) headline(c widget.Canvas) {
	t, tr := c.Theme, w.trace
	st, verdict := t.Good, t.Glyph.Good+" no errors"
	if tr.Errors > 0 {
		st, verdict = t.Bad, t.Glyph.Bad+" "+count(tr.Errors, "error")
	}
	x := c.Text(0, 0, st.With(widget.Bold), verdict) + 2
	facts := tracetree.FormatDuration(tr.Duration) + ", " + count(len(tr.Services), "service")
	if facts += ", " + tr.Start.Local().Format(time.DateTime); c.W >= 116 {
		facts += ", " + tr.ID
	}
	x = c.Text(x, 0, t.Strong, c.Fit(tr.Spans[0].Name, max(c.W-x-len(facts)-2, 20))) + 2
	c.In(x, 0, c.W-x, t.Dim, facts)
}

func (w *Waterfall) tree(c widget.Canvas) {
	t, g := c.Theme, treeGlyphsOf(c.Theme)
	remark := count(len(w.trace.Spans), "span")
	if len(w.rows) < len(w.trace.Spans) {
		remark = humanize.Integer(len(w.rows)) + " of " + remark
	}
	title := ternary(w.onlyPath, "Critical path", "Spans") + ternary(w.window != w.trace.Whole(), ", zoomed", "")
	in := c.Box(title, remark+", "+g.bar[tracetree.Critical]+" critical path")
	names := min(in.W*11/20-durationWidth, max(in.W*2/5-durationWidth, leastNames), 60)
	barX := names + durationWidth + 2
	cells := make([]tracetree.Cell, max(in.W-barX-2, 0))
	in.Text(2, 0, t.Dim, "SPAN")
	in.Right(names-1, 0, durationWidth+1, t.Dim, "DURATION")
	w.axis(in.Sub(barX, 0, len(cells), 1))
	w.list.SetSize(len(w.rows), in.H-1)
	indent := w.indentation(names)
	w.list.Draw(in.Below(1), len(w.rows), func(line widget.Canvas, row int) {
		i := w.rows[row]
		s := &w.trace.Spans[i]
		color := t.Zone(w.colors[s.Service])
		w.name(line.Sub(2, 0, names-3, 1), i, indent, color)
		run, isRun := w.run(i)
		if isRun {
			w.trace.RunTimeline(cells, i, run, w.window)
		} else {
			run = tracetree.Run{Label: s.Label(), Duration: s.Duration, Busy: s.Duration}
			w.trace.Timeline(cells, i, w.folded[i], w.window)
		}
		line.Right(names, 0, durationWidth, ternary(s.OnPath, t.Text, t.Dim), tracetree.FormatDuration(run.Busy))
		for x, cell := range cells {
			line.Text(barX+x, 0, ternary(s.Failed(), widget.Style{FG: t.Bad.FG}, color), g.bar[cell])
		}
		besideBar(line.Sub(barX, 0, len(cells), 1), cells, run.Label)
	})
}

// besideBar draws the statement or the peer of a span on the side of its bar that has more room, or on a bar that
// leaves none.
func besideBar(c widget.Canvas, cells []tracetree.Cell, label string) {
	from := slices.IndexFunc(cells, func(cell tracetree.Cell) bool { return cell != tracetree.Outside })
	if label == "" || from < 0 {
		return
	}
	to := from
	for to < len(cells) && cells[to] != tracetree.Outside {
		to++
	}
	switch left, right := from-1, c.W-to-1; {
	case max(left, right) < min(c.W/4, widget.Width(label)):
		c.Text(from+2, 0, c.Theme.Dim, " "+c.Fit(label, (to-from)*2/3)+" ")
	case left > right:
		c.Right(0, 0, left, c.Theme.Dim, c.Fit(label, left))
	default:
		c.In(to+1, 0, right, c.Theme.Dim, label)
	}
}

// axis labels the start, the end and the quarters of the timeline, as far as they fit.
func (w *Waterfall) axis(c widget.Canvas) {
	parts := 1
	for parts < 4 && c.W/(2*parts) >= 2*durationWidth+2 {
		parts *= 2
	}
	step := float64(w.window.To-w.window.From) / float64(parts)
	for i := range parts {
		at := w.window.From + time.Duration(step*float64(i))
		c.Text(i*c.W/parts, 0, c.Theme.Dim, c.Theme.Glyph.Vertical+tracetree.FormatDuration(at))
	}
	c.Right(0, 0, c.W, c.Theme.Dim, tracetree.FormatDuration(w.window.To)+c.Theme.Glyph.Vertical)
}

// indentation is the space before the names in the tree: step columns for each level but the skipped ones.
type indentation struct{ step, skipped int }

// indentation returns one that leaves room for the names of the deepest spans on the screen.
func (w *Waterfall) indentation(width int) indentation {
	from, to := w.list.Window()
	deepest := 0
	for _, i := range w.rows[from:to] {
		deepest = max(deepest, w.trace.Spans[i].Depth)
	}
	if 2*deepest <= width/3 {
		return indentation{step: 2}
	}
	return indentation{1, max(deepest-width/3, 0)}
}

// name draws the place of a span in the tree, its service if that changes, and what a folded span hides.
func (w *Waterfall) name(c widget.Canvas, i int, indent indentation, color widget.Style) {
	t, g, s := c.Theme, treeGlyphsOf(c.Theme), &w.trace.Spans[i]
	x := 0
	if indent.skipped > 0 {
		x = c.Right(0, 0, len(strconv.Itoa(indent.skipped+c.W)), t.Faint, strconv.Itoa(s.Depth)) + 1
	}
	x += indent.step * max(s.Depth-indent.skipped, 0)
	if run, ok := w.run(i); ok {
		c.Text(x, 0, t.Accent, g.folded)
		if x += 2; w.trace.Spans[s.Parent].Service != s.Service {
			x = c.Text(x, 0, color, c.Fit(s.Service, (c.W-x)/3)+" ")
		}
		c.In(x, 0, c.W-x, t.Dim, run.Text)
		return
	}
	if s.End > i+1 {
		c.Text(x, 0, ternary(w.folded[i], t.Accent, t.Faint), ternary(w.folded[i], g.folded, g.open))
	}
	if x += 2; s.Failed() {
		x = c.Text(x, 0, t.Bad, t.Glyph.Bad) + 1
	}
	below := widget.Span{Style: t.Warn, Text: ternary(w.trace.StartsSkew(i), " (clock)", "")}
	if w.folded[i] {
		below = widget.Span{Style: t.Dim, Text: fmt.Sprintf(" (%d)", s.End-i-1)}
		if s.ErrorsBelow > 0 {
			below = widget.Span{Style: t.Bad, Text: fmt.Sprintf(" (%d, %d%s)", s.End-i-1, s.ErrorsBelow, t.Glyph.Bad)}
		}
	}
	room := c.W - x - widget.Width(below.Text)
	if s.Parent < 0 || w.trace.Spans[s.Parent].Service != s.Service {
		service := c.Fit(s.Service, max(room/3, room-widget.Width(s.Name)-1))
		x, room = c.Text(x, 0, color, service+" "), room-widget.Width(service)-1
	}
	c.Spans(x, 0, widget.Span{Style: t.Text, Text: c.Fit(s.Name, room)}, below)
}
