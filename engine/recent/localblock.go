package recent

import (
	"context"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
)

// localBlock is a finished block in the store's folder.
type localBlock struct {
	meta     *block.Meta // without Fields, which take a megabyte if the spans have many keys
	toUpload *block.Meta // with them; nil after the upload
	manyKeys bool
	after    uint64
	newest   int64 // arrival of a span, Unix ns; not before the last one's
	uploaded time.Time
	hidden   time.Time // left out of queries since then

	mu   sync.Mutex   // guards the rest; taken after tenantState.mu
	open *block.Block // nil if it was closed, see openFor
	used time.Time
}

// openFor is the time after its last use for which a block stays open. Queries read a listed block from the bucket, so
// most are never used again. An open one takes about 20 kB however few spans it has, and half a megabyte or more with
// thousands of keys. No limit counts that memory.
const openFor = time.Minute

// newLocalBlock takes over a block that nothing else uses yet.
func (s *Store) newLocalBlock(open *block.Block, newest int64) *localBlock {
	m := open.Meta()
	b := &localBlock{meta: m, manyKeys: manyKeys(m), newest: newest, open: open, used: s.cfg.Now()}
	b.toUpload = new(*b.meta)
	b.meta.Fields = nil
	return b
}

// openBlock returns a block for reading, or a [*columnar.Unopened]. It may read the disk, so pushes would wait for a
// caller that holds the lock of the tenant. It takes no context, because it reads two small local files and other
// queries share the result.
//
//nolint:contextcheck,nolintlint // contextcheck reads this directive itself, and exempts the callers
func (s *Store) openBlock(b *localBlock) columnar.Source {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open == nil {
		open, err := block.Open(context.Background(), s.bucket, b.meta.Tenant, b.meta.ID, block.OpenOptions{Cache: s.cache})
		if err != nil {
			return &columnar.Unopened{ID: b.meta.ID, Err: err}
		}
		b.open = open
	}
	b.used = s.cfg.Now()
	return b.open
}

// openBlocks opens some blocks and appends them to dst.
func (s *Store) openBlocks(dst []columnar.Source, blocks []*localBlock) []columnar.Source {
	for _, b := range blocks {
		dst = append(dst, s.openBlock(b))
	}
	return dst
}

// closeUnusedBlocks frees the memory of open blocks. Queries that still read one keep theirs.
func (t *tenantState) closeUnusedBlocks(now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range t.blocks {
		b.closeIfUnused(now)
	}
}

func (b *localBlock) closeIfUnused(now time.Time) {
	if !b.mu.TryLock() { // the lock is held while it is opened
		return
	}
	defer b.mu.Unlock()
	if now.Sub(b.used).Abs() >= openFor {
		b.open = nil
	}
}
