package explore

import (
	"context"
	"fmt"
	"math"
	"time"
)

const (
	// A service has got worse if its 95th percentile or its share of errors has grown by worseFactor, with at least
	// worseSpans spans before and after. Percentiles are estimates from buckets, each twice as wide as the previous one.
	worseFactor = 2.5
	worseSpans  = 100
)

// Worsening says that the spans of a service have become slower, or fail more often.
type Worsening struct {
	// Since is the start of the first step that is worse.
	Since time.Time `json:"since"`
	// Factor is that of the share of errors if Failing is true, and otherwise that of the 95th percentile.
	Factor  float64 `json:"factor"`
	Failing bool    `json:"failing"`
	// New is true if nothing failed before. Factor then counts from one failure.
	New bool `json:"new,omitempty"`
}

func (w *Worsening) severity() float64 {
	if w == nil {
		return 0
	}
	return w.Factor
}

// String describes the change without its time.
func (w *Worsening) String() string {
	if w.New {
		return "has new errors"
	}
	if w.Failing {
		return fmt.Sprintf("fails %.0fx as often", w.Factor)
	}
	return fmt.Sprintf("%.0fx slower", w.Factor)
}

// period adds up consecutive steps of a service.
type period struct {
	spans, errors float64
	logP95        float64 // weighted by spans
}

// worsening returns the clearest change for the worse of one of some services; nil if there is none.
func (s *Service) worsening(step time.Duration, services int) *Worsening {
	steps, all := map[time.Time]period{}, period{}
	for _, p := range s.SpansOverTime {
		spans := period{p.Value, valueAt(s.ErrorsOverTime, p.Time), 0}
		spans.logP95 = p.Value * math.Log(max(valueAt(s.P95OverTime, p.Time), 1e-6))
		steps[p.Time], all = spans, all.plus(spans, 1)
	}
	var slower, failing *Worsening
	var before period
	var slowerScore, failingScore float64
	for _, p := range s.SpansOverTime {
		after, since := all.plus(before, -1), p.Time.Add(-step)
		if min(before.spans, after.spans) >= worseSpans && p.Value > 0 {
			growth := after.logP95/after.spans - before.logP95/before.spans
			// The score of a difference of means prefers the moment of the change to a peak at the end.
			score := growth * math.Sqrt(before.spans*after.spans)
			if growth >= math.Log(worseFactor) && score > slowerScore {
				slower, slowerScore = &Worsening{Since: since, Factor: math.Exp(growth)}, score
			}
			errors, spans := Counts{int64(after.errors), int64(before.errors)}, Counts{int64(after.spans), int64(before.spans)}
			factor := after.errors / after.spans / (max(before.errors, 1) / before.spans)
			clear := test{attributes: services, clustering: 1}.standsOut(errors, spans, int64(len(steps)))
			if score := gStatistic(errors, spans); clear && factor >= worseFactor && score > failingScore {
				failing, failingScore = &Worsening{Since: since, Factor: factor, Failing: true, New: before.errors == 0}, score
			}
		}
		before = before.plus(steps[p.Time], 1)
	}
	if failing != nil {
		return failing
	}
	return slower
}

func (p period) plus(o period, sign float64) period {
	return period{p.spans + sign*o.spans, p.errors + sign*o.errors, p.logP95 + sign*o.logP95}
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
