package explore

import (
	"cmp"
	"context"
	"time"
)

// These are the most steps of a chart, and of the small chart in a row.
const chartSteps, rowSteps = 60, 12

// ServiceList describes the services of a range, or the operations of one service.
type ServiceList struct {
	// Queries are those that computed the result.
	Queries []string `json:"queries"`
	Coverage
	// Step is the distance of the points.
	Step time.Duration `json:"stepNanos"`
	// Rows that got worse are first, the worst at the top. The others are sorted by errors, then by spans.
	Rows []Service `json:"rows"`
	// Omitted is set by [ServiceList.KeepFirst].
	Omitted *Omission `json:"omitted,omitempty"`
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

// Requests holds the figures of [Services] in a row that describes all spans.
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

// Services lists all services by their requests, or the operations of a service unless it is "". Spans are weighted
// by how they were sampled.
func Services(ctx context.Context, api API, service string, r Range) (*ServiceList, error) {
	s := newSession(api, r)
	if service != "" {
		return s.listSpans(ctx, service, weighted)
	}
	m, err := s.countRequests(ctx, Scope{}, roundStep(s.end.Sub(s.start), rowSteps))
	if err != nil {
		return nil, err
	}
	return m.list(ctx, m.mixTask(Scope{}))
}

// ServicesWithAllSpans returns rows that count each stored span once, with the figures and in the order of [Services].
func ServicesWithAllSpans(ctx context.Context, api API, service string, r Range) (*ServiceList, error) {
	list, err := Services(ctx, api, service, r)
	if err != nil {
		return nil, err
	}
	all, err := newSession(api, r).listSpans(ctx, service, "")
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

// listSpans lists all spans by service, or those of one service by operation.
func (s *session) listSpans(ctx context.Context, service, hint string) (*ServiceList, error) {
	m, err := s.countSpans(ctx, Scope{Service: service}, hint, roundStep(s.end.Sub(s.start), rowSteps))
	if err != nil {
		return nil, err
	}
	if hint == "" { // the list of requests has looked for a mix
		return m.list(ctx)
	}
	return m.list(ctx, m.mixTask(Scope{Service: service}))
}

// list completes the counted rows, while it runs further tasks.
func (m *measurement) list(ctx context.Context, further ...task) (*ServiceList, error) {
	if err := together(ctx, append(further, m.addDurations)...); err != nil {
		return nil, err
	}
	return &ServiceList{Queries: []string{m.shown(m.countQuery()), m.shown(m.durationQuery(".5, .95"))},
		Coverage: m.coverage(), Step: m.step, Rows: m.sorted(m.end.Sub(m.start))}, nil
}
