// Package compression compresses the messages between nodes with zstd.
//
// Every message is a frame of its own, so calls may overtake each other, fail or be cancelled without any effect on
// other calls. A push in a large ring has only a few spans, which compress badly by themselves. So a sender keeps a
// sample of the pushes of each busy tenant as a dictionary, and gives it once to each receiver (dictionary.go).
// Decision 0033 has the reasons, and docs/formats/calls.md has the format.
package compression

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// The first byte of an envelope names its form.
const (
	formStored byte = iota
	formAlone
	formNamesDictionary
	formCarriesDictionary
)

const (
	// minCompressed is the size below which a message without a dictionary would hardly shrink.
	minCompressed = 256

	// A message may be maxRatio times as large as its envelope, or have anySize bytes. Without this limit, each small
	// call could make its receiver allocate the largest message. A sender pads an envelope that would be too small.
	maxRatio = 32
	anySize  = 1 << 20

	// window limits the distance of a match. It covers a dictionary and a usual push.
	window = 512 << 10
	// frameDictionaryID is the ID of every dictionary within a frame. The envelope has the real name.
	frameDictionaryID = 1
)

// ErrUnknownDictionary says that the receiver lacks the dictionary of an envelope, for example after a restart.
var ErrUnknownDictionary = errors.New("the dictionary of the message is unknown")

var errMalformed = errors.New("malformed compressed message")

// Codec packs and unpacks the messages of one process. It is safe for concurrent use, and never waits for the network.
type Codec struct {
	maxMessage int
	encoders   sync.Pool // of *zstd.Encoder without a dictionary
	decoders   sync.Pool // of *zstd.Decoder
	sent       senders
	received   receivedDictionaries
}

// New returns a codec for messages of at most maxMessage bytes. The dictionaries with which it sends take at most
// memory bytes, and so do the dictionaries that it receives.
func New(maxMessage int, memory int64) *Codec {
	c := &Codec{maxMessage: maxMessage}
	c.encoders.New = func() any { return newEncoder() }
	c.decoders.New = func() any {
		// The options are valid, and without a reader the decoder starts no goroutine.
		d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
		return d
	}
	c.sent = senders{most: int(memory / senderBytes), volumes: map[string]int64{}, byTenant: map[string]*sender{}}
	c.received.limit = memory
	return c
}

// newEncoder returns an encoder for one caller at a time. Its frames have a checksum, so a wrong dictionary could only
// cause an error.
func newEncoder(more ...zstd.EOption) *zstd.Encoder {
	e, _ := zstd.NewWriter(nil, append(more, // the options are valid
		zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(window),
		zstd.WithLowerEncoderMem(true), zstd.WithAllLitEntropyCompression(true), zstd.WithEncoderCRC(true))...)
	return e
}

// Pack returns the envelope of a message, which needs no dictionary. A message over the limit is not compressed, so
// that the transport refuses it as usual.
func (c *Codec) Pack(message []byte) []byte {
	if len(message) >= minCompressed && len(message) <= c.maxMessage {
		if envelope := c.appendAlone(newEnvelope(formAlone, message), message); len(envelope) <= len(message) {
			return envelope
		}
	}
	return append([]byte{formStored}, message...)
}

// newEnvelope returns the first byte of an envelope, with room for a message that compresses as usual.
func newEnvelope(form byte, message []byte) []byte {
	return append(make([]byte, 0, 64+len(message)/4), form)
}

// appendAlone is appendBody without a dictionary.
func (c *Codec) appendAlone(envelope, message []byte) []byte {
	e := c.encoders.Get().(*zstd.Encoder)
	defer c.encoders.Put(e)
	return appendBody(envelope, e, message)
}

// appendBody appends the size of a message, its frame, and the padding that maxRatio requires.
func appendBody(envelope []byte, e *zstd.Encoder, message []byte) []byte {
	start := len(envelope)
	envelope = e.EncodeAll(message, binary.AppendUvarint(envelope, uint64(len(message))))
	if have := len(envelope) - start; !isPlausible(uint64(len(message)), have) {
		const skippableFrame = 0x184D2A50
		missing := len(message)/maxRatio - have
		envelope = binary.LittleEndian.AppendUint32(envelope, skippableFrame)
		envelope = binary.LittleEndian.AppendUint32(envelope, uint32(missing))
		envelope = append(envelope, make([]byte, missing)...)
	}
	return envelope
}

// isPlausible reports whether a body of some bytes may hold a message of a size.
func isPlausible(size uint64, body int) bool { return size <= anySize || size/maxRatio <= uint64(body) }

// Unpack returns the message of an envelope. The message is in buffer if that is large enough, or in the envelope.
func (c *Codec) Unpack(envelope, buffer []byte) ([]byte, error) {
	if len(envelope) == 0 {
		return nil, errMalformed
	}
	switch form, rest := envelope[0], envelope[1:]; form {
	case formStored:
		return rest, nil
	case formAlone:
		return c.decodeBody(rest, nil, c.maxMessage, buffer)
	case formNamesDictionary, formCarriesDictionary:
		dictionary, body, err := c.cutDictionary(form, rest)
		if err != nil {
			return nil, err
		}
		return c.decodeBody(body, dictionary, maxWithDictionary, buffer)
	}
	return nil, fmt.Errorf("%w: unknown form %d", errMalformed, envelope[0])
}

// decodeBody is the inverse of appendBody. It checks the size before it allocates, and stops at the first block of the
// frame that exceeds the size.
func (c *Codec) decodeBody(body, dictionary []byte, limit int, buffer []byte) ([]byte, error) {
	size, n := binary.Uvarint(body)
	if n <= 0 {
		return nil, errMalformed
	}
	if size > uint64(limit) || !isPlausible(size, len(body)) {
		return nil, fmt.Errorf("%w: %d bytes may not expand to %d", errMalformed, len(body), size)
	}
	const slack = 32 // lets the decoder copy in whole words
	room := int(size) + slack
	if cap(buffer) < room {
		buffer = make([]byte, 0, room)
	}
	d := c.decoders.Get().(*zstd.Decoder)
	defer c.decoders.Put(d)
	// The decoder may have served another tenant, whose dictionary this frame must not be able to read.
	options := []zstd.DOption{zstd.WithDecoderDictDelete()}
	if dictionary != nil {
		options = append(options, zstd.WithDecoderDictRaw(frameDictionaryID, dictionary))
	}
	if err := d.ResetWithOptions(nil, options...); err != nil {
		return nil, fmt.Errorf("set the dictionary: %w", err)
	}
	message, err := d.DecodeAll(body[n:], buffer[:0:room])
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errMalformed, err)
	}
	if len(message) != int(size) {
		return nil, fmt.Errorf("%w: it has %d bytes instead of %d", errMalformed, len(message), size)
	}
	return buffer[:size], nil
}
