package block

import (
	"context"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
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
		return parquet.Bloom(b.tail[c.Bloom-b.tailAt:][:c.BloomLen]).Excludes(value)
	}
	filter, ok := b.cache.get(s.key(leaf + cacheBloom)).(parquet.Bloom)
	if !ok {
		filter = s.readBlooms(ctx, leaf)
	}
	return filter.Excludes(value)
}

// readBlooms caches the bloom filters of a column in this row group and its neighbours. It returns that of this row group, nil
// after an error.
func (s *segment) readBlooms(ctx context.Context, leaf int) (own parquet.Bloom) {
	first := s.group - s.group%bloomBatch
	groups := s.b.file.Groups[first:min(first+bloomBatch, len(s.b.file.Groups))]
	from, to := int64(math.MaxInt64), int64(0)
	for g := range groups {
		if c := &groups[g].Chunks[leaf]; c.BloomLen > 0 {
			from, to = min(from, c.Bloom), max(to, c.Bloom+int64(c.BloomLen))
		}
	}
	if to-from > parquet.MaxFooter {
		return nil
	}
	buf := s.b.cache.getBuffer(int(to - from))
	defer s.b.cache.putBuffer(buf)
	if s.b.readAt(ctx, DataName, buf, from) != nil {
		return nil
	}
	key := s.key(leaf + cacheBloom)
	for g := range groups {
		if c := &groups[g].Chunks[leaf]; c.BloomLen > 0 {
			filter := parquet.Bloom(slices.Clone(buf[c.Bloom-from:][:c.BloomLen]))
			if key.group = first + g; key.group == s.group {
				own = filter
			}
			s.b.cache.put(key, filter, int64(len(filter)))
		}
	}
	return own
}
