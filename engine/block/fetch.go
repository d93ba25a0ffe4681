package block

import (
	"context"
	"fmt"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/rangecache"
)

// tablesLeaf stands for resources.parquet among the columns of a read.
const tablesLeaf = -1

// smallChunk is the size up to which a column chunk is requested whole, whatever part is needed.
const smallChunk = 128 << 10

func (b *Block) dataRange(from, to int64) rangecache.Range {
	return rangecache.Range{Name: b.dataName, Start: from, End: to}
}

func (b *Block) tablesRange() rangecache.Range {
	return rangecache.Range{Name: b.prefix + ResourcesName, End: b.meta.ResourcesBytes, Role: rangecache.Footer}
}

// fetch returns the read-only bytes of a range. It may use *buf for them, and grow it.
func (b *Block) fetch(ctx context.Context, r rangecache.Range, buf *[]byte) ([]byte, error) {
	if b.ranges == nil {
		*buf = sized(*buf, int(r.End-r.Start))
		return *buf, b.readAt(ctx, r.Name, *buf, r.Start)
	}
	data, err := b.ranges.Read(ctx, r)
	columnar.MeterFrom(ctx).Add(int64(len(data)))
	if end := r.Start + int64(len(data)); err == nil && end < r.End {
		err = fmt.Errorf("%w: unexpected end at byte %d", parquet.ErrDamaged, end)
	}
	return data, err
}

// fetchColumn is fetch for a part of a column chunk.
func (s *segment) fetchColumn(ctx context.Context, leaf int, from, to int64, buf *[]byte) ([]byte, error) {
	r := s.b.dataRange(from, to)
	if c := s.chunk(leaf); !s.followPlans(ctx, leaf, r) && c.End-c.Start <= smallChunk {
		defer s.b.ranges.Prefetch(ctx, s.b.dataRange(c.Start, c.End))()
	}
	return s.b.fetch(ctx, r, buf)
}

// fetchAll reads ranges of the data file in parallel. It requires b.ranges.
func (b *Block) fetchAll(ctx context.Context, want []byteRange) (_ *byteRanges, err error) {
	planned := make([]rangecache.Planned, len(want))
	for i, w := range want {
		planned[i].Range = b.dataRange(w.start, w.end)
	}
	plan := b.ranges.NewPlan()
	defer plan.Close()
	plan.Add(planned)
	plan.Reach(ctx, 0)
	for i, w := range want {
		if want[i].buf, err = b.fetch(ctx, b.dataRange(w.start, w.end), nil); err != nil {
			return nil, b.wrapError(DataName, err)
		}
	}
	return &byteRanges{ranges: want}, nil
}

// forgetCached removes the bytes of a damaged block from the caches in front of a bucket.
func forgetCached(b bucket.Bucket, folder string) {
	if ranges, ok := b.(*rangecache.Reader); ok {
		ranges.Forget(folder)
	}
}
