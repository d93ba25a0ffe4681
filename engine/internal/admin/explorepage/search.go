package explorepage

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	tracesPerPage = 50
	colors        = 10 // the classes c0 to c9
)

// traceList is the data of a search.
type traceList struct {
	*traceclient.Results
	// Fields are those of select(), and First is the first matching span of each trace.
	Fields  []string
	First   map[string]explore.MatchedSpan
	Longest explore.Millis
	// Order is "" if the query has its own.
	Order string
	// Hints explain an empty result.
	Hints []string
}

// loadTraces follows traces by repeating the search for the newest. So it keeps no state, and late traces appear in
// their place.
func (v *view) loadTraces(ctx context.Context) error {
	v.Title, v.Refreshes = "Traces", v.Get("follow") != ""
	conditions, _, err := v.conditions(ctx)
	if err != nil {
		return err
	}
	query := cmp.Or(v.nameQuery, v.Get("q"), v.Scope().Filter(conditions...))
	if _, err := traceql.Parse(query); err != nil { // the server would quote the query with the hint for the order
		return invalid("%s", tracetree.Text(err.Error()))
	}
	list := &traceList{Fields: explore.SelectedFields(query), First: map[string]explore.MatchedSpan{}}
	if !traceclient.HasOrder(query) {
		list.Order = cmp.Or(v.Get("order"), "slowest")
	}
	v.Queries = []string{query} // without the place, which would stay in the search field when the user changes it
	query, err = explore.WithPlace(query, v.Place())
	if err != nil {
		return err
	}
	err = v.withinLimit(func(r explore.Range) (err error) {
		list.Results, err = v.api.Search(ctx, traceclient.Search{Query: query, Start: r.Start, End: r.End,
			Limit: tracesPerPage, IsPage: true, Order: list.Order, Cursor: v.Get("cursor"), NamesRootless: true})
		return err
	})
	if err == nil {
		err = explore.ResolveFields(ctx, v.placed(), query, explore.Range{Start: list.Start, End: list.End}, list.Spans)
	}
	if err != nil {
		return err
	}
	if len(list.Traces) == 0 && v.Get("q") != "" && !v.Refreshes {
		list.Hints = explore.TypeHints(ctx, v.placed(), query, explore.Range{Start: list.Start, End: list.End})
	}
	for _, span := range list.Spans {
		if _, known := list.First[span.TraceID]; !known {
			list.First[span.TraceID] = span
		}
	}
	for _, t := range list.Traces {
		list.Longest = max(list.Longest, t.Duration)
	}
	v.Data, v.Missing = list, list.Missing
	if searched := list.End.Sub(list.Start); searched < v.End.Sub(v.Start) && v.Get("cursor") == "" {
		v.Missing = strings.TrimSuffix(fmt.Sprintf("traces before %s, because a search may cover only %s; %s",
			v.Clock(list.Start), humanize.Duration(searched), list.Missing), "; ")
	}
	return nil
}

// withinLimit searches the range, or as much of its end as the server allows. Charts may cover more than searches.
func (v *view) withinLimit(search func(explore.Range) error) error {
	err := search(v.Range)
	if limit := explore.LongestRange(err); limit > 0 {
		return search(explore.Range{Start: v.End.Add(-limit), End: v.End})
	}
	return err
}

// metricsResult is the data of a metrics query. Its chart has as many series as there are colors.
type metricsResult struct {
	Chart  *chart
	Series int
	// Kept says which series the chart has if it lacks some: largest or smallest.
	Kept string
}

func (v *view) loadMetrics(ctx context.Context) error {
	v.Title, v.Queries = "Metrics", []string{v.Get("q")}
	found, err := explore.Metrics(ctx, v.placed(), explore.MetricsRequest{Query: v.Get("q"), Range: v.Range})
	if err != nil {
		return err
	}
	var plots []plot
	shown, kept := chooseSeries(found.Series, v.Get("q"))
	for i, s := range shown {
		plots = append(plots, plot{Name: s.Name, Class: fmt.Sprint("c", i), points: s.Points})
	}
	format := humanize.Number
	if found.Seconds {
		format = seconds
	}
	title := "Steps of " + humanize.Duration(found.Step)
	drawn := newTimeAxis(found.Coverage, found.Step, v.address).chart(title, format, plots...)
	v.Data = metricsResult{drawn, len(found.Series), kept}
	v.Missing = found.Missing
	return nil
}

// chooseSeries returns as many series as there are colors, in their order. Even topk(10) can give more, because it
// chooses anew in each step.
func chooseSeries(all []explore.Series, query string) (shown []explore.Series, kept string) {
	kept = "largest"
	sign := -1.0
	if q, err := traceql.Parse(query); err == nil {
		if last, ok := q.Metric.(*traceql.MetricSecond); ok && last.Op == traceql.OpBottomK {
			kept = "smallest"
			sign = 1
		}
	}
	rank := func(s explore.Series) (sum float64) {
		for _, p := range s.Points {
			sum += sign * math.Abs(p.Value)
		}
		return sum
	}
	shown = slices.Clone(all)
	slices.SortStableFunc(shown, func(a, b explore.Series) int { return cmp.Compare(rank(a), rank(b)) })
	shown = shown[:min(len(shown), colors)]
	slices.SortStableFunc(shown, func(a, b explore.Series) int { return cmp.Compare(a.Name, b.Name) })
	return shown, kept
}
