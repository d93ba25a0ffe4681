package rangecache

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

const (
	// directGap is the most unwanted bytes that are read from a folder to save a system call.
	directGap = 64 << 10
	// maxPooled is the largest buffer that is used again.
	maxPooled = 8 << 20
)

// buffers holds the memory of released parts, as *[]byte.
var buffers sync.Pool

// direct is the [Fetcher] of a bucket whose reads are cheap. It caches nothing.
type direct struct{ bucket.Bucket }

// Fetch implements [Fetcher].
func (d direct) Fetch(ctx context.Context, want Range, buf *[]byte) ([]byte, error) {
	n := int(want.size())
	switch {
	case *buf == nil: // probably used only once
		*buf = make([]byte, n)
	case cap(*buf) < n:
		*buf = make([]byte, n, n+n/8)
	}
	return readInto(ctx, d.Bucket, want.Name, (*buf)[:n], want.Start)
}

// FetchAll implements [Fetcher]. It reads nearby ranges together, into pooled memory.
func (d direct) FetchAll(ctx context.Context, want []Range) (parts []Part, release func(), err error) {
	slices.SortFunc(want, func(a, b Range) int { return cmp.Compare(a.Start, b.Start) })
	for _, w := range want {
		if n := len(parts); n > 0 && w.Start-parts[n-1].End <= directGap {
			parts[n-1].End = max(parts[n-1].End, w.End)
		} else {
			parts = append(parts, Part{Range: w})
		}
	}
	held := make([]*[]byte, len(parts))
	for i := range parts {
		buf, ok := buffers.Get().(*[]byte)
		if n := parts[i].size(); !ok || int64(cap(*buf)) < n {
			buf = new(make([]byte, n, n+n/4))
		}
		held[i] = buf
		parts[i].Data, err = d.Fetch(ctx, parts[i].Range, buf)
		if err != nil {
			return nil, nil, err
		}
	}
	return parts, func() {
		for _, buf := range held {
			if cap(*buf) <= maxPooled {
				buffers.Put(buf)
			}
		}
	}, nil
}

// ReadRange implements [Store].
func (d direct) ReadRange(ctx context.Context, name string, off, n int64) ([]byte, error) {
	return readInto(ctx, d.Bucket, name, make([]byte, n), off)
}

func (direct) Prefetch(context.Context, Range) (release func()) { return func() {} }
func (direct) Has(Range) bool                                   { return false }
func (direct) Forget(string)                                    {}
func (direct) Ahead() *Reader                                   { return nil }
