package catalog

import (
	"context"
	"sync"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/lru"
	"github.com/ringctl/ringctl/engine/tempoblock"
)

// openBlocks caches open blocks, bounded by their size in memory. Evicted blocks
// remain usable for callers that hold them.
type openBlocks struct {
	limit    int64
	onRemove func(block.ID) // called with the ids of deleted blocks

	mu      sync.Mutex
	blocks  lru.Map[blockKey, *openBlock]
	opening map[blockKey]chan struct{} // closed when the block is open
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
}

func newOpenBlocks(limit int64, forget func(block.ID)) *openBlocks {
	return &openBlocks{limit: limit, onRemove: forget, opening: map[blockKey]chan struct{}{}}
}

// get is getSource for a block in the format of package block.
func (s *openBlocks) get(ctx context.Context, k blockKey, open func() (*block.Block, error)) (*block.Block, error) {
	source, err := s.getSource(ctx, k, func() (openSource, error) { return open() })
	if b, ok := source.(*block.Block); ok || err != nil {
		return b, err
	}
	return open() // queries read it in Tempo's format
}

// getSource returns a block, opening it if necessary. Concurrent callers of the same
// block open it once. A block with a failed read is opened again, because its objects
// may have been repaired.
func (s *openBlocks) getSource(ctx context.Context, k blockKey, open func() (openSource, error)) (openSource, error) {
	for {
		s.mu.Lock()
		if o, ok := s.blocks.Use(k); ok && !o.b.Damaged() {
			o.polls = 0
			s.mu.Unlock()
			return o.b, nil
		} else if ok {
			s.blocks.Remove(k)
			s.onRemove(k.id)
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
	var size int64
	switch b := b.(type) {
	case *block.Block:
		size = memoryOf(b.Meta())
	case *tempoblock.Block:
		size = b.Size()
	}
	s.blocks.Put(k, &openBlock{b: b}, size)
	for s.blocks.Size() > s.limit && s.blocks.Len() > 1 {
		s.blocks.Remove(s.blocks.Oldest())
	}
	return b, nil
}

// memoryOf estimates the memory of an open block: parsed metadata, resources and meta. Of many resources it keeps only
// the services, which take less than half of their stored size.
func memoryOf(m *block.Meta) int64 {
	const keptResources = 2 << 20
	resources := min(8*m.ResourcesBytes, keptResources+m.ResourcesBytes/2)
	return 3*(m.DataBytes-m.DataIndex) + resources + int64(128*(len(m.Groups)+len(m.Fields))+48*len(m.Replaces)) + 4096
}

// maxMissedPolls is the number of polls after which an open block that was neither
// listed nor used is closed. Until then it may be newer than the index.
const maxMissedPolls = 3

// removeDeleted removes blocks that are no longer listed.
func (s *openBlocks) removeDeleted(alive map[blockKey]bool) {
	s.mu.Lock()
	var gone []block.ID
	for k, o := range s.blocks.All() {
		o.polls++
		if alive[k] {
			o.polls = 0
		} else if o.polls >= maxMissedPolls {
			s.blocks.Remove(k)
			gone = append(gone, k.id)
		}
	}
	s.mu.Unlock()
	for _, id := range gone {
		s.onRemove(id)
	}
}

// stats returns the number of open blocks and their size.
func (s *openBlocks) stats() (int, int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.blocks.Len(), s.blocks.Size()
}
