package catalog

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// openOwn opens a block in the format of package block. Of one in another format it returns only the meta.
func (c *Catalog) openOwn(ctx context.Context, k blockKey) (own *block.Block, foreign *block.Meta, err error) {
	if listed := c.snapshot.Load().listed[k]; listed != nil && listed.DataIndex > 0 {
		if size := min(parsingBytes(listed), c.cfg.maxParsing()); size >= minParsing {
			if err := c.parsing.Acquire(ctx, size); err != nil {
				return nil, nil, err
			}
			defer c.parsing.Release(size)
		}
		defer c.prefetchTail(ctx, listed)()
	}
	m, err := block.ReadMeta(ctx, c.cfg.Reads, k.tenant, k.id)
	if err != nil || m.Format != "" {
		return nil, m, err
	}
	own, err = block.Open(ctx, c.cfg.Reads, k.tenant, k.id, block.OpenOptions{Meta: m, Cache: c.cache})
	return own, nil, err
}

// parsingBytes estimates the memory of a block while it is being opened, which is several times what stays. A query
// opens dozens at once, so those of minParsing bytes or more share maxParsing.
func parsingBytes(listed *block.Meta) int64 {
	const fullListOfFields = 5 << 20
	size := 3 * (listed.DataBytes - listed.DataIndex)
	if listed.FieldsTruncated {
		size += fullListOfFields
	}
	return size
}

const minParsing = 1 << 20

func (c *Config) maxParsing() int64 { return min(c.OpenBytes, 256<<20) }

// prefetchTail requests the metadata of a block's data file, so that it arrives together with meta.json.
func (c *Catalog) prefetchTail(ctx context.Context, m *block.Meta) (release func()) {
	const maxTail = 32 << 20
	if m.DataIndex == m.DataBytes || m.DataBytes-m.DataIndex > maxTail {
		return func() {}
	}
	name := block.Path(m.Tenant, m.ID) + block.DataName
	tail := rangecache.Range{Name: name, Start: m.DataIndex, End: m.DataBytes, Role: rangecache.Footer}
	return rangecache.For(c.cfg.Reads, false).Prefetch(ctx, tail)
}
