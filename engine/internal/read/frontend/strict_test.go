package frontend

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
)

// TestStrictClients decodes the responses of every endpoint as Grafana's data source and Tempo's clients do: fields they
// do not know are an error, and messages that generated code dereferences must be there.
func TestStrictClients(t *testing.T) {
	const spans = `
trace 2
1 front "GET /" 0ms+100ms server res.region="eu" list=["a","b"] numbers=[1,2]
  2 cart call 10ms+50ms client error event(exception 25ms type="IO") event(log 26ms) link(1 1 rel="caused")
`
	otlp, err := querytest.ParseSpans(spans)
	if err != nil {
		t.Fatal(err)
	}
	otlp = append(otlp, bareSpan(t))
	for _, missing := range [][]string{nil, {"ingester-2 is down"}} {
		mux := sourceMux(t, otlp, missing...)
		for _, tt := range []struct {
			path string
			into proto.Message
		}{
			{"/api/search?q={ }", &tempopb.SearchResponse{}},
			{"/api/search?q={ } | select(span.list, span.numbers, event:name, link:traceID, event.type)", &tempopb.SearchResponse{}},
			{"/api/search?q={ } | by(event:name) | avg(duration) > 1ms", &tempopb.SearchResponse{}},
			{"/api/search?tags=service.name=cart", &tempopb.SearchResponse{}},
			{"/api/search/tags", &tempopb.SearchTagsResponse{}},
			{"/api/v2/search/tags", &tempopb.SearchTagsV2Response{}},
			{"/api/search/tag/service.name/values", &tempopb.SearchTagValuesResponse{}},
			{"/api/v2/search/tag/span.list/values", &tempopb.SearchTagValuesV2Response{}},
			{"/api/v2/search/tag/kind/values", &tempopb.SearchTagValuesV2Response{}},
			{"/api/metrics/query_range?q={ } | rate() by (span.list, event:name)&exemplars=10", &tempopb.QueryRangeResponse{}},
			{"/api/metrics/query_range?q={ } | compare({ status = error })", &tempopb.QueryRangeResponse{}},
			{"/api/metrics/query?q={ } | quantile_over_time(duration, .5) by (span.numbers)", &tempopb.QueryInstantResponse{}},
			{"/api/traces/2", &tempopb.Trace{}},
			{"/api/traces/3", &tempopb.Trace{}},
			{"/api/v2/traces/2", &tempopb.TraceByIDResponse{}},
			{"/api/v2/traces/3", &tempopb.TraceByIDResponse{}},
		} {
			decodeStrictly(t, mux, tt.path, tt.into)
		}
	}
}

// bareSpan is a span with as little as a sender may send.
func bareSpan(t *testing.T) []byte {
	t.Helper()
	span := &tracepb.Span{TraceId: append(make([]byte, 15), 3), SpanId: append(make([]byte, 7), 9),
		StartTimeUnixNano: uint64(querytest.Epoch), EndTimeUnixNano: uint64(querytest.Epoch) + 1e6, Attributes: []*commonpb.KeyValue{{Key: "nothing"}}}
	b, err := proto.Marshal(&tracepb.TracesData{ResourceSpans: []*tracepb.ResourceSpans{{ScopeSpans: []*tracepb.ScopeSpans{{Spans: []*tracepb.Span{span}}}}}})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// decodeStrictly checks the JSON response to a path, whose parameters are not escaped, and the protobuf response of those that have one.
func decodeStrictly(t *testing.T, mux http.Handler, path string, into proto.Message) {
	t.Helper()
	page, params, _ := strings.Cut(path, "?")
	for _, accept := range []string{typeJSON, typeProtobuf} {
		r := httptest.NewRequest(http.MethodGet, page+"?"+strings.ReplaceAll(url.PathEscape(params), "+", "%2B"), http.NoBody)
		r.Header.Set("Accept", accept)
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		var err error
		if w.Header().Get("Content-Type") == typeProtobuf {
			err = proto.UnmarshalOptions{}.Unmarshal(w.Body.Bytes(), into)
		} else {
			err = protojson.Unmarshal([]byte(strings.Replace(w.Body.String(), `{"batches":`, `{"resourceSpans":`, 1)), into)
		}
		if err != nil || w.Code != http.StatusOK {
			t.Errorf("%s as %s: %d %v\n%s", path, accept, w.Code, err, w.Body)
			continue
		}
		_, isTrace := into.(*tempopb.Trace)
		_, isTraceResponse := into.(*tempopb.TraceByIDResponse)
		for _, problem := range problems(into.ProtoReflect(), isTrace || isTraceResponse) {
			t.Errorf("%s as %s: %s\n%s", path, accept, problem, w.Body)
		}
	}
}

// problems lists what strict clients fail on: unknown fields, missing messages and, outside of traces, values that are
// not a single one.
func problems(m protoreflect.Message, inTrace bool) []string {
	var out []string
	if len(m.GetUnknown()) > 0 {
		out = append(out, string(m.Descriptor().FullName())+" has unknown fields")
	}
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if f.Message() == nil {
			continue
		}
		switch {
		case f.IsMap():
			m.Get(f).Map().Range(func(_ protoreflect.MapKey, v protoreflect.Value) bool {
				out = append(out, problems(v.Message(), inTrace)...)
				return true
			})
		case f.IsList():
			for k := range m.Get(f).List().Len() {
				out = append(out, problems(m.Get(f).List().Get(k).Message(), inTrace)...)
			}
		case m.Has(f):
			if f.ContainingOneof() != nil && !inTrace {
				out = append(out, "value is a list or map")
			}
			out = append(out, problems(m.Get(f).Message(), inTrace)...)
		case f.ContainingOneof() == nil:
			out = append(out, string(f.FullName())+" is missing")
		}
	}
	return out
}
