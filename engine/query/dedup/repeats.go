package dedup

import (
	"math/bits"

	"github.com/ringctl/ringctl/engine/columnar"
)

// repeatedIDs tells which span ids may occur twice in a trace. The parts of a split trace have almost none, and only
// these need to be compared in a map, which takes ten times as long as this filter.
type repeatedIDs struct {
	twice columnar.Bitmap
	shift int
}

func findRepeatedIDs(parts []segmentTraces, all spanIdentities) repeatedIDs {
	n := 0
	for _, byTrace := range all {
		for _, spans := range byTrace {
			n += len(spans)
		}
	}
	size := min(maxIDBits, bits.Len(uint(n*bitsPerID/2)))
	once, r := columnar.NewBitmap(1<<size), repeatedIDs{columnar.NewBitmap(1 << size), 64 - size}
	for i := range parts {
		for index, x := range parts[i].spans(all[i]) {
			bit := r.bit(index, x)
			if once.Has(bit) {
				r.twice.Set(bit)
			}
			once.Set(bit)
		}
	}
	return r
}

// mayRepeat returns false if no other span of the trace with this index has the id of x.
func (r repeatedIDs) mayRepeat(index int, x *spanIdentity) bool { return r.twice.Has(r.bit(index, x)) }

func (r repeatedIDs) bit(index int, x *spanIdentity) uint32 {
	h := (x.id ^ x.id>>32 ^ uint64(index)*0x9E3779B97F4A7C15) * 0xD6E8FEB86659FD93
	return uint32(h >> r.shift)
}
