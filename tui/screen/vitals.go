package screen

import (
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// vitalSign is one figure of the vital signs.
type vitalSign struct {
	name  string
	value func(viewmodel.Vitals) float64
	text  func(float64) string
	// isFault is true if any value above zero is bad.
	isFault bool
}

// vitalSigns returns the vital signs of writes and of queries.
func vitalSigns(r *viewmodel.Readings) (writes, queries []vitalSign) {
	type vitals = viewmodel.Vitals
	writes = []vitalSign{
		{name: r.Unit, value: func(v vitals) float64 { return v.Accepted }, text: rateText},
		{name: "refused", value: func(v vitals) float64 { return v.Refused }, text: rateText, isFault: true},
	}
	queries = []vitalSign{
		{name: "queries", value: func(v vitals) float64 { return v.Queries }, text: rateText},
		{name: "p99", value: func(v vitals) float64 { return v.Latency }, text: latencyText},
		{name: "failed", value: func(v vitals) float64 { return v.FailedQueries }, text: rateText, isFault: true},
	}
	return writes, queries
}

func rateText(perSecond float64) string {
	switch {
	case perSecond == 0:
		return "0"
	case perSecond < 10: // further digits would be chance
		return humanize.Rate(max(float64(int(perSecond*10+0.5))/10, 0.1))
	}
	return humanize.Rate(perSecond)
}

func latencyText(seconds float64) string {
	switch {
	case seconds == 0:
		return "-"
	case seconds < 0.9995:
		return humanize.Number(max(float64(int(seconds*1000+0.5)), 1)) + " ms"
	}
	return humanize.Number(seconds) + " s"
}

// current returns the latest value. A fault is red while it lasts, and orange while its graph still shows it.
func (s *vitalSign) current(t *widget.Theme, r *viewmodel.Readings) widget.Span {
	vitals, isKnown := r.Current()
	if !isKnown {
		return widget.Span{Style: t.Unknown, Text: t.Glyph.Unknown}
	}
	latest := s.value(vitals)
	span := widget.Span{Style: t.Text, Text: s.text(latest)}
	for _, v := range r.Vitals {
		if s.isFault && s.value(v) > 0 {
			span.Style = ternary(latest > 0, t.Bad, t.Warn)
		}
	}
	return span
}

// drawGraph fills a line with the last minutes. A column shows the highest value of its time, so no peak is lost.
func (s *vitalSign) drawGraph(c widget.Canvas, r *viewmodel.Readings) {
	if c.W < 1 {
		return
	}
	const resolution = 1e6
	columnAt := func(at time.Time) int { return c.W - 1 - int(r.At.Sub(at)*time.Duration(c.W)/viewmodel.VitalsSpan) }
	columns := make([]int, c.W)
	for _, v := range r.Vitals {
		for x := max(columnAt(v.From), 0); x <= min(columnAt(v.To), c.W-1); x++ {
			columns[x] = max(columns[x], int(s.value(v)*resolution))
		}
	}
	c.Spark(0, 0, c.W, columns, ternary(s.isFault, c.Theme.Bad, c.Theme.Accent))
}

// vitalsHeight is the height of the box with the vital signs.
const vitalsHeight = boxEdges + 3

func hasVitals(r *viewmodel.Readings) bool { return r != nil && len(r.Vitals) > 0 }

// vitalsPanel returns the box with the vital signs; it is empty while they are unknown.
func vitalsPanel(r *viewmodel.Readings, rank int) panel {
	if !hasVitals(r) {
		return panel{}
	}
	return panel{least: vitalsHeight, want: vitalsHeight, rank: rank, draw: func(c widget.Canvas) { drawVitals(c, r) }}
}

// drawVitals draws a box with the writes on the left and the queries on the right, each sign with its graph.
func drawVitals(c widget.Canvas, r *viewmodel.Readings) {
	const (
		nameWidth  = 8
		valueWidth = 8
		between    = 4
	)
	remark := "last " + humanize.Duration(viewmodel.VitalsSpan) + ternary(r.IsPartial, "; partial", "")
	in := c.Box("Requests", remark).Inset(1)
	width := (in.W - between) / 2
	writes, queries := vitalSigns(r)
	for half, signs := range [][]vitalSign{writes, queries} {
		for y := range signs {
			row := in.Sub(half*(width+between), y, width, 1)
			value := signs[y].current(c.Theme, r)
			row.Text(0, 0, c.Theme.Dim, signs[y].name)
			row.Right(nameWidth, 0, valueWidth, value.Style, value.Text)
			signs[y].drawGraph(row.Sub(nameWidth+valueWidth+1, 0, width-nameWidth-valueWidth-1, 1), r)
		}
	}
}

// drawVitalsLine draws the vital signs in one line. The accepted writes and the queries have graphs if these fit.
func drawVitalsLine(c widget.Canvas, r *viewmodel.Readings) {
	const (
		leastGraph = 5
		mostGraph  = 30
	)
	writes, queries := vitalSigns(r)
	note := ternary(r.IsPartial, "partial", "")
	spare := c.W - len(note)
	if note == "" { // the last sign needs no gap after it
		spare += gap
	}
	for _, s := range append(writes, queries...) {
		spare -= len(s.name) + 1 + widget.Width(s.current(c.Theme, r).Text) + gap
	}
	graph := min(spare/2-1, mostGraph)
	x := 0
	for _, signs := range [][]vitalSign{writes, queries} {
		for n := range signs {
			value := signs[n].current(c.Theme, r)
			x = c.Text(x, 0, c.Theme.Dim, signs[n].name)
			x = c.Text(x+1, 0, value.Style, value.Text)
			if n == 0 && graph >= leastGraph {
				signs[n].drawGraph(c.Sub(x+1, 0, graph, 1), r)
				x += 1 + graph
			}
			x += ternary(spare < 0, 1, gap)
		}
	}
	c.Text(x, 0, c.Theme.Unknown, note)
}
