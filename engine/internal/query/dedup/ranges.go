package dedup

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// IDRange contains the trace ids from First to Last, both included.
type IDRange struct{ First, Last trace.ID }

// Select returns the part of an ascending list that is in the range.
func (r IDRange) Select(ids []trace.ID) []trace.ID {
	ids = ids[countBefore(ids, r.First):]
	n, hasLast := slices.BinarySearchFunc(ids, r.Last, compareIDs)
	if hasLast {
		n++
	}
	return ids[:n:n]
}

// ExceptIDs returns the ranges without some ascending ids. The result is never nil.
func ExceptIDs(ranges []IDRange, ids []trace.ID) []IDRange {
	out := []IDRange{}
	for _, r := range ranges {
		left := true
		for _, id := range r.Select(ids) {
			if id != r.First {
				out = append(out, IDRange{r.First, previousID(id)})
			}
			r.First, left = nextID(id), id != r.Last
		}
		if left {
			out = append(out, r)
		}
	}
	return out
}

// CommonIDs returns the ids that are in both lists. The result is never nil.
func CommonIDs(a, b []IDRange) []IDRange {
	out, b := []IDRange{}, ascending(b)
	for _, r := range ascending(a) {
		for _, o := range rangesFrom(b, r.First) {
			if compareIDs(o.First, r.Last) > 0 {
				break
			}
			first := slices.MaxFunc([]trace.ID{r.First, o.First}, compareIDs)
			out = append(out, IDRange{first, slices.MinFunc([]trace.ID{r.Last, o.Last}, compareIDs)})
		}
	}
	return out
}

func previousID(id trace.ID) trace.ID {
	for i := len(id) - 1; i >= 0; i-- {
		id[i]--
		if id[i] != 0xff {
			break
		}
	}
	return id
}

// ascending returns the same ids in ranges that ascend and do not overlap, as the next functions need them. A request
// may have a range for each of very many traces. Nil stays nil, and contains all ids.
func ascending(ranges []IDRange) []IDRange {
	if ranges == nil {
		return nil
	}
	sorted := slices.Clone(ranges)
	slices.SortFunc(sorted, func(a, b IDRange) int { return compareIDs(a.First, b.First) })
	out := sorted[:0]
	for _, r := range sorted {
		switch last := len(out) - 1; {
		case compareIDs(r.First, r.Last) > 0: // it is empty
		case last < 0 || compareIDs(out[last].Last, r.First) < 0:
			out = append(out, r)
		case compareIDs(out[last].Last, r.Last) < 0:
			out[last].Last = r.Last
		}
	}
	return out
}

// rangesFrom returns the ranges that do not end before an id.
func rangesFrom(ranges []IDRange, id trace.ID) []IDRange {
	if len(ranges) == 0 || compareIDs(id, ranges[0].Last) <= 0 {
		return ranges
	}
	n, _ := slices.BinarySearchFunc(ranges, id, func(r IDRange, id trace.ID) int { return compareIDs(r.Last, id) })
	return ranges[n:]
}

// outside reports whether no id of a segment is in the ranges.
func outside(ranges []IDRange, info *columnar.Info) bool {
	rest := rangesFrom(ranges, info.MinID)
	return ranges != nil && (len(rest) == 0 || compareIDs(rest[0].First, info.MaxID) > 0)
}

// within reports whether one of the ranges contains all ids of a segment.
func within(ranges []IDRange, info *columnar.Info) bool {
	rest := rangesFrom(ranges, info.MaxID)
	return ranges == nil || (len(rest) > 0 && compareIDs(rest[0].First, info.MinID) <= 0)
}

func inIDs(ranges []IDRange, id trace.ID) bool {
	rest := rangesFrom(ranges, id)
	return ranges == nil || (len(rest) > 0 && compareIDs(rest[0].First, id) <= 0)
}

// StoredIDs describes a block. The zero range stands for an unknown one.
type StoredIDs struct {
	IDRange
	Bytes int64
}

// DivideStoredIDs divides all trace ids into n shares of similar size. Ids of 64 bits, whose upper half is zero, are
// divided by their lower half. The ids of AWS X-Ray and Datadog begin with the time, so they would all lie in one
// share; the blocks, which may be nil, tell where such ids lie.
func DivideStoredIDs(n int, blocks []StoredIDs) [][]IDRange {
	bound := func(i int) uint64 { return uint64(i) * (^uint64(0) / uint64(n)) }
	upperBound := bound
	if bounds := narrowBounds(n, blocks); bounds != nil {
		upperBound = func(i int) uint64 { return bounds[i] }
	}
	out := make([][]IDRange, n)
	for i := range out {
		var short, long IDRange
		first, next := bound(i), bound(i+1)
		binary.BigEndian.PutUint64(short.First[8:], first)
		binary.BigEndian.PutUint64(long.First[:8], max(upperBound(i), 1))
		binary.BigEndian.PutUint64(short.Last[8:], next-1)
		binary.BigEndian.PutUint64(long.Last[:8], upperBound(i+1)-1)
		if i == n-1 {
			binary.BigEndian.PutUint64(short.Last[8:], ^uint64(0))
			binary.BigEndian.PutUint64(long.Last[:8], ^uint64(0))
		}
		binary.BigEndian.PutUint64(long.Last[8:], ^uint64(0))
		out[i] = []IDRange{short, long}
	}
	return out
}

// narrowBounds returns n+1 ascending upper halves that divide the bytes of blocks with a narrow range of ids evenly. It
// returns nil unless these have most bytes: fixed bounds let each querier keep its row groups in its cache.
func narrowBounds(n int, blocks []StoredIDs) []uint64 {
	const narrow, piecesPerBlock = 1 << 60, 32
	type piece struct {
		end   uint64
		bytes int64 // of its block
	}
	var pieces []piece
	var ofNarrow, ofAll int64
	for _, b := range blocks {
		first, last := binary.BigEndian.Uint64(b.First[:]), binary.BigEndian.Uint64(b.Last[:])
		ofAll += b.Bytes
		if last == 0 || last-first >= narrow {
			continue
		}
		ofNarrow += b.Bytes
		for i := range uint64(piecesPerBlock) {
			pieces = append(pieces, piece{first + (last-first)/piecesPerBlock*(i+1), b.Bytes})
		}
	}
	if 2*ofNarrow <= ofAll {
		return nil
	}
	slices.SortFunc(pieces, func(a, b piece) int { return cmp.Compare(a.end, b.end) })
	bounds, passed, perShare := []uint64{1}, int64(0), ofNarrow*piecesPerBlock/int64(n)
	for _, p := range pieces {
		for passed += p.bytes; len(bounds) <= n && passed >= perShare*int64(len(bounds)); {
			bounds = append(bounds, max(min(p.end, math.MaxUint64-uint64(n)), bounds[len(bounds)-1]+1))
		}
	}
	return bounds
}

func compareIDs(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) }
