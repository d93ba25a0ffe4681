package dedup

import (
	"bytes"
	"cmp"
	"slices"
)

// SortByBlock orders units for a loop over all of them: the newest block first, and its row groups as they are stored.
//
// The row groups of a block divide its trace IDs, so they usually cover the same time, and their order by time is
// random. But one request fetches the small columns of several neighbours. In a random order, a loop would have to hold
// those of the whole block, or fetch them again.
func SortByBlock(units []*Unit) {
	ends := map[int]int64{}
	for _, u := range units {
		if !u.IsJoined() {
			ends[u.origin] = max(ends[u.origin], u.info.End)
		}
	}
	endOf := func(u *Unit) int64 {
		if u.IsJoined() {
			return u.info.End
		}
		return ends[u.origin]
	}
	slices.SortStableFunc(units, func(a, b *Unit) int {
		return cmp.Or(
			cmp.Compare(endOf(b), endOf(a)), cmp.Compare(a.origin, b.origin), bytes.Compare(a.info.MinID[:], b.info.MinID[:]),
		)
	})
}
