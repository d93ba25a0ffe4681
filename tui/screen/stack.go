package screen

import (
	"slices"

	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/tui/widget"
)

// panel is a box in a stack. It needs least lines to be of use, and has content for want.
type panel struct {
	least, want int
	// rank is its importance: the panels with the lowest ranks get their lines first.
	rank int
	// grows is true if it takes the lines that no panel wants.
	grows bool
	// whole is true if it has no use for a height between least and want.
	whole bool
	draw  func(c widget.Canvas)
}

// drawStack draws panels from top to bottom. The important panels, which have a rank below extra, first get their
// least and then all that they want. The others share what is left in the same way. A panel that does not fit is left
// out, so that the room goes to whatever was cut and not to a further box.
func drawStack(c widget.Canvas, panels ...panel) {
	panels = slices.DeleteFunc(panels, func(p panel) bool { return p.draw == nil })
	order := make([]int, len(panels))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return panels[a].rank - panels[b].rank })
	heights, room := make([]int, len(panels)), c.H
	give := func(i, height int) { heights[i], room = height, room+heights[i]-height }
	for _, isExtra := range []bool{false, true} {
		for _, i := range order {
			if p := &panels[i]; (p.rank >= extra) == isExtra && min(p.least, p.want) <= room {
				give(i, min(p.least, p.want))
			}
		}
		for _, i := range order {
			if heights[i] > 0 && (!panels[i].whole || panels[i].want <= heights[i]+room) {
				give(i, min(panels[i].want, heights[i]+room))
			}
		}
	}
	rest := -1
	for i := range panels {
		if heights[i] > 0 && (rest < 0 || panels[i].grows || !panels[rest].grows) {
			rest = i
		}
	}
	for i, p := range panels {
		if h := heights[i] + ternary(i == rest, room, 0); h > 0 {
			p.draw(c.Top(h))
			c = c.Below(h)
		}
	}
}

// extra is the lowest rank of the panels that only fill spare room.
const extra = 10

// tablePanel returns the panel of a table with a header, which shows at least some of its rows.
func tablePanel(rows, leastRows, rank int, draw func(widget.Canvas)) panel {
	return panel{least: boxEdges + 1 + leastRows, want: boxEdges + 1 + max(rows, 1), rank: rank, draw: draw}
}

// bandsPanel returns the panel of a picture as bands, followed by facts. It is empty for a nil picture.
func (p *picture) bandsPanel(title, remark string, w, rank int, facts ...tracks.Fact) panel {
	if p == nil {
		return panel{}
	}
	h := boxEdges + p.bandsHeight() + len(factLines(p.theme, w-boxSides, facts...))
	return panel{least: h, want: h, rank: rank, draw: func(c widget.Canvas) {
		in := c.Box(title, remark).Inset(1)
		drawLines(in.Below(p.drawBands(in, 1)), factLines(p.theme, in.W, facts...))
	}}
}
