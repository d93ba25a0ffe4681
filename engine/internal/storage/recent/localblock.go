package recent

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// localBlock is a finished block in the store's folder.
type localBlock struct {
	meta     *block.Meta // without Fields, which take a megabyte if the spans have many keys
	toUpload *block.Meta // with them; nil after the upload
	manyKeys bool
	after    uint64
	newest   int64 // arrival of a span, Unix ns; not before the last one's
	oldest   int64 // arrival of the first span; after a restart only newest is known
	uploaded time.Time
	hidden   time.Time // left out of queries since then

	mu   sync.Mutex   // guards the rest; taken after tenantState.mu
	open *block.Block // nil if it was closed, see openFor
	used time.Time
}

// openFor is the time after its last use for which a block stays open. Most tenants have no query that would use it
// again. An open one takes about 20 kB however few spans it has, and half a megabyte or more with thousands of keys. No
// limit counts that memory.
const openFor = time.Minute

// newLocalBlock takes over a block that nothing else uses yet.
func (s *Store) newLocalBlock(open *block.Block, newest int64) *localBlock {
	m := open.Meta()
	b := &localBlock{meta: m, manyKeys: manyKeys(m), newest: newest, oldest: newest, open: open, used: s.cfg.Now()}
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

// eachBlock visits the blocks of a tenant while it holds the tenant's lock.
func (s *Store) eachBlock(tenantID string, visit func(*localBlock)) {
	s.mu.Lock()
	t := s.tenants[tenantID]
	s.mu.Unlock()
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range t.blocks {
		visit(b)
	}
}

// Block returns the store's copy of a block. It returns nil if there is none, or if a read of it has failed.
func (s *Store) Block(tenantID string, id block.ID) *block.Block {
	var found *localBlock
	s.eachBlock(tenantID, func(b *localBlock) {
		if b.meta.ID == id && b.hidden.IsZero() {
			found = b
		}
	})
	if found == nil {
		return nil
	}
	if open, ok := s.openBlock(found).(*block.Block); ok && !open.Damaged() {
		return open
	}
	return nil
}

// BlockDir returns the folder that a block has if the store has it.
func (s *Store) BlockDir(tenantID string, id block.ID) string {
	return filepath.Join(s.blocksDir(), tenantID, id)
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
	if now.Sub(b.used).Abs() >= openFor && b.open != nil && !b.open.Damaged() { // [Store.Block] must not forget damage
		b.open = nil
	}
}
