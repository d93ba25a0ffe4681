package dedup

import (
	"bytes"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Finding the traces that lie in several segments holds the ids of all traces, so its memory grows with the time range.
// A request with too many is evaluated for one share of the ids after the other. As with the jobs of a cluster, the
// result is the same, because all spans of a trace are in one share.
const (
	sizeID = 20 // with the offset of its rows
	// roomPerShare is the number of shares whose ids fill the room of the process.
	roomPerShare = 2
	// segmentsPerShare is the least that a share has of a source, on average. A segment at a bound is read twice.
	segmentsPerShare = 3
)

// SharesError asks for a request to be evaluated in shares of its trace ids.
type SharesError struct {
	lasts []trace.ID // of each share, ascending
}

// Error implements error.
func (*SharesError) Error() string { return "too many trace ids to compare at once" }

var highestID = trace.ID(bytes.Repeat([]byte{0xff}, len(trace.ID{})))

// checkShares returns a *SharesError if that is allowed, and worthwhile for the segments whose ids are to be compared.
func (c *divider) checkShares(ctx context.Context, segments []*segment) error {
	room := budget.FromContext(ctx).RoomSize()
	if room == 0 || len(segments) == 0 || !c.AllowShares {
		return nil
	}
	var size int64
	var ends []trace.ID
	sources := map[int]bool{}
	for _, p := range segments {
		size, ends, sources[p.origin] = size+sizeID*int64(p.info.Traces), append(ends, p.info.MaxID), true
	}
	n := int(min(size*roomPerShare/room+1, int64(len(segments)/len(sources)/segmentsPerShare)))
	if n < 2 {
		return nil
	}
	slices.SortFunc(ends, compareIDs)
	var lasts []trace.ID
	for i := 1; i < n; i++ {
		lasts = append(lasts, ends[i*len(ends)/n-1])
	}
	return &SharesError{slices.Compact(append(lasts, highestID))}
}

// Shares divides the ranges of the request; nil stands for all ids. No share is empty.
func (e *SharesError) Shares(ranges []IDRange) (shares [][]IDRange) {
	if ranges == nil {
		ranges = []IDRange{{Last: highestID}}
	}
	var first trace.ID
	for _, last := range e.lasts {
		var share []IDRange
		for _, r := range ranges {
			r.First = slices.MaxFunc([]trace.ID{r.First, first}, compareIDs)
			r.Last = slices.MinFunc([]trace.ID{r.Last, last}, compareIDs)
			if compareIDs(r.First, r.Last) <= 0 {
				share = append(share, r)
			}
		}
		if share != nil {
			shares = append(shares, share)
		}
		first = nextID(last)
	}
	return shares
}

func nextID(id trace.ID) trace.ID {
	for i := len(id) - 1; i >= 0; i-- {
		id[i]++
		if id[i] != 0 {
			break
		}
	}
	return id
}
