package compactor

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// blocksPerSizeLimit is the least number of merged blocks that fill Config.MaxStored, so that the removal of one takes
// only a small share of the spans.
const blocksPerSizeLimit = 10

// Oversized returns the oldest blocks, without which the visible ones fit into cfg.MaxStored; blocks that replace others
// come last. Blocks of Tempo neither count nor go while cfg.KeepConverted is set.
func Oversized(all []*block.Meta, cfg Config) []*block.Meta {
	if cfg.MaxStored <= 0 {
		return nil
	}
	kept := func(m *block.Meta) bool { return m.Format != "" && cfg.KeepConverted }
	visible := slices.DeleteFunc(catalog.Visible(all), kept)
	slices.SortStableFunc(visible, func(a, b *block.Meta) int { return block.CompareAge(b, a) })
	gone, size := map[block.ID]bool{}, int64(0)
	for _, m := range visible {
		if size += m.Bytes(); size <= cfg.MaxStored {
			continue
		}
		gone[m.ID] = true
		for _, id := range m.Replaces { // which would become visible again
			gone[id] = true
		}
	}
	out := slices.DeleteFunc(slices.Clone(all), func(m *block.Meta) bool { return !gone[m.ID] || kept(m) })
	slices.SortFunc(out, byLevel)
	return out
}
