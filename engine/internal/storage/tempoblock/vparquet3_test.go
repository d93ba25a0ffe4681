package tempoblock_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

func TestVParquet3(t *testing.T) {
	type (
		attr struct {
			Key                     string
			Value                   *string `parquet:",optional"`
			ValueKVList, ValueArray string
		}
		eventAttr struct {
			Key   string
			Value []byte
		}
		event struct {
			TimeUnixNano uint64
			Attrs        []eventAttr `parquet:",list"`
		}
		span struct {
			SpanID, Links                   []byte
			StartTimeUnixNano, DurationNano uint64
			Attrs                           []attr  `parquet:",list"`
			Events                          []event `parquet:",list"`
			DedicatedAttributes             struct{ String01, String02 string }
		}
		scope struct {
			Spans []span `parquet:",list"`
		}
		resource struct {
			Scopes []scope `parquet:"ss,list"`
		}
		row struct {
			TraceID   []byte
			Resources []resource `parquet:"rs,list"`
		}
	)
	const list, object = `{"arrayValue":{"values":[{"intValue":"1"}]}}`, `{"kvlistValue":{"values":[{"key":"k","value":{"boolValue":true}}]}}`
	id := trace.ID{15: 1}
	s := span{SpanID: []byte("AAAAAAAA"), StartTimeUnixNano: 100, DurationNano: 10,
		Attrs:  []attr{{Key: "text", Value: new("a")}, {Key: "list", ValueArray: list}, {Key: "map", ValueKVList: object}},
		Events: []event{{95, []eventAttr{{"n", []byte("\x18\x07")}, {"s", []byte("\x0a\x01x")}}}},
		Links:  []byte("\x0a\x03\x1a\x01p" + "\x0a\x03\x1a\x01q"),
	}
	s.DedicatedAttributes.String01, s.DedicatedAttributes.String02 = "b", "c"
	sent, err := trace.FromJSON(nil, []byte(`{"resourceSpans":[{"scopeSpans":[{"spans":[{
		"traceId":"00000000000000000000000000000001","spanId":"4141414141414141","startTimeUnixNano":100,"endTimeUnixNano":110,
		"attributes":[{"key":"text","value":{"stringValue":"a"}},{"key":"list","value":`+list+`},{"key":"map","value":`+object+`},
			{"key":"long","value":{"stringValue":"b"}},{"key":"short","value":{"stringValue":"c"}}],
		"events":[{"timeUnixNano":95,"attributes":[{"key":"n","value":{"intValue":7}},{"key":"s","value":{"stringValue":"x"}}]}],
		"links":[{"traceState":"p"},{"traceState":"q"}]}]}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	want, err := tempotest.Describe(sent)
	if err != nil {
		t.Fatal(err)
	}
	var dedicated []tempoblock.DedicatedColumn
	if err := json.Unmarshal([]byte(`[{"scope":"span","name":"long","type":"string"},{"n":"short"}]`), &dedicated); err != nil {
		t.Fatal(err)
	}
	var data bytes.Buffer
	if err := parquet.Write(&data, []row{{id[:], []resource{{[]scope{{[]span{s}}}}}}}); err != nil {
		t.Fatal(err)
	}
	f, err := tempoblock.Open(bytes.NewReader(data.Bytes()), int64(data.Len()), dedicated)
	if err != nil {
		t.Fatal(err)
	}
	found, err := find(t.Context(), f, id)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := tempotest.Describe(found); err != nil || got != want {
		t.Errorf("error %v, got\n%s", err, difference(got, want))
	}
}
