package dedup

import (
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
		if n, err := numberSharedIDs(t.Context(), segments, 0, allTraces); n != len(shared) || err != nil {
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

// Traces without live rows are not numbered, so the work for a share of the tokens follows the size of that share.
func TestOnlyLiveTracesAreNumbered(t *testing.T) {
	for seed := range uint64(50) {
		r := rand.New(rand.NewPCG(seed, 1))
		segments, holders := make([]*segment, 2+r.IntN(4)), map[trace.ID]int{}
		live := make([]map[trace.ID]bool, len(segments))
		for i := range segments {
			traces := &columnar.Traces{Offsets: []uint32{0}}
			for id := range byte(40) {
				if r.IntN(2) == 0 {
					traces.IDs = append(traces.IDs, trace.ID{id})
					traces.Offsets = append(traces.Offsets, traces.Offsets[len(traces.Offsets)-1]+1+r.Uint32N(3))
				}
			}
			rows := int(traces.Offsets[len(traces.IDs)])
			if r.IntN(2) == 0 { // a head
				for _, row := range r.Perm(rows) {
					traces.Perm = append(traces.Perm, uint32(row))
				}
			}
			p := &segment{traces: traces, live: columnar.NewBitmap(rows)}
			for range rows / 3 {
				p.live.Set(r.Uint32N(uint32(rows)))
			}
			segments[i], live[i] = p, map[trace.ID]bool{}
			for number, id := range traces.IDs {
				if len(p.appendRows(uint32(number), nil)) > 0 {
					live[i][id] = true
					holders[id]++
				}
			}
		}
		if _, err := numberSharedIDs(t.Context(), segments, 0, liveTraces); err != nil {
			t.Fatal(err)
		}
		for i, p := range segments {
			var got, want []trace.ID
			for _, x := range p.shared {
				got = append(got, p.traces.IDs[x.Number])
			}
			for _, id := range p.traces.IDs {
				if live[i][id] && holders[id] > 1 {
					want = append(want, id)
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("seed %d, segment %d: got the shared traces %v, want %v", seed, i, got, want)
			}
		}
	}
}

// forgetful is a segment whose memory loses entries at random.
type forgetful struct {
	columnar.Segment
	known  map[string]any
	random *rand.Rand
	hits   *int
}

func (f *forgetful) Remember(key string, value any, _ int64) { f.known[key] = value }

func (f *forgetful) Recall(key string) any {
	if f.random.IntN(20) == 0 {
		delete(f.known, key)
	}
	if _, ok := f.known[key].(*sharing); ok {
		*f.hits++
	}
	return f.known[key]
}

// A recalled result is that of the same segments in the same order, whatever was done to the lists of an earlier query.
func TestRecallSharedIDs(t *testing.T) {
	r, hits := rand.New(rand.NewPCG(1, 0)), 0
	all := make([]segment, 6)
	for i := range all {
		all[i].traces = new(columnar.Traces)
		if i >= 2 { // the others still grow
			all[i].seg = &forgetful{known: map[string]any{}, random: r, hits: &hits}
		}
		for id := range byte(30) {
			if r.IntN(2) == 0 {
				all[i].traces.IDs = append(all[i].traces.IDs, trace.ID{id})
			}
		}
	}
	for range 2000 {
		var got, want []*segment
		for _, i := range r.Perm(len(all))[:2+r.IntN(4)] {
			got, want = append(got, new(all[i])), append(want, new(all[i]))
		}
		first := r.IntN(10)
		end, err := recallSharedIDs(t.Context(), got, first, allTraces)
		if wantEnd, _ := numberSharedIDs(t.Context(), want, first, allTraces); end != wantEnd || err != nil {
			t.Fatalf("got %d shared traces and %v, want %d", end, err, wantEnd)
		}
		for i, p := range got {
			if !slices.Equal(p.shared, want[i].shared) {
				t.Fatalf("got %v, want %v", p.shared, want[i].shared)
			}
			clear(p.shared)
		}
	}
	if hits < 100 {
		t.Errorf("got %d recalled results, want at least 100", hits)
	}
}
