package catalog

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Visible returns the blocks that queries read, out of all blocks of one tenant,
// newest first. Together they contain every span exactly once.
//
// A block listed in another block's Replaces is hidden. If two merges had an input
// in common, because two workers ran the same job or overlapping jobs, the later
// one is hidden as long as other blocks contain all its spans; its remaining inputs
// are then visible again. Where that is impossible both are visible, and queries
// remove the duplicates.
//
// The result depends only on the set of blocks, not on their order or on time.
// Removing hidden blocks may make others visible; see [Redundant].
func Visible(all []*block.Meta) []*block.Meta {
	s := newResolver(all)
	s.resolveConflicts()
	out := make([]*block.Meta, 0, len(all))
	for _, m := range s.blocks {
		if s.visible(m) {
			out = append(out, m)
		}
	}
	sortNewest(out)
	return out
}

// Redundant reports whether removing a block leaves the visible blocks unchanged.
func Redundant(all []*block.Meta, id block.ID) bool {
	without := make([]*block.Meta, 0, len(all))
	for _, m := range all {
		if m.ID != id {
			without = append(without, m)
		}
	}
	return slices.Equal(Visible(all), Visible(without))
}

// Replaceable reports whether other blocks contain all spans of a merged block, so
// that removing it loses nothing.
func Replaceable(all []*block.Meta, id block.ID) bool {
	s := newResolver(all)
	m := s.byID[id]
	return m != nil && len(m.Replaces) > 0 && s.covered(m)
}

// sortNewest sorts blocks by end time, latest first.
func sortNewest(list []*block.Meta) {
	slices.SortFunc(list, func(a, b *block.Meta) int {
		return cmp.Or(b.End.Compare(a.End), b.Start.Compare(a.Start), cmp.Compare(b.ID, a.ID))
	})
}

// resolver determines which blocks are visible.
type resolver struct {
	blocks     []*block.Meta // by creation time, without duplicates
	byID       map[block.ID]*block.Meta
	replacedBy map[block.ID][]*block.Meta // blocks that list an id in Replaces, except dropped ones
	dropped    map[block.ID]bool          // losers of conflicts
}

func newResolver(all []*block.Meta) *resolver {
	s := &resolver{byID: make(map[block.ID]*block.Meta, len(all)), replacedBy: map[block.ID][]*block.Meta{}, dropped: map[block.ID]bool{}}
	s.blocks = slices.Clone(all)
	slices.SortFunc(s.blocks, func(a, b *block.Meta) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.ID, b.ID))
	})
	s.blocks = slices.CompactFunc(s.blocks, func(a, b *block.Meta) bool { return a.ID == b.ID })
	for _, m := range s.blocks {
		s.byID[m.ID] = m
		for _, id := range m.Replaces {
			if own := s.replacedBy[id]; id != m.ID && (len(own) == 0 || own[len(own)-1] != m) {
				s.replacedBy[id] = append(own, m)
			}
		}
	}
	return s
}

// resolveConflicts drops the losers of conflicts, the latest first.
func (s *resolver) resolveConflicts() {
	for _, m := range slices.Backward(s.blocks) {
		if s.conflicts(m) && s.covered(m) {
			s.drop(m)
		}
	}
}

// conflicts reports whether a visible block m shares inputs with a block that
// neither contains it nor is contained in it.
func (s *resolver) conflicts(m *block.Meta) bool {
	if len(s.replacedBy[m.ID]) > 0 {
		return false
	}
	for _, id := range m.Replaces {
		for _, o := range s.replacedBy[id] {
			if o != m && !slices.Contains(s.replacedBy[o.ID], m) {
				return true
			}
		}
	}
	return false
}

// covered reports whether each input of m exists or is contained in another block.
func (s *resolver) covered(m *block.Meta) bool {
	for _, id := range m.Replaces {
		if id == m.ID || s.byID[id] != nil && !s.dropped[id] {
			continue
		}
		if !slices.ContainsFunc(s.replacedBy[id], func(o *block.Meta) bool { return o != m }) {
			return false
		}
	}
	return true
}

func (s *resolver) drop(m *block.Meta) {
	s.dropped[m.ID] = true
	for _, id := range m.Replaces {
		s.replacedBy[id] = slices.DeleteFunc(s.replacedBy[id], func(o *block.Meta) bool { return o == m })
	}
}

func (s *resolver) visible(m *block.Meta) bool {
	return !s.dropped[m.ID] && len(s.replacedBy[m.ID]) == 0
}
