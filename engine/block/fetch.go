package block

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/rangecache"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
)

// tablesLeaf stands for resources.parquet among the columns of a read.
const tablesLeaf = -1

// smallChunk is the size up to which a column chunk is requested whole, whatever part is needed.
const smallChunk = 128 << 10

func (b *Block) dataRange(from, to int64) rangecache.Range {
	return rangecache.Range{Name: b.dataName, Start: from, End: to}
}

// smallRun is the size up to which adjacent small chunks are requested together. They take a tenth of a round trip
// longer than one of them, and the next column of the query is probably among them.
const smallRun = 256 << 10

// around returns the range to request for a small chunk: in a small row group, also its small neighbours.
func (s *segment) around(leaf int) rangecache.Range {
	own := s.b.dataRange(s.chunk(leaf).Start, s.chunk(leaf).End)
	if s.info.Rows > smallRun/8 { // the span IDs alone are larger
		return own
	}
	s.runs.once.Do(func() {
		for n := range s.b.file.Leaves {
			c, last := s.chunk(n), len(s.runs.list)-1
			switch {
			case c.End-c.Start > smallChunk:
			case last >= 0 && s.runs.list[last].End == c.Start:
				s.runs.list[last].End = c.End
			case c.Nulls < c.Values: // the others may lie at the end of the file
				s.runs.list = append(s.runs.list, s.b.dataRange(c.Start, c.End))
			}
		}
		s.runs.list = slices.DeleteFunc(s.runs.list, func(r rangecache.Range) bool { return r.End-r.Start > smallRun })
	})
	for _, run := range s.runs.list {
		if run.Start <= own.Start && own.End <= run.End {
			return run
		}
	}
	return own
}

// bulkBytes is the size from which a column chunk, or the resources of a block, count as [rangecache.Range.Bulk]. In a
// full row group that is 6 bytes a span: more than times and names take, and less than IDs or text.
const bulkBytes = 384 << 10

// isBulk reports whether a column is read as [rangecache.Range.Bulk]. So are all that a loop over all attributes reads.
func (s *segment) isBulk(leaf int, wide bool) bool {
	c := s.chunk(leaf)
	return wide || c.End-c.Start >= bulkBytes
}

func (b *Block) tablesRange() rangecache.Range {
	size := b.meta.ResourcesBytes
	return rangecache.Range{Name: b.prefix + ResourcesName, End: size, Role: rangecache.Footer, Bulk: size >= bulkBytes}
}

// fetch returns the read-only bytes of a range. It may use *buf for them, and grow it.
func (b *Block) fetch(ctx context.Context, r rangecache.Range, buf *[]byte) ([]byte, error) {
	data, err := b.fetcher.Fetch(ctx, r, buf)
	if err != nil {
		return nil, err
	}
	return data, received(ctx, rangecache.Part{Range: r, Data: data})
}

// received counts the bytes of a read. An object that ends early is damaged.
func received(ctx context.Context, p rangecache.Part) error {
	columnar.MeterFrom(ctx).Add(int64(len(p.Data)))
	if end := p.Start + int64(len(p.Data)); end < p.End {
		return fmt.Errorf("%w: unexpected end at byte %d", parquet.ErrDamaged, end)
	}
	return nil
}

// fetchColumn is fetch for a part of a column chunk.
func (s *segment) fetchColumn(ctx context.Context, leaf int, from, to int64, buf *[]byte) ([]byte, error) {
	r := s.b.dataRange(from, to)
	r.Bulk = s.isBulk(leaf, readplan.IsWide(ctx))
	if c := s.chunk(leaf); !s.followPlans(ctx, leaf, r) && c.End-c.Start <= smallChunk {
		defer s.b.fetcher.Prefetch(ctx, s.around(leaf))()
	}
	s.requestBatchesAfter(ctx, leaf, r)
	return s.b.fetch(ctx, r, buf)
}
