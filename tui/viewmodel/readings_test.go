package viewmodel

import (
	"math"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// TestRatesSurviveRestartsAndSilence reads two distributors that each accept 100 spans a second.
func TestRatesSurviveRestartsAndSilence(t *testing.T) {
	start := time.Now()
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	read := func(id string, started, now int) client.ProcessStatus {
		return client.ProcessStatus{ProcessSummary: model.ProcessSummary{ID: id, State: model.ProcessUp},
			HasMetrics: true, Started: at(started), ReadAt: at(now),
			Requests: client.Requests{Accepted: float64(100 * (now - started))}}
	}
	silent := client.ProcessStatus{ProcessSummary: model.ProcessSummary{ID: "b", State: model.ProcessUp}}
	var r *Readings
	r = r.With([]client.ProcessStatus{read("a", -900, 0), read("b", -900, 0)}, at(0))
	if len(r.Vitals) > 0 {
		t.Fatalf("got %v after one reading", r.Vitals)
	}
	for n, step := range []struct {
		b         client.ProcessStatus
		accepted  float64
		isPartial bool
	}{
		{read("b", -900, 10), 200, false},
		{read("b", 15, 20), 150, false}, // it has restarted
		{silent, 100, true},
		{read("b", 15, 40), 100, true}, // the time of its spans is unknown
		{read("b", 15, 50), 200, false},
	} {
		now := 10 * (n + 1)
		r = r.With([]client.ProcessStatus{read("a", -900, now), step.b}, at(now))
		if got := r.Vitals[n].Accepted; got != step.accepted || r.IsPartial != step.isPartial {
			t.Errorf("at %ds: got %v/s, partial %t; want %v/s, %t", now, got, r.IsPartial, step.accepted, step.isPartial)
		}
	}
	if old, isKnown := r.With([]client.ProcessStatus{silent}, at(60)).Current(); isKnown {
		t.Errorf("got the old rates %v without any metrics", old)
	}
}

func TestPercentile(t *testing.T) {
	for want, within := range map[float64]map[float64]float64{
		0:   {1: 0, math.Inf(1): 0},
		1.5: {1: 98, 2: 100, math.Inf(1): 100},
		2:   {1: 0, 2: 0, math.Inf(1): 100},
	} {
		if got := percentile(within, 0.99); got != want {
			t.Errorf("%v: got %v, want %v", within, got, want)
		}
	}
}
