package catalog

import (
	"context"
	"maps"
	"sync"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
)

// openBlocks caches open blocks. Evicted blocks remain usable for callers that hold them.
type openBlocks struct {
	onRemove func(block.ID) // called with the ids of deleted blocks

	mu      sync.Mutex
	blocks  *lru.Cache[blockKey, *openBlock]
	opening map[blockKey]chan struct{} // closed when the block is open
	// held also finds the evicted blocks that a query still uses. Otherwise each query over more blocks than fit here
	// would hold a copy of them all.
	held map[blockKey]weak.Pointer[block.Block]
}

type blockKey struct {
	tenant string
	id     block.ID
}

type openBlock struct {
	b     openSource
	polls int // polls since the block was last listed or used
}

// openSource is a *block.Block or a *tempoblock.Block.
type openSource interface {
	columnar.Source
	Damaged() bool
	Size() int64
}

func newOpenBlocks(pool *lru.Pool, forget func(block.ID)) *openBlocks {
	return &openBlocks{
		blocks: lru.NewCache[blockKey, *openBlock](pool, lru.Blocks, nil), onRemove: forget,
		opening: map[blockKey]chan struct{}{}, held: map[blockKey]weak.Pointer[block.Block]{},
	}
}

// getSource returns a block, opening it if necessary. Concurrent callers of the same
// block open it once. A block with a failed read is opened again, because its objects
// may have been repaired.
func (s *openBlocks) getSource(ctx context.Context, k blockKey, open func() (openSource, error)) (openSource, error) {
	for {
		s.mu.Lock()
		if o, ok := s.blocks.Get(k); ok && !o.b.Damaged() {
			o.polls = 0
			s.mu.Unlock()
			return o.b, nil
		} else if ok {
			s.blocks.Remove(k)
			s.onRemove(k.id)
		}
		if b := s.held[k].Value(); b != nil && !b.Damaged() {
			s.put(k, b)
			s.mu.Unlock()
			return b, nil
		}
		wait := s.opening[k]
		if wait == nil {
			break
		}
		s.mu.Unlock()
		select {
		case <-wait:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	done := make(chan struct{})
	s.opening[k] = done
	s.mu.Unlock()
	b, err := open()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.opening, k)
	close(done)
	if err != nil {
		return nil, err
	}
	s.put(k, b)
	return b, nil
}

// put adds a block. The caller holds mu.
func (s *openBlocks) put(k blockKey, b openSource) {
	s.blocks.Put(k, &openBlock{b: b}, b.Size())
	if own, ok := b.(*block.Block); ok {
		s.held[k] = weak.Make(own)
	}
}

// maxMissedPolls is the number of polls after which an open block that was neither
// listed nor used is closed. Until then it may be newer than the index.
const maxMissedPolls = 3

// removeDeleted removes blocks that are no longer listed.
func (s *openBlocks) removeDeleted(alive map[blockKey]bool) {
	s.mu.Lock()
	var gone []block.ID
	s.blocks.RemoveIf(func(k blockKey, o *openBlock) bool {
		o.polls++
		if alive[k] {
			o.polls = 0
		} else if o.polls >= maxMissedPolls {
			gone = append(gone, k.id)
		}
		return o.polls >= maxMissedPolls
	})
	maps.DeleteFunc(s.held, func(k blockKey, b weak.Pointer[block.Block]) bool { return !alive[k] || b.Value() == nil })
	s.mu.Unlock()
	for _, id := range gone {
		s.onRemove(id)
	}
}

// stats returns the number of open blocks and their size.
func (s *openBlocks) stats() (int, int64) {
	stats := s.blocks.Stats()
	return stats.Values, stats.Bytes
}
