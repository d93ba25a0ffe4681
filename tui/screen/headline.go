package screen

import (
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/widget"
)

// drawHeadline draws the headline of the cluster, and returns the number of its lines.
func drawHeadline(c widget.Canvas, h *model.Headline) int {
	sym, st := verdict(c.Theme, h.Verdict)
	x := c.Text(0, 0, st.With(widget.Bold), sym+" "+string(h.Verdict)) + 2
	lines := h.Lines(c.W - x)
	for y, line := range lines {
		c.In(x, y, c.W-x, c.Theme.Strong, line)
	}
	return max(len(lines), 1)
}
