package receiver

import (
	"bytes"
	"context"
	"encoding/binary"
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
	memory   *memory // of exports after their decompression
	decoders *semaphore.Weighted
	zstd     sync.Pool // *zstd.Decoder
}

func newDecompressor(limit int) *decompressor {
	return &decompressor{memory: &memory{limit: limit}, decoders: semaphore.NewWeighted(maxDecoders)}
}

// gzipReaders are reused because their windows and tables take tens of kilobytes, even for an export of one span.
var gzipReaders = sync.Pool{New: func() any { return new(gzipReader) }}

type gzipReader struct {
	gzip.Reader
	input bytes.Reader
}

// read reads an export of at most limit bytes into the memory of g. declared is its encoded size, if that is known.
//
// A compressed export arrives whole before it is decompressed. So a slow sender occupies only what it has sent, and
// neither a decoder nor the far larger memory of the result.
func (d *decompressor) read(
	ctx context.Context, g *grant, encoding string, r io.Reader, declared, limit int,
) ([]byte, error) {
	switch encoding {
	case "", "identity":
		return g.read(ctx, r, declared, limit)
	case "gzip", "deflate", "zlib", "zstd", "snappy", "x-snappy-framed", "lz4":
	default:
		return nil, fmt.Errorf("content encoding %q is not supported; send gzip, zstd, snappy, lz4, deflate or none", encoding)
	}
	arrived := &grant{m: g.m, abort: g.abort}
	defer arrived.release()
	packed, err := arrived.read(ctx, r, declared, limit)
	if err != nil {
		return nil, err
	}
	g.m, g.abort = d.memory, nil
	return d.decode(ctx, g, encoding, packed, limit)
}

func (d *decompressor) decode(ctx context.Context, g *grant, encoding string, packed []byte, limit int) ([]byte, error) {
	switch {
	case encoding == "gzip":
		return decodeGzip(ctx, g, packed, limit)
	case encoding == "deflate" || encoding == "zlib": // "deflate" is the zlib format (RFC 9110, 8.4.1.2)
		z, err := zlib.NewReader(bytes.NewReader(packed))
		if err != nil {
			return nil, fmt.Errorf("body is not %s: %w", encoding, err)
		}
		return g.read(ctx, z, 0, limit)
	case encoding == "snappy" && !bytes.HasPrefix(packed, []byte(snappyFrame)):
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

func decodeGzip(ctx context.Context, g *grant, packed []byte, limit int) ([]byte, error) {
	z, _ := gzipReaders.Get().(*gzipReader)
	defer gzipReaders.Put(z)
	defer z.input.Reset(nil) // the pool must not keep the export
	z.input.Reset(packed)
	if err := z.Reset(&z.input); err != nil {
		return nil, fmt.Errorf("body is not gzip: %w", err)
	}
	// The last four bytes have the size of the result (RFC 1952, 2.3.1), unless they are damaged, or end one of several
	// members. Deflate cannot exceed maxRatio.
	const maxRatio = 1032
	size := min(int64(binary.LittleEndian.Uint32(packed[len(packed)-4:])), maxRatio*int64(len(packed)), int64(limit))
	return g.read(ctx, z, int(size), limit)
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
	if err := g.grow(ctx, size, 0); err != nil {
		return nil, err
	}
	return snappy.Decode(g.buf.data[:size], packed)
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
