package block

import (
	"bytes"
	"context"
	"fmt"
	"weak"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// maxPinnedTable is the most memory of resources that an open block keeps. A larger table stays only while the cache or
// a query holds it, so that a query over millions of resources needs memory for few blocks.
const maxPinnedTable = 2 << 20

// loadedTables holds the decoded resources.parquet.
type loadedTables struct {
	resources weak.Pointer[columnar.Table]
	pinned    *columnar.Table // the same, unless it is large
	scopes    *columnar.Table
	sizes     [2]int // number of resources and scopes
}

// get returns the resources (0) or scopes (1), or nil if they must be read. t may be nil.
func (t *loadedTables) get(which int) *columnar.Table {
	switch {
	case t == nil:
		return nil
	case which == 1:
		return t.scopes
	case t.pinned != nil:
		return t.pinned
	}
	return t.resources.Value()
}

// table returns the resources (0) or scopes (1) of the block.
func (b *Block) table(ctx context.Context, which int) (*columnar.Table, error) {
	key := cacheKey{block: b.meta.ID, leaf: cacheResources}
	if loaded := b.tables.loaded.Load(); loaded != nil && loaded.pinned == nil {
		b.cache.get(key) // marks it as used
	}
	if t := b.tables.loaded.Load().get(which); t != nil {
		return t, nil
	}
	select {
	case b.tables.lock <- struct{}{}:
		defer func() { <-b.tables.lock }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if t := b.tables.loaded.Load().get(which); t != nil {
		return t, nil
	}
	tables, size, err := b.decodeTables(ctx)
	if err != nil {
		return nil, b.wrapError(ResourcesName, err)
	}
	loaded := &loadedTables{resources: weak.Make(tables[0]), scopes: tables[1]}
	loaded.sizes = [2]int{tables[0].Len(), tables[1].Len()}
	if size <= maxPinnedTable {
		loaded.pinned = tables[0]
	} else {
		b.cache.remove(key) // of an earlier time that the block was open
		b.cache.putUpTo(key, tables[0], size, b.cache.limit/2)
	}
	b.tables.loaded.Store(loaded)
	return tables[which], nil
}

// decodeTables returns both tables, and the memory of the resources.
func (b *Block) decodeTables(ctx context.Context) (tables [2]*columnar.Table, size int64, err error) {
	groups, err := b.readTables(ctx)
	if err != nil {
		return tables, 0, err
	}
	const sizeGroup = 72
	for _, g := range groups[0] {
		size += int64(sizeGroup + len(g.Raw))
	}
	for i, g := range groups[1] { // scopes must not keep the bytes of the resources in memory
		groups[1][i] = trace.Group{
			Raw: bytes.Clone(g.Raw), SchemaURL: bytes.Clone(g.SchemaURL), Unknown: bytes.Clone(g.Unknown),
		}
	}
	for k, scope := range []columnar.Scope{columnar.ScopeResource, columnar.ScopeInstrumentation} {
		if tables[k], err = columnar.NewTable(scope, groups[k]); err != nil {
			return tables, 0, fmt.Errorf("%w: %w", parquet.ErrDamaged, err)
		}
	}
	return tables, size, nil
}

// tableSizes returns the number of resources and scopes.
func (b *Block) tableSizes(ctx context.Context) ([2]int, error) {
	if _, err := b.table(ctx, 1); err != nil {
		return [2]int{}, err
	}
	return b.tables.loaded.Load().sizes, nil
}

// needsTables reports whether table would read resources.parquet for the resources.
func (b *Block) needsTables() bool {
	return b.tables.loaded.Load().get(0) == nil && b.meta.ResourcesBytes <= maxResources
}
