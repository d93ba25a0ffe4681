//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/apache/thrift/lib/go/thrift"
	jaegerproto "github.com/jaegertracing/jaeger-idl/model/v1"
	jaegerthrift "github.com/jaegertracing/jaeger-idl/thrift-gen/jaeger"
	"github.com/open-telemetry/opentelemetry-collector-contrib/pkg/translator/jaeger"
	"github.com/open-telemetry/opentelemetry-collector-contrib/pkg/translator/zipkin/zipkinv2"
	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/ptrace"

	"github.com/ringctl/ringctl/bench/gen"
)

// sampleTrace is one trace that is made of the first spans of a load.
type sampleTrace struct {
	ptrace.Traces
	spans  []ptrace.Span
	random *rand.Rand
}

func newSampleTrace(load string, base time.Time, spans int, seed uint64) (_ *sampleTrace, err error) {
	f, err := gen.Open(load, base)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	t := &sampleTrace{Traces: ptrace.NewTraces(), random: rand.New(rand.NewPCG(seed, 0))}
	adopt := func(span ptrace.Span) (isLeftOut bool) {
		if len(t.spans) == spans {
			return true
		}
		span.SetParentSpanID(pcommon.SpanID{})
		if len(t.spans) > 0 {
			span.SetParentSpanID(t.spans[t.random.IntN(len(t.spans))].SpanID())
		}
		t.spans = append(t.spans, span)
		return false
	}
	for len(t.spans) < spans {
		r, err := f.Next()
		if err != nil {
			return nil, err
		}
		more, err := new(ptrace.ProtoUnmarshaler).UnmarshalTraces(r.Body)
		if err != nil {
			return nil, err
		}
		more.ResourceSpans().RemoveIf(func(resource ptrace.ResourceSpans) bool {
			before := len(t.spans)
			for _, scope := range resource.ScopeSpans().All() {
				scope.Spans().RemoveIf(adopt)
			}
			return len(t.spans) == before
		})
		more.ResourceSpans().MoveAndAppendTo(t.ResourceSpans())
	}
	return t, nil
}

// renew gives the trace a new ID, and returns it.
func (t *sampleTrace) renew() string {
	var id pcommon.TraceID
	binary.BigEndian.PutUint64(id[8:], t.random.Uint64())
	for _, span := range t.spans {
		span.SetTraceID(id)
	}
	return id.String()
}

var otlpProtobuf = new(ptrace.ProtoMarshaler).MarshalTraces

// receivers returns one export for each receiver that acknowledges spans. A lookup must then find all spans.
func (s *site) receivers() (all []operation) {
	const otlp, protobuf = "/opentelemetry.proto.collector.trace.v1.TraceService/Export", "application/x-protobuf"
	for _, r := range []struct {
		name, port, path, contentType string // gRPC has no content type
		encode                        func(ptrace.Traces) ([]byte, error)
	}{
		{"OTLP, gRPC", "otlp-grpc", otlp, "", otlpProtobuf},
		{"OTLP, HTTP", "otlp-http", "/v1/traces", protobuf, otlpProtobuf},
		{"OTLP, JSON", "otlp-http", "/v1/traces", "application/json", new(ptrace.JSONMarshaler).MarshalTraces},
		{"Zipkin, JSON", "zipkin", "/api/v2/spans", "application/json", zipkinv2.NewJSONTracesMarshaler().MarshalTraces},
		{"Jaeger, gRPC", "jaeger-grpc", "/jaeger.api_v2.CollectorService/PostSpans", "", jaegerProtobuf},
		{"Jaeger, Thrift", "jaeger-http", "/api/traces", "application/x-thrift", jaegerThrift},
	} {
		var id string
		var body []byte
		all = append(all, operation{
			name: "receiver: " + r.name,
			before: func(context.Context) (err error) {
				id = s.sample.renew()
				body, err = r.encode(s.sample.Traces)
				return err
			},
			run: func(ctx context.Context) error {
				if r.contentType != "" {
					return s.post(ctx, "http://"+s.far.addr[r.port]+r.path, r.contentType, body)
				}
				_, err := call(ctx, s.far.addr[r.port], r.path, body)
				return err
			},
			after: func(ctx context.Context) error {
				spans, err := s.near.lookup(ctx, id)
				return atLeast(len(s.sample.spans), spans, err)
			},
		})
	}
	return all
}

func (s *site) post(ctx context.Context, url, contentType string, body []byte) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", contentType)
	res, err := s.far.client.Do(r)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode/100 != 2 {
		err = fmt.Errorf("%s: %s", res.Status, text)
	}
	return err
}

// jaegerBatch returns all spans with the process of the first, because a request of Jaeger has only one.
func jaegerBatch(t ptrace.Traces) *jaegerproto.Batch {
	batches := jaeger.ProtoFromTraces(t)
	for _, b := range batches[1:] {
		batches[0].Spans = append(batches[0].Spans, b.Spans...)
	}
	return batches[0]
}

func jaegerProtobuf(t ptrace.Traces) ([]byte, error) {
	batch, err := jaegerBatch(t).Marshal()
	return message{}.text(1, string(batch)), err
}

// jaegerThrift encodes the spans without their events, and with all attributes as text.
func jaegerThrift(t ptrace.Traces) ([]byte, error) {
	from := jaegerBatch(t)
	batch := &jaegerthrift.Batch{Process: &jaegerthrift.Process{ServiceName: from.Process.ServiceName}}
	for _, s := range from.Spans {
		span := &jaegerthrift.Span{TraceIdLow: int64(s.TraceID.Low), SpanId: int64(s.SpanID),
			ParentSpanId: int64(s.ParentSpanID()), OperationName: s.OperationName,
			StartTime: s.StartTime.UnixMicro(), Duration: s.Duration.Microseconds()}
		for _, tag := range s.Tags {
			span.Tags = append(span.Tags, &jaegerthrift.Tag{Key: tag.Key, VStr: new(tag.AsString())})
		}
		batch.Spans = append(batch.Spans, span)
	}
	return thrift.NewTSerializer().Write(context.Background(), batch)
}
