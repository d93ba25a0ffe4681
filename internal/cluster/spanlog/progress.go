package spanlog

import (
	"cmp"
	"slices"
	"time"
)

// Boundary is the start of a section and the time at which everything before it was in blocks.
type Boundary struct {
	Offset int64 `json:"o"`
	Unix   int64 `json:"t"`
}

// maxBoundaries bounds the metadata of a committed offset, which Kafka limits to 4 KiB.
const maxBoundaries = 60

// Progress states how far a partition is in blocks. Each value is true by itself and stays true, so any process may
// store one in the place of another.
type Progress struct {
	TopicID string `json:"topic"`
	Cluster string `json:"cluster"` // whose bucket has the blocks
	// Truncations counts how often Kafka has lost the end of the log, and has then used its offsets again.
	Truncations int `json:"truncations,omitempty"`
	// Blocks have all records from Floor to the last boundary. An earlier record is in a block, or is marked as lost.
	Floor      int64      `json:"floor,omitempty"`
	Boundaries []Boundary `json:"boundaries"`
	// Uncounted is the number of lost records that no block-builder has added to its metric yet.
	Uncounted int64 `json:"uncounted,omitempty"`
}

func (p Progress) last() Boundary {
	if len(p.Boundaries) == 0 {
		return Boundary{}
	}
	return p.Boundaries[len(p.Boundaries)-1]
}

// Next returns the offset of the first record that is not in a block.
func (p Progress) Next() int64 { return p.last().Offset }

// Committed returns the time of the last boundary, or the zero time if it is unknown.
func (p Progress) Committed() time.Time {
	if p.last().Unix <= 0 {
		return time.Time{}
	}
	return time.Unix(p.last().Unix, 0).UTC()
}

// Covers reports whether blocks have all records from one offset to the one before another.
func (p Progress) Covers(from, to int64) bool { return p.Floor <= from && to <= p.Next() }

// Idle returns when a builder last found nothing to build at the committed offset, or the zero time. It says so by
// committing that offset again. Records count as late only from then, because their section may last for minutes.
func (p Progress) Idle() time.Time {
	if n := len(p.Boundaries); n > 1 && p.Boundaries[n-2].Offset == p.Next() {
		return p.Committed()
	}
	return time.Time{}
}

// Until returns the progress up to an offset. Its end is a boundary, so that sections are found again.
func (p Progress) Until(offset int64) Progress {
	for len(p.Boundaries) > 0 && p.Next() > offset {
		p.Boundaries = p.Boundaries[:len(p.Boundaries)-1]
	}
	return p
}

// Before returns the latest boundary that was committed at or before a time, or the oldest one that is known.
func (p Progress) Before(t time.Time) (offset int64) {
	for i, b := range p.Boundaries {
		if i == 0 || b.Unix <= t.Unix() {
			offset = b.Offset
		}
	}
	return offset
}

// Reached returns a time at which all records before an offset were in blocks, or were marked as lost. ok is false if
// some are not. The time is zero if the progress has none, because no process of this cluster has built the records.
func (p Progress) Reached(offset int64) (at time.Time, ok bool) {
	i := slices.IndexFunc(p.Boundaries, func(b Boundary) bool { return b.Offset >= offset })
	if i >= 0 && p.Boundaries[i].Unix > 0 {
		at = time.Unix(p.Boundaries[i].Unix+1, 0) // the boundary has only whole seconds
	}
	return at, i >= 0
}

// with returns the progress with a further boundary.
func (p Progress) with(offset int64, now time.Time) Progress {
	kept := p.Boundaries
	if !p.Idle().IsZero() { // repeats would displace the boundaries from which live-stores start
		kept = kept[:len(kept)-1]
	}
	p.Boundaries = append(slices.Clip(kept[max(0, len(kept)-maxBoundaries+1):]), Boundary{offset, now.Unix()})
	return p
}

// isAfter reports whether p replaces another progress of its partition.
func (p Progress) isAfter(other Progress) bool {
	return cmp.Or(cmp.Compare(p.Truncations, other.Truncations), cmp.Compare(p.Next(), other.Next()),
		cmp.Compare(p.last().Unix, other.last().Unix), cmp.Compare(len(p.Boundaries), len(other.Boundaries))) > 0
}
