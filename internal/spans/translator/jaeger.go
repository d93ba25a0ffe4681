package translator

import (
	"context"
	"errors"
	"fmt"

	"github.com/apache/thrift/lib/go/thrift"
	jaegerproto "github.com/jaegertracing/jaeger-idl/model/v1"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/agent"
	jaegerthrift "github.com/jaegertracing/jaeger-idl/thrift-gen/jaeger"
	"github.com/open-telemetry/opentelemetry-collector-contrib/pkg/translator/jaeger"
	"go.opentelemetry.io/collector/pdata/ptrace"
	"google.golang.org/protobuf/encoding/protowire"
)

// jaegerSpanFields names the logs and the process of a span.
var jaegerSpanFields = nesting{9: nil, 10: nil}

// JaegerProto is jaeger.api_v2.PostSpansRequest, the message of port 14250.
func JaegerProto(message []byte) (spans, error) {
	s := spans{next: nextField("Jaeger protobuf"), elements: nesting{1: jaegerSpanFields}.elements}
	process := new(jaegerproto.Process)
	err := eachBytesField(message, func(field protowire.Number, batch []byte) error {
		if field != 1 {
			return nil
		}
		s.data = batch
		return eachBytesField(batch, func(field protowire.Number, data []byte) error {
			if field != 2 {
				return nil
			}
			if len(data) > maxProcess && nesting(nil).elements(data) > maxProcessTags {
				return errProcess
			}
			return process.Unmarshal(data)
		})
	})
	s.decode = func(part []byte, _ int) (ptrace.Traces, error) {
		var batch jaegerproto.Batch
		if err := batch.Unmarshal(part); err != nil {
			return ptrace.Traces{}, wrap("Jaeger protobuf", err)
		}
		return convertByProcess(batch.Spans, process)
	}
	return s, wrap("Jaeger protobuf", err)
}

// convertByProcess translates spans that have a process of their own, or else that of their batch. Given several
// processes, the Collector's translator returns them in the order of a map. But the same message must always give the
// same bytes, by which generators recognize a repeated export.
func convertByProcess(list []*jaegerproto.Span, ofBatch *jaegerproto.Process) (ptrace.Traces, error) {
	var batches []*jaegerproto.Batch
	byProcess := map[string]*jaegerproto.Batch{} // by the encoded process; "" is that of the batch
	for _, span := range list {
		key, process := "", ofBatch
		if span.Process != nil {
			encoded, err := span.Process.Marshal()
			if err != nil {
				return ptrace.Traces{}, wrap("Jaeger protobuf", err)
			}
			key, process = "own"+string(encoded), span.Process
		}
		if byProcess[key] == nil {
			byProcess[key] = &jaegerproto.Batch{Process: process}
			batches = append(batches, byProcess[key])
		}
		byProcess[key].Spans = append(byProcess[key].Spans, span)
	}
	out := ptrace.NewTraces()
	for _, batch := range batches {
		one, err := jaeger.ProtoToTraces([]*jaegerproto.Batch{batch})
		if err != nil {
			return out, err
		}
		one.ResourceSpans().MoveAndAppendTo(out.ResourceSpans())
	}
	return out, nil
}

// JaegerSpan is jaeger.api_v2.Span, the message in Kafka.
func JaegerSpan(message []byte) (spans, error) {
	next := func(data []byte) (int, error) { return len(data), nil }
	return spans{data: message, next: next, elements: jaegerSpanFields.elements, decode: func(part []byte, _ int) (ptrace.Traces, error) {
		var span jaegerproto.Span
		if err := span.Unmarshal(part); err != nil {
			return ptrace.Traces{}, wrap("Jaeger protobuf", err)
		}
		return convertByProcess([]*jaegerproto.Span{&span}, nil)
	}}, nil
}

var errProcess = fmt.Errorf("process %w: more than %d tags", ErrTooLarge, maxProcessTags)

// JaegerThrift is jaeger.thrift's Batch in the binary protocol, the message of port 14268.
func JaegerThrift(message []byte) (spans, error) {
	s := spans{elements: thriftElements, next: func(data []byte) (int, error) { return thriftSize(data, thrift.STRUCT) }}
	process := new(jaegerthrift.Process)
	err := eachThriftField(message, func(field int16, kind thrift.TType, data []byte) error {
		switch {
		case field == 1 && kind == thrift.STRUCT:
			if len(data) > maxProcess && thriftElements(data) > maxProcessTags {
				return errProcess
			}
			return process.Read(context.Background(), binaryProtocol(data))
		case field == 2 && kind == thrift.LIST:
			s.data = data[thriftListHeader:]
		}
		return nil
	})
	s.decode = func(part []byte, count int) (ptrace.Traces, error) {
		batch := &jaegerthrift.Batch{Process: process, Spans: make([]*jaegerthrift.Span, count)}
		protocol := binaryProtocol(part)
		for i := range batch.Spans {
			batch.Spans[i] = jaegerthrift.NewSpan()
			if err := batch.Spans[i].Read(context.Background(), protocol); err != nil {
				return ptrace.Traces{}, wrap("Jaeger Thrift", err)
			}
		}
		return jaeger.ThriftToTraces(batch)
	}
	return s, wrap("Jaeger Thrift", err)
}

// MaxPacket is the size of the largest UDP packet.
const MaxPacket = 65535

// JaegerCompact is a call of agent.thrift's emitBatch in the compact protocol, the packet of port 6831.
func JaegerCompact(packet []byte) (spans, error) {
	return emitBatch(packet, thrift.NewTCompactProtocolConf(memoryOf(packet), packetConfig))
}

// JaegerBinary is a call of agent.thrift's emitBatch in the binary protocol, the packet of port 6832.
func JaegerBinary(packet []byte) (spans, error) {
	return emitBatch(packet, thrift.NewTBinaryProtocolConf(memoryOf(packet), packetConfig))
}

var packetConfig = &thrift.TConfiguration{MaxMessageSize: MaxPacket}

func emitBatch(packet []byte, protocol thrift.TProtocol) (spans, error) {
	next := func(data []byte) (int, error) { return len(data), nil }
	return spans{data: packet, next: next, decode: func([]byte, int) (ptrace.Traces, error) {
		name, _, _, err := protocol.ReadMessageBegin(context.Background())
		if err == nil && name != "emitBatch" {
			err = fmt.Errorf("call of %.40q, want emitBatch", name)
		}
		var args agent.AgentEmitBatchArgs
		if err == nil {
			err = args.Read(context.Background(), protocol)
		}
		if err == nil && args.Batch == nil {
			err = errors.New("no batch")
		}
		if err != nil {
			return ptrace.Traces{}, wrap("Jaeger Thrift", err)
		}
		return jaeger.ThriftToTraces(args.Batch)
	}}, nil
}

func wrap(format string, err error) error {
	if err == nil || errors.Is(err, ErrTooLarge) {
		return err
	}
	return fmt.Errorf("message is not %s: %w", format, err)
}
