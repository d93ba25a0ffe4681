package compactor

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// WithoutLosers removes the jobs whose output no query would read, given all blocks of the tenant. While the loser of a
// conflict is stored, a newer block with one of its inputs loses too (see [catalog.Visible]). Its job would stay due,
// and be repeated without a pause until the first loser is removed.
func WithoutLosers(jobs []Job, all []*block.Meta) []Job {
	if len(jobs) == 0 {
		return nil
	}
	related := relatedBlocks(all)
	return slices.DeleteFunc(jobs, func(j Job) bool {
		replaced := make(map[block.ID]bool, len(j.Replaces))
		for _, id := range j.Replaces {
			replaced[id] = true
		}
		return slices.ContainsFunc(j.Replaces, func(id block.ID) bool {
			return slices.ContainsFunc(related[id], func(m *block.Meta) bool { return !replaced[m.ID] })
		})
	})
}

// relatedBlocks returns for each id the blocks that have or replace it.
func relatedBlocks(all []*block.Meta) map[block.ID][]*block.Meta {
	related := make(map[block.ID][]*block.Meta, len(all))
	for _, m := range all {
		related[m.ID] = append(related[m.ID], m)
		for _, id := range m.Replaces {
			related[id] = append(related[id], m)
		}
	}
	return related
}
