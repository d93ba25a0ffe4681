package frontend

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// stub provides the queriers and blocks of a frontend.
type stub struct {
	blocks []Block
	addrs  []string
	run    func(ctx context.Context, addr string, p *query.Job) (*query.Response, error)

	mu      sync.Mutex
	listed  [2]int64 // time range of the last list of blocks
	started []string // address and tenant of each job
}

func (s *stub) Overlapping(_ string, start, end int64) ([]Block, []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listed = [2]int64{start, end}
	return s.blocks, nil
}

func (s *stub) Healthy() []string { return s.addrs }

func (s *stub) RunJob(ctx context.Context, addr string, p *query.Job) (*query.Response, error) {
	s.mu.Lock()
	s.started = append(s.started, addr+" "+p.Tenant)
	s.mu.Unlock()
	return s.run(ctx, addr, p)
}

func respond(a *query.Response, err error) *stub {
	return &stub{addrs: []string{"q1"}, run: func(context.Context, string, *query.Job) (*query.Response, error) { return a, err }}
}

func frontendOf(s *stub, cfg Config) *Frontend {
	if cfg.Timeout == 0 {
		cfg.Timeout = time.Minute
	}
	cfg.DefaultLimit, cfg.MaxLimit, cfg.MaxMetrics = 20, 100, 24*time.Hour
	return New(cfg, s, s, s, func() time.Time { return time.Unix(1_700_000_000, 0) }, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
}

func mux(s *stub, cfg Config) *http.ServeMux {
	m := http.NewServeMux()
	frontendOf(s, cfg).Routes(m)
	return m
}

func call(m http.Handler, method, path string, header ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, http.NoBody)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	m.ServeHTTP(w, r)
	return w
}

// oneSpan is the OTLP bytes of a trace.
func oneSpan() []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{{Key: []byte("service.name"), Value: trace.StringValue([]byte("cart"))}}})})
	b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Name: []byte("lib")})})
	b.AddSpan(&trace.Span{TraceID: trace.ID{15: 7}, SpanID: trace.SpanID{7: 8}, Name: []byte(`GET "/"`), Kind: trace.SpanKindServer, Start: 1_700_000_000_000_000_001, End: 1_700_000_000_000_000_501})
	return b.Append(nil)
}

func searchResult() *search.Result {
	return &search.Result{Stats: eval.Stats{Traces: 3, Spans: 9, Bytes: 100, Reads: 2, Segments: 1}, Traces: []search.Trace{
		{ID: trace.ID{14: 1, 15: 2}, HasRoot: true, RootService: "cart", RootName: "GET \"/\"\n", Start: 1_700_000_000_000_000_001, End: 1_700_000_000_250_000_001,
			Sets: []search.SpanSet{{Matched: 4, Spans: []search.Span{{ID: trace.SpanID{7: 1}, Name: "a", Start: 5, Duration: 7, Attrs: []eval.Attribute{
				{Key: "n", Value: trace.IntValue(-3)}, {Key: "s", Value: trace.StringValue([]byte("ü\xff"))}}}}}},
			Services: []search.ServiceStats{{Name: "cart", Spans: 4, Errors: 1}, {Name: "db", Spans: 2}}},
		{ID: trace.ID{1}, Start: 5, End: 6},
	}}
}

const searchJSON = `{"traces":[{"traceID":"102","rootServiceName":"cart","rootTraceName":"GET \"/\"\n","startTimeUnixNano":"1700000000000000001","durationMs":250,` +
	`"spanSet":{"spans":[{"spanID":"0000000000000001","name":"a","startTimeUnixNano":"5","durationNanos":"7","attributes":[{"key":"n","value":{"intValue":"-3"}},{"key":"s","value":{"stringValue":"ü` + "\ufffd" + `"}}]}],"matched":4},` +
	`"spanSets":[{"spans":[{"spanID":"0000000000000001","name":"a","startTimeUnixNano":"5","durationNanos":"7","attributes":[{"key":"n","value":{"intValue":"-3"}},{"key":"s","value":{"stringValue":"ü` + "\ufffd" + `"}}]}],"matched":4}],` +
	`"serviceStats":{"cart":{"spanCount":4,"errorCount":1},"db":{"spanCount":2}}},` +
	`{"traceID":"1000000000000000000000000000000","rootServiceName":"<root span not yet received>","startTimeUnixNano":"5"}],` +
	`"metrics":{"inspectedTraces":3,"inspectedBytes":"100","inspectedSpans":"9","totalBlocks":0,"completedJobs":1,"totalJobs":1,"totalBlockBytes":"0"}}`

const traceBody = `"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"cart"}}]},"scopeSpans":[{"scope":{"name":"lib"},"spans":[` +
	`{"traceId":"AAAAAAAAAAAAAAAAAAAABw==","spanId":"AAAAAAAAAAg=","name":"GET \"/\"","kind":"SPAN_KIND_SERVER","startTimeUnixNano":"1700000000000000001","endTimeUnixNano":"1700000000000000501","status":{}}]}]`

func TestResponses(t *testing.T) {
	for _, tt := range []struct {
		path   string
		answer *query.Response
		code   int
		want   string
	}{
		{"/api/echo", nil, 200, "echo"},
		{"/api/search", &query.Response{Search: searchResult()}, 200, searchJSON},
		{"/api/search", &query.Response{Search: &search.Result{}, Missing: gapsOf("block b1: gone", `q "2"`)}, 200,
			`{"traces":[],"metrics":{"inspectedTraces":0,"inspectedBytes":"0","inspectedSpans":"0",` +
				`"totalBlocks":0,"completedJobs":1,"totalJobs":1,"totalBlockBytes":"0"}}`},
		{"/api/traces/7", &query.Response{Trace: oneSpan()}, 200, `{"batches":[{` + traceBody + `}]}`},
		{"/api/v2/traces/7", &query.Response{Trace: oneSpan()}, 200, `{"trace":{"resourceSpans":[{` + traceBody + `}]},"metrics":{}}`},
		{"/api/v2/traces/7", &query.Response{Trace: oneSpan(), Missing: gapsOf("x")}, 200,
			`{"trace":{"resourceSpans":[{` + traceBody + `}]},"metrics":{},"status":"PARTIAL","message":"x"}`},
		{"/api/v2/traces/7", &query.Response{Missing: gapsOf("x")}, 200,
			`{"trace":{},"metrics":{},"status":"PARTIAL","message":"x"}`},
		{"/api/traces/7", &query.Response{Missing: gapsOf("x")}, 503, "could not be queried: x\n"},
		{"/api/traces/7", &query.Response{}, 404, "trace not found\n"},
		{"/api/v2/traces/7", &query.Response{}, 200, `{"trace":{},"metrics":{}}`},
	} {
		w := call(mux(respond(tt.answer, nil), Config{}), http.MethodGet, tt.path)
		if w.Code != tt.code || w.Body.String() != tt.want {
			t.Errorf("%s: %d\n got %s\nwant %s", tt.path, w.Code, w.Body, tt.want)
		}
		if w.Body.Len() > 0 && w.Body.Bytes()[0] == '{' && !json.Valid(w.Body.Bytes()) {
			t.Errorf("%s: invalid JSON: %s", tt.path, w.Body)
		}
	}
}

func TestMetricsResponses(t *testing.T) {
	var m querytest.MemoryBuilder
	if err := trace.Walk(oneSpan(), &m); err != nil {
		t.Fatal(err)
	}
	src, err := m.Build()
	if err != nil {
		t.Fatal(err)
	}
	evaluated := &stub{addrs: []string{"q1"}, run: func(ctx context.Context, _ string, p *query.Job) (*query.Response, error) {
		r, err := executor.NewQuery(&p.Request, nil, []columnar.Source{src}).Run(ctx, 1)
		return r, peer.StatusOf(err)
	}}
	nothing := &stub{addrs: []string{"q1"}, run: func(_ context.Context, _ string, p *query.Job) (*query.Response, error) {
		return p.EmptyResponse(), nil
	}}
	count := "q=" + url.QueryEscape("{ } | count_over_time() by (resource.service.name)") + "&start=1699999990&end=1700000010"
	const stats = `],"metrics":{"inspectedTraces":1,"inspectedBytes":"0","inspectedSpans":"1","totalBlocks":0,"completedJobs":1,"totalJobs":1,"totalBlockBytes":"0"}}`
	const none = `{"series":[],"metrics":{"inspectedTraces":0,"inspectedBytes":"0","inspectedSpans":"0","totalBlocks":0,"completedJobs":1,"totalJobs":1,"totalBlockBytes":"0"}}`
	const samples = `"samples":[{"timestampMs":"1699999990000","value":0},{"timestampMs":"1700000000000","value":0},` +
		`{"timestampMs":"1700000010000","value":1}],"exemplars":[{"labels":[{"key":"trace:id","value":` +
		`{"stringValue":"7"}}],"value":1,"timestampMs":"1700000000000"}]}`
	withStep := func(response, nanoseconds string) string {
		return strings.TrimSuffix(response, "}") + `,"step":"` + nanoseconds + `"}`
	}
	const label = `{"series":[{"labels":[{"key":"resource.service.name","value":{"stringValue":"cart"}}],`
	for _, tt := range []struct {
		s          *stub
		path, want string
	}{
		{evaluated, "/api/metrics/query?" + count, label + `"value":1}` + stats},
		{evaluated, "/api/metrics/query_range?step=10&" + count, withStep(label+samples+stats, "10000000000")},
		{nothing, "/api/metrics/query?" + count, none},
		{nothing, "/api/metrics/query_range?" + count, withStep(none, "50000000")},
		{nothing, "/api/metrics/query?q=" + url.QueryEscape("{ } | rate()"), strings.Replace(none, "[]", `[{"labels":[{"key":"__name__","value":{"stringValue":"rate"}}]}]`, 1)},
	} {
		w := call(mux(tt.s, Config{}), http.MethodGet, tt.path)
		if w.Code != 200 || w.Body.String() != tt.want {
			t.Errorf("%s: %d\n got %s\nwant %s", tt.path, w.Code, w.Body, tt.want)
		}
	}
}

func TestErrorStatus(t *testing.T) {
	for _, tt := range []struct {
		path string
		s    *stub
		code int
		text string
	}{
		{"/api/search", &stub{}, 503, "no querier is healthy; see: ringctl"},
		{"/api/search", respond(nil, status.Error(codes.Unavailable, "connection refused")), 503, "connection refused"},
		{"/api/search", respond(nil, status.Error(codes.ResourceExhausted, "too many series")), 422, "too many series"},
		{"/api/search", respond(nil, status.Error(codes.Internal, "oops")), 500, "oops"},
		{"/api/search", respond(nil, status.Error(codes.Canceled, "")), 499, ""},
		{"/api/search?q={", respond(nil, nil), 400, "^"},
		{"/api/search?q={+}+|+rate()", respond(nil, nil), 400, ""},
		{"/api/search?limit=101", respond(nil, nil), 400, "limit"},
		{"/api/traces/" + strings.Repeat("1", 33), respond(nil, nil), 400, ""},
		{"/api/traces/x", respond(nil, nil), 400, "x"},
		{"/api/traces/7?mode=blocks", respond(nil, nil), 400, "mode is not supported"},
		{"/api/traces/7?span_pruning=true", respond(nil, nil), 400, "need /api/v2/traces"},
		{"/api/v2/traces/7?blockStart=10000000-0000-0000-0000-000000000000", respond(nil, nil), 400, "blockStart is not supported"},
		{"/api/v2/traces/diff", respond(nil, nil), 405, "use POST"},
		{"/api/traces/7?mode=all&span_pruning=false", respond(&query.Response{}, nil), 404, ""},
		{"/api/traces/7?start=1", respond(&query.Response{}, nil), 404, ""},
		{"/api/traces/7?start=2&end=1", respond(nil, nil), 400, "after start"},
		{"/api/search?start=1", respond(nil, nil), 400, "needs end"},
		{"/api/metrics/query_range", respond(nil, nil), 400, "q is missing"},
		{"/api/metrics/query_range?q={}|rate()&since=30d", respond(nil, nil), 400, "metrics_max_duration"},
		{"/api/metrics/query_range?q=" + strings.Repeat("x", maxQueryText+1), respond(nil, nil), 400, "bytes"},
		{"/api/traces/7", respond(&query.Response{Trace: bytes.Repeat([]byte("x"), 1001)}, nil), 422, "too large"},
	} {
		w := call(mux(tt.s, Config{Limits: func(string) tenant.Limits { return tenant.Limits{Global: tenant.Global{MaxBytesPerTrace: 1000}} }}), http.MethodGet, tt.path)
		if w.Code != tt.code || !strings.Contains(w.Body.String(), tt.text) {
			t.Errorf("%.80s: %d %q, want %d with %q", tt.path, w.Code, w.Body, tt.code, tt.text)
		}
	}
}

func TestTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, of := range []func(error) error{func(err error) error { return err }, func(err error) error { return status.FromContextError(err).Err() }} {
			s := respond(nil, nil)
			s.run = func(ctx context.Context, _ string, _ *query.Job) (*query.Response, error) {
				<-ctx.Done()
				return nil, of(ctx.Err())
			}
			w := call(mux(s, Config{Timeout: time.Second}), http.MethodGet, "/api/search")
			if w.Code != http.StatusGatewayTimeout || !strings.Contains(w.Body.String(), "api_timeout") {
				t.Errorf("%d %s", w.Code, w.Body)
			}
		}
	})
}

func TestUnreachableQueriersAreSkipped(t *testing.T) {
	s := &stub{addrs: []string{"q1", "q2", "q3"}}
	s.run = func(_ context.Context, addr string, _ *query.Job) (*query.Response, error) {
		if addr != "q3" {
			return nil, status.Error(codes.Unavailable, "gone")
		}
		return &query.Response{Trace: oneSpan()}, nil
	}
	if w := call(mux(s, Config{}), http.MethodGet, "/api/traces/7"); w.Code != 200 || len(s.started) != 3 {
		t.Errorf("%d %s, started %v", w.Code, w.Body, s.started)
	}
}

func TestMethods(t *testing.T) {
	m := mux(respond(&query.Response{Search: searchResult()}, nil), Config{})
	for method, code := range map[string]int{http.MethodGet: 200, http.MethodPost: 200, http.MethodHead: 200, http.MethodDelete: 405, http.MethodPut: 405} {
		w := call(m, method, "/api/search")
		if w.Code != code || (code == 405) != (w.Header().Get("Allow") != "") {
			t.Errorf("%s: %d, Allow %q", method, w.Code, w.Header().Get("Allow"))
		}
	}
	srv := httptest.NewServer(m)
	defer srv.Close()
	resp, err := http.Head(srv.URL + "/api/search")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || len(body) != 0 || resp.StatusCode != 200 || resp.Header.Get("Content-Type") != typeJSON {
		t.Errorf("HEAD: %s %q %v", resp.Status, body, err)
	}
}

func TestCompression(t *testing.T) {
	large := searchResult()
	for i := range 50 {
		large.Traces = append(large.Traces, search.Trace{ID: trace.ID{byte(i), 1}, Start: 5, End: 6})
	}
	for _, tt := range []struct {
		answer *search.Result
		accept string
		zipped bool
	}{
		{large, "gzip, deflate", true}, {large, "br;q=1.0, gzip;q=0.8, *;q=0.1", true}, {large, "", false}, {large, "gzip;q=0", false}, {large, "deflate", false},
		{&search.Result{}, "gzip", false},
	} {
		w := call(mux(respond(&query.Response{Search: tt.answer}, nil), Config{}), http.MethodGet, "/api/search", "Accept-Encoding", tt.accept)
		if got := w.Header().Get("Content-Encoding") == "gzip"; got != tt.zipped || w.Header().Get("Vary") != "Accept-Encoding" {
			t.Errorf("%q: zipped %v, headers %v", tt.accept, got, w.Header())
		}
		body := io.Reader(w.Body)
		if tt.zipped {
			z, err := gzip.NewReader(w.Body)
			if err != nil {
				t.Fatal(err)
			}
			body = z
		}
		if text, err := io.ReadAll(body); err != nil || !json.Valid(text) {
			t.Errorf("%q: %v %.100s", tt.accept, err, text)
		}
	}
}

func TestTenants(t *testing.T) {
	for _, tt := range []struct {
		header  string
		code    int
		started string
	}{
		{"", 401, "[]"}, {"team-a", 200, "[q1 team-a]"}, {"b|a", 200, "[q1 a q1 b]"}, {"../x", 400, "[]"}, {"a|", 400, "[]"},
	} {
		s := &stub{addrs: []string{"q1"}}
		s.run = func(_ context.Context, _ string, p *query.Job) (*query.Response, error) {
			if p.Search.Tenant != p.Tenant {
				t.Errorf("tenant %q asks for %q", p.Tenant, p.Search.Tenant)
			}
			return &query.Response{Search: &search.Result{}}, nil
		}
		w := call(mux(s, Config{MultiTenant: true}), http.MethodGet, "/api/search", "X-Scope-OrgID", tt.header)
		slices.Sort(s.started)
		if w.Code != tt.code || fmt.Sprint(s.started) != tt.started {
			t.Errorf("%q: %d %s, started %v, want %d %s", tt.header, w.Code, w.Body, s.started, tt.code, tt.started)
		}
	}
}

// mergeAll merges the results of jobs that complete in the given order.
func mergeAll(t *testing.T, jobs []jobResult, order ...int) (*query.Response, error) {
	m := &merger{ctx: t.Context(), req: &query.Request{Search: &search.Request{}}, jobs: jobs}
	for _, i := range order {
		if err := m.add(i); err != nil {
			return nil, err
		}
	}
	if m.sum == nil {
		return nil, m.failure
	}
	m.sum.AddGaps(m.gaps...)
	return m.sum, nil
}

func TestFailedJobs(t *testing.T) {
	good := func(missing string) jobResult {
		return jobResult{response: &query.Response{Search: &search.Result{}, Missing: gapsOf(missing)}}
	}
	failed := func(c codes.Code) jobResult { return jobResult{err: status.Error(c, "job lost")} }
	a, err := mergeAll(t, []jobResult{failed(codes.Internal), good("a"), good("b")}, 2, 0, 1)
	if err != nil || fmt.Sprint(a.Missing) != "[a b job lost]" {
		t.Errorf("one failed: %v %v", a, err)
	}
	if _, err := mergeAll(t, []jobResult{failed(codes.ResourceExhausted), good("a")}, 0); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("over a limit: %v", err)
	}
	if _, err := mergeAll(t, []jobResult{failed(codes.Internal)}, 0); status.Code(err) != codes.Internal {
		t.Errorf("all failed: %v", err)
	}
}

func TestJSONValues(t *testing.T) {
	for f, want := range map[float64]string{1: "1", 0.25: "0.25", 1e300: "1e+300", math.Inf(1): `"Infinity"`, math.Inf(-1): `"-Infinity"`} {
		if got := string(appendFloat(nil, f)); got != want {
			t.Errorf("%v: %s", f, got)
		}
	}
	if got := string(appendFloat(nil, math.NaN())); got != `"NaN"` {
		t.Errorf("NaN: %s", got)
	}
	for in, want := range map[string]string{"a\x01\t\"\\": `"a\u0001\t\"\\"`, "\xff": "\"\ufffd\"", "\u2028ü": "\"\u2028ü\""} {
		if got := string(appendString(nil, in)); got != want || !json.Valid([]byte(got)) {
			t.Errorf("%q: %s", in, got)
		}
	}
}

func gapsOf(texts ...string) (gaps []gap.Gap) {
	for _, text := range texts {
		gaps = append(gaps, gap.Gap{Text: text})
	}
	return gaps
}
