package compactor

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// Expired returns the blocks whose spans have all been kept for cfg.Retention, blocks
// that replace others last. They leave the index immediately and are removed from
// the bucket after cfg.Delay; see [Removable].
func Expired(now time.Time, metas []*block.Meta, cfg Config) []*block.Meta {
	cfg = cfg.WithDefaults()
	var out []*block.Meta
	for _, m := range metas {
		if isExpired(now, m, &cfg) && !cfg.Exempts(m) {
			out = append(out, m)
		}
	}
	slices.SortFunc(out, byLevel)
	return out
}

// Exempts reports whether retention does not apply to a block. m is nil if it cannot be read.
func (c Config) Exempts(m *block.Meta) bool { return c.KeepExpiredTempo && m != nil && m.Format != "" }

// byLevel sorts blocks before those that replace them.
func byLevel(a, b *block.Meta) int {
	return cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(a.ID, b.ID))
}

// Removable reports whether an expired block may be removed now.
func Removable(now time.Time, m *block.Meta, cfg Config) bool {
	cfg = cfg.WithDefaults()
	return isExpired(now.Add(-cfg.Delay), m, &cfg)
}

// Removal is a replaced block that can be removed.
type Removal struct {
	ID block.ID
	By block.ID // the visible block that hides it; verify it first
}

// Replaced returns the blocks that no reader needs: visible blocks that were complete at least cfg.Delay ago hide them,
// and removing them does not change which blocks are visible. Each list must be processed in order, and may be
// interrupted at any point. The lists are independent.
//
// The caller must still find the spans of each block elsewhere, because a settled block may have left some to a
// neighbour that is lost by now.
func Replaced(now time.Time, stored []catalog.StoredBlock, cfg Config) [][]Removal {
	cfg = cfg.WithDefaults()
	all := make([]*block.Meta, 0, len(stored))
	written := make(map[block.ID]time.Time, len(stored))
	for _, s := range stored {
		all = append(all, s.Meta)
		written[s.Meta.ID] = s.Modified
	}
	var out [][]Removal
	for _, f := range families(all) {
		if list := replacedInFamily(now, f, written, &cfg); len(list) > 0 {
			out = append(out, list)
		}
	}
	return out
}

func replacedInFamily(now time.Time, left []*block.Meta, written map[block.ID]time.Time, cfg *Config) (out []Removal) {
	visible := catalog.Visible(left)
	for _, m := range slices.Clone(left) {
		if m.Format != "" && cfg.KeepConverted {
			continue
		}
		by, since := coveredBy(m, visible, written)
		if by == "" {
			by, since = coveredByInputs(m, left, visible, written)
		}
		if by != "" && now.Sub(since) >= cfg.Delay && catalog.Redundant(left, m.ID) {
			out = append(out, Removal{ID: m.ID, By: by})
			left = slices.DeleteFunc(left, func(o *block.Meta) bool { return o == m })
		}
	}
	return out
}

// families groups the blocks that are related by replacement. It returns groups of
// at least two blocks, sorted by level.
func families(all []*block.Meta) [][]*block.Meta {
	all = slices.Clone(all)
	slices.SortFunc(all, byLevel)
	head := make([]int, len(all)) // a block of the same family, itself for the first
	find := func(i int) int {
		for head[i] != i {
			head[i] = head[head[i]]
			i = head[i]
		}
		return i
	}
	first := map[block.ID]int{}
	for i, m := range all {
		head[i] = i
		for _, id := range append([]block.ID{m.ID}, m.Replaces...) {
			if j, ok := first[id]; ok {
				a, b := find(i), find(j)
				head[max(a, b)] = min(a, b)
			} else {
				first[id] = i
			}
		}
	}
	members := map[int][]*block.Meta{}
	for i, m := range all {
		members[find(i)] = append(members[find(i)], m)
	}
	var out [][]*block.Meta
	for i := range all {
		if len(members[i]) > 1 {
			out = append(out, members[i])
		}
	}
	return out
}

// coveredBy returns the latest visible block that contains spans of the hidden
// block m, and the time since when both were complete. It returns "" if m is
// visible.
func coveredBy(m *block.Meta, visible []*block.Meta, written map[block.ID]time.Time) (by block.ID, since time.Time) {
	since = written[m.ID]
	for _, v := range visible {
		if v == m {
			return "", since
		}
		if !slices.Contains(v.Replaces, m.ID) && !intersects(v.Replaces, m.Replaces) {
			continue
		}
		at := written[v.ID]
		if by == "" || at.After(written[by]) {
			by = v.ID
		}
		if at.After(since) {
			since = at
		}
	}
	return by, since
}

// coveredByInputs is coveredBy for a block that has lost against another loser, so that only its own inputs are read in
// its place. Any block of its family may have caused that, so the time is the latest of all.
func coveredByInputs(
	m *block.Meta, family, visible []*block.Meta, written map[block.ID]time.Time,
) (by block.ID, since time.Time) {
	at := slices.IndexFunc(visible, func(v *block.Meta) bool { return v != m && slices.Contains(m.Replaces, v.ID) })
	if at < 0 {
		return "", since
	}
	for _, o := range family {
		if written[o.ID].After(since) {
			since = written[o.ID]
		}
	}
	return visible[at].ID, since
}

func intersects(a, b []block.ID) bool {
	return slices.ContainsFunc(a, func(id block.ID) bool { return slices.Contains(b, id) })
}

// Abandoned returns the folders without a meta.json that have not changed for
// cfg.Abandon: interrupted uploads and deletions.
func Abandoned(now time.Time, list []catalog.UnfinishedBlock, cfg Config) []block.ID {
	cfg = cfg.WithDefaults()
	var out []block.ID
	for _, u := range list {
		if now.Sub(u.Modified) >= cfg.Abandon {
			out = append(out, u.ID)
		}
	}
	return out
}
