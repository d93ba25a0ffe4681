package frontend

import (
	"bytes"
	"errors"
	"math/rand"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// jobTrace returns a trace of spans with a kilobyte each, in the order of their ends: the root comes last.
func jobTrace(spans int) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := 1; i <= spans; i++ {
		s := trace.Span{
			TraceID: trace.ID{7}, SpanID: trace.SpanID{1, byte(i >> 8), byte(i)}, Name: bytes.Repeat([]byte("x"), 1000),
			Start: uint64(querytest.Epoch) + uint64(i%spans), End: uint64(querytest.Epoch) + uint64(i),
		}
		if i == spans {
			copy(s.Name, "the root")
		}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

func TestLookupOfATraceOverItsLimit(t *testing.T) {
	testsize.OnlyLong(t)
	otlp := jobTrace(3000)
	for seed := range int64(12) {
		cluster := scatter(t, rand.New(rand.NewSource(seed)), [][]byte{otlp})
		cluster.local = seed%3 == 0
		lookUp := func(limit int, memory int64, cuts bool) (*result, error) {
			req := query.Request{TraceID: &trace.ID{7}, MaxTraceBytes: limit}
			s := cluster.session(t, req, false)
			s.tenants, s.cutsTrace, s.results = []string{""}, cuts, budget.New(0, "").Query(memory, "the test")
			return s.run(req, timeRange{})
		}
		if _, err := lookUp(0, 1<<20, true); err == nil || !strings.Contains(err.Error(), "returns a part") {
			t.Fatalf("seed %d: without a limit got %v, want a lack of memory with advice for a lookup", seed, err)
		}
		s := cluster.session(t, query.Request{TraceID: &trace.ID{7}}, false)
		s.tenants, s.cutsTrace, s.results = []string{""}, true, budget.New(0, "").Query(2<<20, "the test")
		part, err := s.lookUp(trace.ID{7}, timeRange{})
		if err != nil || !bytes.Contains(part.Trace, []byte("the root")) || len(part.missing()) != 1 ||
			!strings.Contains(strings.Join(part.missing(), ""), "memory of a query") {
			t.Fatalf("seed %d: without a limit got %v, want the first spans and a gap that names the memory", seed, err)
		}
		if _, err := lookUp(20_000, 1<<20, false); !errors.Is(err, errTraceTooLarge) {
			t.Errorf("seed %d: got %v, want %v", seed, err, errTraceTooLarge)
		}
		cut, err := lookUp(20_000, 1<<20, true)
		if err != nil {
			t.Fatalf("seed %d: got %v, want a part of the trace", seed, err)
		}
		size, hasRoot := len(cut.Trace), bytes.Contains(cut.Trace, []byte("the root"))
		if size < 18_000 || size > 20_000 || !hasRoot || len(cut.missing()) != 1 {
			t.Errorf("seed %d: got %d bytes, root: %t, gaps %q; want just under 20,000, the root and one gap",
				seed, size, hasRoot, cut.missing())
		}
		whole, err := lookUp(0, 0, false)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := lookUp(len(whole.Trace), 0, false); err != nil || len(got.Trace) != len(whole.Trace) {
			t.Errorf("seed %d: exactly at the limit got %v, want the whole trace", seed, err)
		}
	}
}

func TestClientCanRefuseACutTrace(t *testing.T) {
	limits := func(string) tenant.Limits { return tenant.Limits{Global: tenant.Global{MaxBytesPerTrace: 5000}} }
	api := mux(respond(&query.Response{Trace: jobTrace(10)}, nil), Config{Limits: limits})
	w := call(api, http.MethodGet, "/api/v2/traces/7?partial=false")
	if w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), "trace is too large") {
		t.Errorf("got %d %.100s, want 422 for the size", w.Code, w.Body)
	}
}

func TestClientReadsALargeTraceInParts(t *testing.T) {
	const want = 200
	otlp := jobTrace(want)
	for _, limit := range []int{0, 20_000, 1500} {
		f, api := scatter(t, rand.New(rand.NewSource(int64(limit))), [][]byte{otlp}).frontend(), http.NewServeMux()
		f.cfg.Limits = func(string) tenant.Limits { return tenant.Limits{Global: tenant.Global{MaxBytesPerTrace: limit}} }
		f.Routes(api)
		server := httptest.NewServer(api)
		t.Cleanup(server.Close)
		got, err := traceclient.New(traceclient.Config{URLs: []string{server.URL}}).Get(t.Context(), trace.ID{7})
		if err != nil {
			t.Fatal(err)
		}
		if len(got.Spans) != want || got.Partial {
			t.Errorf("limit %d: got %d spans and the mark %q, want %d and none", limit, len(got.Spans), got.Missing, want)
		}
	}
}
