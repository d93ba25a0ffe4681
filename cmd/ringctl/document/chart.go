package document

import (
	"math"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// maxChartWidth holds 60 steps, and one more for a range that is not aligned to them.
const maxChartWidth = 61

// timeAxis assigns the steps of a range to the cells of a chart.
type timeAxis struct {
	step         time.Duration
	first, steps int64 // first counts steps from the epoch, to which servers align them
}

func newTimeAxis(c explore.Coverage, step time.Duration) timeAxis {
	a := timeAxis{step: step}
	a.first = a.index(c.Start.Add(1))
	a.steps = a.index(c.End) - a.first + 1
	return a
}

// index returns the number of the step that contains a time. A step includes its end.
func (a timeAxis) index(t time.Time) int64 { return (t.UnixNano() + int64(a.step) - 1) / int64(a.step) }

// chart draws points as bars in one line, from zero to their maximum. A cell for several steps shows the largest value,
// so that no peak is lost, and one without a value is empty.
func (l TraceLayout) chart(points []explore.Point, axis timeAxis) string {
	bars, empty := []rune("▁▂▃▄▅▆▇█"), '·'
	if l.ASCII {
		bars, empty = []rune("_,-~=+*#"), '.'
	}
	low, high := extremes(points)
	low, width := min(low, 0), min(axis.steps, maxChartWidth)
	heights := make([]int, width) // from 1
	for _, p := range points {
		step, height := axis.index(p.Time)-axis.first, 1
		if step < 0 || step >= axis.steps {
			continue
		}
		if p.Value > low { // the lowest bar is only for the lowest value
			share := (p.Value/2 - low/2) / (high/2 - low/2) // halves cannot overflow
			height = 1 + int(math.Ceil(share*float64(len(bars)-1)))
		}
		cell := step * width / axis.steps
		heights[cell] = max(heights[cell], height)
	}
	glyphs := append([]rune{empty}, bars...)
	var line strings.Builder
	for _, height := range heights {
		line.WriteRune(glyphs[height])
	}
	return line.String()
}

func extremes(points []explore.Point) (low, high float64) {
	low, high = math.Inf(1), math.Inf(-1)
	for _, p := range points {
		low, high = min(low, p.Value), max(high, p.Value)
	}
	return low, high
}
