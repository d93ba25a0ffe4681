package block

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// byteRanges holds byte ranges of a data file in memory, until release is called. A nil value is empty.
type byteRanges struct {
	parts   []rangecache.Part
	release func()
}

// bytes returns the bytes from at to end, or nil if they are not in memory. They
// are read-only.
func (r *byteRanges) bytes(at, end int64) []byte {
	if r == nil {
		return nil
	}
	for i := range r.parts {
		if p := &r.parts[i]; at >= p.Start && end <= p.End {
			return p.Data[at-p.Start : end-p.Start]
		}
	}
	return nil
}

// hasAll reports whether the bytes of all ranges are in memory.
func (r *byteRanges) hasAll(want []rangecache.Range) bool {
	return !slices.ContainsFunc(want, func(w rangecache.Range) bool { return r.bytes(w.Start, w.End) == nil })
}

// prefetch reads the pages that within(leaf) requests, for all columns, in few
// reads.
func (s *segment) prefetch(ctx context.Context, within func(leaf int) columnar.Bitmap) (*byteRanges, error) {
	var want []rangecache.Range
	for n := range s.b.leaves {
		c, sel := s.chunk(n), within(n)
		if sel == nil || c.Nulls == c.Values {
			continue
		}
		l, err := s.index(n)
		if err != nil {
			continue // reading the column reports it
		}
		if c.HasDict() && !cachedDict.of(s, n).has() {
			want = append(want, s.b.dataRange(c.Start, c.Data))
		}
		for _, run := range s.appendRuns(nil, l.pages, sel) {
			s.followPlans(ctx, n, run)
			want = append(want, run)
		}
	}
	return s.fetchAll(ctx, want)
}

// fetchAll reads ranges of the data file at once.
func (s *segment) fetchAll(ctx context.Context, want []rangecache.Range) (*byteRanges, error) {
	parts, release, err := s.b.fetcher.FetchAll(ctx, want)
	for i := 0; i < len(parts) && err == nil; i++ {
		err = received(ctx, parts[i])
	}
	if err != nil {
		return nil, s.b.wrapError(DataName, err)
	}
	return &byteRanges{parts, release}, nil
}
