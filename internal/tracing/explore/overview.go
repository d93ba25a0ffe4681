package explore

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"
)

// Overview describes the requests of a scope over time.
type Overview struct {
	// Queries are those that computed the result.
	Queries []string
	Coverage
	// Total holds the figures of the whole scope and range, without points.
	Total Service
	// Step is the distance of the following points. Rates are per second, and durations in seconds.
	Step                      time.Duration
	Rate, ErrorRate, P50, P95 []Point
	// Buckets is the distribution of durations, the shortest first. Only the scope of a service has it.
	Buckets []Bucket
	// Rows are the services, or the operations of one. Those that got worse are first, the worst at the top.
	Rows    []Service
	RowStep time.Duration
	// Omitted describes the operations beyond [ListedOperations]; nil if there are none.
	Omitted *Omission
}

// Bucket counts the spans that took at most UpTo, and more than half of that.
type Bucket struct {
	UpTo   time.Duration
	Points []Point
}

// SurveyRequest selects the spans of an overview. An operation needs a service.
type SurveyRequest struct {
	Scope
	Range
	// Now is the present. Rates leave out the part of the last step that lies after it.
	Now time.Time
	// Interim, unless it is nil, receives the overview as soon as it lacks only the durations.
	Interim func(*Overview)
}

// Survey returns the overview of a scope. It widens the range to the whole steps that its charts show, unless the
// server refuses that length. Totals are then sums of steps, and no block is scanned for the ends of the range.
func Survey(ctx context.Context, api API, r SurveyRequest) (*Overview, error) {
	step := chartStep(r.End.Sub(r.Start))
	o, err := newSession(api, r.widened(step)).survey(ctx, r, step)
	if LongestRange(err) > 0 {
		return newSession(api, r.Range).survey(ctx, r, step)
	}
	return o, err
}

func (s *session) survey(ctx context.Context, r SurveyRequest, step time.Duration) (*Overview, error) {
	requests, err := s.countRequests(ctx, r.Scope, step)
	if err != nil {
		return nil, err
	}
	length := s.end.Sub(s.start)
	if r.Now.After(s.start) {
		length = min(length, r.Now.Sub(s.start))
	}
	o, rows := requests.overview(length), requests
	o.RowStep = (roundStep(r.End.Sub(r.Start), rowSteps) + step - 1).Truncate(step)
	if r.Service != "" && r.Operation == "" {
		rows, err = s.countSpans(ctx, r.Scope, weighted, o.RowStep)
		if err != nil {
			return nil, err
		}
	}
	rows.coarsen(o.RowStep)
	setRows := func() {
		o.Rows, o.Coverage = rows.sorted(length), s.coverage()
		if r.Service != "" {
			o.Rows, o.Omitted = firstRows(o.Rows, ListedOperations)
		}
	}
	setRows()
	if len(o.Rows) == 0 {
		return o, nil
	}
	if r.Interim != nil {
		r.Interim(new(*o))
	}
	var steps, totals, buckets []Series
	quantiles := requests.spans + " | quantile_over_time(duration, .5, .95)" + weighted
	tasks := []task{rows.addDurations, s.into(&steps, quantiles, step), s.into(&totals, quantiles, 0)}
	o.Queries = slices.Compact([]string{requests.countQuery(), rows.countQuery(), quantiles, rows.durationQuery(".95")})
	if r.Service != "" {
		histogram := requests.spans + " | histogram_over_time(duration)" + weighted
		tasks, o.Queries = append(tasks, s.into(&buckets, histogram, step)), append(o.Queries, histogram)
	}
	if err := together(ctx, append(tasks, requests.mixTask(r.Scope))...); err != nil {
		return nil, err
	}
	o.P50, o.P95 = pointsOf(steps, "p", "0.5"), pointsOf(steps, "p", "0.95")
	o.Total.P50, o.Total.P95 = firstDuration(pointsOf(totals, "p", "0.5")), firstDuration(pointsOf(totals, "p", "0.95"))
	o.Buckets = bucketsOf(buckets)
	setRows()
	for i, query := range o.Queries {
		o.Queries[i] = s.shown(query)
	}
	return o, nil
}

// overview adds up the counts of all rows.
func (m *measurement) overview(length time.Duration) *Overview {
	o := &Overview{Step: m.step}
	var spans, failed [][]Point
	for _, row := range m.rows {
		o.Total.Spans, o.Total.Errors = o.Total.Spans+row.Spans, o.Total.Errors+row.Errors
		spans, failed = append(spans, row.SpansOverTime), append(failed, row.ErrorsOverTime)
	}
	errors := added(m.step, failed...)
	for _, p := range added(m.step, spans...) {
		o.Rate = append(o.Rate, Point{p.Time, p.Value / m.step.Seconds()})
		o.ErrorRate = append(o.ErrorRate, Point{p.Time, valueAt(errors, p.Time) / m.step.Seconds()})
	}
	o.Total.Rate = float64(o.Total.Spans) / length.Seconds()
	return o
}

// pointsOf returns the points of the first series whose label has a value; "" stands for a series without the label.
func pointsOf(all []Series, label, value string) []Point {
	for _, series := range all {
		if series.Labels[label] == value {
			return series.Points
		}
	}
	return nil
}

func bucketsOf(histogram []Series) (buckets []Bucket) {
	for _, series := range histogram {
		if upTo, err := strconv.ParseFloat(series.Labels["__bucket"], 64); err == nil {
			buckets = append(buckets, Bucket{fromSeconds(upTo), series.Points})
		}
	}
	slices.SortFunc(buckets, func(a, b Bucket) int { return cmp.Compare(a.UpTo, b.UpTo) })
	return buckets
}

func fromSeconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func firstDuration(points []Point) time.Duration {
	if len(points) == 0 {
		return 0
	}
	return fromSeconds(points[0].Value)
}

// Quantile estimates a quantile of the durations in a scope. It is 0 if there are no spans.
func Quantile(ctx context.Context, api API, scope Scope, q float64, r Range) (time.Duration, error) {
	query := scope.Filter() + " | quantile_over_time(duration, " + strconv.FormatFloat(q, 'f', -1, 64) + ")"
	found, err := newSession(api, r.coarse()).series(ctx, query, 0)
	if err != nil || len(found) == 0 {
		return 0, err
	}
	return firstDuration(found[0].Points), nil
}
