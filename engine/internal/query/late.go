package query

import (
	"cmp"
	"slices"
)

// A span that is sent a second time hours later is in recent data, while its first copy is in an old block. Different
// jobs read these, and each would count it. The query-frontend cannot know that from the list of blocks, and the
// replicas do not know the list. So the query-frontend says which times its other jobs cover ([LateCheck]), the job for
// the replicas reports the spans that it has of those times ([Response.Late]), and the query-frontend divides the
// request again, with the blocks of these spans among the recent ones.

// LateCheck asks for the times of late spans: those that could have a copy in a block of another job.
type LateCheck struct {
	// Held is the time of the spans in those blocks. A span of recent data is late if it lies within it.
	Held Times
	// Blocks lists recent blocks that reach back further than the boundary blocks do. Their spans are late if they lie
	// within InBlocks.
	Blocks   []string
	InBlocks Times
}

// Times is a range of time in Unix ns, with both ends.
type Times struct{ Start, End int64 }

// Overlaps reports whether the ranges have a moment in common.
func (t Times) Overlaps(o Times) bool { return t.Start <= o.End && o.Start <= t.End }

// maxLateRanges bounds [Response.Late].
const maxLateRanges = 512

// MergeTimes returns ascending ranges that cover the given ones. If they would be too many, it closes the smallest gaps
// between them.
func MergeTimes(lists ...[]Times) []Times {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b Times) int { return cmp.Compare(a.Start, b.Start) })
	for gap := uint64(1); ; gap *= 2 {
		var merged []Times
		for _, t := range all {
			n := len(merged) - 1
			if n >= 0 && (t.Start <= merged[n].End || uint64(t.Start-merged[n].End) <= gap) {
				merged[n].End = max(merged[n].End, t.End)
			} else {
				merged = append(merged, t)
			}
		}
		if all = merged; len(all) <= maxLateRanges {
			return all
		}
	}
}
