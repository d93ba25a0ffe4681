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

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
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

// listing says which traces of a segment must be considered when shared traces are numbered.
type listing int

const (
	allTraces  listing = iota
	liveTraces         // a trace without live rows may be left out
)

// findShared numbers the traces that lie in several segments. It compares only segments whose id ranges overlap.
func (c *divider) findShared(ctx context.Context, segments, byID []*segment, of listing) (sharedTraces int, err error) {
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
	if err := c.checkShares(ctx, slices.Concat(groups...)); err != nil {
		return 0, err
	}
	isKnown := func(group []*segment) bool { return groupSlot(ctx, sharings, group, nil).Has() }
	err = c.loadTraces(ctx, segments, slices.Concat(slices.DeleteFunc(slices.Clone(groups), isKnown)...))
	for i := 0; i < len(groups) && err == nil; i++ {
		sharedTraces, err = recallSharedIDs(ctx, groups[i], sharedTraces, of)
	}
	if err == nil {
		err = c.loadTraces(ctx, segments, slices.DeleteFunc(slices.Clone(segments), (*segment).sharesNone))
	}
	return sharedTraces, err
}

// loadTraces reads the trace ids of some of the segments, in the order in which they are stored.
func (c *divider) loadTraces(ctx context.Context, segments, some []*segment) error {
	wanted := map[*segment]bool{}
	for _, p := range some {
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

// The ids are compared in ranges of about idsPerSample × samplesPerRange. With bitsPerID bits for each, few different
// ids share a bit, and the bits of a range stay in the processor's cache.
const (
	idsPerSample    = 512
	samplesPerRange = 32
	bitsPerID       = 32
	maxIDBits       = 27 // limits a bitmap to 16 MB; with more ids, more are compared
)

// numberSharedIDs numbers the traces that several of the segments have, starting from sharedTraces. It may leave out
// a trace that only passive segments have.
func numberSharedIDs(ctx context.Context, segments []*segment, sharedTraces int, of listing) (int, error) {
	var samples []trace.ID
	for order, p := range segments {
		t, err := p.load(ctx)
		if err != nil {
			return 0, err
		}
		for i := order * 197 % idsPerSample; i < len(t.IDs); i += idsPerSample { // small segments take turns
			samples = append(samples, t.IDs[i])
		}
	}
	slices.SortFunc(samples, compareIDs)
	r := idRange{segments: segments, of: of, from: make([]int, len(segments)), to: make([]int, len(segments))}
	r.memory = budget.FromContext(ctx).Part()
	for next := samplesPerRange; ; next += samplesPerRange {
		last := next >= len(samples)
		for i, p := range segments {
			rest := p.traces.IDs[r.to[i]:]
			n := len(rest)
			if !last {
				n = countBefore(rest, samples[next])
			}
			r.from[i], r.to[i] = r.to[i], r.to[i]+n
		}
		if err := cmp.Or(ctx.Err(), r.findRepeats()); err != nil {
			return 0, err
		}
		var err error
		if sharedTraces, err = numberShared(ctx, r.occurrences, sharedTraces); err != nil || last {
			return sharedTraces, err
		}
	}
}

// countBefore returns how many of some ascending ids are lower than another.
func countBefore(ids []trace.ID, end trace.ID) (n int) {
	if len(ids) > 0 && compareIDs(ids[0], end) < 0 {
		n, _ = slices.BinarySearchFunc(ids, end, compareIDs)
	}
	return n
}

// idRange is a range of trace ids in some segments.
type idRange struct {
	segments    []*segment
	of          listing
	from, to    []int // numbers of the traces, by segment
	bits        columnar.Bitmap
	memory      *budget.Budget // of bits
	occurrences []occurrence
}

// findRepeats lists the occurrences of the ids that may be repeated. A first pass marks the bits that several ids have;
// a second one takes the ids with such a bit. Passive segments need only one pass, for the bits that the others have.
func (r *idRange) findRepeats() error {
	n := 2 // for at least one word
	for i := range r.segments {
		n += r.to[i] - r.from[i]
	}
	shift := 64 - min(maxIDBits, bits.Len(uint(n*bitsPerID-1)))
	words := 1 << (64 - shift - 6)
	if err := r.memory.Set(16 * int64(words)); err != nil {
		return err
	}
	r.bits = append(r.bits[:0], make(columnar.Bitmap, 2*words)...)
	r.occurrences = r.occurrences[:0]
	once, twice := r.bits[:words], r.bits[words:]
	for order, p := range r.segments {
		if !p.passive {
			r.mark(order, once, twice, shift)
		}
	}
	for order, p := range r.segments {
		if p.passive {
			r.take(order, once, shift)
		}
	}
	for i := range r.occurrences {
		twice.Set(bitOf(&r.occurrences[i].id, shift))
	}
	for order, p := range r.segments {
		if !p.passive {
			r.take(order, twice, shift)
		}
	}
	return nil
}

// mark sets the bits of the ids of a segment in once, or in twice if once has them already.
func (r *idRange) mark(order int, once, twice columnar.Bitmap, shift int) {
	p := r.segments[order]
	for i := r.from[order]; i < r.to[order]; i++ {
		if !r.lists(p, i) {
			continue
		}
		bit := bitOf(&p.traces.IDs[i], shift)
		if once.Has(bit) {
			twice.Set(bit)
		}
		once.Set(bit)
	}
}

// take lists the occurrences of the ids of a segment whose bits are marked.
func (r *idRange) take(order int, marked columnar.Bitmap, shift int) {
	p := r.segments[order]
	ids := p.traces.IDs[:r.to[order]]
	for i := r.from[order]; i < len(ids); i++ {
		if marked.Has(bitOf(&ids[i], shift)) && r.lists(p, i) {
			r.occurrences = append(r.occurrences, occurrence{ids[i], p, order, uint32(i)})
		}
	}
}

func (r *idRange) lists(p *segment, number int) bool {
	return r.of == allTraces || p.hasLiveRows(number)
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
