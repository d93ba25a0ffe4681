package explore

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
)

// Overview describes the requests of a scope over time.
type Overview struct {
	// Queries are those that computed the result.
	Queries []string
	Coverage
	// Total has the figures of the whole scope and range, without points.
	Total Service
	// Step is the distance of the following points. Rates are per second, and durations in seconds.
	Step                      time.Duration
	Rate, ErrorRate, P50, P95 []Point
	// Buckets is the distribution of durations, the shortest first. Only the scope of a service has it.
	Buckets []Bucket
	// Rows are the services, or the operations of one. Those that got worse are first, the worst at the top.
	Rows    []Service
	RowStep time.Duration
}

// Bucket counts the spans that took at most UpTo, and more than half of that.
type Bucket struct {
	UpTo   time.Duration
	Points []Point
}

// Survey returns the overview of a scope. An operation needs a service.
func Survey(ctx context.Context, api API, scope Scope, r Range) (*Overview, error) {
	s := newSession(api, r)
	requests, err := s.requestsOf(ctx, scope)
	if err != nil {
		return nil, err
	}
	all, failed := scope.Filter(requests), scope.Filter(requests, Failed)
	o := &Overview{Step: roundStep(s.end.Sub(s.start), 60)}
	var list *ServiceList
	var rate, errorRate, quantiles, totals, buckets, count, errors []Series
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelQueries)
	group.Go(func() (err error) {
		if scope.Service == "" {
			list, err = s.services(ctx, "", requests, weighted)
		} else {
			list, err = s.services(ctx, scope.Service, "", weighted)
		}
		return err
	})
	run := func(into *[]Series, query string, step time.Duration) {
		query += weighted
		if !slices.Contains(o.Queries, query) {
			o.Queries = append(o.Queries, query)
		}
		group.Go(func() (err error) {
			*into, err = s.series(ctx, query, step)
			return err
		})
	}
	run(&rate, all+" | rate()", o.Step)
	run(&errorRate, failed+" | rate()", o.Step)
	run(&quantiles, all+" | quantile_over_time(duration, .5, .95)", o.Step)
	run(&totals, all+" | quantile_over_time(duration, .5, .95)", 0)
	run(&count, all+" | count_over_time()", 0)
	run(&errors, failed+" | count_over_time()", 0)
	if scope.Service != "" {
		run(&buckets, all+" | histogram_over_time(duration)", o.Step)
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	o.Rate, o.ErrorRate = pointsOf(rate, "p", ""), pointsOf(errorRate, "p", "")
	o.P50, o.P95 = pointsOf(quantiles, "p", "0.5"), pointsOf(quantiles, "p", "0.95")
	o.Total.P50, o.Total.P95 = firstDuration(pointsOf(totals, "p", "0.5")), firstDuration(pointsOf(totals, "p", "0.95"))
	o.Buckets = bucketsOf(buckets)
	total := func(of []Series) int64 { return int64(math.Round(valueAt(pointsOf(of, "p", ""), s.end))) }
	o.Total.Spans, o.Total.Errors = total(count), total(errors)
	o.Total.Rate = float64(o.Total.Spans) / s.end.Sub(s.start).Seconds()
	o.Queries, o.RowStep, o.Coverage = append(o.Queries, list.Queries...), list.Step, s.coverage()
	o.Rows = slices.DeleteFunc(list.Rows, func(v Service) bool { return v.Name != cmp.Or(scope.Operation, v.Name) })
	return o, nil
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
	found, err := newSession(api, r).series(ctx, query, 0)
	if err != nil || len(found) == 0 {
		return 0, err
	}
	return firstDuration(found[0].Points), nil
}
