package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
)

// A long range has more trace ids than a cache holds, and with replicas or late spans nearly as many shared traces.
// Most metrics need neither, only the rows of the copies. So a group of segments keeps these, and a dashboard that
// repeats its queries reads no ids.

// onlyDropsCopies reports whether shared traces serve only to mask copies, and to join the few that need it.
func (c *divider) onlyDropsCopies(segments []*segment) bool {
	hasUses := !c.blocksFirst() && slices.ContainsFunc(segments, func(p *segment) bool { return p.use != UseAll })
	needsWholes := c.JoinTraces && (!c.OnlyRoots || c.RootNames || c.TraceTimes)
	return !hasUses && !needsWholes && !c.screens() && c.Ranker == nil
}

// compareOrRecall calls compare, which masks rows of a group, while the group lists its shared traces. In an unnumbered
// division it masks the rows of an earlier call instead, if that had the same live rows and found nothing to join.
func (c *divider) compareOrRecall(
	ctx context.Context, d *division, group []*segment, compare func() error,
) (err error) {
	if !d.unnumbered {
		return compare()
	}
	slot := groupSlot(ctx, maskedRows, group, func() string {
		return fmt.Sprint(c.JoinTraces, c.NoRootTest) + selectionKey(sharedParts(group))
	})
	if copies, ok := slot.Get(); ok {
		for i, p := range group {
			p.drop(copies[i])
		}
		return nil
	}
	d.shared, err = c.findShared(ctx, group, sortedByID(group))
	if err != nil {
		return err
	}
	if err := compare(); err != nil {
		return err
	}
	copies, size := make([]columnar.Bitmap, len(group)), 0
	for i, p := range group {
		p.shared, copies[i] = nil, p.maskedRows()
		size += sizeList + 8*len(copies[i])
	}
	if !d.paired {
		slot.Put(ctx, copies, size)
	}
	return nil
}

// maskedRows returns the rows that are not live, or nil.
func (p *segment) maskedRows() columnar.Bitmap {
	if p.live == nil || p.live.Count() == p.info.Rows {
		return nil
	}
	rows := columnar.NewBitmap(p.info.Rows)
	rows.Fill(p.info.Rows)
	rows.AndNot(p.live)
	return rows
}
