package rangecache

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// Fetcher is the way in which a block gets its bytes. A [Reader] serves object storage, where a request is slow; a
// local folder is read directly, because the system caches it already. Get one from [For].
type Fetcher interface {
	// Fetch returns the bytes of a range, or fewer if the object ends before. They are read-only, and valid until
	// *buf is used again: Fetch may read into *buf, and grow it.
	Fetch(ctx context.Context, want Range, buf *[]byte) ([]byte, error)
	// FetchAll returns parts that contain the ranges, which lie in one object. They are valid until release is called.
	FetchAll(ctx context.Context, want []Range) (parts []Part, release func(), err error)
	// Prefetch requests a range that is about to be fetched, and keeps it until release is called.
	Prefetch(ctx context.Context, want Range) (release func())
	// Has reports whether a range is cached or requested.
	Has(want Range) bool
	// Forget removes the objects of a folder from all caches, see [Reader.Forget].
	Forget(folder string)
	// Ahead returns the reader that carries out a [Plan], or nil if reads are so cheap that none is needed.
	Ahead() *Reader
}

// Part is a range with its bytes. Data is shorter than the range if the object ends within it.
type Part struct {
	Range
	Data []byte
}

// ownReader configures the reader of a single block.
var ownReader = Config{MemoryBytes: 4 << 20, AheadBytes: 32 << 20}

// For returns the fetcher of a bucket. That is the bucket itself if it is a [Reader], which all blocks then share.
// Another bucket gets a small reader if its requests are slow.
func For(b bucket.Bucket, slow bool) Fetcher {
	switch shared, ok := b.(*Reader); {
	case ok:
		return shared
	case slow:
		return New(StoreOf(b), ownReader)
	}
	return direct{b}
}

// StoreOf returns a bucket as a store.
func StoreOf(b bucket.Bucket) Store {
	if s, ok := b.(Store); ok {
		return s
	}
	return direct{b}
}

// readInto fills p, or less of it if the object ends before.
func readInto(ctx context.Context, b bucket.Bucket, name string, p []byte, off int64) ([]byte, error) {
	n, err := b.ReadAt(ctx, name, p, off)
	if n == len(p) || errors.Is(err, io.EOF) {
		err = nil
	}
	return p[:n], err
}

// Fetch implements [Fetcher].
func (r *Reader) Fetch(ctx context.Context, want Range, _ *[]byte) ([]byte, error) {
	return r.Read(ctx, want)
}

// FetchAll implements [Fetcher]. It joins nearby ranges and requests them in parallel.
func (r *Reader) FetchAll(ctx context.Context, want []Range) (parts []Part, release func(), err error) {
	planned := make([]Planned, len(want))
	for i, w := range want {
		planned[i].Range = w
	}
	plan := r.NewPlan()
	defer plan.Close()
	plan.Add(slices.Values(planned))
	plan.Reach(ctx, 0)
	parts = make([]Part, len(want))
	for i, w := range want {
		parts[i].Range = w
		parts[i].Data, err = r.Read(ctx, w)
		if err != nil {
			return nil, nil, err
		}
	}
	return parts, func() {}, nil
}

// Ahead implements [Fetcher].
func (r *Reader) Ahead() *Reader { return r }
