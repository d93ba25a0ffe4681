package translator

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/apache/thrift/lib/go/thrift"
	jaegerproto "github.com/jaegertracing/jaeger-idl/model/v1"
	"github.com/jaegertracing/jaeger-idl/proto-gen/api_v2"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/agent"
	jaegerthrift "github.com/jaegertracing/jaeger-idl/thrift-gen/jaeger"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/zipkincore"
	"github.com/openzipkin/zipkin-go/model"
	"github.com/openzipkin/zipkin-go/proto/zipkin_proto3"
	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"
)

const start = 1_700_000_000_000_000 // µs

func jaegerThriftBatch(n int) *jaegerthrift.Batch {
	shop := "shop"
	b := &jaegerthrift.Batch{Process: &jaegerthrift.Process{ServiceName: shop, Tags: []*jaegerthrift.Tag{{Key: "host", VType: jaegerthrift.TagType_STRING, VStr: &shop}}}}
	for i := range n {
		b.Spans = append(b.Spans, &jaegerthrift.Span{TraceIdLow: 7, SpanId: int64(i + 1), OperationName: "GET /", StartTime: start, Duration: 5})
	}
	return b
}

func encodeThrift(t testing.TB, protocol func(thrift.TTransport) thrift.TProtocol, write func(context.Context, thrift.TProtocol) error) []byte {
	t.Helper()
	m := thrift.NewTMemoryBuffer()
	if err := write(t.Context(), protocol(m)); err != nil {
		t.Fatal(err)
	}
	return m.Bytes()
}

func binaryTo(m thrift.TTransport) thrift.TProtocol  { return thrift.NewTBinaryProtocolConf(m, nil) }
func compactTo(m thrift.TTransport) thrift.TProtocol { return thrift.NewTCompactProtocolConf(m, nil) }

func emit(n int) func(context.Context, thrift.TProtocol) error {
	return func(ctx context.Context, p thrift.TProtocol) error {
		return errors.Join(p.WriteMessageBegin(ctx, "emitBatch", thrift.ONEWAY, 1), (&agent.AgentEmitBatchArgs{Batch: jaegerThriftBatch(1)}).Write(ctx, p), p.WriteMessageEnd(ctx))
	}
}

func zipkinSpans(n int) (out []*model.SpanModel) {
	for i := range n {
		out = append(out, &model.SpanModel{SpanContext: model.SpanContext{TraceID: model.TraceID{Low: 7}, ID: model.ID(i + 1)}, Name: "GET /",
			LocalEndpoint: &model.Endpoint{ServiceName: "shop"}})
	}
	return out
}

// encodings returns a message with n spans in each format.
func encodings(t testing.TB, n int) map[string]struct {
	format  Format
	message []byte
} {
	t.Helper()
	must := func(data []byte, err error) []byte {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	request := &api_v2.PostSpansRequest{Batch: jaegerproto.Batch{Process: &jaegerproto.Process{ServiceName: "shop"}}}
	var v1 []string
	for i := range n {
		request.Batch.Spans = append(request.Batch.Spans, &jaegerproto.Span{TraceID: jaegerproto.TraceID{Low: 7}, SpanID: jaegerproto.SpanID(i + 1), OperationName: "GET /"})
		v1 = append(v1, fmt.Sprintf(`{"traceId": "0000000000000007", "id": "%016x", "name": "GET /", "binaryAnnotations": [{"key": "text", "value": "\"]},{"}], "annotations": [{"timestamp": %d, "value": "sr", "endpoint": {"serviceName": "shop"}}]}`, i+1, start))
	}
	type message = struct {
		format  Format
		message []byte
	}
	out := map[string]message{
		"jaeger protobuf": {JaegerProto, must(request.Marshal())},
		"jaeger thrift":   {JaegerThrift, encodeThrift(t, binaryTo, jaegerThriftBatch(n).Write)},
		"zipkin protobuf": {ZipkinProto, must(zipkin_proto3.SpanSerializer{}.Serialize(zipkinSpans(n)))},
		"zipkin v1 JSON":  {ZipkinV1JSON, []byte(" [" + strings.Join(v1, " ,\n") + "]\n")},
		"zipkin v1 thrift": {ZipkinThrift, encodeThrift(t, binaryTo, func(ctx context.Context, p thrift.TProtocol) error {
			errs := []error{p.WriteListBegin(ctx, thrift.STRUCT, n)}
			for i := range n {
				errs = append(errs, (&zipkincore.Span{TraceID: 7, ID: int64(i + 1), Name: "GET /", Annotations: []*zipkincore.Annotation{
					{Timestamp: start, Value: "sr", Host: &zipkincore.Endpoint{ServiceName: "shop"}}}}).Write(ctx, p))
			}
			return errors.Join(errs...)
		})},
	}
	var v2 []string
	for i := range n {
		v2 = append(v2, fmt.Sprintf(`{"traceId":"0000000000000007","id":"%016x","name":"GET /","timestamp":%d,"duration":5,"localEndpoint":{"serviceName":"shop"}}`, i+1, start))
	}
	out["zipkin v2 JSON"] = message{ZipkinJSON, []byte("[" + strings.Join(v2, ",") + "]")}
	if n == 1 {
		span, err := request.Batch.Spans[0], error(nil)
		span.Process = request.Batch.Process
		data, err := span.Marshal()
		out["jaeger protobuf in Kafka"] = message{JaegerSpan, must(data, err)}
		out["jaeger compact packet"] = message{JaegerCompact, encodeThrift(t, compactTo, emit(1))}
		out["jaeger binary packet"] = message{JaegerBinary, encodeThrift(t, binaryTo, emit(1))}
	}
	return out
}

// TestEveryFormat checks that each span arrives once with its service, however many parts a message has.
func TestEveryFormat(t *testing.T) {
	for _, n := range []int{0, 1, 10_000} {
		for name, m := range encodings(t, n) {
			t.Run(fmt.Sprintf("%d spans of %s", n, name), func(t *testing.T) {
				otlp, err := translateAll(t.Context(), New(), m.format, m.message, 16<<20)
				if err != nil {
					t.Fatal(err)
				}
				var got coltrace.ExportTraceServiceRequest
				if err := proto.Unmarshal(otlp, &got); err != nil {
					t.Fatal(err)
				}
				ids := map[uint64]int{}
				for _, rs := range got.ResourceSpans {
					for _, ss := range rs.ScopeSpans {
						for _, s := range ss.Spans {
							ids[binary.BigEndian.Uint64(s.SpanId)]++
							if s.TraceId[15] != 7 || !strings.EqualFold(s.Name, "GET /") || rs.Resource.Attributes[0].Value.GetStringValue() != "shop" {
								t.Fatalf("%v of %v", s, rs.Resource)
							}
						}
					}
				}
				for id := range uint64(n) {
					if ids[id+1] != 1 {
						t.Fatalf("span %d arrived %d times", id+1, ids[id+1])
					}
				}
				if len(ids) != n {
					t.Fatalf("%d spans, want %d", len(ids), n)
				}
			})
		}
	}
}

// TestRepeatedMessageGivesSameBytes matters because generators recognize a repeated export by its bytes.
func TestRepeatedMessageGivesSameBytes(t *testing.T) {
	messages := encodings(t, 20)
	several := messages["jaeger protobuf"]
	var request api_v2.PostSpansRequest
	err := request.Unmarshal(several.message)
	for i, span := range request.Batch.Spans[1:] {
		span.Process = &jaegerproto.Process{ServiceName: fmt.Sprint("service", i%7)}
	}
	message, marshalErr := request.Marshal()
	if err := errors.Join(err, marshalErr); err != nil {
		t.Fatal(err)
	}
	several.message = message
	messages["jaeger protobuf with several processes"] = several

	for name, m := range messages {
		results := map[string]bool{}
		for range 20 {
			otlp, err := translateAll(t.Context(), New(), m.format, m.message, 16<<20)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			results[string(otlp)] = true
		}
		if len(results) != 1 {
			t.Errorf("%s: got %d different results, want 1", name, len(results))
		}
	}
}

func TestLimits(t *testing.T) {
	tags := strings.Repeat(`"key":"value",`, maxElements)
	batch := jaegerThriftBatch(1)
	batch.Process.Tags = slices.Repeat([]*jaegerthrift.Tag{{Key: "key"}}, 2*maxProcessTags)
	for name, m := range map[string]struct {
		format  Format
		message []byte
		limit   int
	}{
		"span":    {ZipkinJSON, []byte(`[{"traceId":"7","tags":{` + tags + `"a":"b"}}]`), 16 << 20},
		"process": {JaegerThrift, encodeThrift(t, binaryTo, batch.Write), 16 << 20},
		"export":  {ZipkinJSON, encodings(t, 100)["zipkin v2 JSON"].message, 1000},
	} {
		if _, err := translateAll(t.Context(), New(), m.format, m.message, m.limit); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestDamagedMessages changes, cuts and repeats bytes. The error must name the format, and nothing may panic.
func TestDamagedMessages(t *testing.T) {
	for name, m := range encodings(t, 1) {
		for i := range m.message {
			for _, damaged := range [][]byte{m.message[:i], append(bytes.Clone(m.message[:i]), 0xff), append(bytes.Clone(m.message[:i]), m.message[:i]...)} {
				_, err := translateAll(t.Context(), New(), m.format, damaged, 1<<20)
				if err != nil && !strings.Contains(strings.ToLower(err.Error()), strings.Fields(name)[0]) {
					t.Fatalf("%s: %v", name, err)
				}
			}
		}
	}
}

func FuzzTranslate(f *testing.F) {
	formats := []Format{JaegerProto, JaegerSpan, JaegerThrift, JaegerCompact, JaegerBinary, ZipkinJSON, ZipkinV1JSON, ZipkinProto, ZipkinThrift}
	for _, m := range encodings(f, 1) {
		f.Add(m.message)
	}
	translator := New()
	f.Fuzz(func(t *testing.T, message []byte) {
		for _, format := range formats {
			translateAll(t.Context(), translator, format, message, 1<<20) //nolint:errcheck // must not panic or hang
		}
	})
}

// translateAll fails for the first invalid span.
func translateAll(ctx context.Context, tr *Translator, f Format, message []byte, limit int) ([]byte, error) {
	otlp, skipped, err := tr.Translate(ctx, f, message, limit)
	return otlp, cmp.Or(err, skipped.First)
}
