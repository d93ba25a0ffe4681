package explorepage

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// chart is a drawing over time. Its paths are in a box of 100 by 100 that the browser stretches, and the positions of
// its ticks are percentages, so it fits any width without a script.
type chart struct {
	Title, Figure  string
	Plots          []plot
	XTicks, YTicks []tick
	// Selects is the meaning of a drag for web/charts.js: moment, range or durations. Link is the view that it opens.
	Selects, Link string
	Grid          grid
}

// grid describes the cells of a chart to web/charts.js.
type grid struct {
	// From and Step are in seconds. Readouts has the text of each step.
	From     int64    `json:"from"`
	Step     int64    `json:"step"`
	Readouts []string `json:"readouts"`
	// Bounds are the durations between the rows of a heatmap, from the top. Counts has the spans by row and step.
	Bounds []string    `json:"bounds,omitempty"`
	Counts [][]float64 `json:"counts,omitempty"`
}

// plot is a series, as a line or as bars.
type plot struct {
	Name, Class, Path string
	points            []explore.Point
	bars              bool
}

// Shape returns the class that draws the path.
func (p plot) Shape() string {
	if p.bars {
		return "bars"
	}
	return "line"
}

type tick struct{ At, Text string }

func newTick(percent float64, text string) tick { return tick{fmt.Sprintf("%.2f%%", percent), text} }

// timeAxis divides a range into the steps of a result, which are aligned to multiples of their length.
type timeAxis struct {
	from, step int64 // seconds
	steps      int
	address    *address
}

func newTimeAxis(c explore.Coverage, step time.Duration, a *address) timeAxis {
	length := int64(step.Seconds())
	from := c.Start.Unix() / length * length
	return timeAxis{from, length, int((c.End.Unix() - from + length - 1) / length), a}
}

// values returns the value of each step; NaN if it has none.
func (x timeAxis) values(points []explore.Point) []float64 {
	values := slices.Repeat([]float64{math.NaN()}, x.steps)
	for _, p := range points {
		if i := int((p.Time.Unix()-x.from)/x.step) - 1; i >= 0 && i < x.steps {
			values[i] = p.Value
		}
	}
	return values
}

// frame returns a chart with only the time axis. It has at most five ticks, at round times of the browser's zone.
func (x timeAxis) frame(title string) *chart {
	c := &chart{Title: title, Grid: grid{From: x.from, Step: x.step}}
	for i := range int64(x.steps) {
		c.Grid.Readouts = append(c.Grid.Readouts, x.address.Clock(time.Unix(x.from+i*x.step, 0)))
	}
	const minute, hour, day = 60, 3600, 86400
	length := x.step * int64(x.steps)
	every, layout := (length/(4*day)+1)*day, "Jan 2"
	for _, round := range []int64{1, 5, 15, 30, minute, 2 * minute, 5 * minute, 15 * minute, 30 * minute, hour,
		3 * hour, 6 * hour, 12 * hour} {
		if round < minute && length <= 3*round {
			every, layout = round, time.TimeOnly
			break
		} else if round >= minute && length < 5*round {
			every, layout = round, "15:04"
			break
		}
	}
	_, offset := x.address.now.Zone()
	for at := every - (x.from+int64(offset))%every; at < length*96/100; at += every {
		text := time.Unix(x.from+at, 0).In(x.address.now.Location()).Format(layout)
		c.XTicks = append(c.XTicks, newTick(100*float64(at)/float64(length), text))
	}
	return c
}

// chart draws series on one scale, which includes 0.
func (x timeAxis) chart(title string, format func(float64) string, plots ...plot) *chart {
	c, low, high := x.frame(title), 0.0, 0.0
	for _, p := range plots {
		for _, point := range p.points {
			low, high = min(low, point.Value), max(high, point.Value)
		}
	}
	low, high = 0-roundUp(-low), roundUp(high) // a bare minus would give -0
	if low == high {
		high = 1
	}
	c.YTicks = []tick{newTick(0, format(high)), newTick(50, format((low+high)/2)), newTick(100, format(low))}
	for _, p := range plots {
		values := x.values(p.points)
		p.Path = x.path(values, low, high, p.bars)
		c.Plots = append(c.Plots, p)
		for i, v := range values {
			if !math.IsNaN(v) {
				c.Grid.Readouts[i] += "\n" + strings.TrimSpace(p.Name+" "+format(v))
			}
		}
	}
	return c
}

// roundUp returns the next value whose half is also round.
func roundUp(v float64) float64 {
	if v <= 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(v)))
	factors := []float64{1, 1.5, 2, 3, 4, 6, 8, 10}
	i, _ := slices.BinarySearch(factors, min(v/unit, 10))
	return factors[i] * unit
}

// path draws values between low and high. A line has gaps where values are missing, and a dot for a lone one.
func (x timeAxis) path(values []float64, low, high float64, bars bool) string {
	var d strings.Builder
	width := 100 / float64(x.steps)
	for i, v := range values {
		left, y := float64(i)*width, 100*(high-v)/(high-low)
		switch {
		case math.IsNaN(v), bars && v == 0:
		case bars:
			fmt.Fprintf(&d, "M%.2f 100V%.1fh%.2fV100z", left+0.1*width, min(y, 98), 0.8*width)
		case i == 0 || math.IsNaN(values[i-1]):
			fmt.Fprintf(&d, "M%.2f %.1fh.01", left+width/2, y)
		default:
			fmt.Fprintf(&d, "L%.2f %.1f", left+width/2, y)
		}
	}
	return d.String()
}

// sparkline returns the path of bars without axes.
func (x timeAxis) sparkline(points []explore.Point) string {
	high := 0.0
	for _, p := range points {
		high = max(high, p.Value)
	}
	return x.path(x.values(points), 0, high, true)
}

// heatmap draws a row for each doubling of the duration; nil without buckets. The shades follow the logarithm of the
// counts, so that a few slow spans remain visible.
func (x timeAxis) heatmap(buckets []explore.Bucket) *chart {
	if len(buckets) == 0 {
		return nil
	}
	const shades, labels = 6, 6
	c, most := x.frame("Distribution of durations"), 1.0
	top := float64(max(buckets[len(buckets)-1].UpTo, 1))
	rowOf := func(b explore.Bucket) int { return int(math.Round(math.Log2(top / float64(max(b.UpTo, 1))))) }
	rows := rowOf(buckets[0]) + 1
	for row := range rows + 1 {
		bound := tracetree.FormatDuration(time.Duration(math.Ldexp(top, -row)))
		if row%(rows/labels+1) == 0 {
			c.YTicks = append(c.YTicks, newTick(100*float64(row)/float64(rows), bound))
		}
		c.Grid.Bounds, c.Grid.Counts = append(c.Grid.Bounds, bound), append(c.Grid.Counts, make([]float64, x.steps))
	}
	for _, b := range buckets {
		for i, n := range x.values(b.Points) {
			if n > 0 {
				c.Grid.Counts[rowOf(b)][i] += n
				most = max(most, c.Grid.Counts[rowOf(b)][i])
			}
		}
	}
	for shade := range shades {
		c.Plots = append(c.Plots, plot{Class: fmt.Sprint("heat heat", shade), bars: true})
	}
	width, height := 100/float64(x.steps), 100/float64(rows)
	for row, counts := range c.Grid.Counts {
		for i, n := range counts {
			if n > 0 {
				p := &c.Plots[int(math.Log1p(n)/math.Log1p(most)*(shades-1))]
				p.Path += fmt.Sprintf("M%.2f %.2fh%.2fv%.2fh%.2fz", (float64(i)+0.04)*width, (float64(row)+0.04)*height,
					0.92*width, 0.92*height, -0.92*width)
			}
		}
	}
	return c
}
