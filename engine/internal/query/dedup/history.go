package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// The group of a dashboard changes whenever a block enters or leaves its time range, and the result for the old group
// is then of no use. But the segments in which a comparison has masked nothing have no span in common, because the
// later of two copies is always masked. If the comparison found nothing to join, they have no such trace either. Both
// facts hold for any subset of these segments, in any order, for as long as their live rows are the same.
//
// So each of these segments keeps the number of the comparison. In a later group, the segments with a common number
// need not be compared with each other, and only the traces of the remaining segments are compared. A lost number only
// causes more work.

// cleanIn names a comparison that masked nothing in a segment, and the place of the segment in it.
type cleanIn struct {
	comparison uint64
	place      int
}

// comparisons holds the latest such comparisons of a segment, newest first.
const comparisons columnar.ResultKind[[]cleanIn] = "comparisons"

// keptComparisons allows for dashboards with several time ranges, whose groups differ.
const keptComparisons = 4

// comparisonHistory describes the finished segments of a group before they are compared.
type comparisonHistory []comparedSegment

type comparedSegment struct {
	*segment
	liveRows int
	slot     columnar.ResultSlot[[]cleanIn]
	earlier  []cleanIn
}

func (c *divider) historyOf(group []*segment) comparisonHistory {
	history, options := make(comparisonHistory, len(group)), fmt.Sprint(c.JoinTraces, c.NoRootTest)
	for i, p := range group {
		slot := comparisons.In(p.seg, options, selectionKey([]segmentTraces{{seg: p}}))
		earlier, _ := slot.Get()
		history[i] = comparedSegment{p, p.countLive(), slot, earlier}
	}
	return history
}

// notYetCompared returns the segments that were not in the comparison that most of them have in common.
func (h comparisonHistory) notYetCompared() (segments []*segment) {
	counts, best := map[uint64]int{}, uint64(0) // no comparison has the number 0
	for _, x := range h {
		for _, e := range x.earlier {
			counts[e.comparison]++
			if counts[e.comparison] > counts[best] {
				best = e.comparison
			}
		}
	}
	// Two sources may have the same block, and then share its history. Only one of them can take its place.
	taken := map[cleanIn]bool{}
	for _, x := range h {
		i := slices.IndexFunc(x.earlier, func(e cleanIn) bool { return e.comparison == best })
		if i < 0 || taken[x.earlier[i]] {
			segments = append(segments, x.segment)
		} else {
			taken[x.earlier[i]] = true
		}
	}
	return segments
}

// addComparison records that all copies in the group are masked now, and that none of its traces must be joined.
func (h comparisonHistory) addComparison(ctx context.Context) {
	number := lastSerial.Add(1)
	for place, x := range h {
		if x.countLive() == x.liveRows {
			kept := x.earlier[:min(len(x.earlier), keptComparisons-1)]
			x.slot.Put(ctx, append([]cleanIn{{number, place}}, kept...), sizeList+sizeListed*keptComparisons)
		}
	}
}
