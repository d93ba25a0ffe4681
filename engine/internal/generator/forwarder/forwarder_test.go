package forwarder

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// generators simulates some generators and the ring that they are in.
type generators struct {
	mu    sync.Mutex
	rng   *rand.Rand
	fails float64          // probability that a call fails, before or after it had its effect
	down  map[string]bool  // by address
	spans map[trace.ID]int // counted, each once
	owner map[trace.ID]string
	moved int // traces that went to several generators
}

func (g *generators) Ring() *ring.Ring {
	g.mu.Lock()
	defer g.mu.Unlock()
	d, rng := ring.NewDesc(), rand.New(rand.NewPCG(1, 1))
	for i := range 3 {
		tokens := make([]uint32, 64)
		for t := range tokens {
			tokens[t] = rng.Uint32()
		}
		id := fmt.Sprint("g", i)
		if !g.down[id] {
			d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Timestamp: time.Now().Unix(), Tokens: tokens}
		}
	}
	return ring.New(d, ring.Config{ReplicationFactor: 1, Strategy: ring.IgnoreUnhealthy, HeartbeatTimeout: time.Minute})
}

func (g *generators) PushSpans(_ context.Context, addr, _ string, otlp []byte) error {
	time.Sleep(time.Millisecond)
	g.mu.Lock()
	defer g.mu.Unlock()
	fails := g.rng.Float64() < g.fails
	if g.down[addr] || fails && g.rng.IntN(2) == 0 {
		return status.Error(codes.Unavailable, "not reached")
	}
	var b trace.Batch
	if err := b.Reset(otlp); err != nil {
		return err
	}
	for t := range b.Traces() {
		id := b.TraceID(t)
		if have := g.owner[id]; have != "" && have != addr {
			g.moved++
		}
		g.owner[id], g.spans[id] = addr, b.TraceSpans(t)
	}
	if fails {
		return status.Error(codes.Unavailable, "the answer was lost")
	}
	return nil
}

func newForwarder(g *generators, queue int64) (*Forwarder, *prometheus.Registry) {
	var l tenant.Limits
	l.MetricsGenerator.Processors = []string{"span-metrics"}
	reg := prometheus.NewRegistry()
	return New(Config{QueueBytes: queue, PushTimeout: time.Second, Grace: 10 * time.Second}, Deps{Ring: g, Pusher: g,
		Limits: func(string) tenant.Limits { return l }, Now: time.Now, Log: slog.New(slog.DiscardHandler), Registerer: reg}), reg
}

func newGenerators() *generators {
	return &generators{rng: rand.New(rand.NewPCG(1, 2)), down: map[string]bool{}, spans: map[trace.ID]int{}, owner: map[trace.ID]string{}}
}

// export returns an export of traces with the numbers first to first+n-1, two spans each.
func export(t *testing.T, first, n int) *trace.Batch {
	t.Helper()
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := first; i < first+n; i++ {
		for s := range 2 {
			b.AddSpan(&trace.Span{TraceID: trace.ID{0: 1, 14: byte(i >> 8), 15: byte(i)}, SpanID: trace.SpanID{7: byte(s + 1)}, Name: []byte("x")})
		}
	}
	out := &trace.Batch{}
	if err := out.Reset(b.Append(nil)); err != nil {
		t.Fatal(err)
	}
	return out
}

// all omits no trace.
func all(int) bool { return false }

// TestEverySpanArrives pushes through calls that fail half of the time, while a generator leaves.
func TestEverySpanArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGenerators()
		g.fails = 0.5
		f, _ := newForwarder(g, 1<<20)
		for i := range 100 {
			f.Forward("a", export(t, 10*i, 10), all)
			time.Sleep(10 * time.Millisecond)
			if i == 50 {
				g.mu.Lock()
				g.down["g1"] = true
				g.mu.Unlock()
			}
		}
		f.Close()
		if len(g.spans) != 1000 {
			t.Fatalf("%d traces arrived, want 1000", len(g.spans))
		}
		for id, n := range g.spans {
			if n != 2 {
				t.Fatalf("%d spans of trace %s arrived, want 2", n, id)
			}
		}
		if g.moved > 20 { // only those whose answer was lost while g1 left
			t.Errorf("%d traces went to several generators", g.moved)
		}
	})
}

func (g *generators) setDown(id string, down bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.down[id] = down
}

// TestTracesWaitForAnAbsentGenerator sends spans of the same traces before, during and after an absence.
func TestTracesWaitForAnAbsentGenerator(t *testing.T) {
	for name, tt := range map[string]struct {
		absence time.Duration
		queue   int64
		moves   bool
	}{
		"a restart":     {30 * time.Second, 1 << 20, false},
		"a long outage": {2 * returnTime, 1 << 20, true},
		"a small queue": {30 * time.Second, 6000, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGenerators()
				f, reg := newForwarder(g, tt.queue)
				for second := range int(tt.absence.Seconds()) + 20 {
					g.setDown("g1", second >= 10 && second < 10+int(tt.absence.Seconds()))
					f.Forward("a", export(t, second, 30), all)
					time.Sleep(time.Second)
				}
				f.Close()
				if want := int(tt.absence.Seconds()) + 49; len(g.spans) != want || (g.moved > 0) != tt.moves {
					t.Errorf("got %d traces and %d moves, want %d traces, and moves: %v", len(g.spans), g.moved, want, tt.moves)
				}
				const dropped = "tempod_distributor_metrics_generator_spans_dropped_total"
				if n, err := testutil.GatherAndCount(reg, dropped); n > 0 || err != nil {
					t.Errorf("got %d series of dropped spans and the error %v, want none", n, err)
				}
			})
		})
	}
}

func TestOmittedTracesStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGenerators()
		f, _ := newForwarder(g, 1<<20)
		f.Forward("a", export(t, 0, 10), func(t int) bool { return t%2 == 0 })
		f.Close()
		if len(g.spans) != 5 {
			t.Fatalf("%d traces arrived, want 5", len(g.spans))
		}
	})
}

// TestFullQueueDrops covers an outage of all generators: Forward never waits, and what is lost is counted.
func TestFullQueueDrops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGenerators()
		g.fails = 1
		f, reg := newForwarder(g, 10_000)
		began := time.Now()
		for i := range 1000 {
			f.Forward("a", export(t, i, 1), all)
		}
		if time.Since(began) > 0 {
			t.Fatal("Forward waited")
		}
		g.mu.Lock()
		g.fails = 0
		g.mu.Unlock()
		f.Close()
		arrived := 2 * len(g.spans)
		dropped := 0.0
		families, err := reg.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range families {
			if m.GetName() == "tempod_distributor_metrics_generator_spans_dropped_total" {
				dropped = m.GetMetric()[0].GetCounter().GetValue()
			}
		}
		if arrived == 0 || dropped == 0 || arrived+int(dropped) != 2000 {
			t.Fatalf("%d spans arrived and %v were dropped, want 2000 together", arrived, dropped)
		}
	})
}
