package dedup

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func idOf(upper, lower uint64) trace.ID {
	return trace.ID(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, upper), lower))
}

func TestSharesOfStoredIDsAreBalanced(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	for name, upperAt := range map[string]func(second uint64) uint64{
		"random":  func(uint64) uint64 { return r.Uint64() },
		"64 bits": func(uint64) uint64 { return 0 },
		"X-Ray":   func(second uint64) uint64 { return second<<32 | uint64(r.Uint32()) },
		"Datadog": func(second uint64) uint64 { return second << 32 },
	} {
		var all []trace.ID
		var blocks []StoredIDs
		for hour, traces := range []int{1000, 6000, 3000} {
			ids := make([]trace.ID, traces)
			for i := range ids {
				ids[i] = idOf(upperAt(1_700_000_000+3600*uint64(hour)+r.Uint64N(3600)), r.Uint64())
			}
			slices.SortFunc(ids, compareIDs)
			all, blocks = append(all, ids...), append(blocks, StoredIDs{IDRange{ids[0], ids[traces-1]}, int64(traces)})
		}
		shares := DivideStoredIDs(5, blocks)
		for i, share := range shares {
			own := slices.DeleteFunc(slices.Clone(all), func(id trace.ID) bool { return !inIDs(share, id) })
			if len(own) < 1700 || len(own) > 2300 {
				t.Errorf("%s: got %d traces in share %d, want about 2000", name, len(own), i)
			}
		}
		if name == "random" && !reflect.DeepEqual(shares, DivideStoredIDs(5, nil)) {
			t.Errorf("got %v for random ids, want the fixed bounds", shares)
		}
	}
}

func TestSharesHaveEachIDOnceWhateverTheBlocksSay(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 0))
	upper := func() uint64 { return []uint64{0, 1 << 62, math.MaxUint64 - 40}[r.IntN(3)] + r.Uint64N(41) }
	for range 5000 {
		blocks := make([]StoredIDs, r.IntN(4))
		for i := range blocks {
			blocks[i] = StoredIDs{IDRange{idOf(upper(), 0), idOf(upper(), 0)}, r.Int64N(100)}
		}
		ranges := slices.Concat(DivideStoredIDs(1+r.IntN(70), blocks)...)
		slices.SortFunc(ranges, func(a, b IDRange) int { return compareIDs(a.First, b.First) })
		var next trace.ID
		for i, x := range ranges {
			if x.First != next || compareIDs(x.First, x.Last) > 0 || (i == len(ranges)-1) != (x.Last == highestID) {
				t.Fatalf("%v: got the range %v, want one from %v, and the last to end all", blocks, x, next)
			}
			next = nextID(x.Last)
		}
	}
}

func TestHasAllTokens(t *testing.T) {
	const top = ^uint32(0)
	for _, c := range []struct {
		ranges []ring.TokenRange
		want   bool
	}{
		{nil, true}, {[]ring.TokenRange{}, false}, {[]ring.TokenRange{{First: 0, Last: top}}, true},
		{[]ring.TokenRange{{First: 6, Last: top}, {First: 0, Last: 5}}, true},
		{[]ring.TokenRange{{First: 0, Last: 5}, {First: 7, Last: top}}, false}, {[]ring.TokenRange{{First: 1, Last: top}},
			false}, {[]ring.TokenRange{{First: 0, Last: top}, {First: 3, Last: 4}}, true},
	} {
		if got := HasAllTokens(c.ranges); got != c.want {
			t.Errorf("%v: got %v, want %v", c.ranges, got, c.want)
		}
	}
}
