package explore

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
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
	// Rows that got worse are first, the worst at the top. The others are sorted by errors, then by spans.
	Rows []Service `json:"rows"`
}

// Service is the rate, the errors and the duration of the measured spans of a service or an operation.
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
	// Requests is only set by [ServicesWithAllSpans].
	Requests *Requests `json:"requests,omitempty"`
}

// Requests has the figures of [Services] in a row that describes all spans.
type Requests struct {
	Count          int64         `json:"count"`
	Errors         int64         `json:"errors"`
	Rate           float64       `json:"rate"`
	P50            time.Duration `json:"p50Nanos"`
	P95            time.Duration `json:"p95Nanos"`
	CountOverTime  []Point       `json:"countOverTime,omitempty"`
	ErrorsOverTime []Point       `json:"errorsOverTime,omitempty"`
	P95OverTime    []Point       `json:"p95OverTime,omitempty"`
	Worse          *Worsening    `json:"worse,omitempty"`
}

const (
	// isRequest selects the spans with which work enters a service. Among all spans, an N+1 query would raise the rate
	// and lower the percentiles.
	isRequest = "(kind = server || kind = consumer || nestedSetParent < 0)"
	// weighted makes a span count for those that a sampler has dropped in its place.
	weighted = " with (extrapolate=true)"
)

// Services lists all services by their requests, or the operations of a service unless it is "". Spans are weighted
// by how they were sampled.
func Services(ctx context.Context, api API, service string, r Range) (*ServiceList, error) {
	s := newSession(api, r)
	if service != "" {
		return s.services(ctx, service, "", weighted)
	}
	requests, err := s.requestsOf(ctx, Scope{})
	if err != nil {
		return nil, err
	}
	return s.services(ctx, "", requests, weighted)
}

// ServicesWithAllSpans returns rows that count each stored span once, with the figures and in the order of [Services].
func ServicesWithAllSpans(ctx context.Context, api API, service string, r Range) (*ServiceList, error) {
	list, err := Services(ctx, api, service, r)
	if err != nil {
		return nil, err
	}
	all, err := newSession(api, r).services(ctx, service, "", "")
	if err != nil {
		return nil, err
	}
	byName := map[string]Service{}
	for _, row := range all.Rows {
		byName[row.Name] = row
	}
	for i, v := range list.Rows {
		row := byName[v.Name]
		row.Name, row.Requests = v.Name, &Requests{v.Spans, v.Errors, v.Rate, v.P50, v.P95, v.SpansOverTime,
			v.ErrorsOverTime, v.P95OverTime, v.Worse}
		list.Rows[i] = row
	}
	list.Queries = append(all.Queries, list.Queries...)
	list.Partial, list.Missing = list.Partial || all.Partial, cmp.Or(list.Missing, all.Missing)
	return list, nil
}

// requestsOf returns the condition for the requests in a scope. Where there are none, all spans count: those of an
// operation, and those of a service that sets no kinds or only stands for a database.
func (s *session) requestsOf(ctx context.Context, scope Scope) (string, error) {
	if scope.Operation != "" {
		return "", nil
	}
	var found [2][]Series
	queries := [2]string{scope.Filter(), scope.Filter(isRequest)}
	err := inParallel(ctx, []int{0, 1}, func(ctx context.Context, i int) (err error) {
		found[i], err = s.series(ctx, queries[i]+" | count_over_time() by ("+serviceAttribute+")"+weighted, 0)
		return err
	})
	conditions := []string{strings.Trim(isRequest, "()")}
	for _, all := range found[0] {
		name := all.Labels[serviceAttribute]
		if valueAt(all.Points, s.end) > 0 && valueAt(pointsOf(found[1], serviceAttribute, name), s.end) == 0 {
			conditions = append(conditions, cmp.Or(serviceCondition(name), serviceAttribute+` = ""`))
		}
	}
	return "(" + strings.Join(conditions, " || ") + ")", err
}

// services lists the spans that meet a condition by service, or those of one service by operation.
func (s *session) services(ctx context.Context, service, condition, hint string) (*ServiceList, error) {
	key, scope := serviceAttribute, Scope{Service: service}
	if service != "" {
		key = "name"
	}
	all, failed := scope.Filter(condition), scope.Filter(condition, Failed)
	length, by := s.end.Sub(s.start), " by ("+key+")"+hint
	list := &ServiceList{Step: roundStep(length, 12), Rows: []Service{}}
	duration := func(p []Point) time.Duration { return time.Duration(p[0].Value * float64(time.Second)) }
	count := func(p []Point) int64 { return int64(math.Round(p[0].Value)) }
	columns := []struct {
		query string
		step  time.Duration
		set   func(*Service, []Point)
	}{
		{all + " | count_over_time()", 0, func(v *Service, p []Point) { v.Spans = count(p) }},
		{failed + " | count_over_time()", 0, func(v *Service, p []Point) { v.Errors = count(p) }},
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
		return cmp.Or(cmp.Compare(b.Worse.severity(), a.Worse.severity()), cmp.Compare(b.Errors, a.Errors),
			cmp.Compare(b.Spans, a.Spans), cmp.Compare(a.Name, b.Name))
	})
	list.Coverage = s.coverage()
	return list, nil
}
