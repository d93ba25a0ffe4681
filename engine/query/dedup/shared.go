package dedup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math/bits"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/query/internal/planner"
	"github.com/ringctl/ringctl/engine/trace"
)

// sortedByID returns the segments by their first trace id.
func sortedByID(segments []*segment) []*segment {
	byID := slices.Clone(segments)
	slices.SortStableFunc(byID, func(a, b *segment) int { return compareIDs(a.info.MinID, b.info.MinID) })
	return byID
}

// mayHaveCopies reports whether segments, sorted by id, may have a span twice or share a trace.
func mayHaveCopies(byID []*segment) bool {
	for i, p := range byID {
		if !p.info.Unique || (i > 0 && compareIDs(p.info.MinID, byID[i-1].info.MaxID) <= 0) {
			return true
		}
	}
	return false
}

// findShared numbers all traces that lie in several segments. It compares only segments whose id ranges overlap.
func (c *divider) findShared(ctx context.Context, segments, byID []*segment) (sharedTraces int, err error) {
	var groups [][]*segment
	for i := 0; i < len(byID); {
		end, last := i+1, byID[i].info.MaxID
		for end < len(byID) && bytes.Compare(byID[end].info.MinID[:], last[:]) <= 0 {
			if bytes.Compare(byID[end].info.MaxID[:], last[:]) > 0 {
				last = byID[end].info.MaxID
			}
			end++
		}
		if end-i > 1 {
			groups = append(groups, byID[i:end])
		}
		i = end
	}
	err = c.loadTraces(ctx, segments, groups)
	for i := 0; i < len(groups) && err == nil; i++ {
		sharedTraces, err = numberSharedIDs(ctx, groups[i], sharedTraces)
	}
	return sharedTraces, err
}

// loadTraces reads the trace ids of the segments in the groups, in the order in which they are stored.
func (c *divider) loadTraces(ctx context.Context, segments []*segment, groups [][]*segment) error {
	wanted := map[*segment]bool{}
	for _, p := range slices.Concat(groups...) {
		wanted[p] = p.traces == nil
	}
	segments = slices.DeleteFunc(slices.Clone(segments), func(p *segment) bool { return !wanted[p] })
	ctx, end := planSegments(ctx, traceIDs, segments, nil)
	defer end()
	return c.Run(len(segments), func(i int) error {
		_, err := segments[i].load(ctx)
		return err
	})
}

// occurrence is a trace in a segment.
type occurrence struct {
	id     trace.ID
	seg    *segment
	order  int // of the segment
	number uint32
}

// With one bit per bitsPerID ids, few different ids share a bit. maxIDBits limits the memory to two bitmaps of 16 MB;
// with more ids, more are compared.
const (
	bitsPerID = 32
	maxIDBits = 27
)

// numberSharedIDs numbers the traces that several of the segments have, starting from sharedTraces. A first pass marks
// the bits that several ids have; a second one compares only the ids with such a bit.
func numberSharedIDs(ctx context.Context, segments []*segment, sharedTraces int) (int, error) {
	n := 0
	for _, p := range segments {
		t, err := p.load(ctx)
		if err != nil {
			return 0, err
		}
		n += len(t.IDs)
	}
	shift := 64 - min(maxIDBits, bits.Len(uint(n*bitsPerID)))
	if err := budget.FromContext(ctx).Take(1 << (64 - shift) / 4); err != nil { // two bitmaps
		return 0, err
	}
	once, twice := columnar.NewBitmap(1<<(64-shift)), columnar.NewBitmap(1<<(64-shift))
	for _, p := range segments {
		for i := range p.traces.IDs {
			if i&4095 == 0 && ctx.Err() != nil {
				return 0, ctx.Err()
			}
			bit := bitOf(&p.traces.IDs[i], shift)
			if once.Has(bit) {
				twice.Set(bit)
			}
			once.Set(bit)
		}
	}
	var occurrences []occurrence
	for order, p := range segments {
		for i := range p.traces.IDs {
			if i&4095 == 0 && ctx.Err() != nil {
				return 0, ctx.Err()
			}
			if twice.Has(bitOf(&p.traces.IDs[i], shift)) {
				occurrences = append(occurrences, occurrence{p.traces.IDs[i], p, order, uint32(i)})
			}
		}
	}
	return numberShared(ctx, occurrences, sharedTraces)
}

func bitOf(id *trace.ID, shift int) uint32 {
	h := binary.LittleEndian.Uint64(id[8:]) ^ binary.LittleEndian.Uint64(id[:8])*0x9E3779B97F4A7C15
	return uint32(h * 0xD6E8FEB86659FD93 >> shift)
}

// numberShared numbers the traces with several occurrences by ascending id.
func numberShared(ctx context.Context, occurrences []occurrence, sharedTraces int) (int, error) {
	err := eval.Sort(ctx, occurrences, func(a, b occurrence) int {
		return cmp.Or(compareIDs(a.id, b.id), cmp.Compare(a.order, b.order))
	})
	if err != nil {
		return 0, err
	}
	for i := 0; i < len(occurrences); {
		end := i + 1
		for end < len(occurrences) && occurrences[end].id == occurrences[i].id {
			end++
		}
		if end-i > 1 {
			for _, x := range occurrences[i:end] {
				x.seg.shared = append(x.seg.shared, sharedTrace{Number: x.number, Index: sharedTraces})
			}
			sharedTraces++
		}
		i = end
	}
	return sharedTraces, nil
}

// findTraces returns the occurrences of traces by segment. It reads the ids only of segments whose bloom filter has one.
func findTraces(ctx context.Context, segments []*segment, ids planner.IDs) (found []occurrence, err error) {
	sorted := slices.SortedFunc(maps.Keys(ids), compareIDs)
	ctx, end := planSegments(ctx, readplan.Needs{Traces: true, IDs: sorted}, segments, nil)
	defer end()
	var rows []uint32
	for order, p := range segments {
		first, _ := slices.BinarySearchFunc(sorted, p.info.MinID, compareIDs)
		for _, id := range sorted[first:] {
			if compareIDs(id, p.info.MaxID) > 0 {
				break
			}
			if p.traces == nil {
				if rows, err = p.seg.Find(ctx, id, rows[:0]); err != nil {
					return nil, fmt.Errorf("%s: %w", p.source, err)
				} else if len(rows) == 0 {
					continue
				}
			}
			t, err := p.load(ctx)
			if err != nil {
				return nil, err
			}
			if i, ok := slices.BinarySearchFunc(t.IDs, id, compareIDs); ok {
				found = append(found, occurrence{id, p, order, uint32(i)})
			}
		}
	}
	return found, nil
}
