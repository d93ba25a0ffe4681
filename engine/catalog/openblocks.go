package catalog

import (
	"container/list"
	"context"
	"sync"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/tempoblock"
)

// openBlocks caches open blocks, bounded by their size in memory. Evicted blocks
// remain usable for callers that hold them.
type openBlocks struct {
	limit    int64
	onRemove func(block.ID) // called with the ids of deleted blocks

	mu      sync.Mutex
	size    int64
	order   list.List // of *openBlock, most recent first
	byKey   map[blockKey]*list.Element
	opening map[blockKey]chan struct{} // closed when the block is open
}

type blockKey struct {
	tenant string
	id     block.ID
}

type openBlock struct {
	key   blockKey
	b     openSource
	size  int64
	polls int // polls since the block was last listed or used
}

// openSource is a *block.Block or a *tempoblock.Block.
type openSource interface {
	columnar.Source
	Damaged() bool
}

func newOpenBlocks(limit int64, forget func(block.ID)) *openBlocks {
	return &openBlocks{limit: limit, onRemove: forget, byKey: map[blockKey]*list.Element{}, opening: map[blockKey]chan struct{}{}}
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
		if e := s.byKey[k]; e != nil && !e.Value.(*openBlock).b.Damaged() {
			s.order.MoveToFront(e)
			e.Value.(*openBlock).polls = 0
			s.mu.Unlock()
			return e.Value.(*openBlock).b, nil
		} else if e != nil {
			s.remove(e)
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
	o := &openBlock{key: k, b: b}
	switch b := b.(type) {
	case *block.Block:
		o.size = memoryOf(b.Meta())
	case *tempoblock.Block:
		o.size = b.Size()
	}
	s.put(o)
	return b, nil
}

// memoryOf estimates the memory of an open block: parsed metadata, resources and
// meta.
func memoryOf(m *block.Meta) int64 {
	return 3*(m.DataBytes-m.DataIndex) + 8*m.ResourcesBytes + int64(128*(len(m.Groups)+len(m.Fields))+48*len(m.Replaces)) + 4096
}

// put adds a block and evicts the least recently used ones.
func (s *openBlocks) put(o *openBlock) {
	s.byKey[o.key] = s.order.PushFront(o)
	s.size += o.size
	for s.size > s.limit && s.order.Len() > 1 {
		s.remove(s.order.Back())
	}
}

func (s *openBlocks) remove(e *list.Element) {
	o := s.order.Remove(e).(*openBlock)
	delete(s.byKey, o.key)
	s.size -= o.size
}

// maxMissedPolls is the number of polls after which an open block that was neither
// listed nor used is closed. Until then it may be newer than the index.
const maxMissedPolls = 3

// removeDeleted removes blocks that are no longer listed.
func (s *openBlocks) removeDeleted(alive map[blockKey]bool) {
	s.mu.Lock()
	var gone []block.ID
	for e := s.order.Front(); e != nil; {
		next := e.Next()
		o := e.Value.(*openBlock)
		if o.polls++; alive[o.key] {
			o.polls = 0
		} else if o.polls >= maxMissedPolls {
			s.remove(e)
			gone = append(gone, o.key.id)
		}
		e = next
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
	return s.order.Len(), s.size
}
