package catalog

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// OpenSource returns a block for queries. Unlike [Catalog.Open], it reads blocks that Tempo wrote in place.
func (c *Catalog) OpenSource(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error) {
	source, err := c.openSource(ctx, blockKey{tenantID, id})
	if b, ok := source.(*tempoblock.Block); ok {
		err = b.ListFields(ctx)
	}
	if err != nil {
		return nil, err
	}
	return source, nil
}

// OpenWithoutFields is [Catalog.OpenSource] for a query that does not use [columnar.Info.Fields]. That saves reading
// the attribute keys of a block that Tempo wrote.
func (c *Catalog) OpenWithoutFields(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error) {
	return c.openSource(ctx, blockKey{tenantID, id})
}

func (c *Catalog) openSource(ctx context.Context, k blockKey) (openSource, error) {
	return c.open.getSource(ctx, k, func() (_ openSource, err error) {
		var own *block.Block
		foreign := c.snapshot.Load().tempo[k]
		if foreign == nil {
			own, foreign, err = c.openOwn(ctx, k)
		}
		if foreign != nil {
			return tempoblock.OpenBlock(ctx, c.cfg.Reads, foreign, c.cache)
		}
		return own, err
	})
}

// OpenTrace returns the spans that a block has of one trace, or more.
func (c *Catalog) OpenTrace(ctx context.Context, tenantID string, id block.ID, t trace.ID) (columnar.Source, error) {
	source, err := c.openSource(ctx, blockKey{tenantID, id})
	if b, ok := source.(*tempoblock.Block); ok {
		return b.OpenTrace(ctx, t)
	}
	return source, err
}
