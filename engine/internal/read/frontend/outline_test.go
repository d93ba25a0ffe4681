package frontend

import (
	"encoding/binary"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TestOutline reads a trace and tag values as an AI assistant does.
func TestOutline(t *testing.T) {
	otlp, err := querytest.ParseSpans(`
trace 2
1 front "GET /" 0ms+100ms server res.region="eu" list=["a","b"]
  2 cart call 10ms+50ms client error event(exception 25ms type="IO")
`)
	if err != nil {
		t.Fatal(err)
	}
	mux := sourceMux(t, otlp, "ingester-2 is down")
	for path, want := range map[string]string{
		"/api/v2/traces/2": `"services":{"cart":{},"front":{"region":"eu"}},"spans":[{"id":"0000000000000001","name":"GET /","service":"front","kind":"server","offsetMs":0,"durationMs":100,` +
			`"attributes":{"list":["a","b"]},"children":[{"id":"0000000000000002","name":"call","service":"cart","kind":"client","offsetMs":10,"durationMs":50,"status":"error",` +
			`"events":[{"name":"exception","offsetMs":15,"attributes":{"type":"IO"}}]}]}],"missing":"ingester-2 is down"}`,
		"/api/v2/search/tag/resource.service.name/values": `{"tagValues":["cart","front"]}`,
	} {
		w := call(mux, http.MethodGet, path, "Accept", typeOutline)
		if w.Code != http.StatusOK || !strings.HasSuffix(w.Body.String(), want) || w.Header().Get("Content-Type") != typeOutline+"+json" {
			t.Errorf("%s: %d %v\n got %s\nwant %s", path, w.Code, w.Header(), w.Body, want)
		}
	}
}

// chain returns a trace whose span i has the ID i+1.
func chain(spans int, parent func(i int) uint64) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range spans {
		s := trace.Span{TraceID: trace.ID{15: 7}, Start: 1, End: 2}
		binary.BigEndian.PutUint64(s.SpanID[:], uint64(i+1))
		binary.BigEndian.PutUint64(s.ParentID[:], parent(i))
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// TestOutlineHasEverySpan covers spans without a parent, deep traces, and spans that are their own ancestors.
func TestOutlineHasEverySpan(t *testing.T) {
	for name, parent := range map[string]func(i int) uint64{
		"missing parents": func(int) uint64 { return 1 << 40 },
		"a deep trace":    func(i int) uint64 { return uint64(i) },
		"a circle":        func(i int) uint64 { return uint64((i+1)%2000 + 1) },
		"its own parent":  func(i int) uint64 { return uint64(i + 1) },
	} {
		const spans = 2000
		w := call(mux(respond(&query.Response{Trace: chain(spans, parent)}, nil), Config{}), http.MethodGet, "/api/v2/traces/7", "Accept", typeOutline)
		if got := strings.Count(w.Body.String(), `"offsetMs"`); got != spans || !json.Valid(w.Body.Bytes()) {
			t.Errorf("%s: %d of %d spans", name, got, spans)
		}
	}
}
