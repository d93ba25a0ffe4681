package recent

import (
	"context"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A large copy looks for keys in the same blocks again and again, on the replica that sends the spans and on all that
// compare them afterwards. So a row group keeps its keys in the cache, and a search tests a bit before it asks a map.

// rowKeys holds the key of each row.
const rowKeys columnar.ResultKind[[]uint64] = "replica keys"

// eachKey visits the spans of the traces that wanted accepts, until visit returns false. A nil wanted accepts all.
func (s *Store) eachKey(
	ctx context.Context, a arrived, wanted func(trace.ID) bool, visit func(row uint32, key uint64) bool,
) (err error) {
	if head, ok := a.Segment.(*segment); ok {
		s.eachKeyInHead(head, a.first, wanted, visit)
	} else if err := s.eachKeyInBlock(ctx, a.Segment, wanted, visit); err != nil {
		return fmt.Errorf("compare replicas: %w", err)
	}
	return ctx.Err()
}

// eachKeyInHead visits the rows from first on, in the order of their arrival.
func (s *Store) eachKeyInHead(
	head *segment, first int, wanted func(trace.ID) bool, visit func(row uint32, key uint64) bool,
) {
	span, kind := head.cols.Fixed[block.ColSpanID].Ints, head.cols.Fixed[block.ColKind].Codes
	accepted, ofTrace, read := false, uint64(0), 0
	var chosen columnar.Bitmap // the traces that wanted accepts, if asking once for each is less work
	if wanted != nil && len(head.cols.IDs) < head.cols.Rows-first {
		chosen = columnar.NewBitmap(len(head.cols.IDs))
		for no, id := range head.cols.IDs {
			if wanted(id) {
				chosen.Set(uint32(no))
			}
		}
	}
	defer func() { s.m.compared.Add(float64(read)) }()
	for row := first; row < head.cols.Rows; row++ {
		if no := head.cols.Trace[row]; row == first || no != head.cols.Trace[row-1] {
			if chosen != nil {
				accepted = chosen.Has(no)
			} else {
				accepted = wanted == nil || wanted(head.cols.IDs[no])
			}
			if accepted {
				ofTrace = traceKey(head.cols.IDs[no])
			}
		}
		if !accepted {
			continue
		}
		read++
		key := contentKey(spanKey(ofTrace, span[row], int64(kind[row])), head.cols.Content[row])
		if !visit(uint32(row), key) {
			return
		}
	}
}

// eachKeyInBlock reads only the trace IDs of a segment if it wants none of its traces.
func (s *Store) eachKeyInBlock(
	ctx context.Context, seg columnar.Segment, wanted func(trace.ID) bool, visit func(row uint32, key uint64) bool,
) error {
	if wanted == nil {
		keys, err := s.keysOfRows(ctx, seg)
		for row, key := range keys {
			if !visit(uint32(row), key) {
				break
			}
		}
		return err
	}
	traces, err := seg.Traces(ctx)
	if err != nil {
		return err
	}
	var keys []uint64
	for i, id := range traces.IDs {
		if !wanted(id) {
			continue
		}
		if keys == nil {
			if keys, err = s.keysOfRows(ctx, seg); err != nil {
				return err
			}
		}
		for at := traces.Offsets[i]; at < traces.Offsets[i+1]; at++ {
			if row := rowAt(traces, at); !visit(row, keys[row]) {
				return nil
			}
		}
	}
	return nil
}

func rowAt(traces *columnar.Traces, at uint32) uint32 {
	if traces.Perm != nil {
		return traces.Perm[at]
	}
	return at
}

// keysOfRows returns the key of each row of a block's segment. The caller does not change them.
func (s *Store) keysOfRows(ctx context.Context, seg columnar.Segment) ([]uint64, error) {
	s.m.compared.Add(float64(seg.Info().Rows))
	slot := rowKeys.In(seg, "")
	if keys, ok := slot.Get(); ok {
		return keys, nil
	}
	traces, err := seg.Traces(ctx)
	if err != nil {
		return nil, err
	}
	var span, kind columnar.Vector
	for key, v := range map[string]*columnar.Vector{columnar.KeySpanID: &span, columnar.KeyKind: &kind} {
		for _, c := range seg.Columns(nil, columnar.ScopeIntrinsic, key) {
			if err := c.Read(ctx, nil, v); err != nil {
				return nil, err
			}
		}
	}
	keys := make([]uint64, seg.Info().Rows)
	for i, id := range traces.IDs {
		ofTrace := traceKey(id)
		for at := traces.Offsets[i]; at < traces.Offsets[i+1]; at++ {
			row := rowAt(traces, at)
			keys[row] = spanKey(ofTrace, span.Int(row), kind.Int(row))
		}
	}
	contents, err := arrived{Segment: seg}.contents(ctx)
	if err != nil {
		return nil, err
	}
	for row, c := range contents {
		keys[row] = contentKey(keys[row], c)
	}
	slot.Put(ctx, keys, 8*len(keys))
	return keys, nil
}

// contents returns the content of each row.
func (a arrived) contents(ctx context.Context) ([]trace.Content, error) {
	rows := make([]uint32, a.Info().Rows)
	for i := range rows {
		rows[i] = uint32(i)
	}
	return columnar.Contents(ctx, a.Segment, rows)
}

// keyFilter has a bit set for each key of a set. Keys are hashes, so their upper bits select it.
type keyFilter struct {
	bits  columnar.Bitmap
	shift int
	// sorted returns the keys in ascending order. Most searches find all their keys, and never need that.
	sorted func() []uint64
}

func newKeyFilter(keys map[uint64]struct{}) keyFilter {
	size := min(bits.Len(uint(len(keys)))+5, 26)
	f := keyFilter{columnar.NewBitmap(1 << size), 64 - size, nil}
	f.sorted = sync.OnceValue(func() []uint64 { return slices.Sorted(maps.Keys(keys)) })
	for key := range keys {
		f.bits.Set(uint32(key >> f.shift))
	}
	return f
}

// mayBeLong reports whether a set still has a key that may be the [longKey] of a span with an ordinary key.
func (f keyFilter) mayBeLong(keys map[uint64]struct{}, key uint64) bool {
	sorted := f.sorted()
	at, _ := slices.BinarySearch(sorted, key>>32<<32)
	for ; at < len(sorted) && sorted[at]>>32 == key>>32; at++ {
		if _, ok := keys[sorted[at]]; ok {
			return true
		}
	}
	return false
}

// takeKeys removes the keys of a segment's spans from a set, and calls found with their rows until it returns false.
func (s *Store) takeKeys(
	ctx context.Context, a arrived, keys map[uint64]struct{}, filter keyFilter, found func(row uint32) bool,
) error {
	var similar []keyedRow
	goesOn := true
	take := func(row uint32, key uint64) bool {
		_, ok := keys[key]
		if ok && goesOn {
			delete(keys, key)
			goesOn = found(row) && len(keys) > 0
		}
		return ok
	}
	err := s.eachKey(ctx, a, nil, func(row uint32, key uint64) bool {
		if filter.bits.Has(uint32(key>>filter.shift)) && !take(row, key) {
			similar = append(similar, keyedRow{row, key})
		}
		return goesOn
	})
	if err != nil || !goesOn || len(similar) == 0 {
		return err
	}
	similar = slices.DeleteFunc(similar, func(r keyedRow) bool { return !filter.mayBeLong(keys, r.key) })
	return eachLongKey(ctx, a.Segment, similar, func(r keyedRow, long uint64) { take(r.row, long) })
}
