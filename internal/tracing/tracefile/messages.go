package tracefile

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	// lengthBytes is the size of the big-endian length before a message.
	lengthBytes = 4
	// startBytes are enough to recognize the start of a message.
	startBytes = lengthBytes + 8
)

var (
	errCutMessage = errors.New("the message is cut off")
	errNoMessage  = errors.New("no valid message")
)

// messages reads the length-prefixed messages that the Collector's file exporter writes for protobuf, and for any
// format with compression.
type messages struct {
	in      *window
	decoder *decoder
}

// hasMessages reports whether a message starts early in a file. The first one may be damaged.
func hasMessages(in *window) bool {
	for at := range len(in.peek(chunk)) {
		if messageAt(in, at) > 0 {
			return true
		}
	}
	return false
}

// messageAt returns the size of the message whose length seems to stand at an offset; 0 if none does.
func messageAt(in *window, at int) int {
	head := in.peek(at + startBytes)[at:]
	if len(head) < lengthBytes+2 {
		return 0
	}
	size, body := int(binary.BigEndian.Uint32(head)), head[lengthBytes:]
	switch {
	case size < 2 || size > maxMessage:
	case bytes.HasPrefix(body, zstdMagic):
		return size
	case body[0] == '{': // zeros and a line end before a line of JSON also look like a length
		if text := in.peek(at + lengthBytes + size)[at+lengthBytes:]; len(text) == size && json.Valid(text) {
			return size
		}
	case body[0] == 1<<3|byte(protowire.BytesType): // the first resource, which starts with one of its three fields
		length, n := protowire.ConsumeVarint(body[1:])
		if n < 0 || length >= uint64(size) {
			return 0
		}
		if length == 0 || bytes.IndexAny(body[1+n:], "\x0a\x12\x1a") == 0 {
			return size
		}
	}
	return 0
}

func (m *messages) position() string { return fmt.Sprintf("byte %d", m.in.offset) }

func (m *messages) next(ctx context.Context) (Record, bool) {
	m.skipPadding()
	if len(m.in.peek(1)) == 0 {
		return Record{}, false
	}
	r := m.decodeAt(ctx, 0)
	if r.Damage == nil && m.overlapsNext(ctx, r.Bytes) {
		r = Record{Damage: errCutMessage}
	}
	if r.Damage == nil || len(r.OTLP) > 0 {
		r.Where = "message at " + m.position()
		m.in.drop(r.Bytes)
		return r, true
	}
	// The length is no guide to the next message: a Collector that was killed in a write continues right after the cut.
	start := m.in.offset
	m.in.drop(1)
	for len(m.in.peek(1)) > 0 && m.decodeAt(ctx, 0).Damage != nil {
		m.in.drop(1)
	}
	r.Where, r.Bytes = fmt.Sprintf("bytes %d to %d", start, m.in.offset-1), int(m.in.offset-start)
	return r, true
}

// decodeAt converts the message at an offset, without consuming it.
func (m *messages) decodeAt(ctx context.Context, at int) Record {
	size := messageAt(m.in, at)
	message := m.in.peek(at + lengthBytes + size)[at:]
	switch {
	case len(message) < lengthBytes+size:
		return Record{Damage: errCutMessage}
	case size == 0:
		return Record{Damage: errNoMessage}
	}
	r := m.decoder.fromMessage(ctx, message[lengthBytes:])
	r.Bytes = len(message)
	return r
}

// overlapsNext reports whether the first message, of a size, is valid only because the next one has filled its cut end.
// Protobuf has no checksum, so the signs are that no message follows it and that another one starts inside it.
func (m *messages) overlapsNext(ctx context.Context, size int) bool {
	if len(m.in.peek(size+1)) == size || messageAt(m.in, size) > 0 {
		return false
	}
	for at := lengthBytes; at < size; at++ {
		if m.decodeAt(ctx, at).Damage == nil {
			return true
		}
	}
	return false
}

// skipPadding consumes zeros that belong to no length: empty messages, or the hole that a truncation has left.
func (m *messages) skipPadding() {
	for start, at := m.in.offset, 0; ; {
		head := m.in.peek(at + 1)
		switch {
		case at == len(head): // only zeros remain
			if m.in.offset > start { // fewer than a whole length are the start of a message
				m.in.drop(at)
			}
			return
		case messageAt(m.in, at) > 0:
			m.in.drop(at)
			return
		case head[at] != 0:
			return
		case at == lengthBytes-1:
			m.in.drop(1)
		default:
			at++
		}
	}
}
