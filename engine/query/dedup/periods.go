package dedup

import (
	"context"
	"maps"
	"slices"
	"time"
)

// A group of segments keeps its copies only while it stays the same, but the range of a dashboard gains or loses a
// block every few minutes. So a long range is compared period by period, and a refresh compares only those at its
// ends. No copy is missed, because copies have the same start, and a segment is in each period that it overlaps. No
// span is lost, because all periods have the same order of segments, so that none masks the first copy.
const (
	period = int64(4 * time.Hour)
	// minPerPeriod is the average number of segments from which periods are worth their round trips.
	minPerPeriod = 64
)

// byPeriod returns the segments of each period, or nil if they are better compared at once.
func byPeriod(segments []*segment) map[int64][]*segment {
	periods, spare := map[int64][]*segment{}, int64(len(segments)/2) // for segments in several periods
	for _, p := range segments {
		first, last := p.info.Start/period, p.info.End/period
		spare -= last - first
		if p.info.Start <= 0 || last < first || spare < 0 {
			return nil
		}
		for i := first; i <= last; i++ {
			periods[i] = append(periods[i], p)
		}
	}
	if len(periods) < 2 || len(segments) < minPerPeriod*len(periods) {
		return nil
	}
	return periods
}

// dropFinishedCopies masks the copies among segments that no longer change.
func (c *divider) dropFinishedCopies(ctx context.Context, d *division, finished []*segment) error {
	periods := byPeriod(finished)
	if periods == nil || c.JoinTraces || !d.unnumbered {
		return c.dropCopiesIn(ctx, d, finished, finished)
	}
	var drops []func() // come last, so that the cached result of a period does not depend on its neighbours
	for _, i := range slices.Sorted(maps.Keys(periods)) {
		group := make([]*segment, len(periods[i]))
		for k, p := range periods[i] {
			group[k] = new(*p)
			group[k].live = slices.Clone(p.live)
		}
		if err := c.dropCopiesIn(ctx, d, group, group); err != nil {
			return err
		}
		for k, p := range periods[i] {
			copies := group[k].maskedRows()
			drops = append(drops, func() { p.drop(copies) })
		}
	}
	for _, drop := range drops {
		drop()
	}
	return nil
}
