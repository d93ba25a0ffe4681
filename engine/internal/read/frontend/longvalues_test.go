package frontend

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
)

// Two long texts differ only in their last letter, and sort before a short one.
func TestListsShowTheBeginningOfLongValues(t *testing.T) {
	long := strings.Repeat("INSERT é ", 20_000)
	var spans []*tracepb.Span
	for i, text := range []string{long + "a", long + "b", "SELECT 1"} {
		value := &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: text}}
		raw := &commonpb.AnyValue{Value: &commonpb.AnyValue_BytesValue{BytesValue: []byte(text)}}
		spans = append(spans, &tracepb.Span{
			TraceId: append(make([]byte, 15), byte(i+1)), SpanId: append(make([]byte, 7), 1), Name: text,
			StartTimeUnixNano: uint64(querytest.Epoch), EndTimeUnixNano: uint64(querytest.Epoch) + 1e6,
			Attributes: []*commonpb.KeyValue{{Key: "text", Value: value}, {Key: "raw", Value: raw}},
		})
	}
	f := sourceFrontend(t, [][]byte{encodeSpans(t, spans...)})
	mux := http.NewServeMux()
	f.Routes(mux)
	const maxSize = 50_000
	marks := regexp.MustCompile(`… \(200001 bytes, hash \w{16}\)`)
	check := func(request, response string, wantMarks int, wantShort bool) {
		t.Helper()
		distinct := slices.Compact(slices.Sorted(slices.Values(marks.FindAllString(response, -1))))
		hasShort := strings.Contains(response, "SELECT 1")
		if len(response) > maxSize || len(distinct) != wantMarks || hasShort != wantShort {
			t.Errorf("%s: got %d bytes, marks %q, short value: %v", request, len(response), distinct, hasShort)
		}
	}
	for _, path := range []string{"/api/v2/search/tag/span.text/values", "/api/search/tag/name/values"} {
		_, body := get(mux, path)
		check(path, body, 2, true)
	}
	counts := url.Values{"q": {"{ } | count_over_time() by (span.text, name)"}, "start": {"1"}, "end": {"4000000000"}}
	_, body := get(mux, "/api/metrics/query?"+counts.Encode())
	check(counts.Get("q"), body, 2, true)
	client := streamingClient(t, f)
	for q, wantMarks := range map[string]int{
		`{ span.text =~ ".*b" }`: 1, `{ } | select(span.text)`: 2,
		`{ } | by(span.text)`: 2, `{ } | select(span.raw)`: 2,
	} {
		_, body := get(mux, "/api/search?q="+url.QueryEscape(q))
		check(q, body, wantMarks, wantMarks == 2)

		stream, err := client.Search(t.Context(), &tempopb.SearchRequest{Query: q})
		if err != nil {
			t.Fatal(err)
		}
		size := 0
		for response := new(tempopb.SearchResponse); stream.RecvMsg(response) == nil; {
			size += proto.Size(response)
		}
		if size < 2000 || size > maxSize {
			t.Errorf("%s: got %d streamed bytes, want shortened values", q, size)
		}
	}
	if _, body := get(mux, "/api/v2/traces/1"); !strings.Contains(body, fmt.Sprintf("%q", long+"a")) {
		t.Error("the lookup lacks the whole value")
	}
}
