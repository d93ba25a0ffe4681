package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/block"
)

// removeRedundant lists the copy as a tempod would, makes sure that it has what was copied, and removes the blocks that
// merges have replaced. current has the blocks that queries of the source read.
//
// A block goes only if a checked block of this run has its spans, or if the user has asked to prune. What the source
// has lost to its retention stays otherwise, because a backup is also for the day on which the retention was wrong.
func (r *run) removeRedundant(ctx context.Context, current map[blockKey]bool) error {
	held, err := r.scanCopy(ctx)
	if err != nil {
		return err
	}
	whole, metas := allBlocks(held), map[blockKey]*block.Meta{}
	replaced, merged := map[blockKey]bool{}, map[string][]*block.Meta{}
	for t, h := range held {
		for _, m := range h.Metas() {
			metas[blockKey{t, m.ID}] = m
			if r.done[blockKey{t, m.ID}] != sound || len(m.Replaces) == 0 {
				continue
			}
			merged[t] = append(merged[t], m)
			for _, id := range m.Replaces {
				replaced[blockKey{t, id}] = true
			}
		}
	}
	for k, o := range r.done {
		r.recorded[k] = false
		if o == sound && !whole[k] {
			r.miss(k.tenant, "%s, which the destination does not list; its file system may ignore letter case", k)
		} else if o == sound && current[k] {
			r.result.Blocks++
		}
	}
	for k := range r.recorded {
		// The spans of an old block may be in one that could not be copied. Its tenant keeps all that is not named.
		isOld := r.done[k] == 0 && !r.troubled[k.tenant]
		_, hasMeta := whole[k]
		switch {
		case current[k]:
		case replaced[k], !hasMeta, isOld && (r.Prune || isMergedInto(metas[k], merged[k.tenant])):
			if err := r.remove(ctx, k); err != nil {
				return err
			}
			if hasMeta {
				r.result.Removed++
			}
		case isOld:
			r.result.Expired++
			r.recheck(ctx, k)
		}
	}
	if !r.Prune || len(r.troubled) > 0 {
		return ctx.Err()
	}
	for _, name := range r.expiredDeletions {
		if err := r.dst.Delete(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// isMergedInto reports whether a block that the source no longer has may be part of a later merge. A merged block names
// its inputs, but the inputs of those only for a day. Keeping such a block would count its spans twice.
func isMergedInto(old *block.Meta, merged []*block.Meta) bool {
	return old != nil && slices.ContainsFunc(merged, func(m *block.Meta) bool {
		return m.Level > old.Level && !m.Start.After(old.Start) && !m.End.Before(old.End) &&
			m.Within(old.Start.UnixNano(), old.End.UnixNano()) != nil
	})
}

// recheck reports damage to a block that cannot be copied again.
func (r *run) recheck(ctx context.Context, k blockKey) {
	if r.recorded[k] && !r.Verify {
		return
	}
	if same, err := r.matchesRecord(ctx, k); !same {
		problem := fmt.Sprintf("%s, which only the copy has: %v", k, cmp.Or(err, errDiffers))
		r.result.Missing = append(r.result.Missing, problem)
	}
}

// remove deletes a block of the copy, and then its record.
func (r *run) remove(ctx context.Context, k blockKey) error {
	if err := block.Delete(ctx, r.dst, k.tenant, k.id); err != nil {
		return err
	}
	return r.dst.Delete(ctx, recordName(k))
}
