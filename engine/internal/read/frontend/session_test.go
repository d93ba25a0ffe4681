package frontend

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestOutstandingRequestsAreLimited(t *testing.T) {
	began, finish := make(chan struct{}), make(chan struct{})
	s := respond(nil, nil)
	s.run = func(context.Context, string, *query.Job) (*query.Response, error) {
		began <- struct{}{}
		<-finish
		return &query.Response{Search: searchResult()}, nil
	}
	m := mux(s, Config{MultiTenant: true, MaxOutstanding: 1})
	first := make(chan int)
	go func() { first <- call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", "a").Code }()
	<-began
	for _, who := range []string{"a", "b|a"} {
		w := call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", who)
		if w.Code != http.StatusTooManyRequests || !strings.Contains(w.Body.String(), "too many outstanding requests") {
			t.Errorf("%s: %d %s", who, w.Code, w.Body)
		}
	}
	other := make(chan int)
	go func() { other <- call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", "b").Code }()
	<-began // the refused request does not count for b
	close(finish)
	if a, b := <-first, <-other; a != http.StatusOK || b != http.StatusOK {
		t.Errorf("the accepted requests: %d, %d", a, b)
	}
	go func() { <-began }()
	if w := call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", "a"); w.Code != http.StatusOK {
		t.Errorf("after all responses: %d %s", w.Code, w.Body)
	}
}

func manySeries(n int) *metrics.Result {
	r := &metrics.Result{Start: 0, Step: 1, Steps: 1, Functions: make([]metrics.FunctionResult, 1)}
	for range n {
		r.Functions[0].Series = append(r.Functions[0].Series, metrics.PartialSeries{Counts: []float64{1}})
	}
	return r
}

func TestLargeResponsesFail(t *testing.T) {
	testsize.OnlyLong(t)
	all := budget.New(1<<20, "querier.max_bytes")
	for _, tt := range []struct {
		path   string
		answer query.Response
		most   int64
		code   int
		text   string
	}{
		{"/api/search", query.Response{Search: searchResult()}, 4000, 200, "traceID"},
		{"/api/search", query.Response{Search: searchResult()}, 600, 422, "max_bytes_per_query"},
		{"/api/metrics/query?q={}|rate()", query.Response{Metrics: manySeries(10)}, 100_000, 200, "series"},
		{"/api/metrics/query?q={}|rate()", query.Response{Metrics: manySeries(1000)}, 100_000, 422, "max_bytes_per_query"},
		{"/api/metrics/query?q={}|rate()", query.Response{Metrics: manySeries(10_000)}, 0, 429, "querier.max_bytes"},
	} {
		m := mux(respond(&tt.answer, nil), Config{Memory: budget.Bounds{All: all, Query: tt.most, Key: "querier.max_bytes_per_query"}})
		w := call(m, http.MethodGet, tt.path)
		if w.Code != tt.code || !strings.Contains(w.Body.String(), tt.text) {
			t.Errorf("%s with %d bytes: %d %.200s", tt.path, tt.most, w.Code, w.Body)
		}
		if all.Used() != 0 {
			t.Errorf("%s: %d bytes are not released", tt.path, all.Used())
		}
	}
}

func TestBusyQueriers(t *testing.T) {
	w := call(mux(respond(nil, status.Error(codes.Aborted, "too busy: later")), Config{}), http.MethodGet, "/api/search")
	if w.Code != http.StatusTooManyRequests || !strings.Contains(w.Body.String(), "too busy") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

// cancelledAfter is cancelled after some calls of Err.
type cancelledAfter struct {
	context.Context
	calls int
}

func (c *cancelledAfter) Err() error {
	if c.calls--; c.calls >= 0 {
		return nil
	}
	return context.Canceled
}

func TestEncodingStopsWithTheClient(t *testing.T) {
	ctx := &cancelledAfter{t.Context(), 1}
	out := &textStream{response: &response{ResponseWriter: httptest.NewRecorder()}, memory: responseMemory{ctx: ctx}}
	if err := encodeSearch(out, &result{Response: &query.Response{Search: searchResult()}}, false); err == nil || ctx.calls != -1 {
		t.Errorf("%v, %d calls too many", err, -ctx.calls-1)
	}
}

// A tenant that uses all of its memory does not affect another tenant.
func TestMemoryPerTenant(t *testing.T) {
	began, finish := make(chan struct{}), make(chan struct{})
	s := respond(nil, nil)
	s.run = func(ctx context.Context, _ string, p *query.Job) (*query.Response, error) {
		need := int64(100_000)
		if p.Tenant == "loud" {
			need = 300_000
		}
		if err := budget.FromContext(ctx).Take(need); err != nil {
			return nil, peer.StatusOf(err)
		}
		if p.Tenant == "loud" {
			began <- struct{}{}
			<-finish
		}
		return &query.Response{Search: searchResult()}, nil
	}
	mem := budget.Bounds{All: budget.New(1<<20, "querier.max_bytes"), Query: 400_000, Key: "querier.max_bytes_per_query",
		Tenants: budget.NewTenants(func(string) int64 { return 512_000 }, "querier.max_bytes_per_tenant")}
	m := mux(s, Config{MultiTenant: true, Memory: mem})
	first := make(chan int)
	go func() { first <- call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", "loud").Code }()
	<-began
	for _, who := range []string{"loud", "calm|loud"} {
		w := call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", who)
		if w.Code != http.StatusTooManyRequests || !strings.Contains(w.Body.String(), `tenant "loud"`) || !strings.Contains(w.Body.String(), "querier.max_bytes_per_tenant") {
			t.Errorf("%s: %d %s", who, w.Code, w.Body)
		}
	}
	if w := call(m, http.MethodGet, "/api/search", "X-Scope-OrgID", "calm"); w.Code != http.StatusOK {
		t.Errorf("the other tenant: %d %s", w.Code, w.Body)
	}
	close(finish)
	if code := <-first; code != http.StatusOK || mem.All.Used() != 0 || len(mem.Tenants.Use()) != 0 {
		t.Errorf("the first: %d; held at the end: %d, %+v", code, mem.All.Used(), mem.Tenants.Use())
	}
}

// Hostile requests are refused before any querier runs a job.
func TestHostileRequests(t *testing.T) {
	s := respond(nil, nil)
	s.run = func(context.Context, string, *query.Job) (*query.Response, error) {
		t.Error("a job was started")
		return nil, status.Error(codes.Internal, "")
	}
	m := mux(s, Config{})
	search, series := "/api/search?q=", "/api/metrics/query_range?q="
	for _, tt := range []struct {
		path string
		code int
		text string
	}{
		{search + strings.Repeat("(", 10_000), 400, "nested deeper than 100"},
		{search + "{}" + strings.Repeat("%26%3E%3E{}", 1000), 400, "more than 128 spansets and functions"},
		{search + "{}|select(.a" + strings.Repeat(",.a", 5000) + ")", 400, "select() lists more than 100"},
		{search + "{}|count()" + strings.Repeat("%2Bcount()", 5000) + "%3E0", 400, "more than 128 spansets and functions"},
		{search + `{name=~"(a{1000}){1000}"}`, 400, "invalid repeat count"},
		{search + `{name=~"(abcdefg){1000}"}`, 400, "9002 instructions, at most 5000"},
		{search + "{.a" + strings.Repeat(" %2B .a", 10_000) + "%3E1}", 400, "more than 256 parts"},
		{search + `{name="` + strings.Repeat("x", 1_000_000) + `"}`, 400, "1000009 bytes, at most 131072"},
		{search + "{}&limit=1000000000", 400, "from 1 to 100"},
		{search + "{}&spss=1000000000", 400, "from 0 to 100"},
		{series + "{}|rate()&since=1h&step=1ns", 422, "more than 10000 steps"},
		{series + "{}|rate()&step=1e-12", 400, "want a positive number"},
		{series + "{}|rate()&step=2562047h", 422, "longer than 70 years"},
		{series + "{}|rate()&start=9223372036854775000&end=9223372036854775807", 422, "the end too far away"},
		{series + "{}|rate()by(.a" + strings.Repeat(",.a", 1000) + ")", 400, "by() lists more than 100"},
		{series + "{}|quantile_over_time(duration" + strings.Repeat(",.5", 1000) + ")", 400, "more than 100 quantiles"},
		{series + "{}|compare({},1000000)", 400, "from 1 to 1000"},
	} {
		w := call(m, http.MethodGet, strings.ReplaceAll(tt.path, " ", "+"))
		if w.Code != tt.code || !strings.Contains(w.Body.String(), tt.text) || w.Body.Len() > 2000 {
			t.Errorf("%.60s…: %d %.300s", tt.path, w.Code, w.Body)
		}
	}
}
