package origin

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/topology"
)

var quietHours = flag.Uint64("hours", uint64(testsize.Pick(20, 100)), "quiet hours to search for false alarms")

// rhythm is something that happens for some seconds in every period, for the whole hour.
type rhythm struct{ period, length, phase float64 }

func newRhythm(r *rand.Rand, shortest, longest float64) rhythm {
	period := shortest * math.Pow(longest/shortest, r.Float64())
	return rhythm{period, min(period*(0.05+0.25*r.Float64()), 120), period * r.Float64()}
}

func (y rhythm) isOn(second float64) bool { return math.Mod(second+y.phase, y.period) < y.length }

// quietHour returns an hour in which nothing changes. Traffic comes in rushes, which slow the API down. A cleanup
// slows the database down at regular times, and makes some queries fail. Each pod pauses at random. A report with
// heavy queries runs so rarely that the hour may have only its first run. extra adds a fault to the API's own time.
func quietHour(seed uint64, extra func(second float64) float64) memory {
	r, m := rand.New(rand.NewPCG(seed, 11)), memory{window: hour, step: time.Minute}
	rush, cleanup, report := newRhythm(r, 20, 600), newRhythm(r, 45, 900), newRhythm(r, 300, 7200)
	rate, rushDelay, lockDelay, failing := 0.3+2*r.Float64(), 0.2*r.Float64(), 0.4*r.Float64(), 0.2*oneIf(r.IntN(3) == 0)
	pods := []*topology.Instance{{Name: "api-a", Noun: "pod"}, {Name: "api-b", Noun: "pod"}, {Name: "api-c", Noun: "pod"}}
	pausedUntil := make([]float64, len(pods))
	about := func(seconds float64) time.Duration { return fromSeconds(seconds * math.Exp(r.NormFloat64()/2)) }
	for at := 0.0; at < hour.length().Seconds()-1; at += r.ExpFloat64() / rate / (1 + 3*oneIf(rush.isOn(at))) {
		pod, entry := r.IntN(len(pods)), span{service: "web", name: []string{"GET /", "POST /cart"}[r.IntN(2)]}
		if r.IntN(300) == 0 {
			pausedUntil[pod] = at + 2*r.Float64()
		}
		query := about(0.004 + lockDelay*oneIf(cleanup.isOn(at)))
		if report.isOn(at) && r.IntN(3) == 0 {
			entry, query = span{service: "reports", name: "export"}, query+about(0.8)
		}
		served := query + about(0.005+rushDelay*oneIf(rush.isOn(at))+extra(at)) + fromSeconds(max(pausedUntil[pod]-at, 0))
		failed := r.Float64() < 0.004+failing*oneIf(cleanup.isOn(at))
		entry.duration, entry.failed = served+about(0.002), failed
		m.traces = append(m.traces, chain(len(m.traces), hour.Start.Add(fromSeconds(at)), query, entry,
			span{service: "api", name: "GET /items", kind: "server", instance: pods[pod], duration: served, failed: failed},
			span{service: "api", name: "SELECT", kind: "client", instance: pods[pod], target: "mysql", failed: failed,
				cause: []string{"deadlock", "timeout"}[r.IntN(2)]}))
	}
	return m
}

// TestQuietHours allows an alarm in one hour of a hundred. Run it with -hours 1000 after a change of a threshold.
func TestQuietHours(t *testing.T) {
	testsize.OnlyLong(t)
	testsize.NotShort(t)
	var count atomic.Uint64
	t.Run("seed", func(t *testing.T) {
		for seed := range *quietHours {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				if got := find(t, quietHour(seed, func(float64) float64 { return 0 }), Request{}); len(got.Items) > 0 {
					count.Add(1)
					t.Logf("seed %d: %s", seed, got.Text())
				}
			})
		}
	})
	alarms := count.Load()
	t.Logf("%d alarms in %d quiet hours", alarms, *quietHours)
	if alarms > *quietHours/100 {
		t.Errorf("got %d alarms in %d quiet hours, want at most 1%%", alarms, *quietHours)
	}
}

// TestFaultAmongBursts shows that the quiet is not bought with blindness.
func TestFaultAmongBursts(t *testing.T) {
	testsize.NotShort(t)
	for seed := range *quietHours / 5 {
		got := find(t, quietHour(seed, func(second float64) float64 { return oneIf(second > 55*60) }), Request{})
		if len(got.Items) == 0 || got.Items[0].Service != "api" || got.Items[0].Kind != Work {
			t.Errorf("seed %d: got\n%swant the work of api in the last five minutes", seed, got.Text())
		}
	}
}
