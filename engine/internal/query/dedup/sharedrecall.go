package dedup

import (
	"context"
	"encoding/binary"
	"slices"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Which traces some segments share depends only on the segments, and which spans only on their live rows. The queries
// of an investigation and the two passes of compare() meet the same ones again, so the first segment of a group keeps
// the results.

// sharing lists the shared traces of each segment of a group, numbered from 0. It is immutable.
type sharing struct {
	bySegment [][]sharedTrace
	traces    int
}

// The memory of a list, and of a shared trace in it.
const sizeList, sizeListed = 24, 16

// lastSerial is the latest number that identifies a segment or a comparison. A segment that forgets its number gets a
// new one, so a number never stands for two.
var lastSerial atomic.Uint64

// The results that segments keep.
const (
	serials    columnar.ResultKind[uint64]            = "serial"
	sharings   columnar.ResultKind[*sharing]          = "shared"
	overlaps   columnar.ResultKind[*overlap]          = "overlap"
	maskedRows columnar.ResultKind[[]columnar.Bitmap] = "copies"
)

// groupSlot returns the place for a result of a group. There is none if a segment may still change. inputs returns what
// else the result depends on; it may be nil.
func groupSlot[V any](
	ctx context.Context, kind columnar.ResultKind[V], group []*segment, inputs func() string,
) columnar.ResultSlot[V] {
	var key []byte
	for _, p := range group {
		slot := serials.In(p.seg)
		serial, known := slot.Get()
		if !slot.Exists() {
			return columnar.ResultSlot[V]{}
		} else if !known {
			serial = lastSerial.Add(1)
			slot.Put(ctx, serial, 0)
		}
		key = binary.AppendUvarint(key, serial)
	}
	if key == nil {
		return columnar.ResultSlot[V]{}
	}
	if inputs != nil {
		key = append(append(key, 0), inputs()...) // no serial is 0
	}
	return kind.In(group[0].seg, string(key))
}

// recallSharedIDs is numberSharedIDs for segments that have no shared traces yet. It reuses an earlier result. It
// keeps only a result for all traces, because other requests have other live rows.
func recallSharedIDs(ctx context.Context, group []*segment, sharedTraces int, of listing) (int, error) {
	if finished := onlyFinished(group); of == allTraces && len(finished) > 1 && len(finished) < len(group) {
		return numberWithGrowing(ctx, group, finished, sharedTraces)
	}
	slot := groupSlot(ctx, sharings, group, nil)
	if known, ok := slot.Get(); ok {
		for i, p := range group {
			p.shared = renumbered(known.bySegment[i], sharedTraces)
		}
		return sharedTraces + known.traces, nil
	}
	omitsTraces := func(p *segment) bool { return p.live != nil || p.passive }
	if !slot.Exists() || (of == liveTraces && slices.ContainsFunc(group, omitsTraces)) {
		return numberSharedIDs(ctx, group, sharedTraces, of)
	}
	end, err := numberSharedIDs(ctx, group, sharedTraces, allTraces)
	if err != nil {
		return 0, err
	}
	found, size := &sharing{traces: end - sharedTraces}, 0
	for _, p := range group {
		found.bySegment = append(found.bySegment, renumbered(p.shared, -sharedTraces))
		size += sizeList + sizeListed*len(p.shared)
	}
	slot.Put(ctx, found, size)
	return end, nil
}

// numberWithGrowing is numberSharedIDs for all traces of a group in which some segments still grow. A shared trace lies
// in two finished segments, which keep that result, or in a growing one. So only the ids of the growing ones are looked
// up. The segments must have loaded their traces.
func numberWithGrowing(ctx context.Context, group, finished []*segment, sharedTraces int) (int, error) {
	n, err := recallSharedIDs(ctx, finished, 0, allTraces)
	if err != nil {
		return 0, err
	}
	known := takeSharing(group, n)
	for _, p := range finished {
		p.passive = true
	}
	n, err = numberSharedIDs(ctx, group, 0, allTraces)
	for _, p := range finished {
		p.passive = false
	}
	if err != nil {
		return 0, err
	}
	added := takeSharing(group, n)
	knownIndexes, addedIndexes, end := numberUnion(known.ids(group), added.ids(group), sharedTraces)
	for i, p := range group {
		a, b := known.bySegment[i], added.bySegment[i]
		p.shared = slices.Grow(p.shared, len(a)+len(b))
		for len(a) > 0 || len(b) > 0 {
			if len(b) == 0 || (len(a) > 0 && a[0].Number < b[0].Number) {
				p.shared, a = append(p.shared, sharedTrace{Number: a[0].Number, Index: knownIndexes[a[0].Index]}), a[1:]
				continue
			}
			if len(a) > 0 && a[0].Number == b[0].Number {
				a = a[1:]
			}
			p.shared, b = append(p.shared, sharedTrace{Number: b[0].Number, Index: addedIndexes[b[0].Index]}), b[1:]
		}
	}
	return end, nil
}

// takeSharing removes the lists of some shared traces from the segments of a group, and returns them.
func takeSharing(group []*segment, traces int) *sharing {
	s := &sharing{traces: traces}
	for _, p := range group {
		s.bySegment, p.shared = append(s.bySegment, p.shared), nil
	}
	return s
}

// ids returns the ids of the shared traces by their indexes, which is in ascending order.
func (s *sharing) ids(group []*segment) []trace.ID {
	ids := make([]trace.ID, s.traces)
	for i, p := range group {
		for _, t := range s.bySegment[i] {
			ids[t.Index] = p.traces.IDs[t.Number]
		}
	}
	return ids
}

// numberUnion numbers the ids of two ascending lists in their common order, from next on. It returns the number of
// each id, and the first unused number.
func numberUnion(a, b []trace.ID, next int) (ofA, ofB []int, end int) {
	ofA, ofB = make([]int, 0, len(a)), make([]int, 0, len(b))
	for ; len(a) > 0 || len(b) > 0; next++ {
		order := len(b) - len(a) // if one list has ended, the other is next
		if len(a) > 0 && len(b) > 0 {
			order = compareIDs(a[0], b[0])
		}
		if order <= 0 {
			ofA, a = append(ofA, next), a[1:]
		}
		if order >= 0 {
			ofB, b = append(ofB, next), b[1:]
		}
	}
	return ofA, ofB, next
}

// renumbered returns a copy with an offset added to each index.
func renumbered(shared []sharedTrace, offset int) []sharedTrace {
	out := slices.Clone(shared)
	for i := range out {
		out[i].Index += offset
	}
	return out
}

// recallOverlap is findOverlap that reuses an earlier result.
func (c *divider) recallOverlap(ctx context.Context, parts []segmentTraces, needs readplan.Needs) (*overlap, error) {
	group := make([]*segment, len(parts))
	for i, x := range parts {
		group[i] = x.seg
	}
	slot := groupSlot(ctx, overlaps, group, func() string { return selectionKey(parts) })
	if known, ok := slot.Get(); ok {
		return known, nil
	}
	o, err := findOverlap(ctx, parts, needs, c.Run)
	if err != nil {
		return nil, err
	}
	size := 8 * cap(o.paired)
	for _, p := range o.parts {
		size += 2*sizeList + 8*len(p.copies) + sizeListed*cap(p.split)
	}
	slot.Put(ctx, o, size)
	return o, nil
}

// selectionKey returns a hash of the live rows and the traces of some parts.
func selectionKey(parts []segmentTraces) string {
	hash := xxhash.New()
	var text []byte
	for _, x := range parts {
		text = appendWords(text[:0], []uint64{uint64(len(x.seg.live)), uint64(len(x.traces))})
		text = appendWords(text, x.seg.live)
		for _, t := range x.traces {
			text = binary.LittleEndian.AppendUint64(text, uint64(t.Index)<<32|uint64(t.Number))
		}
		_, _ = hash.Write(text) // cannot fail
	}
	return string(hash.Sum(nil))
}

func appendWords(dst []byte, words []uint64) []byte {
	dst = slices.Grow(dst, 8*len(words))
	for _, word := range words {
		dst = binary.LittleEndian.AppendUint64(dst, word)
	}
	return dst
}
