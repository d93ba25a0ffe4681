package origin

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var seeds = flag.Uint64("seeds", uint64(testsize.Pick(1, 3)), "random systems for each fault")

func minutes(from, to time.Duration) Window {
	start := time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)
	return Window{start.Add(from * time.Minute), start.Add(to * time.Minute)}
}

var hour = minutes(0, 60)

func find(t *testing.T, m memory, r Request) *Result {
	t.Helper()
	r.Window, r.Now = m.window, m.window.End.Add(time.Hour)
	m.byID = map[string]*Trace{}
	for _, trace := range m.traces {
		m.byID[trace.id] = trace
	}
	got, err := Find(t.Context(), m, r)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// TestFaultsInRandomSystems requires the planted fault in the first row, at its time, and no other service in any.
func TestFaultsInRandomSystems(t *testing.T) {
	testsize.OnlyLong(t)
	for n, c := range []struct {
		name   string
		kind   Kind
		window Window
		share  float64
		detail string
	}{
		{"own work", Work, minutes(40, 60), 1, ""},
		{"one pod of four", Work, minutes(30, 60), 0.25, ""},
		{"the last minute", Work, minutes(59, 60), 1, ""},
		{"network", Way, minutes(15, 60), 1, ""},
		{"queue", Queue, minutes(40, 60), 1, ""},
		{"database, over", Dependency, minutes(20, 24), 1, "SELECT all"},
		{"N+1", MoreCalls, minutes(45, 60), 1, "SELECT one"},
		{"early return", FewerCalls, minutes(40, 60), 1, ""},
		{"exception", Errors, minutes(40, 60), 0.3, "Planted"},
		{"down", Silent, minutes(50, 60), 1, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := range *seeds {
				s := newSystem(seed*100 + uint64(n))
				want := s.plant(c.kind, c.window, c.share)
				m := s.run(t, hour, 700)
				for _, at := range []time.Time{{}, c.window.Start} {
					got := find(t, m, Request{At: at})
					if len(got.Items) == 0 || slices.ContainsFunc(got.Items, func(f Finding) bool { return f.Service != want }) {
						t.Errorf("seed %d, at %v: got\n%swant only %s", seed, at, got.Text(), want)
						continue
					}
					f := got.Items[0]
					if f.Kind != c.kind || !strings.Contains(f.Summary, c.detail) || f.Before.TraceID == "" ||
						f.Since.Sub(c.window.Start).Abs().Minutes() > 2/c.share || got.Map.Node(want).Role != Origin {
						t.Errorf("seed %d, at %v: got\n%swant %s %q from %v", seed, at, got.Text(), c.kind, c.detail, c.window.Start)
					}
				}
			}
		})
	}
}

func TestQuietSystems(t *testing.T) {
	testsize.NotShort(t)
	for seed := range 2 * *seeds {
		m := newSystem(seed).run(t, hour, 700)
		for _, at := range []time.Time{{}, minutes(45, 60).Start} {
			if got := find(t, m, Request{At: at}); len(got.Items) > 0 || got.Traces < 300 {
				t.Errorf("seed %d: got\n%swant no origin in a large sample", seed, got.Text())
			}
		}
	}
}

func TestIncidentsInTurn(t *testing.T) {
	s := newSystem(1)
	s.plant(MoreCalls, minutes(10, 20), 1)
	s.plant(Dependency, minutes(30, 40), 1)
	s.plant(Errors, minutes(50, 60), 0.5)
	m := s.run(t, hour, 500)
	m.step = 0
	for at, want := range map[time.Time][]Kind{{}: {Errors, Dependency, MoreCalls},
		s.faults[0].window.Start: {MoreCalls, Dependency, Errors}, s.faults[1].window.Start: {Dependency, Errors}} {
		got := find(t, m, Request{At: at})
		if !slices.EqualFunc(got.Items, want, func(f Finding, k Kind) bool { return f.Kind == k }) {
			t.Errorf("at %v: got\n%swant %v", at, got.Text(), want)
		}
	}
}

// chain returns a trace in which each span is the parent of the next.
func chain(n int, start time.Time, d time.Duration, spans ...span) *Trace {
	t := &Trace{id: fmt.Sprintf("%032x", uint32(n)*2654435761), end: start, spans: spans}
	for i := range spans {
		s := &spans[i]
		s.fullName = s.name
		s.start, s.duration, s.weight, s.onPath = start, max(s.duration, d), max(s.weight, 1), true
		if i > 0 {
			spans[i].parent, spans[i-1].children = &spans[i-1], []*span{&spans[i]}
			spans[i-1].failsBelow = spans[i].failed
		}
	}
	return t
}

func TestWhatOnlyMetricsShow(t *testing.T) {
	const requests = 12000
	for want, spans := range map[string]func(i int) []span{
		// The sampler keeps all failed traces, and a tenth of the others.
		"pay in bank fails in 0.1% instead of 0% of the requests": func(i int) []span {
			failed := i >= requests/2 && i%100 == 0
			weight := 10 - 9*oneIf(failed)
			return []span{{service: "shop", name: "buy", failed: failed, weight: weight},
				{service: "bank", name: "pay", kind: "server", failed: failed, weight: weight}}
		},
		"1. bank: pay in bank takes 3.00s instead of 1.00ms": func(i int) []span {
			timeout := time.Duration(oneIf(i >= requests/2 && i%100 == 0)) * 3 * time.Second
			return []span{{service: "shop", duration: timeout}, {service: "bank", name: "pay", duration: timeout}}
		},
		"worker has gone silent": func(i int) []span {
			return []span{{service: [2]string{"shop", "worker"}[int(oneIf(i%2 == 0 && i < requests*3/4))]}}
		},
		"No origin found": func(i int) []span { // a job every 20 minutes
			return []span{{service: [2]string{"shop", "job"}[int(oneIf(i%2 == 0 && i%4000 < 500))]}}
		},
	} {
		m := memory{window: hour, step: time.Minute}
		for i := range requests {
			m.traces = append(m.traces, chain(i, hour.Start.Add(time.Hour/requests*time.Duration(i)), 1e6, spans(i)...))
		}
		if got := find(t, m, Request{}); len(got.Items) > 1 || !strings.Contains(got.Text(), want) {
			t.Errorf("got\n%swant only: %s", got.Text(), want)
		}
		if strings.Contains(want, "silent") {
			want = "No origin found"
		}
		got, err := Find(t.Context(), partial{m}, Request{Window: hour, Now: hour.End.Add(time.Hour)})
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(got.Text(), want) {
			t.Errorf("with partial metrics: got\n%swant: %s", got.Text(), want)
		}
	}
}

// TestSteadyQueue has eight clients whose queries take turns, or take as long without doing so.
func TestSteadyQueue(t *testing.T) {
	for _, hasLock := range []bool{true, false} {
		r, m := rand.New(rand.NewPCG(1, 1)), memory{window: minutes(0, 2)}
		free, clients := hour.Start, slices.Repeat([]time.Time{hour.Start}, 8)
		for i := range 350 {
			start, took := clients[i%8].Add(time.Duration(i)), time.Duration(250+r.IntN(100))*time.Millisecond
			free = later(free, start).Add(took)
			if !hasLock {
				free = start.Add(took * time.Duration(1+r.IntN(14)))
			}
			clients[i%8] = free
			m.traces = append(m.traces, chain(i, start, free.Sub(start), span{service: "shop"},
				span{service: "shop", name: "SELECT", kind: "client", target: "mysql"}))
		}
		got := find(t, m, Request{})
		if (len(got.Items) == 1) != hasLock || len(got.Shown()) != 1 || got.Shown()[0].Target != "mysql" {
			t.Errorf("with a lock: %t: got\n%swant mysql, as an origin only with a lock", hasLock, got.Text())
		}
	}
}

// TestLargeDelayLeadsALargeFactor has few traces before a rush, in which a lock adds 600 ms and a lack of CPU 60 ms.
func TestLargeDelayLeadsALargeFactor(t *testing.T) {
	r, m := rand.New(rand.NewPCG(1, 1)), memory{window: minutes(0, 2)}
	for i := range 110 {
		query, own := time.Duration(280+r.IntN(60))*time.Millisecond, time.Millisecond
		if i >= 16 && i%6 != 0 {
			query, own = query*time.Duration(2+r.IntN(3)), 60*time.Millisecond
		}
		m.traces = append(m.traces, chain(i, hour.Start.Add(time.Duration(i)*time.Second), query,
			span{service: "shop", name: "buy", duration: query + own}, span{service: "db", name: "SELECT"}))
	}
	if got := find(t, m, Request{}); len(got.Items) != 2 || got.Items[0].Service != "db" {
		t.Errorf("got\n%swant db, then shop", got.Text())
	}
}

func TestBurstInALongRangeFillsTheSample(t *testing.T) {
	m := memory{window: hour}
	for i := range 90 {
		m.traces = append(m.traces, chain(i, hour.Start.Add(time.Duration(i)*time.Second), 1, span{service: "a"}))
	}
	if got := find(t, m, Request{}); got.Traces != 90 {
		t.Errorf("got a sample of %d traces, want all 90", got.Traces)
	}
}

type slowSource struct{ memory }

func (s slowSource) Trace(ctx context.Context, id string) (*Trace, error) {
	<-time.After(30 * time.Second)
	return s.memory.Trace(ctx, id)
}

func TestSlowServerGivesASmallerFairSample(t *testing.T) {
	m := memory{window: hour}
	for i := range time.Duration(600) {
		m.traces = append(m.traces, chain(int(i), hour.Start.Add(i*6*time.Second), i/450*time.Second, span{service: "a"}))
	}
	synctest.Test(t, func(t *testing.T) {
		got, err := Find(t.Context(), slowSource{m}, Request{Window: hour, Now: hour.End})
		if err != nil || got.Skipped < 300 || len(got.Items) != 1 {
			t.Errorf("got %+v and the error %v, want the delay of the last quarter, with most traces skipped", got, err)
		}
	})
}

func TestNeighbourhoodOfALargeMap(t *testing.T) {
	name := func(i int) string { return fmt.Sprintf("s%03d", i%200) }
	var traces []*Trace
	for i := range 200 { // a cycle
		traces = append(traces, chain(i, hour.Start, 1, span{service: name(i)}, span{service: name(i + 1)}))
	}
	m, got := newMap(traces, learn(traces)), ""
	for _, b := range m.Around("s000", 3).Tree(true) {
		got += b.Lines + b.Name + "\n"
	}
	if want := "s199\n`- s000\n   `- s001\n"; got != want || len(m.Tree(true)) != 201 {
		t.Errorf("got\n%sand %d lines in all, want\n%sand 201", got, len(m.Tree(true)), want)
	}
}
