package screen

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/widget"
)

// drawFailures counts and names what is not healthy in the lower edge of a box. The count does not depend on what the
// box shows, so no failure is hidden by a small window, a filter or the scroll position.
func drawFailures(box widget.Canvas, noun string, names []string) {
	if len(names) == 0 {
		return
	}
	t, edge := box.Theme, box.Sub(2, box.H-1, box.W-4, 1)
	x := edge.Text(0, 0, t.Bad, fmt.Sprintf(" %s %s not healthy", t.Glyph.Bad, count(len(names), noun)))
	text := " "
	for n := min(len(names), 8); n > 0; n-- {
		if listed := ": " + humanize.List(names, n) + " "; x+widget.Width(listed) <= edge.W {
			text = listed
			break
		}
	}
	edge.Text(x, 0, t.Text, text)
}

// nextProblem moves the cursor to the next or the previous row with a problem, around the end of the table.
func (t *table) nextProblem(forward bool, hasProblem func(item int) bool) Action {
	for step, n := 1, len(t.rows); step <= n; step++ {
		if at := (t.list.Cursor + ternary(forward, step, n-step)) % n; hasProblem(t.rows[at]) {
			t.list.To(at)
			return nil
		}
	}
	return Notify{Text: ternary(t.filter.Empty(), "no row has a problem", "no row that matches the filter has a problem")}
}

// drawLines draws as many lines as fit, and marks the last one if there are more.
func drawLines(c widget.Canvas, lines []line) {
	for y, l := range lines[:min(len(lines), c.H)] {
		if y == c.H-1 && len(lines) > c.H && len(l) > 0 {
			l = append(slices.Clone(l), widget.Span{Style: c.Theme.Dim, Text: " " + c.Theme.Glyph.More})
		}
		c.Spans(0, y, l...)
	}
}
