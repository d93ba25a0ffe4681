package frontend

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// inMemory is a querier that has a few spans, and no blocks.
type inMemory struct {
	sources []columnar.Source
	missing []string
}

func (inMemory) Overlapping(string, int64, int64) ([]Block, []string) { return nil, nil }
func (inMemory) Healthy() []string                                    { return []string{"querier-1"} }

func (m inMemory) RunJob(ctx context.Context, _ string, p *query.Job) (*query.Response, error) {
	a, err := executor.NewQuery(&p.Request, nil, m.sources).Run(ctx, 1)
	if err == nil {
		a.AddGaps(gapsOf(m.missing...)...)
	}
	return a, peer.StatusOf(err)
}

const tagSpans = `
trace 1
1 front "GET /" 0ms+100ms server ok res.region="eu" "http/method"="GET" code=200 code2=0.5
  2 cart call 10ms+50ms client error code="200" name="odd \"one\"" event(exception 25ms type="IO")
`

// tagMux serves spans, with missing as the parts of the query that could not be started.
func tagMux(t *testing.T, spans string, missing ...string) *http.ServeMux {
	t.Helper()
	otlp, err := querytest.ParseSpans(spans)
	if err != nil {
		t.Fatal(err)
	}
	return sourceMux(t, otlp, missing...)
}

// sourceFrontend serves the spans of OTLP messages. missing is what could not be queried.
func sourceFrontend(t *testing.T, otlp [][]byte, missing ...string) *Frontend {
	t.Helper()
	var b querytest.MemoryBuilder
	for _, m := range otlp {
		if err := trace.Walk(m, &b); err != nil {
			t.Fatal(err)
		}
	}
	m, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	spans := inMemory{[]columnar.Source{m}, missing}
	return New(Config{Timeout: time.Minute, DefaultLimit: 20, MaxLimit: 100}, spans, spans, spans,
		time.Now, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
}

func sourceMux(t *testing.T, otlp [][]byte, missing ...string) *http.ServeMux {
	t.Helper()
	mux := http.NewServeMux()
	sourceFrontend(t, otlp, missing...).Routes(mux)
	return mux
}

func get(mux *http.ServeMux, url string) (code int, body string) {
	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, url, nil))
	return w.Code, strings.TrimSpace(w.Body.String())
}

const tagMetrics = `,"metrics":{"inspectedBytes":"0","totalBlocks":0,"completedJobs":1,"totalJobs":1,"totalBlockBytes":"0"}}`

func TestTags(t *testing.T) {
	mux := tagMux(t, tagSpans)
	for _, tt := range []struct{ url, want string }{
		{"/api/search/tags", `{"tagNames":["code","code2","http/method","name","region","service.name","type"]`},
		{"/api/search/tags?scope=resource", `{"tagNames":["region","service.name"]`},
		{"/api/search/tags?scope=intrinsic&limit=2", `{"tagNames":["duration","event:name"]`},
		{"/api/search/tags?scope=link", `{"tagNames":[]`},
		{"/api/v2/search/tags?limit=1", `{"scopes":[{"name":"span","tags":["code"]},{"name":"resource","tags":["region"]},{"name":"event","tags":["type"]},{"name":"intrinsic","tags":["duration"]}]`},
		{"/api/v2/search/tags?scope=span&q={+kind+=+client+%26%26+.x+%3D+}", `{"scopes":[{"name":"span","tags":["code","name"]}]`},
		{"/api/search/tag/service.name/values", `{"tagValues":["cart","front"]`},
		{"/api/search/tag/code/values", `{"tagValues":["200"]`},
		{"/api/search/tag/name/values", `{"tagValues":["GET /","call"]`},
		{"/api/search/tag/status.code/values", `{"tagValues":["error","ok","unset"]`},
		{"/api/search/tag/root.service.name/values", `{"tagValues":["front"]`},
		{"/api/search/tag/http/method/values", `{"tagValues":["GET"]`},
		{"/api/v2/search/tag/span.http%2Fmethod/values", `{"tagValues":[{"type":"string","value":"GET"}]`},
		{"/api/v2/search/tag/.code/values", `{"tagValues":[{"type":"string","value":"200"},{"type":"int","value":"200"}]`},
		{"/api/v2/search/tag/span.code2/values", `{"tagValues":[{"type":"float","value":"0.5"}]`},
		{"/api/v2/search/tag/span.name/values", `{"tagValues":[{"type":"string","value":"odd \"one\""}]`},
		{"/api/v2/search/tag/status/values", `{"tagValues":[{"type":"keyword","value":"error"},{"type":"keyword","value":"ok"},{"type":"keyword","value":"unset"}]`},
		{"/api/v2/search/tag/span:duration/values", `{"tagValues":[{"type":"duration","value":"50ms"},{"type":"duration","value":"100ms"}]`},
		{"/api/v2/search/tag/resource.service.name/values?q={+status+=+error+}", `{"tagValues":[{"type":"string","value":"cart"}]`},
		{"/api/v2/search/tag/name/values?limit=1", `{"tagValues":[{"type":"string","value":"GET /"}]`},
		{"/api/v2/search/tag/span.nothing/values", `{"tagValues":[]`},
	} {
		if code, body := get(mux, tt.url); code != http.StatusOK || body != tt.want+tagMetrics {
			t.Errorf("%s: %d %s\nwant %s", tt.url, code, body, tt.want+tagMetrics)
		}
	}
}

func TestInvalidTagRequests(t *testing.T) {
	mux := tagMux(t, tagSpans)
	for url, want := range map[string]string{
		"/api/search/tags?scope=spam":               "scope",
		"/api/v2/search/tags?limit=-1":              "limit",
		"/api/v2/search/tags?maxStaleValues=x":      "maxStaleValues",
		"/api/v2/search/tags?start=x":               "Unix seconds",
		"/api/v2/search/tag/name/values?end=-1":     "Unix seconds",
		"/api/v2/search/tag/service.name/values":    "service.name",
		"/api/v2/search/tag/parent.x/values":        "parent",
		"/api/v2/search/tag/%7B.a%7D/values":        "{.a}",
		"/api/v2/search/tag/name/values?limit=many": "limit",
	} {
		if code, body := get(mux, url); code != http.StatusBadRequest || !strings.Contains(body, want) {
			t.Errorf("%s: %d %s", url, code, body)
		}
	}
	for _, url := range []string{"/api/search/tag/name", "/api/v2/search/tag/values", "/api/v2/search/tag/"} {
		if code, body := get(mux, url); code != http.StatusNotFound {
			t.Errorf("%s: %d %s", url, code, body)
		}
	}
}

func TestPartialTags(t *testing.T) {
	mux := tagMux(t, tagSpans, "ingester-2 did not answer")
	const want = `199 - "ingester-2 did not answer"`
	for _, url := range []string{"/api/search/tags", "/api/v2/search/tags", "/api/search/tag/name/values", "/api/v2/search/tag/name/values"} {
		if w := call(mux, http.MethodGet, url); w.Code != http.StatusOK || w.Header().Get("Warning") != want {
			t.Errorf("%s: %d %s", url, w.Code, w.Header())
		}
	}
}

func TestTagValuesSizeLimit(t *testing.T) {
	var list []string
	for i := range 30_000 {
		list = append(list, fmt.Sprintf("%q", fmt.Sprintf("%040d", i)))
	}
	mux := tagMux(t, "trace 1\n1 front call 0ms+1ms big=["+strings.Join(list, ",")+"]\n")
	w := call(mux, http.MethodGet, "/api/v2/search/tag/span.big/values")
	if n := strings.Count(w.Body.String(), `"type"`); n != 1_000_000/40 || !strings.Contains(w.Header().Get("Warning"), "max_bytes_per_tag_values_query") {
		t.Errorf("%d values, %s", n, w.Header())
	}
}

// TestOpenRanges compares each request that has open bounds or empty parameters with the same one without them.
func TestOpenRanges(t *testing.T) {
	mux := tagMux(t, tagSpans)
	for path, queries := range map[string][]string{
		"/api/v2/search/tags?":            {"start=1", "end=4000000000", "start=0&end=0", "start=&end=&limit=&scope="},
		"/api/v2/search/tag/name/values?": {"start=1", "end=4000000000", "start=0&end=0", "start=1&end=0&q="},
		"/api/search?":                    {"start=0&end=0", "minDuration=&maxDuration=&tags=&other="},
		"/api/search?q={}&":               {"start=0&end=0", "minDuration=&maxDuration=&tags=&limit=&spss="},
	} {
		_, want := get(mux, path)
		want, _, _ = strings.Cut(want, `"metrics"`)
		for _, query := range queries {
			if code, got := get(mux, path+query); code != http.StatusOK || !strings.HasPrefix(got, want) {
				t.Errorf("%s%s: got %d %s, want %s", path, query, code, got, want)
			}
		}
	}
}
