package translator

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/apache/thrift/lib/go/thrift"
	"google.golang.org/protobuf/encoding/protowire"
)

// nextField returns a function for the size of the first field of a protobuf message.
func nextField(format string) func([]byte) (int, error) {
	return func(data []byte) (int, error) {
		_, _, n := protowire.ConsumeField(data)
		return n, wrap(format, protowire.ParseError(n))
	}
}

// eachBytesField calls f for the length-delimited fields of a protobuf message.
func eachBytesField(message []byte, f func(protowire.Number, []byte) error) error {
	for len(message) > 0 {
		number, kind, tag := protowire.ConsumeTag(message)
		if tag < 0 {
			return protowire.ParseError(tag)
		}
		n := protowire.ConsumeFieldValue(number, kind, message[tag:])
		if n < 0 {
			return protowire.ParseError(n)
		}
		if kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message[tag:])
			if err := f(number, value); err != nil {
				return err
			}
		}
		message = message[tag+n:]
	}
	return nil
}

// nesting names the fields of a protobuf message whose own fields can repeat.
type nesting map[protowire.Number]nesting

// elements counts the length-delimited fields of a message, including those of the nested messages.
func (n nesting) elements(message []byte) (count int) {
	_ = eachBytesField(message, func(field protowire.Number, data []byte) error { // decoding stops at the same byte
		if inner, ok := n[field]; ok {
			count += inner.elements(data)
		}
		count++
		return nil
	})
	return count
}

// thriftElements counts the elements of all lists of a struct in the binary protocol.
func thriftElements(data []byte) int {
	w := thriftWalk{data: data}
	_ = w.skip(thrift.STRUCT, maxThriftDepth) // decoding stops at the same byte
	return w.elements
}

const (
	thriftListHeader = 5  // type of the elements, number
	maxThriftDepth   = 32 // of nested structs and lists
)

func memoryOf(data []byte) *thrift.TMemoryBuffer {
	m := thrift.NewTMemoryBufferLen(len(data))
	m.Write(data)
	return m
}

func binaryProtocol(data []byte) thrift.TProtocol {
	return thrift.NewTBinaryProtocolConf(memoryOf(data), &thrift.TConfiguration{MaxMessageSize: int32(len(data))})
}

// thriftSize returns the size of a value in Thrift's binary protocol, without decoding it.
func thriftSize(data []byte, kind thrift.TType) (int, error) {
	w := thriftWalk{data: data}
	err := w.skip(kind, maxThriftDepth)
	return w.at, err
}

// eachThriftField calls f for the fields of a struct in the binary protocol.
func eachThriftField(data []byte, f func(id int16, kind thrift.TType, value []byte) error) error {
	w := thriftWalk{data: data}
	return w.fields(maxThriftDepth, f)
}

// thriftWalk is a position in a message of the binary protocol.
type thriftWalk struct {
	data     []byte
	at       int
	elements int // of the containers so far
}

// take returns the next n bytes.
func (w *thriftWalk) take(n int) ([]byte, error) {
	if n < 0 || n > len(w.data)-w.at {
		return nil, io.ErrUnexpectedEOF
	}
	w.at += n
	return w.data[w.at-n : w.at], nil
}

func (w *thriftWalk) fields(depth int, f func(id int16, kind thrift.TType, value []byte) error) error {
	for {
		head, err := w.take(1)
		if err != nil || head[0] == thrift.STOP {
			return err
		}
		kind := thrift.TType(head[0])
		id, err := w.take(2)
		if err != nil {
			return err
		}
		start := w.at
		if err := w.skip(kind, depth-1); err != nil {
			return err
		}
		if f == nil {
			continue
		}
		if err := f(int16(binary.BigEndian.Uint16(id)), kind, w.data[start:w.at]); err != nil {
			return err
		}
	}
}

func (w *thriftWalk) skip(kind thrift.TType, depth int) error {
	if depth == 0 {
		return errors.New("nested too deeply")
	}
	switch kind {
	case thrift.BOOL, thrift.BYTE:
		return w.skipBytes(1)
	case thrift.I16:
		return w.skipBytes(2)
	case thrift.I32:
		return w.skipBytes(4)
	case thrift.I64, thrift.DOUBLE:
		return w.skipBytes(8)
	case thrift.STRING:
		n, err := w.take(4)
		if err != nil {
			return err
		}
		return w.skipBytes(int(int32(binary.BigEndian.Uint32(n))))
	case thrift.STRUCT:
		return w.fields(depth, nil)
	case thrift.LIST, thrift.SET:
		return w.skipElements(1, depth)
	case thrift.MAP:
		return w.skipElements(2, depth)
	default:
		return fmt.Errorf("unknown type %d", kind)
	}
}

func (w *thriftWalk) skipBytes(n int) error {
	_, err := w.take(n)
	return err
}

// skipElements skips a container whose elements have the given number of values.
func (w *thriftWalk) skipElements(values, depth int) error {
	kinds, err := w.take(values)
	if err != nil {
		return err
	}
	n, err := w.take(4)
	if err != nil {
		return err
	}
	for range binary.BigEndian.Uint32(n) {
		w.elements++
		for _, kind := range kinds {
			if err := w.skip(thrift.TType(kind), depth-1); err != nil {
				return err
			}
		}
	}
	return nil
}
