// Package checksum adds CRC-32C checksums to stored JSON and protobuf, in fields that earlier releases ignore.
//
// Data without such a field is valid, because those releases wrote it. Damage can therefore hide the field, but one
// flipped bit cannot both hide it and change the data.
package checksum

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// ErrMismatch reports that data is not what was written.
var ErrMismatch = errors.New("checksum mismatch")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Of returns the checksum of b.
func Of(b []byte) uint32 { return Update(0, b) }

// Update returns the checksum of the bytes behind sum followed by b.
func Update(sum uint32, b []byte) uint32 { return crc32.Update(sum, castagnoli, b) }

const (
	jsonKey  = `,"crc32c":"`
	jsonSize = len(jsonKey) + len(`01234567"}`)
)

// AddToJSON adds the key crc32c at the end of a compact JSON object that is not empty. It reuses the memory of object.
func AddToJSON(object []byte) []byte {
	open := object[:len(object)-1]
	return fmt.Appendf(open, `%s%08x"}`, jsonKey, Of(open))
}

// CheckJSON returns [ErrMismatch] if an object from [AddToJSON] has changed. It may end with a line break.
func CheckJSON(object []byte) error {
	object = bytes.TrimSuffix(object, []byte("\n"))
	open := len(object) - jsonSize
	if open < 0 || !bytes.HasPrefix(object[open:], []byte(jsonKey)) {
		return nil
	}
	if string(object[open+len(jsonKey):]) != fmt.Sprintf(`%08x"}`, Of(object[:open])) {
		return ErrMismatch
	}
	return nil
}

// blankSize is the length of the line that [AddBlank] adds, with the line break before it.
const blankSize = 1 + 32

// AddBlank appends a line with the checksum of b in 32 spaces and tabs. It is for JSON that allows no further key.
func AddBlank(b []byte) []byte {
	sum := Of(b)
	b = append(b, '\n')
	for bit := range 32 {
		b = append(b, " \t"[sum>>bit&1])
	}
	return b
}

// CheckBlank returns [ErrMismatch] if text from [AddBlank] has changed.
func CheckBlank(text []byte) error {
	end := len(text) - blankSize
	if end < 0 || text[end] != '\n' || len(bytes.Trim(text[end+1:], " \t")) > 0 {
		return nil
	}
	if !bytes.Equal(AddBlank(text[:end:end]), text) {
		return ErrMismatch
	}
	return nil
}

// protoTag begins the field 536,870,911, the highest of protobuf, of the type fixed32.
const protoTag = "\xfd\xff\xff\xff\x0f"

// ProtoSize is the number of bytes that [AddToProto] adds.
const ProtoSize = len(protoTag) + 4

// AddToProto appends a field with the checksum of all of b, which ends inside a protobuf message.
func AddToProto(b []byte) []byte {
	return binary.LittleEndian.AppendUint32(append(b, protoTag...), Of(b))
}

// CutProto returns b without the field of [AddToProto], or [ErrMismatch] if b has changed.
func CutProto(b []byte) ([]byte, error) {
	end := len(b) - ProtoSize
	if end < 0 || string(b[end:len(b)-4]) != protoTag {
		return b, nil
	}
	if binary.LittleEndian.Uint32(b[len(b)-4:]) != Of(b[:end]) {
		return nil, ErrMismatch
	}
	return b[:end], nil
}
