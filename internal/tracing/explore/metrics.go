package explore

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// MetricsRequest is a TraceQL metrics query.
type MetricsRequest struct {
	Query, Service string
	Range
	// Step is the distance of the points; 0 divides the range into at most 60 steps of a round length.
	Step time.Duration
	// Instant computes one point for the whole range.
	Instant bool
	// NeedsSpans sets [MetricsResult.Absent], which may take further queries.
	NeedsSpans bool
}

// MetricsResult is the result of a metrics query.
type MetricsResult struct {
	Query string `json:"query"`
	Coverage
	Step time.Duration `json:"stepNanos"`
	// Seconds is true if the values are known to be durations in seconds.
	Seconds bool     `json:"seconds"`
	Series  []Series `json:"series"`
	// Estimated is true if the values come from quantiles, which servers estimate from buckets.
	Estimated bool `json:"estimated,omitempty"`
	// Absent, unless it is "", selects the senders that the query names. They have no span in the range.
	Absent string `json:"absent,omitempty"`
}

// Series is the points with one set of labels. A step without a finite value has no point.
type Series struct {
	// Name is the labels in one line.
	Name   string            `json:"name"`
	Labels map[string]string `json:"labels"`
	Points []Point           `json:"points"`
}

// Point is the value of the step that ends at Time.
type Point struct {
	Time  time.Time `json:"time"`
	Value float64   `json:"value"`
}

// wireSeries is a series of an instant or a range query. A value that is left out is 0.
type wireSeries struct {
	Labels  []KeyValue
	Value   number
	Samples []wireSample
}

type wireSample struct{ TimestampMs, Value number }

func (p wireSample) time() time.Time { return time.UnixMilli(int64(p.TimestampMs)).UTC() }

// Metrics runs a metrics query. The series are sorted by name.
func Metrics(ctx context.Context, api API, r MetricsRequest) (*MetricsResult, error) {
	query, err := WithService(r.Query, r.Service)
	if err != nil {
		return nil, err
	}
	q, err := parse(query)
	if err != nil {
		return nil, err
	}
	if q.Metric == nil {
		return nil, invalid("this is a search, not a metrics query; add a function such as | rate()")
	}
	s := newSession(api, r.Range)
	s.isVerbatim = true
	result := &MetricsResult{Query: tracetree.Text(s.shown(query)), Seconds: measuresDuration(q.Metric)}
	walkFunctions(q.Metric, func(m *traceql.MetricPipe) {
		result.Estimated = result.Estimated || m.Func == traceql.QuantileOverTime
	})
	if r.Instant {
		result.Step = s.end.Sub(s.start)
		result.Series, err = s.series(ctx, query, 0)
	} else {
		result.Step = cmp.Or(r.Step, roundStep(s.end.Sub(s.start), chartSteps))
		result.Series, err = s.series(ctx, query, result.Step)
	}
	hasValue := slices.ContainsFunc(result.Series, func(s Series) bool {
		return slices.ContainsFunc(s.Points, func(p Point) bool { return p.Value != 0 })
	})
	if err == nil && r.NeedsSpans && !hasValue {
		result.Absent, err = s.absentSender(ctx, q)
	}
	if err != nil {
		return nil, err
	}
	result.Coverage = s.coverage()
	return result, nil
}

func measuresDuration(e traceql.MetricExpr) bool {
	switch e := e.(type) {
	case *traceql.MetricSecond:
		return measuresDuration(e.Expr)
	case *traceql.MetricPipe:
		return e.Func != traceql.HistogramOverTime && e.Attr != nil && e.Attr.Intrinsic.Type() == traceql.TypeDuration
	}
	return false
}

// roundStep returns the shortest round step that divides a length into at most n steps.
func roundStep(length time.Duration, n int) time.Duration {
	for _, seconds := range []time.Duration{1, 2, 5, 10, 15, 30, 60, 120, 180, 300, 600, 900, 1800} {
		if step := seconds * time.Second; step*time.Duration(n) >= length {
			return step
		}
	}
	return (length/time.Duration(n) + time.Hour - 1).Truncate(time.Hour)
}

// chartStep returns the step of a chart. tempod's summaries serve multiples of ten minutes at a third of the cost.
func chartStep(length time.Duration) time.Duration {
	step := roundStep(length, chartSteps)
	if length > longRange {
		return step.Round(10 * time.Minute)
	}
	return step
}

// instant runs a metrics query with one step for the whole range.
func (s *session) instant(ctx context.Context, query string) ([]wireSeries, error) {
	return s.between(ctx, query, Range{s.start, s.end}, 0)
}

// into returns a task that stores the result of [session.series].
func (s *session) into(result *[]Series, query string, step time.Duration) task {
	return func(ctx context.Context) (err error) {
		*result, err = s.series(ctx, query, step)
		return err
	}
}

// series runs a metrics query; with a step of 0, an instant one.
func (s *session) series(ctx context.Context, query string, step time.Duration) (_ []Series, err error) {
	var found []wireSeries
	if step == 0 {
		found, err = s.instant(ctx, query)
	} else {
		found, err = s.steps(ctx, query, step)
	}
	if err != nil {
		return nil, err
	}
	all, index := []Series{}, map[string]int{} // several responses can have parts of a series
	for _, w := range found {
		var labels []string
		for _, l := range w.Labels {
			labels = append(labels, l.Key+"\xff"+l.Value.static().Type.String()+"\xff"+l.Value.String())
		}
		slices.Sort(labels)
		key := strings.Join(labels, "\xff") // decoded JSON never has this byte
		if _, known := index[key]; !known {
			index[key], all = len(all), append(all, labelled(w.Labels))
		}
		series := &all[index[key]]
		series.Points = slices.Grow(series.Points, len(w.Samples))
		for _, sample := range w.Samples {
			if sample.Value.finite() {
				series.Points = append(series.Points, Point{sample.time(), float64(sample.Value)})
			}
		}
		slices.SortFunc(series.Points, func(a, b Point) int { return a.Time.Compare(b.Time) })
	}
	slices.SortFunc(all, func(a, b Series) int { return cmp.Compare(a.Name, b.Name) })
	return all, nil
}

// stepText formats a step as a number of seconds.
func stepText(step time.Duration) string {
	return strconv.FormatFloat(step.Seconds(), 'f', -1, 64)
}

// labelled returns a series without points.
func labelled(labels []KeyValue) Series {
	series := Series{Labels: map[string]string{}, Points: []Point{}}
	var parts []string
	for _, l := range labels {
		key, value := tracetree.Line(l.Key), tracetree.Line(l.Value.String())
		series.Labels[key] = value
		if key == "__name__" {
			parts = append(parts, value)
		} else {
			parts = append(parts, key+"="+value)
		}
	}
	series.Name = cmp.Or(strings.Join(parts, ", "), "value")
	return series
}
