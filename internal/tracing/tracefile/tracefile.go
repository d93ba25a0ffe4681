// Package tracefile reads the files in which other programs store traces, and converts them to OTLP.
//
// A file has up to three layers, each recognized by its content: compression and the encoding of text, then a sequence
// of JSON documents or of length-prefixed messages, then the format of each of these. Damage costs only the document or
// message that it is in, because the reader searches for the start of the next one.
package tracefile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/translator"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

const (
	// maxMessage bounds a length-prefixed message, also after decompression. The first byte of such a length is below
	// that of a tab, so no text looks like one.
	maxMessage = 128 << 20
	// maxLayers bounds the compressions of a file.
	maxLayers = 4
)

var (
	gzipMagic = []byte("\x1f\x8b")
	zstdMagic = []byte("\x28\xb5\x2f\xfd")
)

// ErrFormat is the damage of a record that is in no known format.
var ErrFormat = errors.New("not a trace of OTLP, Jaeger or Zipkin")

// Record is one document or message of a file, or a damaged part of it.
type Record struct {
	// Where is its position in the decompressed file, such as "line 7" or "message at byte 2048".
	Where string
	// Bytes is its size there.
	Bytes int
	// OTLP holds its spans as a TracesData message, and Skipped counts the invalid ones.
	OTLP    []byte
	Skipped trace.Skipped
	// OtherSignal is true if it holds logs, metrics or profiles.
	OtherSignal bool
	// Damage is the reason why all or part of it cannot be read.
	Damage error
}

// Read yields the records of a file in order. An error ends the sequence: the file cannot be read, or fails a checksum
// that covers records which were already yielded.
func Read(ctx context.Context, file io.Reader) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		outer := &window{from: file}
		plain, release := decompress(outer)
		defer release()
		in := &window{from: textfile.NewReader(plain)} // no length of a message looks like a byte order mark
		d := &decoder{translator: translator.New()}
		defer d.close()
		var records recordReader = &documents{in: in, decoder: d, line: 1}
		if hasMessages(in) {
			records = &messages{in: in, decoder: d}
		}
		for r, ok := records.next(ctx); ok; r, ok = records.next(ctx) {
			if err := ctx.Err(); !yield(r, err) || err != nil {
				return
			}
		}
		switch {
		case outer.failure() != nil:
			yield(Record{}, outer.failure())
		case errors.Is(in.err, gzip.ErrChecksum), errors.Is(in.err, zstd.ErrCRCMismatch):
			yield(Record{}, fmt.Errorf("any part of it may be altered: %w", in.err))
		case in.failure() != nil:
			damage := fmt.Errorf("the rest cannot be decompressed: %w", in.err)
			yield(Record{Where: "from " + records.position(), Damage: damage}, nil)
		}
	}
}

// recordReader splits a decompressed file.
type recordReader interface {
	// next returns false at the end.
	next(ctx context.Context) (Record, bool)
	position() string
}

// decompress removes the compression of a whole file.
func decompress(in *window) (_ *window, release func()) {
	var open []*zstd.Decoder
	release = func() {
		for _, z := range open {
			z.Close()
		}
	}
	for range maxLayers {
		in.dropZeros(lengthBytes - 1)
		head := in.peek(8)
		padding := len(head) - len(bytes.TrimLeft(head, "\x00"))
		var inner io.Reader
		var err error
		switch {
		case bytes.HasPrefix(head, gzipMagic):
			inner, err = gzip.NewReader(in)
		case bytes.HasPrefix(head[padding:], zstdMagic):
			in.drop(padding)
			var z *zstd.Decoder
			if z, err = newZstd(in); err == nil {
				inner, open = z, append(open, z)
			}
		default:
			return in, release
		}
		in = &window{from: inner, err: err}
	}
	return in, release
}

func newZstd(r io.Reader) (*zstd.Decoder, error) {
	return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxMessage))
}
