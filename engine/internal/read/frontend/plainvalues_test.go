package frontend

import (
	"encoding/json"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestSearchResultsHaveOnlyPlainValues(t *testing.T) {
	const mixed = `{"arrayValue":{"values":[{"intValue":"1"},{"stringValue":"\""},{"doubleValue":"NaN"},{}]}}`
	const nested = `{"kvlistValue":{"values":[{"key":"a","value":{"boolValue":true}},` +
		`{"key":"b","value":{"arrayValue":{}}}]}}`
	for sent, want := range map[string]string{
		`{}`:                    `nil`,
		`{"bytesValue":"AQI="}`: `AQI=`,
		`{"arrayValue":{}}`:     `[]`,
		`{"kvlistValue":{}}`:    `{}`,
		mixed:                   `[1,"\"","NaN",null]`,
		nested:                  `{"a":true,"b":[]}`,
	} {
		var message commonpb.AnyValue
		if err := protojson.Unmarshal([]byte(sent), &message); err != nil {
			t.Fatal(err)
		}
		encoded, _ := proto.Marshal(&message)
		var decoded trace.Value
		if err := trace.DecodeValue(encoded, &decoded); err != nil {
			t.Fatal(err)
		}
		for _, v := range []trace.Value{decoded, {Kind: trace.KindUnknown, Bytes: encoded}} {
			attrs := []eval.Attribute{{Key: "k", Value: v}}
			found := search.Trace{Sets: []search.SpanSet{{Attrs: attrs, Spans: []search.Span{{Attrs: attrs}}}}}

			type attributes []struct{ Value struct{ StringValue string } }
			var overHTTP struct {
				SpanSet struct {
					Attributes attributes
					Spans      []struct{ Attributes attributes }
				}
			}
			if err := json.Unmarshal(appendTraceResult(nil, &found, false), &overHTTP); err != nil {
				t.Fatal(err)
			}
			streamed := traceMessage(&found, false).GetSpanSet()
			got := [...]string{
				overHTTP.SpanSet.Attributes[0].Value.StringValue, overHTTP.SpanSet.Spans[0].Attributes[0].Value.StringValue,
				streamed.GetAttributes()[0].GetValue().GetStringValue(),
				streamed.GetSpans()[0].GetAttributes()[0].GetValue().GetStringValue(),
			}
			if got != [...]string{want, want, want, want} {
				t.Errorf("%s: got %q, want %q for the spanset and the span, over HTTP and streamed", sent, got, want)
			}
		}
	}
}
