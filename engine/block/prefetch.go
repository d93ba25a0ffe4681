package block

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
)

// Reads of nearby byte ranges are merged. On a local folder the gap may be up to
// joinGap bytes. On object storage a lookup makes at most maxRequests requests,
// whatever lies between the ranges.
const (
	joinGap     = 64 << 10
	maxRequests = 2
)

// maxGroup is the largest row group that is read whole to find a trace.
const maxGroup = 7 << 19

// tracesForFind is Traces for a lookup, which will read spans next. On object
// storage, the first call reads the whole row group with one request and leaves it
// in the cache for Spans.
func (s *segment) tracesForFind(ctx context.Context) (*columnar.Traces, error) {
	if _, ok := s.b.cache.get(s.key(cacheTraces)).(*columnar.Traces); ok || !s.b.fewReads || s.b.ranges != nil {
		return s.Traces(ctx)
	}
	all := byteRange{start: math.MaxInt64}
	for n := range s.b.file.Leaves {
		if c := s.chunk(n); c.Nulls < c.Values {
			all.start, all.end = min(all.start, c.Start), max(all.end, c.End)
		}
	}
	if all.end-all.start > maxGroup {
		return s.Traces(ctx)
	}
	all.buf = make([]byte, all.end-all.start)
	if err := s.b.readAt(ctx, s.b.dataName, all.buf, all.start); err != nil {
		return nil, s.b.wrapError(DataName, err)
	}
	fetched := &byteRanges{ranges: []byteRange{all}}
	t, err := s.readTraces(ctx, fetched)
	if err == nil {
		s.b.cache.put(s.groupKey(), fetched, all.end-all.start)
	}
	return t, err
}

func (s *segment) groupKey() cacheKey { return s.key(cacheGroup) }

// byteRanges holds byte ranges of a data file in memory. A nil value is empty.
type byteRanges struct {
	ranges []byteRange
	pooled bool // the buffers belong to the cache's pool
}

// release returns pooled buffers.
func (r *byteRanges) release(c *Cache) {
	if !r.pooled {
		return
	}
	for i := range r.ranges {
		c.putBuffer(r.ranges[i].buf)
	}
	r.ranges = nil
}

type byteRange struct {
	start int64
	end   int64
	buf   []byte
}

// bytes returns the bytes from at to end, or nil if they are not in memory. They
// are read-only.
func (r *byteRanges) bytes(at, end int64) []byte {
	if r == nil {
		return nil
	}
	for i := range r.ranges {
		if g := &r.ranges[i]; at >= g.start && end <= g.end {
			return g.buf[at-g.start : end-g.start]
		}
	}
	return nil
}

// prefetch reads the pages that within(leaf) requests, for all columns, in few
// reads.
func (s *segment) prefetch(ctx context.Context, within func(leaf int) columnar.Bitmap) (*byteRanges, error) {
	if all, ok := s.b.cache.remove(s.groupKey()).(*byteRanges); ok {
		return all, nil
	}
	var want []byteRange
	for n := range s.b.file.Leaves {
		c, sel := s.chunk(n), within(n)
		if sel == nil || c.Nulls == c.Values {
			continue
		}
		l, err := s.index(n)
		if err != nil {
			continue // reading the column reports it
		}
		if c.HasDict() && s.b.cache.get(s.key(n)) == nil {
			want = append(want, byteRange{start: c.Start, end: c.Data})
		}
		if first, last, _ := requestedPages(l.pages, sel); first >= 0 {
			pages := s.b.dataRange(l.pages[first].At, l.pages[last].At+int64(l.pages[last].Size))
			s.followPlans(ctx, n, pages)
			want = append(want, byteRange{start: pages.Start, end: pages.End})
		}
	}
	if s.b.ranges != nil {
		return s.b.fetchAll(ctx, want)
	}
	out := &byteRanges{ranges: mergeRanges(want, s.b.fewReads), pooled: true}
	for i := range out.ranges {
		g := &out.ranges[i]
		g.buf = s.b.cache.getBuffer(int(g.end - g.start))
		if err := s.b.readAt(ctx, s.b.dataName, g.buf, g.start); err != nil {
			return nil, s.b.wrapError(DataName, err)
		}
	}
	return out, nil
}

// mergeRanges merges byte ranges that are close together. With few set, it merges
// until there are at most maxRequests, splitting at the widest gaps.
func mergeRanges(want []byteRange, few bool) []byteRange {
	slices.SortFunc(want, func(a, b byteRange) int { return cmp.Compare(a.start, b.start) })
	limit := int64(joinGap)
	if few && len(want) > maxRequests {
		gaps := make([]int64, 0, len(want))
		end := want[0].end
		for _, w := range want[1:] {
			gaps = append(gaps, max(w.start-end, 0))
			end = max(end, w.end)
		}
		slices.Sort(gaps)
		limit = gaps[len(gaps)-maxRequests+1]
		if limit > 0 {
			limit--
		}
	}
	var out []byteRange
	for _, w := range want {
		if n := len(out); n > 0 && w.start-out[n-1].end <= limit {
			out[n-1].end = max(out[n-1].end, w.end)
			continue
		}
		out = append(out, w)
	}
	return out
}
