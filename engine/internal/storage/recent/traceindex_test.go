package recent

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// However a head has grown between its snapshots, and in whichever order they are used, each lists its rows by trace
// and start, and calls no trace with a repeated span distinct.
func TestTracesOfGrowingHead(t *testing.T) {
	distinct := 0
	for seed := range uint64(40) {
		rng, h := rand.New(rand.NewPCG(seed, 5)), newHead()
		var snapshots []*segment
		for range 12 {
			var b trace.Builder
			b.SetResource(&trace.Group{})
			b.SetScope(&trace.Group{})
			for range rng.IntN(30) {
				id := byte(rng.IntN(60))
				of := trace.ID{byte(rng.IntN(25)), 1}
				b.AddSpan(&trace.Span{TraceID: of, SpanID: trace.SpanID{1, id}, Start: uint64(1 + id%7)})
			}
			if _, _, err := h.add(b.Append(nil), 1); err != nil {
				t.Fatal(err)
			}
			cols := h.snapshot()
			snapshots = append(snapshots, newSegment(cols, 1, h.summarize(cols)))
		}
		i, j := rng.IntN(12), rng.IntN(12)
		snapshots[i], snapshots[j] = snapshots[j], snapshots[i]
		for _, s := range snapshots {
			got, _ := s.Traces(t.Context())
			idOf := func(row uint32) trace.ID { return s.cols.IDs[s.cols.Trace[row]] }
			want := make([]uint32, s.cols.Rows)
			for row := range want {
				want[row] = uint32(row)
			}
			slices.SortStableFunc(want, func(a, b uint32) int {
				return cmp.Or(compareIDs(idOf(a), idOf(b)), cmp.Compare(s.cols.Start[a], s.cols.Start[b]))
			})
			if !slices.Equal(got.Perm, want) || len(got.IDs) != len(s.cols.IDs) {
				t.Fatalf("seed %d: got the rows %v in %d traces, want %v in %d",
					seed, got.Perm, len(got.IDs), want, len(s.cols.IDs))
			}
			for n, id := range got.IDs {
				rows, spans := got.Perm[got.Offsets[n]:got.Offsets[n+1]], map[int64]bool{}
				for _, row := range rows {
					spans[h.span[row]] = true
					if idOf(row) != id || got.Of(row) != uint32(n) {
						t.Fatalf("seed %d: got a row of trace %s among those of %s", seed, idOf(row), id)
					}
				}
				first, last := s.cols.Start[rows[0]], s.cols.Start[rows[len(rows)-1]] // the spans have no duration
				if got.Starts[n] != first || got.Ends[n] != last {
					t.Fatalf("seed %d: trace %s: got %d to %d, want %d to %d", seed, id, got.Starts[n], got.Ends[n], first, last)
				}
				if is, want := got.Distinct.Has(uint32(n)), len(spans) == len(rows); is != want {
					t.Fatalf("seed %d: trace %s: got distinct = %v, want %v", seed, id, is, want)
				} else if is {
					distinct++
				}
			}
		}
	}
	if distinct == 0 {
		t.Error("got no distinct trace, want some")
	}
}
