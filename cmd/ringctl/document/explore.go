package document

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// TraceComparison lists what sets some spans apart, the best first.
func TraceComparison(c *explore.Comparison, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "SELECTED", Right: true}, {Title: "OTHERS", Right: true},
		{Title: "SELECTED-SPANS", Right: true, Wide: true}, {Title: "OTHER-SPANS", Right: true, Wide: true},
		{Title: "SCORE", Right: true, Wide: true}, {Title: "CONDITION"}, {Title: "SAME-SPANS"}}}
	d := &render.Document{Kind: "TraceComparison", Data: c, Table: t}
	for _, row := range c.Differences {
		d.Names = append(d.Names, row.Condition)
		t.Add(shareCell(row.SelectedShare), shareCell(row.OthersShare), row.Spans.Selected, row.Spans.Others,
			math.Round(row.Score), l.fit(row.Condition, 3*maxNameWidth), l.fit(strings.Join(row.Same, ", "), 2*maxNameWidth))
	}
	if len(c.Differences) == 0 && l.ForPeople {
		d.Table = nil
	}
	return d
}

// shareCell formats a share. Only none and all are shown as 0.0% and 100.0%.
func shareCell(share float64) render.Cell {
	cell := render.Cell{Text: humanize.DecimalPercent(100 * share), CSV: plainNumber(share)}
	if share > 0 && share < 0.001 {
		cell.Text = "<0.1%"
	} else if share < 1 && share > 0.999 {
		cell.Text = ">99.9%"
	}
	return cell
}

// ComparisonNotes describes the two sides of a comparison, and the next step.
func ComparisonNotes(c *explore.Comparison) []string {
	within := " from " + c.Start.Format(timeLayout) + " to " + c.End.Format(timeLayout)
	sides := Count(int(c.Spans.Selected), "selected span") + " and " + Count(int(c.Spans.Others), "other") + within
	switch {
	case c.Spans.Selected == 0:
		return []string{"nothing to compare: no span is selected" + within}
	case c.Spans.Others == 0:
		return []string{"nothing to compare: all spans are selected" + within}
	case len(c.Differences) == 0:
		return []string{"nothing stands out in " + Count(c.Attributes, "attribute") + " of " + sides}
	}
	return []string{"compared " + Count(c.Attributes, "attribute") + " of " + sides,
		"to list the traces of the first row, search for " + c.Differences[0].Query}
}

// TraceServices lists services, or the operations of one, by their requests. charts adds their course over time.
// CSV has the figures of all spans first.
func TraceServices(list *explore.ServiceList, title string, l TraceLayout, charts bool) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: title}}}
	addColumns := func(count, prefix string) {
		for _, title := range []string{count, prefix + "RATE", prefix + "ERRORS", prefix + "FAILED"} {
			t.Columns = append(t.Columns, render.Column{Title: title, Right: true})
		}
		t.Columns = append(t.Columns, durations(prefix+"P50"), durations(prefix+"P95"))
	}
	cells := func(r *explore.Requests) []any {
		return []any{r.Count, render.Cell{Text: humanize.Rate(r.Rate), CSV: plainNumber(r.Rate)},
			errorCell(int(r.Errors)), shareCell(float64(r.Errors) / float64(max(r.Count, 1))),
			durationCell(r.P50), durationCell(r.P95)}
	}
	if l.ForPeople {
		addColumns("REQUESTS", "")
	} else {
		addColumns("SPANS", "")
		addColumns("REQUESTS", "REQUEST-")
	}
	if charts {
		t.Columns = append(t.Columns, render.Column{Title: "ERRORS-TREND"}, render.Column{Title: "P95-TREND"})
	}
	d := &render.Document{Kind: "TraceServices", Data: list, Table: t}
	axis := newTimeAxis(list.Coverage, list.Step)
	for _, s := range list.Rows {
		d.Names = append(d.Names, s.Name)
		spans := &explore.Requests{Count: s.Spans, Errors: s.Errors, Rate: s.Rate, P50: s.P50, P95: s.P95}
		row, requests := []any{l.fit(s.Name, maxNameWidth)}, cmp.Or(s.Requests, spans)
		if !l.ForPeople {
			row = append(row, cells(spans)...)
		}
		row = append(row, cells(requests)...)
		if charts {
			row = append(row, l.chart(requests.ErrorsOverTime, axis), l.chart(requests.P95OverTime, axis))
		}
		t.Add(row...)
	}
	return d
}

// TraceTags lists the names of attributes, or the values of one.
func TraceTags(list *explore.TagList) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "SCOPE"}, {Title: "ATTRIBUTE"}}}
	if list.Attribute != "" {
		t.Columns = []render.Column{{Title: "TYPE"}, {Title: "VALUE"}}
	}
	d := &render.Document{Kind: "TraceTags", Data: list, Table: t}
	for _, tag := range list.Tags {
		d.Names = append(d.Names, tag.Text)
		t.Add(cmp.Or(tag.Scope, tag.Type), tag.Text)
	}
	return d
}

// TraceMetrics lists each point in a row, or with charts each series.
func TraceMetrics(m *explore.MetricsResult, l TraceLayout, charts bool) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TIME"}, {Title: "VALUE", Right: true}, {Title: "SERIES"}}}
	if charts {
		t.Columns = []render.Column{{Title: "SERIES"}, {Title: "MIN", Right: true}, {Title: "MAX", Right: true},
			{Title: "LAST", Right: true}, {Title: "CHART"}}
	}
	d := &render.Document{Kind: "TraceMetrics", Data: m, Table: t}
	for _, s := range m.Series {
		d.Names = append(d.Names, s.Name)
		if !charts {
			for _, p := range s.Points {
				t.Add(p.Time.Format(time.RFC3339Nano), plainNumber(p.Value), s.Name)
			}
		} else if len(s.Points) > 0 {
			low, high := extremes(s.Points)
			t.Add(l.fit(s.Name, 2*maxNameWidth), MetricValue(m, low), MetricValue(m, high),
				MetricValue(m, s.Points[len(s.Points)-1].Value), l.chart(s.Points, newTimeAxis(m.Coverage, m.Step)))
		}
	}
	return d
}

// MetricValue formats a value of a result for people.
func MetricValue(m *explore.MetricsResult, value float64) string {
	if m.Seconds && math.Abs(value) < float64(math.MaxInt64/time.Second) {
		return tracetree.FormatDuration(time.Duration(value * float64(time.Second)))
	}
	if math.Abs(value) >= 1000 && math.Abs(value) < 1e15 { // "1.2k" would not show why 1201 fails a threshold of 1200
		return humanize.Integer(int64(math.Round(value)))
	}
	return humanize.Number(value)
}

// RangeNote names the range of a result, and the length of its steps unless that is 0.
func RangeNote(c explore.Coverage, step time.Duration) string {
	note := "from " + c.Start.Format(timeLayout) + " to " + c.End.Format(timeLayout)
	if step > 0 {
		note += " in steps of " + humanize.Duration(step)
	}
	if place := c.Place.String(); place != "" {
		note += " in " + tracetree.Line(place)
	}
	return note
}

func plainNumber(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }
