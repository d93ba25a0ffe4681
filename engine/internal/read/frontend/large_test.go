package frontend

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func traceOfSize(t *testing.T, spans int) []byte {
	t.Helper()
	var scope tracepb.ScopeSpans
	for i := range spans {
		scope.Spans = append(scope.Spans, &tracepb.Span{
			TraceId: bytes.Repeat([]byte{1}, 16), SpanId: binary.BigEndian.AppendUint64(nil, uint64(i+1)),
			Name: "work", Kind: tracepb.Span_SPAN_KIND_INTERNAL, StartTimeUnixNano: 1e18, EndTimeUnixNano: 2e18,
		})
	}
	otlp, err := proto.Marshal(&tracepb.TracesData{
		ResourceSpans: []*tracepb.ResourceSpans{{ScopeSpans: []*tracepb.ScopeSpans{&scope}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return otlp
}

// JSON is sent while it is encoded, so a response may be larger than the memory of its query.
func TestResponsesLargerThanTheMemory(t *testing.T) {
	const memory, spans, series = 4 << 20, 30_000, 1000
	found := query.Response{Trace: traceOfSize(t, spans), Metrics: manySeries(series)}
	for i := range series {
		text := fmt.Append(bytes.Repeat([]byte("x"), 5000), i)
		found.Metrics.Functions[0].Series[i].Labels = []eval.Attribute{{Key: "name", Value: trace.StringValue(text)}}
	}
	m := mux(respond(&found, nil), Config{Memory: budget.Bounds{Query: memory}})
	for _, tt := range []struct {
		path, element string
		want          int
	}{
		{"/api/traces/1", `"spanId"`, spans},
		{"/api/v2/traces/1", `"spanId"`, spans},
		{"/api/metrics/query?q={}|rate()by(name)", `"labels"`, series},
		{"/api/metrics/query_range?q={}|rate()by(name)&start=60&end=120&step=60", `"labels"`, series},
	} {
		w := call(m, http.MethodGet, tt.path)
		got := strings.Count(w.Body.String(), tt.element)
		if got != tt.want || w.Body.Len() < memory || !json.Valid(w.Body.Bytes()) {
			t.Errorf("%s: got %d elements in %d bytes (%.100s), want %d in valid JSON of more than %d",
				tt.path, got, w.Body.Len(), w.Body, tt.want, memory)
		}
	}
}

func TestSlowClientReadsBeyondTheTimeout(t *testing.T) {
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	w := httptest.NewRecorder()
	out := &textStream{response: &response{ResponseWriter: w, started: true}, memory: responseMemory{ctx: late}}
	err := encodeTrace(out, "", traceOfSize(t, 3000), trace.JSONOptions{}, nil)
	if err != nil || !json.Valid(w.Body.Bytes()) {
		t.Errorf("got %v after %d bytes, want the whole trace", err, w.Body.Len())
	}
}

func TestStatusOfRefusedGaps(t *testing.T) {
	for code, want := range map[gap.Code]int{
		gap.Rare:       http.StatusOK,                  // compare() shows a choice of attributes anyway
		gap.Limit:      http.StatusUnprocessableEntity, // clients retry a 503
		gap.Unreadable: http.StatusServiceUnavailable,
	} {
		found := query.Response{Metrics: manySeries(1)}
		found.Metrics.AddGaps(gap.New(code, "the reason"))
		target := "/api/metrics/query?q={}|rate()&" + partialParam + "=false"
		w := call(mux(respond(&found, nil), Config{}), http.MethodGet, target)
		if w.Code != want || !strings.Contains(w.Body.String(), "the reason") {
			t.Errorf("gap %d: got %d %s, want %d with the reason", code, w.Code, w.Body, want)
		}
	}
}
