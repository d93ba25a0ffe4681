package backendworker

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// spaceOf returns what some blocks take in a local bucket. Each is a folder and three files, which end in partly
// filled pages.
func spaceOf(blocks ...*block.Meta) (sum diskspace.Amount) {
	for _, m := range blocks {
		sum = sum.Plus(diskspace.Amount{Bytes: m.Bytes() + 8<<10, Inodes: 4})
	}
	return sum
}

// eviction is a block that retention by free space has chosen.
type eviction struct {
	// blocks ends with the chosen block. The stored blocks that it replaces come first, in the order of their removal,
	// because they would become visible again without it.
	blocks   []*block.Meta
	unlisted time.Time // when it left the index; zero before
	needed   bool      // the last measurement lacks its space
	urgent   bool      // it does not wait until readers have noticed that
}

func (e *eviction) chosen() *block.Meta { return e.blocks[len(e.blocks)-1] }

// holding has the blocks of one tenant that may be evicted.
type holding struct {
	stored  map[block.ID]*block.Meta
	visible []*block.Meta    // oldest first
	space   diskspace.Amount // of visible
}

func newHolding(stored []*block.Meta) *holding {
	h := &holding{stored: map[block.ID]*block.Meta{}, visible: catalog.Visible(stored)}
	for _, m := range stored {
		h.stored[m.ID] = m
	}
	slices.SortFunc(h.visible, func(a, b *block.Meta) int {
		return cmp.Or(block.CompareAge(a, b), cmp.Compare(a.ID, b.ID))
	})
	h.space = spaceOf(h.visible...)
	return h
}

// evictNext chooses the oldest block of the tenant that takes most of what is lacking. A tenant thus loses nothing
// while another one stores more, so one that floods the disk shortens only its own history. It returns nil if no block
// is left.
func evictNext(tenants []*holding, lack diskspace.Amount) *eviction {
	share := func(h *holding) int64 {
		if lack.Bytes > 0 {
			return h.space.Bytes
		}
		return h.space.Inodes
	}
	if len(tenants) == 0 {
		return nil
	}
	h := slices.MaxFunc(tenants, func(a, b *holding) int { return cmp.Compare(share(a), share(b)) })
	if len(h.visible) == 0 {
		return nil
	}
	m, e := h.visible[0], new(eviction)
	h.visible, h.space = h.visible[1:], h.space.Minus(spaceOf(m))
	for _, id := range m.Replaces {
		if input := h.stored[id]; input != nil {
			e.blocks = append(e.blocks, input)
			delete(h.stored, id)
		}
	}
	slices.SortStableFunc(e.blocks, func(a, b *block.Meta) int { return cmp.Compare(a.Level, b.Level) })
	e.blocks = append(e.blocks, m)
	return e
}
