package generator

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// samples collects what a generator sends.
type samples struct {
	mu   sync.Mutex
	sent []*remotewrite.Samples
}

func (w *samples) Append(_ string, s *remotewrite.Samples) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sent = append(w.sent, s)
	return nil
}

func open(t *testing.T, dir string, w Writer) *Generator {
	t.Helper()
	var l tenant.Limits
	l.MetricsGenerator.Processors = []string{"span-metrics", "service-graphs"}
	g, err := Open(Config{Dir: dir, CollectionInterval: 15 * time.Second, StaleDuration: 15 * time.Minute, Processor: DefaultProcessors(), Instance: "g1",
		Limits: func(string) tenant.Limits { return l }}, w, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// export returns an OTLP export of n spans, whose ids begin at first.
func export(first, n int) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendAttr(nil, 1, &trace.Attr{Key: []byte("service.name"), Value: trace.StringValue([]byte("shop"))})})
	b.SetScope(&trace.Group{})
	for i := first; i < first+n; i++ {
		now := uint64(time.Now().UnixNano())
		s := trace.Span{TraceID: trace.ID{15: byte(i), 14: byte(i >> 8), 0: 1}, SpanID: trace.SpanID{7: byte(i), 6: byte(i >> 8), 0: 1}, Kind: trace.SpanKindServer,
			Name: []byte("buy"), Start: now - 1e6, End: now}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// calls returns the value of the span counter, -1 when there is none.
func calls(families []*dto.MetricFamily) float64 {
	for _, f := range families {
		if f.GetName() == "traces_spanmetrics_calls_total" {
			n := 0.0
			for _, m := range f.GetMetric() {
				n += m.GetCounter().GetValue()
			}
			return n
		}
	}
	return -1
}

func scrape(t *testing.T, g *Generator) string {
	t.Helper()
	w := httptest.NewRecorder()
	g.ServeHTTP(w, httptest.NewRequest("GET", "/metrics/generated", nil))
	if w.Code != 200 {
		t.Fatalf("status %d: %s", w.Code, w.Body)
	}
	return w.Body.String()
}

func push(t *testing.T, g *Generator, otlp []byte) {
	t.Helper()
	otlp = bytes.Clone(otlp)
	defer clear(otlp) // the forwarder reuses its memory
	if err := g.Push(t.Context(), "single-tenant", otlp); err != nil {
		t.Fatal(err)
	}
}

// TestCountsSurviveRestarts covers the promise of exact counts: repeated spans, an orderly stop, and a crash.
func TestCountsSurviveRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, w := t.TempDir(), &samples{}
		run := func(f func(g *Generator)) {
			g := open(t, dir, w)
			ctx, stop := context.WithCancel(t.Context())
			done := make(chan error)
			go func() { done <- g.Run(ctx, nil) }()
			f(g)
			stop()
			if err := <-done; err != nil {
				t.Fatal(err)
			}
		}
		first := export(0, 100)
		run(func(g *Generator) {
			push(t, g, first)
			push(t, g, first) // the sender did not see the answer
			push(t, g, export(50, 100))
			time.Sleep(20 * time.Second) // one collection
			push(t, g, export(150, 7))
		})
		if got := calls(w.sent[len(w.sent)-1].Families); got != 157 {
			t.Fatalf("after an orderly stop %v spans are counted, want 157", got)
		}
		crashed := open(t, dir, w) // never runs on
		push(t, crashed, first)    // the shutdown has cost the answer
		push(t, crashed, export(200, 10))
		if !strings.Contains(scrape(t, crashed), `status_code="STATUS_CODE_UNSET"} 167`) {
			t.Fatalf("the counters did not continue:\n%s", scrape(t, crashed))
		}
		push(t, crashed, export(300, 5)) // lost with the crash: no scrape has seen them yet
		run(func(g *Generator) {
			push(t, g, export(400, 3))
			time.Sleep(20 * time.Second)
		})
		last := 0.0
		for _, s := range w.sent {
			n := calls(s.Families)
			if n < last {
				t.Fatalf("the counter went back from %v to %v", last, n)
			}
			last = n
		}
		if last != 170 {
			t.Fatalf("after a crash %v spans are counted, want 170", last)
		}
	})
}

func TestPushAfterStopIsRefused(t *testing.T) {
	g := open(t, t.TempDir(), &samples{})
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := g.Run(ctx, nil); err != nil {
		t.Fatal(err)
	}
	if err := g.Push(t.Context(), "single-tenant", export(0, 1)); !errors.Is(err, ErrStopped) {
		t.Fatalf("got %v", err)
	}
}

// TestReleaseCommitsAllCounts gives one of two partitions away, and crashes. The counters of both were saved, so the group must
// not hand out the spans of the other one again.
func TestReleaseCommitsAllCounts(t *testing.T) {
	g := open(t, t.TempDir(), &samples{})
	var e spanlog.Encoder
	for partition := range int32(2) {
		e.Add(trace.ID{15: 1}, export(int(partition), 1))
		g.count(spanlog.Entry{Section: spanlog.Section{Partition: partition}, Offset: 6, Tenant: "single-tenant", Value: e.Take()})
	}
	var got map[int32]int64
	g.Release([]int32{1}, func(offsets map[int32]int64) { got = offsets })
	if want := map[int32]int64{0: 7, 1: 7}; !maps.Equal(got, want) {
		t.Fatalf("committed %v, want %v", got, want)
	}
}

// The Kafka client can step back after a change of the leader, to records that another generator has counted.
func TestRecordsBeforeThePositionAreNotCounted(t *testing.T) {
	g := open(t, t.TempDir(), &samples{})
	var e spanlog.Encoder
	read := func(tenantID string, offset int) {
		e.Add(trace.ID{15: 1}, export(offset, 1))
		g.count(spanlog.Entry{Offset: int64(offset), Tenant: tenantID, Value: e.Take()})
	}
	read("a", 6)
	read("b", 4)
	if got := len(g.instances()); got != 1 {
		t.Errorf("got counters for %d tenants, want only those of the first one", got)
	}
	var got map[int32]int64
	g.Release([]int32{0}, func(offsets map[int32]int64) { got = offsets })
	if got[0] != 7 {
		t.Errorf("committed the offset %d, want 7", got[0])
	}
}

// The counters of a tenant are written when they change, and only then. Its samples are sent in any case.
func TestIdleTenantIsNotSavedAgain(t *testing.T) {
	sent := &samples{}
	for _, w := range []Writer{nil, sent} {
		g, now := open(t, t.TempDir(), w), time.Now()
		push(t, g, export(0, 3))
		i, path := g.instances()[0], g.savedPath("single-tenant")
		var last os.FileInfo
		step := func(name string, after time.Duration, wantWrite bool, wantCalls float64) {
			t.Helper()
			if err := i.collect(now.Add(after), true); err != nil {
				t.Fatal(err)
			}
			info, _ := os.Stat(path) // missing without series
			saved, err := readFamilies(path)
			if written := !os.SameFile(last, info); err != nil || written != wantWrite || calls(saved) != wantCalls {
				t.Errorf("%s: got a write %v, %v calls and the error %v, want %v and %v",
					name, written, calls(saved), err, wantWrite, wantCalls)
			}
			last = info
		}
		step("first spans", 0, true, 3)
		step("idle", time.Minute, false, 3)
		push(t, g, export(3, 2))
		step("more spans", 2*time.Minute, true, 5)
		step("stale", time.Hour, true, -1)
	}
	if got := calls(sent.sent[1].Families); got != 3 {
		t.Errorf("got %v calls in the samples of an idle tenant, want 3", got)
	}
}
