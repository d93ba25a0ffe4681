package block

import (
	"context"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// maxPinnedTable is the most bytes of resources that an open block keeps. A larger table stays only while the cache or
// a query holds it, so that a query over millions of resources needs memory for few blocks.
const maxPinnedTable = 2 << 20

// The tables of a block.
const (
	resourceTable = iota
	scopeTable
	serviceTable // only if the block has many resources
)

// loadedTables holds the decoded resources.parquet.
type loadedTables struct {
	resources weak.Pointer[columnar.Table]
	pinned    *columnar.Table // the same, unless it is large
	scopes    *columnar.Table
	services  services
	sizes     [2]int // number of resources and scopes
	size      int64  // memory of the resources
}

// get returns a table, or nil if it must be read. t may be nil.
func (t *loadedTables) get(which int) *columnar.Table {
	switch {
	case t == nil:
		return nil
	case which == scopeTable:
		return t.scopes
	case which == serviceTable:
		return t.services.table
	case t.pinned != nil:
		return t.pinned
	}
	return t.resources.Value()
}

// table returns a table of the block.
func (b *Block) table(ctx context.Context, which int) (t *columnar.Table, err error) {
	if b.takesRoom(which) {
		release, err := budget.Hold(ctx, b, b.meta.ResourcesMemory())
		if err != nil {
			return nil, err
		}
		defer budget.AfterStep(ctx, release)
	}
	if t = b.tables.loaded.Load().get(which); t == nil {
		if t, err = b.loadTable(ctx, which); err != nil {
			return nil, err
		}
	}
	// A large table enters the cache only if it was read for its own sake.
	if loaded := b.tables.loaded.Load(); which == resourceTable && loaded.pinned == nil && loaded.size <= b.cache.limit/2 {
		b.cachedResources().putLarge(t, loaded.size)
	}
	return t, nil
}

func (b *Block) cachedResources() slot[*columnar.Table] {
	return cachedResources.in(b.cache, b.meta.ID, 0, 0, "")
}

// takesRoom reports whether a table needs many decoded resources that the cache does not hold. Queries at different
// blocks would otherwise each have up to a hundred megabytes of them.
func (b *Block) takesRoom(which int) bool {
	switch {
	case b.meta.ResourcesMemory() <= 4*maxPinnedTable || which == serviceTable && b.meta.ServicesListed:
		return false
	case which == resourceTable:
		loaded := b.tables.loaded.Load()
		return (loaded == nil || loaded.pinned == nil) && !b.cachedResources().has()
	}
	return b.needsTable(which)
}

// ResourcesMemory estimates the most memory that decoding the resources takes: about ten times their stored size, or
// all their bytes. Attributes that they share take less, but the metadata does not show those.
func (m *Meta) ResourcesMemory() int64 { return max(10*m.ResourcesBytes, m.ResourcesRaw) }

// lockTables waits until no other query reads resources.parquet.
func (b *Block) lockTables(ctx context.Context) (unlock func(), _ error) {
	select {
	case b.tables.lock <- struct{}{}:
		return func() { <-b.tables.lock }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (b *Block) loadTable(ctx context.Context, which int) (*columnar.Table, error) {
	unlock, err := b.lockTables(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	before := b.tables.loaded.Load()
	if t := before.get(which); t != nil {
		return t, nil
	}
	loaded := new(loadedTables)
	if before != nil {
		*loaded = *before
	}
	resources, err := b.readTable(ctx, which, loaded)
	if err != nil {
		return nil, b.wrapError(ResourcesName, err)
	}
	b.tables.loaded.Store(loaded)
	return [...]*columnar.Table{resources, loaded.scopes, loaded.services.table}[which], nil
}

// readTable adds a table to t, along with those that cost little more. It returns the resources if it has decoded them.
func (b *Block) readTable(ctx context.Context, which int, t *loadedTables) (*columnar.Table, error) {
	f, err := b.fetchTables(ctx, which)
	if err != nil {
		return nil, err
	}
	if which == scopeTable && b.meta.hasManyResources() {
		scopes, resources, err := f.scopes()
		t.scopes, t.sizes = columnar.TableOf(columnar.ScopeInstrumentation, scopes), [2]int{resources, scopes.Len()}
		return nil, err
	}
	if t.services.table == nil && b.meta.ServicesListed {
		t.services, err = f.services()
		if err != nil || which == serviceTable {
			return nil, err
		}
	}
	tables, err := f.tables()
	if err != nil {
		return nil, err
	}
	t.resources, t.scopes, t.size = weak.Make(tables[0]), tables[1], int64(tables[0].List().Memory())
	t.sizes = [2]int{tables[0].Len(), tables[1].Len()}
	if tables[0].List().Bytes() <= maxPinnedTable {
		t.pinned = tables[0]
	}
	if t.services.table == nil && b.meta.hasManyResources() {
		t.services, err = servicesOf(tables[0])
	}
	return tables[0], err
}

// tableSizes returns the number of resources and scopes.
func (b *Block) tableSizes(ctx context.Context) ([2]int, error) {
	if _, err := b.table(ctx, scopeTable); err != nil {
		return [2]int{}, err
	}
	return b.tables.loaded.Load().sizes, nil
}

// needsTable reports whether table would read resources.parquet.
func (b *Block) needsTable(which int) bool {
	return b.tables.loaded.Load().get(which) == nil && b.meta.ResourcesBytes <= maxResources
}
