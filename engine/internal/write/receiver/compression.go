package receiver

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"golang.org/x/sync/semaphore"
	grpcencoding "google.golang.org/grpc/encoding"
	_ "google.golang.org/grpc/encoding/gzip" // senders compress with gzip
)

const (
	// zstdWindow bounds the memory that a compressed body can request. Every decoder
	// must allow this size (RFC 8878, 3.1.1.1.2).
	zstdWindow = 8 << 20
	// maxDecoders bounds the decoders of zstd, snappy and lz4 in use, each of which takes up to about zstdWindow.
	maxDecoders = 4
	// snappyFrame starts the framing format. Collectors send both formats of snappy under one name.
	snappyFrame = "\xff\x06\x00\x00sNaPpY"
)

// decompressor reads exports in every compression of SDKs and the OpenTelemetry Collector.
type decompressor struct {
	memory   *memory // of exports that wait for a decoder
	decoders *semaphore.Weighted
	zstd     sync.Pool // *zstd.Decoder
}

func newDecompressor(maxExport int) *decompressor {
	return &decompressor{memory: newMemory(maxExport), decoders: semaphore.NewWeighted(maxDecoders)}
}

// gzipReader is reused because its window and tables take tens of kilobytes, even for an export of one span.
type gzipReader struct {
	gzip.Reader
	input *bufio.Reader
}

var gzipReaders = sync.Pool{New: func() any { return &gzipReader{input: bufio.NewReaderSize(nil, streamWindow/4)} }}

func (z *gzipReader) release() {
	z.input.Reset(nil) // the pool must not keep the request
	gzipReaders.Put(z)
}

// read reads an export of at most limit bytes into the memory of g. declared is its encoded size, if that is known.
func (d *decompressor) read(ctx context.Context, g *grant, encoding string, r io.Reader, declared, limit int) (_ []byte, err error) {
	switch encoding {
	case "", "identity":
		return g.read(ctx, r, declared, limit)
	case "gzip":
		z, _ := gzipReaders.Get().(*gzipReader)
		defer z.release()
		z.input.Reset(r)
		r, err = &z.Reader, z.Reset(z.input)
	case "deflate", "zlib": // "deflate" is the zlib format (RFC 9110, 8.4.1.2)
		r, err = zlib.NewReader(r)
	case "zstd", "snappy", "x-snappy-framed", "lz4":
		// The export arrives first, so that a slow sender occupies no decoder.
		waiting := &grant{m: d.memory, abort: g.abort}
		defer waiting.release()
		packed, err := waiting.read(ctx, r, declared, limit)
		if err != nil {
			return nil, err
		}
		g.abort = nil
		return d.decode(ctx, g, encoding, packed, limit)
	default:
		return nil, fmt.Errorf("content encoding %q is not supported; send gzip, zstd, snappy, lz4, deflate or none", encoding)
	}
	if err != nil {
		return nil, fmt.Errorf("body is not %s: %w", encoding, err)
	}
	return g.read(ctx, r, 0, limit)
}

func (d *decompressor) decode(ctx context.Context, g *grant, encoding string, packed []byte, limit int) ([]byte, error) {
	if encoding == "snappy" && !bytes.HasPrefix(packed, []byte(snappyFrame)) {
		return decodeSnappyBlock(ctx, g, packed, limit)
	}
	wait, cancel := context.WithTimeout(ctx, memoryWait)
	defer cancel()
	if d.decoders.Acquire(wait, 1) != nil {
		return nil, errBusy
	}
	defer d.decoders.Release(1)
	switch r := bytes.NewReader(packed); encoding {
	case "zstd":
		return d.decodeZstd(ctx, g, r, limit)
	case "lz4":
		return g.read(ctx, lz4.NewReader(r), 0, limit)
	default:
		return g.read(ctx, snappy.NewReader(r), 0, limit)
	}
}

func (d *decompressor) decodeZstd(ctx context.Context, g *grant, r io.Reader, limit int) (_ []byte, err error) {
	z, ok := d.zstd.Get().(*zstd.Decoder)
	if ok {
		err = z.Reset(r)
	} else {
		z, err = zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(zstdWindow)) // needs no Close
	}
	if err != nil {
		return nil, err
	}
	defer d.zstd.Put(z)
	return g.read(ctx, z, 0, limit)
}

func decodeSnappyBlock(ctx context.Context, g *grant, packed []byte, limit int) ([]byte, error) {
	size, err := snappy.DecodedLen(packed)
	if err != nil {
		return nil, err
	}
	if size > limit {
		return nil, tooLarge(limit)
	}
	if err := g.grow(ctx, g.m.fitting(size)); err != nil {
		return nil, err
	}
	return snappy.Decode(g.buf.AvailableBuffer()[:size], packed)
}

// gRPC refuses calls in an encoding that is not registered, and compresses each response like its request.
func init() {
	for _, c := range []grpcencoding.Compressor{grpcZstd{}, grpcSnappy{}} {
		if grpcencoding.GetCompressor(c.Name()) == nil {
			grpcencoding.RegisterCompressor(c)
		}
	}
}

// smallMessage bounds what gRPC decompresses itself. The registry is shared with the other servers of the process,
// which do not limit their memory as a [decompressor] does.
func smallMessage(r io.Reader) io.Reader {
	return http.MaxBytesReader(nil, io.NopCloser(r), smallExport)
}

type grpcZstd struct{}

// Name implements gRPC's Compressor.
func (grpcZstd) Name() string { return "zstd" }

// Compress implements gRPC's Compressor.
func (grpcZstd) Compress(w io.Writer) (io.WriteCloser, error) {
	return zstd.NewWriter(w, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(streamWindow))
}

// Decompress implements gRPC's Compressor.
func (grpcZstd) Decompress(r io.Reader) (io.Reader, error) {
	z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(streamWindow))
	return smallMessage(z), err
}

type grpcSnappy struct{}

// Name implements gRPC's Compressor.
func (grpcSnappy) Name() string { return "snappy" }

// Compress implements gRPC's Compressor.
func (grpcSnappy) Compress(w io.Writer) (io.WriteCloser, error) {
	return s2.NewWriter(w, s2.WriterSnappyCompat(), s2.WriterConcurrency(1)), nil
}

// Decompress implements gRPC's Compressor.
func (grpcSnappy) Decompress(r io.Reader) (io.Reader, error) {
	return smallMessage(snappy.NewReader(r)), nil
}
