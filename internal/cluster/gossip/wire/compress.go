package wire

import (
	"bytes"
	"compress/lzw"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/snappy"
)

// The numbers of the compression algorithms in messages. memberlist itself does not support snappy, which dskit uses, so
// this package decompresses all messages.
const (
	LZW    = 0
	Snappy = 1
)

// The names of the algorithms in the configuration.
const (
	CompressionLZW    = "lzw"
	CompressionSnappy = "snappy"
)

const lzwWidth = 8

// ErrTooLarge reports a message whose decompressed size exceeds the limit.
var ErrTooLarge = errors.New("decompressed message is larger than the limit")

// Decompress returns a decompressed message of at most limit bytes.
func Decompress(algo int, b []byte, limit int) ([]byte, error) {
	return decompress(algo, b, limit, nil)
}

// ReservingReader calls Reserve with the number of bytes of each read, and returns its error.
type ReservingReader struct {
	io.Reader
	Reserve func(n int) error
}

// Read implements io.Reader.
func (r ReservingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if full := r.Reserve(n); full != nil {
		err = full
	}
	return n, err
}

func decompress(algo int, b []byte, limit int, reserve func(n int) error) ([]byte, error) {
	if reserve == nil {
		reserve = func(int) error { return nil }
	}
	switch algo {
	case LZW:
		r := lzw.NewReader(bytes.NewReader(b), lzw.LSB, lzwWidth).(*lzw.Reader)
		defer r.Close()                                                  //nolint:errcheck // it only ends the reader
		n, err := io.Copy(io.Discard, io.LimitReader(r, int64(limit)+1)) // a buffer that grows would need several times the memory
		if err != nil {
			return nil, fmt.Errorf("lzw: %w", err)
		}
		if n > int64(limit) {
			return nil, fmt.Errorf("lzw: %w (%d bytes)", ErrTooLarge, limit)
		}
		if err := reserve(int(n)); err != nil {
			return nil, fmt.Errorf("lzw: %w", err)
		}
		out := make([]byte, n)
		r.Reset(bytes.NewReader(b), lzw.LSB, lzwWidth)
		if _, err := io.ReadFull(r, out); err != nil {
			return nil, fmt.Errorf("lzw: %w", err)
		}
		return out, nil
	case Snappy:
		n, err := snappy.DecodedLen(b)
		if err != nil {
			return nil, fmt.Errorf("snappy: %w", err)
		}
		if n > limit {
			return nil, fmt.Errorf("snappy: %w (%d of %d bytes)", ErrTooLarge, n, limit)
		}
		if err := reserve(n); err != nil {
			return nil, fmt.Errorf("snappy: %w", err)
		}
		out, err := snappy.Decode(nil, b)
		if err != nil {
			return nil, fmt.Errorf("snappy: %w", err)
		}
		return out, nil
	}
	return nil, fmt.Errorf("unknown compression algorithm %d", algo)
}

// readCompressed reads a compress message after its type byte and returns its content.
func readCompressed(r io.Reader, limit int, reserve func(n int) error) ([]byte, error) {
	algo, body := -1, []byte(nil)
	err := (&mpReader{r: r, left: limit + maxHeader}).fields(func(name string, v any) {
		switch name {
		case "Algo":
			algo = mpInt(v)
		case "Buf":
			body = mpBytes(v)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("compressed message: %w", err)
	}
	out, err := decompress(algo, body, limit, reserve)
	if err != nil {
		return nil, fmt.Errorf("compressed message: %w", err)
	}
	if len(out) == 0 {
		return nil, errors.New("compressed message: empty")
	}
	return out, nil
}

// Compress returns a message compressed with the named algorithm ("lzw" or "snappy"), or the message itself if that is
// not larger.
func Compress(algorithm string, msg []byte) []byte {
	algo, body := Snappy, []byte(nil)
	if algorithm == CompressionLZW {
		var buf bytes.Buffer
		w := lzw.NewWriter(&buf, lzw.LSB, lzwWidth)
		if _, err := w.Write(msg); err != nil || w.Close() != nil {
			return msg
		}
		algo, body = LZW, buf.Bytes()
	} else {
		body = snappy.Encode(nil, msg)
	}
	out := appendMapHeader(append(make([]byte, 0, len(body)+32), msgCompress), 2)
	out = appendInt(appendRaw(out, "Algo"), algo)
	out = appendRaw(appendRaw(out, "Buf"), string(body))
	if len(out) >= len(msg) {
		return msg
	}
	return out
}
