package translator

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"

	"github.com/apache/thrift/lib/go/thrift"
	"github.com/open-telemetry/opentelemetry-collector-contrib/pkg/translator/zipkin/zipkinv1"
	"github.com/openzipkin/zipkin-go/proto/zipkin_proto3"
	"go.opentelemetry.io/collector/pdata/ptrace"
)

// Zipkin holds the settings of Zipkin's formats. The functions of this package use the zero value.
type Zipkin struct {
	ParseStringTags bool // tags that look like numbers or booleans get that type
}

// ZipkinJSON is a list of spans of Zipkin's API v2.
func ZipkinJSON(message []byte) (spans, error) { return Zipkin{}.JSON(message) }

// ZipkinV1JSON is a list of spans of Zipkin's API v1.
func ZipkinV1JSON(message []byte) (spans, error) { return Zipkin{}.V1JSON(message) }

// ZipkinProto is zipkin.proto3.ListOfSpans.
func ZipkinProto(message []byte) (spans, error) { return Zipkin{}.Proto(message) }

// JSON is the format of [ZipkinJSON].
func (z Zipkin) JSON(message []byte) (spans, error) {
	return jsonList(message, func(list []byte) (ptrace.Traces, error) {
		models, err := decodeZipkinJSON(list)
		if err != nil {
			return ptrace.Traces{}, err
		}
		return z.convert(models)
	})
}

// V1JSON is the format of [ZipkinV1JSON].
func (z Zipkin) V1JSON(message []byte) (spans, error) {
	return jsonList(message, zipkinv1.NewJSONTracesUnmarshaler(z.ParseStringTags).UnmarshalTraces)
}

func jsonList(message []byte, decode func(list []byte) (ptrace.Traces, error)) (spans, error) {
	list := bytes.TrimSpace(message)
	if len(list) < 2 || list[0] != '[' || list[len(list)-1] != ']' {
		return spans{}, wrap("Zipkin JSON", errors.New("want a list of spans"))
	}
	return spans{data: bytes.TrimSpace(list[1 : len(list)-1]), next: nextJSON, elements: jsonElements, decode: func(part []byte, _ int) (ptrace.Traces, error) {
		part = bytes.TrimSuffix(bytes.TrimSpace(part), []byte(","))
		traces, err := decode(append(append([]byte("["), part...), ']'))
		return traces, wrap("Zipkin JSON", err)
	}}, nil
}

// nextJSON returns the size of the first element of a list with the comma after it.
func nextJSON(data []byte) (int, error) {
	size, _, err := scanJSON(data)
	return size, err
}

func jsonElements(span []byte) int {
	_, commas, _ := scanJSON(span)
	return commas
}

// scanJSON returns the size of the first element of a list, and the number of separators inside it.
func scanJSON(data []byte) (size, commas int, err error) {
	depth, quoted := 0, false
	for i := 0; i < len(data); i++ {
		switch c := data[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		case c == ',' && depth == 0:
			return i + 1, commas, nil
		case c == ',':
			commas++
		}
	}
	if depth != 0 || quoted {
		return 0, 0, wrap("Zipkin JSON", io.ErrUnexpectedEOF)
	}
	return len(data), commas, nil
}

// Proto is the format of [ZipkinProto].
func (z Zipkin) Proto(message []byte) (spans, error) {
	next, elements := nextField("Zipkin protobuf"), nesting{1: nil}.elements
	return spans{data: message, next: next, elements: elements, decode: func(part []byte, _ int) (ptrace.Traces, error) {
		models, err := zipkin_proto3.ParseSpans(part, false)
		if err != nil {
			return ptrace.Traces{}, wrap("Zipkin protobuf", err)
		}
		traces, err := z.convert(models)
		return traces, wrap("Zipkin protobuf", err)
	}}, nil
}

// ZipkinThrift is a list of zipkincore.thrift's Span in the binary protocol.
func ZipkinThrift(message []byte) (spans, error) {
	if n, err := thriftSize(message, thrift.LIST); err != nil {
		return spans{}, wrap("Zipkin Thrift", err)
	} else if n < len(message) {
		return spans{}, wrap("Zipkin Thrift", errors.New("bytes after the list of spans"))
	}
	next := func(data []byte) (int, error) { return thriftSize(data, thrift.STRUCT) }
	u := zipkinv1.NewThriftTracesUnmarshaler()
	return spans{data: message[thriftListHeader:], next: next, elements: thriftElements, decode: func(part []byte, count int) (ptrace.Traces, error) {
		list := binary.BigEndian.AppendUint32([]byte{thrift.STRUCT}, uint32(count))
		traces, err := u.UnmarshalTraces(append(list, part...))
		return traces, wrap("Zipkin Thrift", err)
	}}, nil
}
