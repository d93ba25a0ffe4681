package explore

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore/origin"
)

// Worsening says that the spans of a service have become slower, or fail more often.
type Worsening = origin.Worsening

func severity(w *Worsening) float64 {
	if w == nil {
		return 0
	}
	return w.Factor
}

// worsening applies the detector of [Why] to the errors and the 95th percentile of a row; nil if it finds nothing.
func (s *Service) worsening(step time.Duration) *Worsening {
	var l origin.Load
	for _, p := range s.SpansOverTime {
		l.Steps = append(l.Steps, origin.Step{Window: origin.Window{Start: p.Time.Add(-step), End: p.Time},
			Requests: int(p.Value), Failed: int(valueAt(s.ErrorsOverTime, p.Time)), Seconds: valueAt(s.P95OverTime, p.Time)})
	}
	return l.Worsening()
}

// worseServices returns the services that [Services] marks as worse, with only the queries that this takes.
func (s *session) worseServices(ctx context.Context) (map[string]*Worsening, error) {
	m := s.measurement(filter(isRequest), serviceAttribute, weighted, roundStep(s.end.Sub(s.start), rowSteps))
	var counts, durations []Series
	err := together(ctx, s.into(&counts, m.countQuery(), m.step), s.into(&durations, m.durationQuery(".95"), m.step))
	m.addCounts(counts, counts)
	worse := map[string]*Worsening{}
	m.update(durations, func(row *Service, series Series) {
		row.P95OverTime = series.Points
		if w := row.worsening(m.step); w != nil {
			worse[row.Name] = w
		}
	})
	return worse, err
}

func valueAt(points []Point, at time.Time) float64 {
	for _, p := range points {
		if p.Time.Equal(at) {
			return p.Value
		}
	}
	return 0
}

// CompareSlow compares the slowest spans with the others, and returns the query that has selected them in place of that
// of the request. p95 is an estimate, so the bound is lowered while it selects hardly any span.
func CompareSlow(
	ctx context.Context, api API, r CompareRequest, p95 time.Duration,
) (c *Comparison, query string, err error) {
	for _, share := range []float64{1, 0.8, 0.65, 0.5} {
		bound, unit := time.Duration(share*float64(p95)), time.Nanosecond
		for bound/unit >= 100 {
			unit *= 10
		}
		r.Query = filter("duration > " + bound.Truncate(unit).String())
		c, err = Compare(ctx, api, r)
		if err != nil {
			return nil, r.Query, err
		}
		c.SlowerThan = bound.Truncate(unit)
		if c.Spans.Selected*100 >= c.Spans.sum() {
			break
		}
	}
	return c, r.Query, nil
}
