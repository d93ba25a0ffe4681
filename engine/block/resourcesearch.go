package block

import (
	"bytes"
	"context"
	"sync/atomic"
)

// Where each request has a resource of its own, users search for the ID of an invocation, and one block of many has
// it. Searching the bytes of the resources rules out the others for a fraction of the work and memory of their tables.

// ResourcesLack implements columnar.ResourceExcluder. It leaves errors to the read of the table that follows.
func (s *segment) ResourcesLack(ctx context.Context, text []byte) bool {
	b := s.b
	if !b.meta.hasManyResources() {
		return false
	}
	key := cacheKey{block: b.meta.ID, group: -1, leaf: cacheResult, text: string(text)}
	if lack, known := b.cache.get(key).(bool); known || !b.needsTable(resourceTable) {
		return lack
	}
	s.followPlans(ctx, tablesLeaf, b.tablesRange(resourceTable))
	unlock, err := b.lockTables(ctx)
	if err != nil {
		return false
	}
	defer unlock()
	if lack, known := b.cache.get(key).(bool); known { // from another row group
		return lack
	}
	found, err := b.searchResources(ctx, text)
	if err == nil {
		b.cache.put(key, !found, int64(len(text)))
	}
	return err == nil && !found
}

// searchResources reports whether a message in resources.parquet contains a text.
func (b *Block) searchResources(ctx context.Context, text []byte) (bool, error) {
	f, err := b.fetchTables(ctx, resourceTable)
	if err != nil {
		return false, err
	}
	var found atomic.Bool
	err = f.eachGroup(func(g int) error {
		if found.Load() || ctx.Err() != nil {
			return ctx.Err()
		}
		return f.eachText(f.rowsOf(g), resRaw, func(_ int, _ uint32, raw []byte) {
			if !found.Load() && bytes.Contains(raw, text) {
				found.Store(true)
			}
		})
	})
	return found.Load(), err
}
