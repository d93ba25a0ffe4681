package dedup

import (
	"context"
	"encoding/binary"
	"slices"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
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

// lastSerial is the latest number that identifies a segment. A segment that forgets its number gets a new one, so a
// number never stands for two.
var lastSerial atomic.Uint64

// groupKey returns the key for the result of a group, and where it is kept; nil if a segment may still change.
func groupKey(prefix string, group []*segment) (first columnar.Recaller, key string) {
	const serialKey, sizeSerial = "serial", 128
	text := []byte(prefix)
	for _, p := range group {
		seg, immutable := p.seg.Segment.(columnar.Recaller)
		if !immutable {
			return nil, ""
		}
		serial, known := seg.Recall(serialKey).(uint64)
		if !known {
			serial = lastSerial.Add(1)
			seg.Remember(serialKey, serial, sizeSerial)
		}
		if first == nil {
			first = seg
		}
		text = binary.AppendUvarint(text, serial)
	}
	return first, string(text)
}

const sharingPrefix = "shared "

func isSharingKnown(group []*segment) bool {
	place, key := groupKey(sharingPrefix, group)
	return place != nil && place.Recall(key) != nil
}

// recallSharedIDs is numberSharedIDs for segments that have no shared traces yet. It reuses an earlier result.
func recallSharedIDs(ctx context.Context, group []*segment, sharedTraces int) (int, error) {
	place, key := groupKey(sharingPrefix, group)
	if place == nil {
		return numberSharedIDs(ctx, group, sharedTraces)
	}
	if known, ok := place.Recall(key).(*sharing); ok {
		for i, p := range group {
			p.shared = renumbered(known.bySegment[i], sharedTraces)
		}
		return sharedTraces + known.traces, nil
	}
	end, err := numberSharedIDs(ctx, group, sharedTraces)
	if err != nil {
		return 0, err
	}
	found, size := &sharing{traces: end - sharedTraces}, 0
	for _, p := range group {
		found.bySegment = append(found.bySegment, renumbered(p.shared, -sharedTraces))
		size += sizeList + sizeListed*len(p.shared)
	}
	place.Remember(key, found, int64(size))
	return end, nil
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
	place, key := groupKey("overlap ", group)
	if place != nil {
		key += selectionKey(parts)
		if known, ok := place.Recall(key).(*overlap); ok {
			return known, nil
		}
	}
	o, err := findOverlap(ctx, parts, needs, c.Run)
	if err != nil || place == nil {
		return o, err
	}
	size := 8 * cap(o.paired)
	for _, p := range o.parts {
		size += 2*sizeList + 8*len(p.copies) + sizeListed*cap(p.split)
	}
	place.Remember(key, o, int64(size))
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
