// Package ringpb has the protobuf messages of both kinds of ring, and the checks that values from other nodes need.
package ringpb

//go:generate protoc --go_out=paths=source_relative:. ring.proto

import (
	"fmt"
	"iter"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Limits of decoded values. They are far above any real ring and keep a malicious value from exhausting the memory.
const (
	// MaxEncodedSize is the largest plain protobuf value, in bytes.
	MaxEncodedSize = 64 << 20
	// MaxEntries is the largest number of entries in one map.
	MaxEntries = 1 << 17
)

// Append appends a message with sorted entries, so that equal rings have equal bytes.
func Append(b []byte, m proto.Message) ([]byte, error) {
	return proto.MarshalOptions{Deterministic: true}.MarshalAppend(b, m)
}

// Unmarshal decodes a [Ring] or a [PartitionRing]. It counts the entries first, because an entry of a few bytes takes
// hundreds in memory.
func Unmarshal(b []byte, m proto.Message) error {
	if len(b) > MaxEncodedSize {
		return fmt.Errorf("%d bytes, limit is %d", len(b), MaxEncodedSize)
	}
	var entries [3]int // by the number of the field
	for number := range FieldsOf(b) {
		if int(number) < len(entries) {
			entries[number]++
		}
	}
	if slices.Max(entries[:]) > MaxEntries {
		return fmt.Errorf("more than %d entries", MaxEntries)
	}
	return proto.Unmarshal(b, m)
}

// Unknown returns the fields of a decoded message that this release does not know, and passes on to other nodes.
//
// The library also counts a known field among them if it has the wrong wire type. That is an error here, because Tempo
// would refuse the whole ring in which this node sends it such a field.
func Unknown(m proto.Message) ([]byte, error) {
	message := m.ProtoReflect()
	unknown := message.GetUnknown()
	for number := range FieldsOf(unknown) {
		if message.Descriptor().Fields().ByNumber(number) != nil {
			return nil, fmt.Errorf("protobuf field %d: unexpected wire type", number)
		}
	}
	return unknown, nil
}

// WithUnknown returns a message after it has given it the result of an earlier [Unknown].
func WithUnknown[M proto.Message](m M, unknown []byte) M {
	if len(unknown) > 0 {
		m.ProtoReflect().SetUnknown(unknown)
	}
	return m
}

// FieldsOf yields the numbers of the encoded fields, up to the first damaged one.
func FieldsOf(b []byte) iter.Seq[protowire.Number] {
	return func(yield func(protowire.Number) bool) {
		for rest := b; len(rest) > 0; {
			number, _, size := protowire.ConsumeField(rest)
			if size < 0 || !yield(number) {
				return
			}
			rest = rest[size:]
		}
	}
}

// TokensLike returns known if it has the same tokens, so that successive states of a ring share their memory, and
// compare quickly. The capacity of the result is clipped, so appending to it makes a copy.
func TokensLike(tokens, known []uint32) []uint32 {
	if len(tokens) > 0 && slices.Equal(tokens, known) {
		return slices.Clip(known)
	}
	return tokens
}
