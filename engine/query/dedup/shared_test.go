package dedup

import (
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// Shared traces are numbered by ascending id, also if there are enough ids for several ranges.
func TestNumberSharedIDs(t *testing.T) {
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 0))
		spread := []uint64{1, 0x9E3779B97F4A7C15}[seed%2] // ids that count up, or random ones
		segments, places := make([]*segment, 2+r.IntN(20)), map[trace.ID]int{}
		for i := range segments {
			ids := make([]trace.ID, r.IntN(120_000/len(segments)))
			for k := range ids {
				binary.BigEndian.PutUint64(ids[k][8*(seed/3):], r.Uint64N(200_000)*spread)
			}
			slices.SortFunc(ids, compareIDs)
			segments[i] = &segment{traces: &columnar.Traces{IDs: slices.Compact(ids)}}
			for _, id := range segments[i].traces.IDs {
				places[id]++
			}
		}
		var shared []trace.ID
		for id, n := range places {
			if n > 1 {
				shared = append(shared, id)
			}
		}
		slices.SortFunc(shared, compareIDs)
		if n, err := numberSharedIDs(t.Context(), segments, 0); n != len(shared) || err != nil {
			t.Fatalf("seed %d: got %d shared traces and %v, want %d", seed, n, err, len(shared))
		}
		for i, p := range segments {
			var want []sharedTrace
			for number, id := range p.traces.IDs {
				if index, ok := slices.BinarySearchFunc(shared, id, compareIDs); ok {
					want = append(want, sharedTrace{Number: uint32(number), Index: index})
				}
			}
			if !reflect.DeepEqual(p.shared, want) {
				t.Fatalf("seed %d, segment %d: got %d shared traces, want %d or others", seed, i, len(p.shared), len(want))
			}
		}
	}
}
