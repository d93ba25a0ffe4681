package dedup

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// A long range has more trace ids than a cache holds, and with replicas or late spans nearly as many shared traces.
// Most metrics need neither, only the rows of the copies. So a group of segments keeps these, and a dashboard that
// repeats its queries reads no ids.

// onlyDropsCopies reports whether shared traces serve only to mask copies, and to join the few that need it.
func (c *divider) onlyDropsCopies(segments []*segment) bool {
	hasUses := !c.blocksFirst() && slices.ContainsFunc(segments, (*segment).dependsOnPlace)
	needsWholes := c.JoinTraces && (!c.OnlyRoots || c.RootNames || c.TraceTimes)
	return !hasUses && !needsWholes && !c.screens() && c.Ranker == nil
}

// compareOrRecall is dropCopiesIn for an unnumbered division. It masks the rows of an earlier call, if that had the
// same live rows and found nothing to join.
func (c *divider) compareOrRecall(ctx context.Context, d *division, group, some []*segment) error {
	inputs := sync.OnceValue(func() string {
		return fmt.Sprint(c.JoinTraces, c.NoRootTest) + selectionKey(sharedParts(group))
	})
	slot := groupSlot(ctx, maskedRows, group, inputs)
	if slot.Exists() && !slot.Has() {
		defer shareAttempt(ctx, groupSlot(ctx, attempts, group, inputs))()
	}
	if copies, ok := slot.Get(); ok {
		for i, p := range group {
			p.drop(copies[i])
		}
		return nil
	}
	var history comparisonHistory
	if slot.Exists() {
		history = c.historyOf(group)
		some = history.notYetCompared()
	}
	if err := c.listAndDropCopies(ctx, d, group, some); err != nil {
		return err
	}
	if d.paired || !slot.Exists() {
		return nil
	}
	copies, size := make([]columnar.Bitmap, len(group)), 0
	for i, p := range group {
		copies[i] = p.maskedRows()
		size += sizeList + 8*len(copies[i])
	}
	slot.Put(ctx, copies, size)
	history.addComparison(ctx)
	return nil
}

// listAndDropCopies is dropListedCopies for a group whose shared traces are not listed, before or afterwards.
func (c *divider) listAndDropCopies(ctx context.Context, d *division, group, some []*segment) (err error) {
	group = c.near(group, some)
	for _, p := range group {
		p.passive = true
	}
	for _, p := range some {
		p.passive = false
	}
	defer func() {
		for _, p := range group {
			p.shared, p.passive = nil, false
		}
	}()
	// A replica that has gained tokens reads blocks in which most traces are masked, and nearly all of them are shared.
	d.shared, err = c.findShared(ctx, group, sortedByID(group), liveTraces)
	if err != nil {
		return err
	}
	return c.dropListedCopies(ctx, d, group, some)
}

// attempts holds a channel that is closed when the comparison of a group ends.
const attempts columnar.ResultKind[chan struct{}] = "attempt"

// shareDivision is shareAttempt for all steps of a division by tokens. A replica that stands in for another one has no
// result for these tokens yet, and gets all queries of a dashboard at once.
func (c *divider) shareDivision(ctx context.Context, segments []*segment) (end func()) {
	if c.tokens == nil || !c.onlyDropsCopies(segments) {
		return func() {}
	}
	return shareAttempt(ctx, groupSlot(ctx, attempts, onlyFinished(segments), c.tokens.key))
}

// shareAttempt waits if another query is comparing the same group. Otherwise it lets later queries wait until the
// caller calls end. After a new block, all panels of a dashboard would else do the same work at once, and so would each
// query that arrives before they finish.
func shareAttempt(ctx context.Context, slot columnar.ResultSlot[chan struct{}]) (end func()) {
	if other, ok := slot.Get(); ok {
		select {
		case <-other: // it has failed, or its result is gone
		default:
			select {
			case <-other:
			case <-ctx.Done():
			}
			return func() {}
		}
	}
	own := make(chan struct{})
	slot.Put(ctx, own, 0)
	return func() { close(own) }
}

// maskedRows returns the rows that are not live, or nil.
func (p *segment) maskedRows() columnar.Bitmap {
	if p.countLive() == p.info.Rows {
		return nil
	}
	rows := columnar.NewBitmap(p.info.Rows)
	rows.Fill(p.info.Rows)
	rows.AndNot(p.live)
	return rows
}
