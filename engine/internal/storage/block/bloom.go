package block

import (
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// bloomBatch is the number of row groups whose bloom filters of a column are read with one request.
const bloomBatch = 64

// excludes reports whether the bloom filter of a column rules out a value. A filter that cannot be read rules out nothing.
func (s *segment) excludes(ctx context.Context, leaf int, value []byte) bool {
	c, b := s.chunk(leaf), s.b
	if c.BloomLen == 0 {
		return false
	}
	if c.Bloom >= b.tailAt {
		return b.bloomInTail(c).Excludes(value)
	}
	filter, ok := cachedBloom.of(s, leaf).get()
	if !ok {
		if excluded, known := cachedExcluded.named(s, leaf, string(value)).get(); known {
			return excluded
		}
		filter = s.readBlooms(ctx, leaf)
	}
	return filter.Excludes(value)
}

// excludesAhead is excludes for a plan. The filters of the row groups ahead of the query may exceed the cache, and the
// query would then wait for each of them again. So the verdict is kept as a result, which stays longer.
func (s *segment) excludesAhead(ctx context.Context, leaf int, value []byte) bool {
	excluded := s.excludes(ctx, leaf, value)
	if c := s.chunk(leaf); c.BloomLen > 0 && c.Bloom < s.b.tailAt && ctx.Err() == nil {
		cachedExcluded.named(s, leaf, string(value)).put(excluded, 0)
	}
	return excluded
}

// needsFilter reports whether the cache lacks what excludes needs.
func (s *segment) needsFilter(leaf int, value []byte) bool {
	return !cachedBloom.of(s, leaf).has() && !cachedExcluded.named(s, leaf, string(value)).has()
}

// readBlooms caches the bloom filters of a column in this row group and its neighbours. It returns that of this row group, nil
// after an error.
func (s *segment) readBlooms(ctx context.Context, leaf int) (own parquet.Bloom) {
	r, ok := s.bloomRange(leaf)
	if !ok {
		return nil
	}
	s.followPlans(ctx, leaf, r)
	if filter, ok := cachedBloom.of(s, leaf).get(); ok { // a plan has read it
		return filter
	}
	sc, err := s.b.cache.getScratch()
	if err != nil {
		return nil
	}
	defer s.b.cache.putScratch(sc)
	buf, err := s.b.fetch(ctx, r, &sc.buf)
	if err != nil {
		return nil
	}
	first, groups := s.bloomGroups()
	for g := range groups {
		if c := groups[g].Chunk(leaf); c.BloomLen > 0 {
			filter := parquet.Bloom(slices.Clone(buf[c.Bloom-r.Start:][:c.BloomLen]))
			if !c.IsSoundBloom(filter) {
				filter = nil // rules out nothing
			}
			if first+g == s.group {
				own = filter
			}
			cachedBloom.in(s.b.cache, s.b.meta.ID, first+g, leaf, "").put(filter, int64(len(filter)))
		}
	}
	return own
}

// endOfBlooms returns the position after the last bloom filter of a file.
func endOfBlooms(f *parquet.File) (end int64) {
	for _, g := range f.Groups {
		for n := range g.Chunks {
			end = max(end, g.Chunks[n].Bloom+int64(g.Chunks[n].BloomLen))
		}
	}
	return end
}

func (b *Block) bloomInTail(c *parquet.ChunkInfo) parquet.Bloom {
	return b.tail[c.Bloom-b.tailAt:][:c.BloomLen]
}

// bloomGroups returns the row groups whose bloom filters are read together with this one's.
func (s *segment) bloomGroups() (first int, groups []parquet.PackedGroup) {
	first = s.group - s.group%bloomBatch
	return first, s.b.groups[first:min(first+bloomBatch, len(s.b.groups))]
}

// bloomRange returns the bytes that readBlooms reads, if the row group has a filter outside of the tail.
func (s *segment) bloomRange(leaf int) (r rangecache.Range, ok bool) {
	if c := s.chunk(leaf); c.BloomLen == 0 || c.Bloom >= s.b.tailAt {
		return r, false
	}
	r = rangecache.Range{Name: s.b.dataName, Start: math.MaxInt64, Role: rangecache.Bloom}
	_, groups := s.bloomGroups()
	for g := range groups {
		if c := groups[g].Chunk(leaf); c.BloomLen > 0 {
			r.Start, r.End = min(r.Start, c.Bloom), max(r.End, c.Bloom+int64(c.BloomLen))
		}
	}
	return r, r.End-r.Start <= parquet.MaxFooter
}
