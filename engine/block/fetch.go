package block

import (
	"context"
	"fmt"

	"github.com/ringctl/ringctl/engine/block/parquet"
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
	if c := s.chunk(leaf); !s.followPlans(ctx, leaf, r) && c.End-c.Start <= smallChunk {
		defer s.b.fetcher.Prefetch(ctx, s.b.dataRange(c.Start, c.End))()
	}
	return s.b.fetch(ctx, r, buf)
}
