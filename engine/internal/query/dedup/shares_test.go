package dedup

import (
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestEachIDIsInOneShare(t *testing.T) {
	ids := []trace.ID{{}, {15: 1}, {15: 0xff}, {14: 1}, {14: 1, 15: 1}, {0: 1}, {0: 2}, highestID}
	e := SharesError{[]trace.ID{ids[0], ids[2], ids[5], highestID}}
	for _, ranges := range [][]IDRange{nil, {{ids[1], ids[3]}, {ids[5], ids[5]}}} {
		for _, id := range ids {
			got := 0
			for _, share := range e.Shares(ranges) {
				if inIDs(share, id) {
					got++
				}
			}
			if wanted := inIDs(ranges, id); got > 1 || (got == 1) != wanted {
				t.Errorf("%s of %v: got %d shares, want one: %t", id, ranges, got, wanted)
			}
		}
	}
}
