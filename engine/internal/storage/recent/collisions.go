package recent

import (
	"context"
	"maps"
	"math/bits"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// The keys of spans with the same IDs differ only by their 32-bit [trace.Content]. So among thousands of such spans,
// two may have one key, and a replica would take the one that it has for the one that it has missed. Digests still
// differ, because they add the key twice.
//
// A store therefore lists such spans by their long keys, which come from the whole span. A long key begins like the
// ordinary key, so the other replica needs to read only the few spans whose keys begin that way.

// longKey combines the key of a span with its [trace.Origin.Hash].
func longKey(key, hash uint64) uint64 { return key>>32<<32 | mix(hash)>>32 }

// keyedRow is a row of a segment with the ordinary key of its span.
type keyedRow struct {
	row uint32
	key uint64
}

// eachLongKey reads the spans of some rows.
func eachLongKey(ctx context.Context, seg columnar.Segment, list []keyedRow, visit func(keyedRow, uint64)) error {
	keys := make(map[uint32]uint64, len(list))
	for _, r := range list {
		keys[r.row] = r.key
	}
	return columnar.EachHash(ctx, seg, slices.Sorted(maps.Keys(keys)), func(row uint32, hash uint64) {
		visit(keyedRow{row, keys[row]}, longKey(keys[row], hash))
	})
}

// collisions returns the long keys of the different spans that share one of some ordinary keys, by that key.
func (s *Store) collisions(ctx context.Context, tenantID string, suspects map[uint64]int) (map[uint64][]uint64, error) {
	if len(suspects) == 0 {
		return nil, nil
	}
	segments := s.segmentsSince(tenantID, time.Unix(0, 0))
	found := make([][]keyedRow, len(segments))
	for i, seg := range segments {
		err := s.eachKey(ctx, seg, nil, func(row uint32, key uint64) bool {
			if _, ok := suspects[key]; ok {
				suspects[key]++
				found[i] = append(found[i], keyedRow{row, key})
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	long := map[uint64][]uint64{}
	for i, seg := range segments {
		repeated := slices.DeleteFunc(found[i], func(r keyedRow) bool { return suspects[r.key] < 2 })
		err := eachLongKey(ctx, seg.Segment, repeated, func(r keyedRow, key uint64) {
			if !slices.Contains(long[r.key], key) {
				long[r.key] = append(long[r.key], key)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(long, func(_ uint64, keys []uint64) bool { return len(keys) < 2 }) // copies of one span
	return long, nil
}

// crowdedRows holds the rows of the traces that are [columnar.Crowded].
const crowdedRows columnar.ResultKind[columnar.Bitmap] = "crowded rows"

// crowdTest returns a test that holds at least for the rows of a segment whose IDs many other rows have too.
func crowdTest(ctx context.Context, seg columnar.Segment) (func(row uint32) bool, error) {
	if head, ok := seg.(*segment); ok {
		return head.index.namesakes.testFor(head.cols), nil
	}
	slot := crowdedRows.In(seg, "")
	if rows, ok := slot.Get(); ok {
		return rows.Has, nil
	}
	traces, err := seg.Traces(ctx)
	if err != nil {
		return nil, err
	}
	var ids columnar.Vector
	for _, c := range seg.Columns(nil, columnar.ScopeIntrinsic, columnar.KeySpanID) {
		if err := c.Read(ctx, nil, &ids); err != nil {
			return nil, err
		}
	}
	rows := columnar.NewBitmap(seg.Info().Rows)
	for i := range traces.IDs {
		first, end := traces.Offsets[i], traces.Offsets[i+1]
		idAt := func(n int) uint64 { return uint64(ids.Int(rowAt(traces, first+uint32(n)))) }
		if columnar.Crowded(int(end-first), idAt) {
			for at := first; at < end; at++ {
				rows.Set(rowAt(traces, at))
			}
		}
	}
	slot.Put(ctx, rows, seg.Info().Rows/8)
	return rows.Has, nil
}

// namesakeCounts counts the rows of a head by a hash of their IDs. Replicas compare the newest rows of a head many
// times a second, so each call counts only the rows that are new. Safe for concurrent use.
type namesakeCounts struct {
	mu      sync.Mutex
	rows    int             // that are counted
	counts  []uint8         // at least one for each row
	crowded map[uint32]bool // by the number of the trace
}

// testFor is [crowdTest] for a snapshot of the head.
func (n *namesakeCounts) testFor(cols *block.Columns) func(row uint32) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if cols.Rows > len(n.counts) {
		n.rows, n.counts, n.crowded = 0, make([]uint8, 1<<bits.Len(uint(cols.Rows))), map[uint32]bool{}
	}
	for ids := cols.Fixed[block.ColSpanID].Ints; n.rows < cols.Rows; n.rows++ {
		no := cols.Trace[n.rows]
		if count := &n.counts[spanKey(uint64(no), ids[n.rows], 0)&uint64(len(n.counts)-1)]; *count < columnar.FewNamesakes {
			*count++
		} else {
			n.crowded[no] = true
		}
	}
	crowded := maps.Clone(n.crowded)
	return func(row uint32) bool { return crowded[cols.Trace[row]] }
}
