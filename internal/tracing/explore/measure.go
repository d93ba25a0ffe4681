package explore

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	// isRequest selects the spans with which work enters a service. Among all spans, an N+1 query would raise the rate
	// and lower the percentiles.
	isRequest = "(kind = server || kind = consumer || nestedSetParent < 0)"
	// weighted makes a span count for those that a sampler has dropped in its place.
	weighted = " with (extrapolate=true)"
)

// measurement collects the figures of some spans, in a row for each value of an attribute.
//
// Each query is a pass over the range, so whatever can be added up is queried once: one count by status and step gives
// spans and errors, of each row and of all, for each step and in total. Percentiles cannot be added up.
type measurement struct {
	*session
	spans, key, hint string // a filter, the attribute of the rows, and the hint of all queries
	step             time.Duration
	rows             map[string]Service
	// families are measured apart; see [session.countOperations]. Each has one row, which gets its name.
	families []*measurement
	name     string
}

func (s *session) measurement(spans, key, hint string, step time.Duration) *measurement {
	return &measurement{session: s, spans: spans, key: key, hint: hint, step: step, rows: map[string]Service{}}
}

func (m *measurement) countQuery() string {
	return m.spans + " | count_over_time() by (" + m.key + ", status)" + m.hint
}

func (m *measurement) durationQuery(quantiles string) string {
	return m.spans + " | quantile_over_time(duration, " + quantiles + ") by (" + m.key + ")" + m.hint
}

// countSpans measures all spans of a scope: by service, or those of one service by operation.
func (s *session) countSpans(ctx context.Context, scope Scope, hint string, step time.Duration) (*measurement, error) {
	if scope.Service != "" && scope.Operation == "" {
		return s.countOperations(ctx, scope.Service, hint, step)
	}
	m := s.measurement(scope.Filter(), serviceAttribute, hint, step)
	m.name = scope.Operation
	return m, m.count(ctx)
}

// countRequests measures the requests of a scope by service. Where there are none, all spans count: those of an
// operation, and those of a service that sets no kinds or only stands for a database.
func (s *session) countRequests(ctx context.Context, scope Scope, step time.Duration) (*measurement, error) {
	if scope.Operation != "" {
		return s.countSpans(ctx, scope, weighted, step)
	}
	m := s.measurement(scope.Filter(isRequest), serviceAttribute, weighted, step)
	var senders []Series
	err := together(ctx, m.count, s.into(&senders, scope.Filter()+" | count_over_time() by ("+m.key+")", 0))
	var others []string
	for _, sender := range senders {
		if name := sender.Labels[m.key]; total(sender.Points) > 0 && m.rows[name].Spans == 0 {
			others = append(others, cmp.Or(serviceCondition(name), serviceAttribute+` = ""`))
		}
	}
	if err != nil || len(others) == 0 {
		return m, err
	}
	m.spans = filter(strings.Join(others, " || "))
	err = m.count(ctx)
	m.spans = scope.Filter(strings.TrimSuffix(isRequest, ")") + " || " + strings.Join(others, " || ") + ")")
	return m, err
}

// count adds the rows that have spans in the range. Steps that reach beyond the range cannot give its totals.
func (m *measurement) count(ctx context.Context) (err error) {
	var steps, totals, unmarked []Series
	unmarkedQuery := unmarkedAmong(m.spans) + " | count_over_time() by (" + m.key + ")" + m.hint
	tasks := []task{m.into(&steps, m.countQuery(), m.step), func(ctx context.Context) error {
		unmarked = m.countUnmarked(ctx, unmarkedQuery, 0)
		return ctx.Err()
	}}
	if r := (Range{m.start, m.end}); r.widened(m.step) == r {
		err = together(ctx, tasks...)
		totals = steps
	} else {
		err = together(ctx, append(tasks, m.into(&totals, m.countQuery(), 0))...)
	}
	m.addCounts(steps, totals)
	if err != nil || !hasCounts(unmarked) {
		return err
	}
	m.update(unmarked, func(row *Service, series Series) { row.Errors += int64(math.Round(total(series.Points))) })
	m.update(m.countUnmarked(ctx, unmarkedQuery, m.step), func(row *Service, series Series) {
		row.ErrorsOverTime = added(m.step, row.ErrorsOverTime, series.Points)
	})
	return ctx.Err()
}

func (m *measurement) addCounts(steps, totals []Series) {
	for _, series := range totals {
		row, n := m.rows[series.Labels[m.key]], int64(math.Round(total(series.Points)))
		row.Name, row.Spans = series.Labels[m.key], row.Spans+n
		if series.Labels["status"] == "error" {
			row.Errors += n
		}
		if n > 0 {
			m.rows[row.Name] = row
		}
	}
	m.update(steps, func(row *Service, series Series) {
		row.SpansOverTime = added(m.step, row.SpansOverTime, series.Points)
		if series.Labels["status"] == "error" {
			row.ErrorsOverTime = added(m.step, row.ErrorsOverTime, series.Points)
		}
	})
}

// addDurations adds percentiles to the rows.
func (m *measurement) addDurations(ctx context.Context) error {
	var steps, totals []Series
	tasks := []task{m.into(&steps, m.durationQuery(".95"), m.step), m.into(&totals, m.durationQuery(".5, .95"), 0)}
	for _, family := range m.families {
		tasks = append(tasks, family.addDurations)
	}
	err := together(ctx, tasks...)
	m.update(totals, func(row *Service, series Series) {
		if series.Labels["p"] == "0.5" {
			row.P50 = firstDuration(series.Points)
		} else {
			row.P95 = firstDuration(series.Points)
		}
	})
	m.update(steps, func(row *Service, series Series) { row.P95OverTime = series.Points })
	return err
}

// update changes the row of each series that has one.
func (m *measurement) update(all []Series, change func(*Service, Series)) {
	for _, series := range all {
		if row, ok := m.rows[series.Labels[m.key]]; ok {
			change(&row, series)
			m.rows[row.Name] = row
		}
	}
}

// coarsen joins the steps of the counts to a multiple of their length.
func (m *measurement) coarsen(step time.Duration) {
	m.step = step
	for name, row := range m.rows {
		row.SpansOverTime, row.ErrorsOverTime = added(step, row.SpansOverTime), added(step, row.ErrorsOverTime)
		m.rows[name] = row
	}
}

// sorted returns the rows in the order of [ServiceList.Rows], with their rates over a length of time.
func (m *measurement) sorted(length time.Duration) []Service {
	rows := []Service{}
	for _, part := range m.parts() {
		for _, row := range part.rows {
			row.Name = cmp.Or(part.name, row.Name)
			row.Rate, row.Worse = float64(row.Spans)/length.Seconds(), row.worsening(m.step)
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(a, b Service) int {
		return cmp.Or(cmp.Compare(severity(b.Worse), severity(a.Worse)), cmp.Compare(b.Errors, a.Errors),
			cmp.Compare(b.Spans, a.Spans), cmp.Compare(a.Name, b.Name))
	})
	return rows
}

// added sums up the points of some series for each step. Each series is sorted by time.
func added(step time.Duration, series ...[]Point) (sums []Point) {
	for _, points := range series {
		i := 0
		for _, p := range points {
			for i < len(sums) && p.Time.After(sums[i].Time) {
				i++
			}
			if i == len(sums) || !p.Time.After(sums[i].Time.Add(-step)) {
				sums = slices.Insert(sums, i, Point{Time: alignUp(p.Time, step)})
			}
			sums[i].Value += p.Value
		}
	}
	return sums
}

func total(points []Point) (sum float64) {
	for _, p := range points {
		sum += p.Value
	}
	return sum
}
