package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// ServiceList describes the services of a range, or the operations of one service.
type ServiceList struct {
	// Queries are those that computed the result.
	Queries []string `json:"queries"`
	Coverage
	// Step is the distance of the points.
	Step time.Duration `json:"stepNanos"`
	// Rows are sorted by errors, then by spans, the most first.
	Rows []Service `json:"rows"`
}

// Service is the rate, the errors and the duration of all spans of a service or an operation.
type Service struct {
	Name   string `json:"name"`
	Spans  int64  `json:"spans"`
	Errors int64  `json:"errors"`
	// Rate is in spans per second.
	Rate float64       `json:"rate"`
	P50  time.Duration `json:"p50Nanos"`
	P95  time.Duration `json:"p95Nanos"`
	// SpansOverTime counts all spans, ErrorsOverTime the failed ones, and P95OverTime is in seconds.
	SpansOverTime  []Point `json:"spansOverTime,omitempty"`
	ErrorsOverTime []Point `json:"errorsOverTime,omitempty"`
	P95OverTime    []Point `json:"p95OverTime,omitempty"`
	// Worse is nil unless the spans have clearly got worse within the range.
	Worse *Worsening `json:"worse,omitempty"`
}

// Services lists all services, or the operations of a service unless it is "".
func Services(ctx context.Context, api API, service string, r Range) (*ServiceList, error) {
	s, key := newSession(api, r), serviceAttribute
	if service != "" {
		key = "name"
	}
	all, failed := Scope{Service: service}.Filter(), Scope{Service: service}.Filter("status = error")
	length, by := s.end.Sub(s.start), " by ("+key+")"
	list := &ServiceList{Step: roundStep(length, 12), Rows: []Service{}}
	duration := func(p []Point) time.Duration { return time.Duration(p[0].Value * float64(time.Second)) }
	columns := []struct {
		query string
		step  time.Duration
		set   func(*Service, []Point)
	}{
		{all + " | count_over_time()", 0, func(v *Service, p []Point) { v.Spans = int64(p[0].Value) }},
		{failed + " | count_over_time()", 0, func(v *Service, p []Point) { v.Errors = int64(p[0].Value) }},
		{all + " | quantile_over_time(duration, .5)", 0, func(v *Service, p []Point) { v.P50 = duration(p) }},
		{all + " | quantile_over_time(duration, .95)", 0, func(v *Service, p []Point) { v.P95 = duration(p) }},
		{all + " | count_over_time()", list.Step, func(v *Service, p []Point) { v.SpansOverTime = p }},
		{failed + " | count_over_time()", list.Step, func(v *Service, p []Point) { v.ErrorsOverTime = p }},
		{all + " | quantile_over_time(duration, .95)", list.Step, func(v *Service, p []Point) { v.P95OverTime = p }},
	}
	found := make([][]Series, len(columns))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelQueries)
	for i, c := range columns {
		if c.step == 0 {
			list.Queries = append(list.Queries, c.query+by)
		}
		group.Go(func() (err error) {
			found[i], err = s.series(ctx, c.query+by, c.step)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	rows := map[string]*Service{}
	for i, c := range columns {
		for _, series := range found[i] {
			name := series.Labels[key]
			if rows[name] == nil {
				rows[name] = &Service{Name: name}
			}
			if len(series.Points) > 0 {
				c.set(rows[name], series.Points)
			}
		}
	}
	for _, row := range rows {
		if row.Spans > 0 { // steps can reach beyond the range
			row.Rate = float64(row.Spans) / length.Seconds()
			row.Worse = row.worsening(list.Step, len(rows))
			list.Rows = append(list.Rows, *row)
		}
	}
	slices.SortFunc(list.Rows, func(a, b Service) int {
		return cmp.Or(cmp.Compare(b.Errors, a.Errors), cmp.Compare(b.Spans, a.Spans), cmp.Compare(a.Name, b.Name))
	})
	list.Coverage = s.coverage()
	return list, nil
}
