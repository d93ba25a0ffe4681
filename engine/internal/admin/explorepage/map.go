package explorepage

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	mappedServices = 30
	longestLabel   = 28 // characters
	// These are in pixels. A lane takes calls past a column.
	characterWidth, boxHeight, boxGap, laneHeight, columnGap, mapMargin = 7, 36, 10, 8, 56, 16
)

// drawing is a map in columns, with callers to the left of their callees.
type drawing struct {
	Width, Height int
	Boxes         []*box
	Arrows        []arrow
}

// box is a node or, without a name, a lane.
type box struct {
	explore.Node
	Label                string
	X, Y, Width, Middle  int
	column, height       int
	neighbours           []*box
	isVisited, isOnStack bool
}

type arrow struct {
	Path, Class, Title string
	Width              float64
}

// draw lays a map out in layers. A call that skips columns gets a lane in each, so that it passes behind no box, where
// it would look like a call of that service. The calls to one callee share their lanes.
func draw(m explore.ServiceMap) *drawing {
	d, boxes := &drawing{}, map[string]*box{}
	for _, n := range m.Nodes {
		b := &box{Node: n, Label: n.Name, height: boxHeight + boxGap}
		if name := []rune(n.Name); len(name) > longestLabel {
			b.Label = string(name[:longestLabel/2]) + "…" + string(name[len(name)-longestLabel/2+1:])
		}
		boxes[n.Name], d.Boxes = b, append(d.Boxes, b)
	}
	assignColumns(m, boxes)
	all, lanes, routes := slices.Clone(d.Boxes), map[string]*box{}, make([][]*box, len(m.Calls))
	for i, c := range m.Calls {
		from, to := boxes[c.From], boxes[c.To]
		route, step := []*box{from}, cmp.Compare(to.column, from.column)
		for column := from.column + step; column != to.column; column += step {
			key := fmt.Sprint(column, " ", c.To)
			if lanes[key] == nil {
				lanes[key] = &box{column: column, height: laneHeight}
				all = append(all, lanes[key])
			}
			route = append(route, lanes[key])
		}
		routes[i] = append(route, to)
		for j, b := range routes[i][1:] {
			b.neighbours, route[j].neighbours = append(b.neighbours, route[j]), append(route[j].neighbours, b)
		}
	}
	d.place(all)
	for i, c := range m.Calls {
		a := arrow{Path: path(routes[i]), Width: 1 + math.Round(math.Log10(float64(c.Calls)))/3,
			Title: fmt.Sprintf("%s → %s: %s, %d failed, median %s", c.From, c.To, humanize.Count(c.Calls, "sampled call"),
				c.Failed, tracetree.FormatDuration(c.Median))}
		if c.Failed*20 >= c.Calls {
			a.Class = "fails"
		} else if boxes[c.From].Role != "" && boxes[c.To].Role != "" {
			a.Class = "waits"
		}
		d.Arrows = append(d.Arrows, a)
	}
	return d
}

// assignColumns puts each node to the right of its callers, except for the calls that close a cycle.
func assignColumns(m explore.ServiceMap, boxes map[string]*box) {
	var finished []*box
	forward := map[*box][]*box{}
	var visit func(*box)
	visit = func(b *box) {
		if b.isVisited {
			return
		}
		b.isVisited, b.isOnStack = true, true
		for _, c := range m.Calls {
			if to := boxes[c.To]; c.From == b.Name && !to.isOnStack {
				forward[b] = append(forward[b], to)
				visit(to)
			}
		}
		b.isOnStack, finished = false, append(finished, b)
	}
	for _, branch := range m.Tree(true) {
		visit(boxes[branch.Name])
	}
	for _, b := range slices.Backward(finished) {
		for _, to := range forward[b] {
			to.column = max(to.column, b.column+1)
		}
	}
}

// place sorts each column by the mean height of the neighbours a few times, which removes most crossings.
func (d *drawing) place(all []*box) {
	columns, heights := map[int][]*box{}, map[int]int{}
	for _, b := range all {
		columns[b.column] = append(columns[b.column], b)
		heights[b.column] += b.height
		d.Height = max(d.Height, heights[b.column]+2*mapMargin)
	}
	pull := func(b *box) (y int) {
		for _, n := range b.neighbours {
			y += n.Y
		}
		return y / max(len(b.neighbours), 1)
	}
	for range 8 {
		x := mapMargin
		for i := range len(columns) {
			slices.SortStableFunc(columns[i], func(a, b *box) int { return cmp.Compare(pull(a), pull(b)) })
			width, y := 0, (d.Height-heights[i])/2
			for _, b := range columns[i] {
				width = max(width, characterWidth*(max(len([]rune(b.Label)), 8)+2))
			}
			for _, b := range columns[i] {
				b.X, b.Y, b.Width, b.Middle = x, y+b.height/2, width, width/2
				y += b.height
			}
			x += width + columnGap
		}
		d.Width = x - columnGap + mapMargin
	}
}

// path leads from the side of the first box through the lanes to the side of the last.
func path(route []*box) (text string) {
	for i, to := range route[1:] {
		from, command := route[i], "L"
		start, end := from.X+from.Width, to.X
		if to.column < from.column {
			start, end = from.X, to.X+to.Width
		}
		if i == 0 {
			command = "M"
		}
		middle := (start + end) / 2
		text += fmt.Sprintf("%s%d %dC%d %d %d %d %d %d", command, start, from.Y, middle, from.Y, middle, to.Y, end, to.Y)
	}
	return text
}
