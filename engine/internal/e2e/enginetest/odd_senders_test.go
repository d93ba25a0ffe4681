package enginetest

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/apache/thrift/lib/go/thrift"
	jaegerproto "github.com/jaegertracing/jaeger-idl/model/v1"
	"github.com/jaegertracing/jaeger-idl/proto-gen/api_v2"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/agent"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/jaeger"
	"github.com/openzipkin/zipkin-go/proto/zipkin_proto3"
	"github.com/twmb/franz-go/pkg/kgo"
	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// anySpan is a span that every protocol can express. Times are Unix microseconds.
type anySpan struct {
	trace, id, start, end int64
	tag                   string
}

func (s anySpan) ids() (id trace.ID, span trace.SpanID) {
	binary.BigEndian.PutUint64(id[8:], uint64(s.trace))
	binary.BigEndian.PutUint64(span[:], uint64(s.id))
	return id, span
}

// senders sends spans to each receiver of a node.
type senders struct {
	t     *testing.T
	n     *node
	kafka *kgo.Client
}

func (s senders) all() map[string]func([]anySpan) {
	return map[string]func([]anySpan){
		"otlp-grpc": func(l []anySpan) {
			s.call("otlp-grpc", "/"+coltrace.TraceService_ServiceDesc.ServiceName+"/Export", asOTLP(l))
		},
		"otlp-http": func(l []anySpan) { s.post("otlp-http", "/v1/traces", "x-protobuf", asOTLP(l)) },
		"otlp-json": func(l []anySpan) {
			s.post("otlp-http", "/v1/traces", "json", s.must(trace.AppendJSON(nil, asOTLP(l), trace.JSONOptions{})))
		},
		"jaeger-grpc": func(l []anySpan) {
			s.call("jaeger-grpc", "/jaeger.api_v2.CollectorService/PostSpans", s.must(asJaegerProto(l).Marshal()))
		},
		"jaeger-http": func(l []anySpan) {
			s.post("jaeger-http", "/api/traces", "x-thrift", s.must(thrift.NewTSerializer().Write(s.t.Context(), asJaegerThrift(l))))
		},
		"udp-compact": func(l []anySpan) { s.emit("jaeger-compact", thrift.NewTCompactProtocolFactoryConf(nil), l) },
		"udp-binary":  func(l []anySpan) { s.emit("jaeger-binary", thrift.NewTBinaryProtocolFactoryConf(nil), l) },
		"zipkin-v1": func(l []anySpan) {
			s.post("zipkin", "/api/v1/spans", "json", asZipkin(l, `"binaryAnnotations":[{"key":"tag","value":%q}]`))
		},
		"zipkin-v2": func(l []anySpan) { s.post("zipkin", "/api/v2/spans", "json", asZipkin(l, `"tags":{"tag":%q}`)) },
		"zipkin-proto": func(l []anySpan) {
			s.post("zipkin", "/api/v2/spans", "x-protobuf", s.must(proto.Marshal(asZipkinProto(l))))
		},
		"kafka": func(l []anySpan) {
			s.must(nil, s.kafka.ProduceSync(s.t.Context(), &kgo.Record{Topic: "otlp_spans", Value: asOTLP(l)}).FirstErr())
		},
	}
}

func (s senders) must(data []byte, err error) []byte {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	return data
}

// post returns the body of a successful response.
func (s senders) post(endpoint, path, contentType string, body []byte) string {
	resp, err := http.Post("http://"+s.n.addr(endpoint)+path, "application/"+contentType, bytes.NewReader(body))
	s.must(nil, err)
	defer resp.Body.Close()
	text := s.must(io.ReadAll(resp.Body))
	if resp.StatusCode/100 != 2 {
		s.t.Fatalf("%s as %s: status %d %s", path, contentType, resp.StatusCode, text)
	}
	return string(text)
}

func (s senders) call(endpoint, method string, message []byte) {
	cc, err := grpc.NewClient("passthrough:///"+s.n.addr(endpoint), grpc.WithTransportCredentials(insecure.NewCredentials()))
	s.must(nil, err)
	defer cc.Close()
	request := new(emptypb.Empty)
	request.ProtoReflect().SetUnknown(message)
	s.must(nil, cc.Invoke(s.t.Context(), method, request, new(emptypb.Empty)))
}

func (s senders) emit(endpoint string, protocol thrift.TProtocolFactory, spans []anySpan) {
	packet := thrift.NewTMemoryBuffer()
	s.must(nil, agent.NewAgentClientFactory(packet, protocol).EmitBatch(s.t.Context(), asJaegerThrift(spans)))
	conn, err := net.Dial("udp", s.n.addr(endpoint))
	s.must(nil, err)
	defer conn.Close()
	_, err = conn.Write(packet.Bytes())
	s.must(nil, err)
}

func asOTLP(spans []anySpan) []byte {
	var b trace.Builder
	for _, s := range spans {
		id, span := s.ids()
		b.AddSpan(&trace.Span{TraceID: id, SpanID: span, Start: uint64(s.start) * 1000, End: uint64(s.end) * 1000,
			Attrs: []trace.Attr{{Key: []byte("tag"), Value: trace.StringValue([]byte(s.tag))}}})
	}
	return b.Append(nil)
}

func asJaegerProto(spans []anySpan) *api_v2.PostSpansRequest {
	batch := jaegerproto.Batch{Process: &jaegerproto.Process{ServiceName: "shop"}}
	for _, s := range spans {
		batch.Spans = append(batch.Spans, &jaegerproto.Span{TraceID: jaegerproto.TraceID{Low: uint64(s.trace)}, SpanID: jaegerproto.SpanID(s.id),
			StartTime: time.UnixMicro(s.start), Duration: time.Duration(s.end-s.start) * time.Microsecond,
			Tags: []jaegerproto.KeyValue{jaegerproto.String("tag", s.tag)}})
	}
	return &api_v2.PostSpansRequest{Batch: batch}
}

func asJaegerThrift(spans []anySpan) *jaeger.Batch {
	batch := &jaeger.Batch{Process: &jaeger.Process{ServiceName: "shop"}}
	for _, s := range spans {
		batch.Spans = append(batch.Spans, &jaeger.Span{TraceIdLow: s.trace, SpanId: s.id, StartTime: s.start, Duration: s.end - s.start,
			Tags: []*jaeger.Tag{{Key: "tag", VStr: &s.tag}}})
	}
	return batch
}

func asZipkin(spans []anySpan, tags string) []byte {
	var list []string
	for _, s := range spans {
		list = append(list, fmt.Sprintf(`{"traceId":"%016x","id":"%016x","timestamp":%d,"duration":%d,`+tags+`}`, s.trace, s.id, s.start, s.end-s.start, s.tag))
	}
	return []byte("[" + strings.Join(list, ",") + "]")
}

func asZipkinProto(spans []anySpan) *zipkin_proto3.ListOfSpans {
	list := new(zipkin_proto3.ListOfSpans)
	for _, s := range spans {
		id, span := s.ids()
		list.Spans = append(list.Spans, &zipkin_proto3.Span{TraceId: id[:], Id: span[:], Timestamp: uint64(s.start), Duration: uint64(s.end - s.start),
			Tags: map[string]string{"tag": s.tag}})
	}
	return list
}
