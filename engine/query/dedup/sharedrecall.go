package dedup

import (
	"context"
	"encoding/binary"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/columnar"
)

// Which traces some segments share depends only on the segments. The queries of an investigation and the two passes of
// compare() meet the same ones again, so the first segment of a group keeps the result.

// sharing lists the shared traces of each segment of a group, numbered from 0. It is immutable.
type sharing struct {
	bySegment [][]sharedTrace
	traces    int
}

// lastSerial is the latest number that identifies a segment. A segment that forgets its number gets a new one, so a
// number never stands for two.
var lastSerial atomic.Uint64

// groupKey returns the key for the result of a group, and where it is kept; nil if a segment may still change.
func groupKey(group []*segment) (first columnar.Recaller, key string) {
	const serialKey, sizeSerial = "serial", 128
	text := []byte("shared ")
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

// recallSharedIDs is numberSharedIDs for segments that have no shared traces yet. It reuses an earlier result.
func recallSharedIDs(ctx context.Context, group []*segment, sharedTraces int) (int, error) {
	place, key := groupKey(group)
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
	const sizeList, sizeShared = 24, 16
	found, size := &sharing{traces: end - sharedTraces}, 0
	for _, p := range group {
		found.bySegment = append(found.bySegment, renumbered(p.shared, -sharedTraces))
		size += sizeList + sizeShared*len(p.shared)
	}
	place.Remember(key, found, int64(size))
	return end, nil
}

// renumbered returns a copy with an offset added to each index.
func renumbered(shared []sharedTrace, offset int) (out []sharedTrace) {
	for _, t := range shared {
		t.Index += offset
		out = append(out, t)
	}
	return out
}
