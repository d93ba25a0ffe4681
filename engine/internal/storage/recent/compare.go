package recent

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Replicas of the same spans compare what they hold by the keys of spans.

// spanKey returns a number for the IDs and the kind of a span. Different spans may share it.
func spanKey(ofTrace uint64, span, kind int64) uint64 {
	return mix(ofTrace ^ mix(uint64(span)+uint64(kind)*0x9E3779B97F4A7C15))
}

// contentKey returns a number that identifies a span, from its spanKey. It is the same on every replica.
func contentKey(key uint64, c trace.Content) uint64 { return mix(key + uint64(c)) }

func traceKey(id trace.ID) uint64 {
	var high, low uint64
	for i := range 8 {
		high, low = high<<8|uint64(id[i]), low<<8|uint64(id[8+i])
	}
	return mix(high ^ mix(low))
}

// mix is the finalizer of SplitMix64.
func mix(h uint64) uint64 {
	h = (h ^ h>>30) * 0xBF58476D1CE4E5B9
	h = (h ^ h>>27) * 0x94D049BB133111EB
	return h ^ h>>31
}

// Arrival sums up the spans of one trace that a push stored.
type Arrival struct {
	Trace trace.ID
	Keys  uint64 // the sum of the spans' keys
	At    int64  // when the store got them, in Unix ns; [Store.SpanKeys] selects by this time
}

// appendArrivals appends the arrivals of the last push, whose rows begin at first.
func (h *head) appendArrivals(dst []Arrival, first int) []Arrival {
	last, key := uint32(0), uint64(0)
	for row := first; row < h.rows; row++ {
		if no := h.trace[row]; row == first || no != last {
			last, key = no, traceKey(h.ids[no])
			dst = append(dst, Arrival{Trace: h.ids[no], At: h.newest})
		}
		a, span := &dst[len(dst)-1], spanKey(key, h.span[row], int64(h.kind[row]))
		a.Keys += contentKey(span, h.content[row])
	}
	return dst
}

// visibleAfter bounds the time after which every querier reads an uploaded block
// from the bucket. Config.KeepLocal may be shorter.
const visibleAfter = 5 * time.Minute

// arrived is a segment with the first row that may have arrived since a time.
type arrived struct {
	columnar.Segment
	first int
	block *localBlock // in place of Segment, until it is opened
}

// rows returns how many rows may have arrived since then.
func (a arrived) rows() int { return a.Info().Rows - a.first }

// segmentsSince lists the segments that may hold spans which arrived since a time and are not yet read from the bucket, the
// newest first.
func (s *Store) segmentsSince(tenantID string, since time.Time) (out []arrived) {
	for _, a := range s.arrivedSince(tenantID, since) {
		if a.block == nil {
			out = append(out, a)
			continue
		}
		for _, seg := range s.openBlock(a.block).Segments() {
			out = append(out, arrived{Segment: seg})
		}
	}
	return out
}

// arrivedSince lists the heads and blocks for segmentsSince. It leaves the blocks closed.
func (s *Store) arrivedSince(tenantID string, since time.Time) []arrived {
	s.mu.Lock()
	t := s.tenants[tenantID]
	s.mu.Unlock()
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	var out []arrived
	now := s.cfg.Now()
	ofHead := func(seg *segment, h *head) arrived {
		return arrived{Segment: seg, first: h.rowsSince(since.UnixNano())}
	}
	if t.head.rows > 0 {
		out = append(out, ofHead(t.headSnapshot(), t.head))
	}
	for i := len(t.cuts) - 1; i >= 0; i-- {
		c := t.cuts[i]
		if c.head.latest < since.UnixNano() {
			continue
		}
		c.shared = true
		out = append(out, ofHead(c.seg, c.head))
	}
	for i := len(t.blocks) - 1; i >= 0; i-- {
		b := t.blocks[i]
		if b.newest < since.UnixNano() || !s.isCompared(b, now) {
			continue
		}
		out = append(out, arrived{block: b})
	}
	return out
}

// isCompared reports whether replicas still compare the spans of a block, because not every querier reads them from the
// bucket. The caller holds the lock of its tenant.
func (s *Store) isCompared(b *localBlock, now time.Time) bool {
	return b.uploaded.IsZero() || !b.uploaded.Before(now.Add(-min(visibleAfter, s.cfg.KeepLocal)))
}

// ComparedBlocks lists the blocks whose spans all arrived before a time, and which [Store.SpanKeys] has covered until
// another.
func (s *Store) ComparedBlocks(tenantID string, before, until time.Time) (ids []block.ID) {
	s.eachBlock(tenantID, func(b *localBlock) {
		if b.newest < before.UnixNano() && s.isCompared(b, until) {
			ids = append(ids, b.meta.ID)
		}
	})
	return ids
}

// SpanKeys returns the keys of the spans that arrived since a time, and perhaps of some before, of the traces that wanted
// accepts. Spans that every querier reads from the bucket are left out. Of several parts it returns one, numbered from 0.
func (s *Store) SpanKeys(ctx context.Context, tenantID string, since time.Time, wanted func(trace.ID) bool, part, parts uint64) ([]uint64, error) {
	var out []uint64
	suspects := map[uint64]int{} // see collisions.go
	for _, seg := range s.segmentsSince(tenantID, since) {
		var isCrowded func(row uint32) bool
		var failure error
		err := s.eachKey(ctx, seg, wanted, func(row uint32, key uint64) bool {
			if key%parts != part {
				return true
			}
			if isCrowded == nil {
				isCrowded, failure = crowdTest(ctx, seg.Segment)
			}
			if failure == nil && isCrowded(row) {
				suspects[key] = 0
			}
			out = append(out, key)
			return failure == nil
		})
		if err := cmp.Or(err, failure); err != nil {
			return nil, err
		}
	}
	long, err := s.collisions(ctx, tenantID, suspects)
	if len(long) > 0 {
		out = slices.DeleteFunc(out, func(key uint64) bool { return long[key] != nil })
		out = append(out, slices.Concat(slices.Collect(maps.Values(long))...)...)
	}
	return out, err
}

// SpansSince returns an upper bound of the spans that SpanKeys visits.
func (s *Store) SpansSince(tenantID string, since time.Time) int {
	n := 0
	for _, seg := range s.segmentsSince(tenantID, since) {
		n += seg.rows()
	}
	return n
}

// RemoveHeld removes the keys of the spans that the store holds, of those that arrived since a time.
func (s *Store) RemoveHeld(ctx context.Context, tenantID string, since time.Time, keys map[uint64]struct{}) error {
	return s.removeHeld(ctx, s.segmentsSince(tenantID, since), keys)
}

func (s *Store) removeHeld(ctx context.Context, segments []arrived, keys map[uint64]struct{}) error {
	filter := newKeyFilter(keys)
	for _, seg := range segments {
		if len(keys) == 0 {
			return nil
		}
		if err := s.takeKeys(ctx, seg, keys, filter, func(uint32) bool { return true }); err != nil {
			return err
		}
	}
	return nil
}

// StartTimes returns a range with the starts of the spans that [Store.SpanKeys] lists for a time, in Unix ns. The range
// is reversed if there are none.
func (s *Store) StartTimes(tenantID string, since time.Time) (first, last int64) {
	first, last = math.MaxInt64, math.MinInt64
	for _, a := range s.segmentsSince(tenantID, since) {
		head, ok := a.Segment.(*segment)
		switch {
		case !ok:
			first, last = min(first, a.Info().Start), max(last, a.Info().End)
		case a.rows() > 0:
			starts := head.cols.Start[a.first:]
			first, last = min(first, slices.Min(starts)), max(last, slices.Max(starts))
		}
	}
	return first, last
}

// RemoveHeldWithin removes the keys of the spans that the store holds, whenever they arrived, if these spans start
// between two times in Unix ns. A copy has the timestamps of its original, so the other blocks need not be read.
func (s *Store) RemoveHeldWithin(
	ctx context.Context, tenantID string, first, last int64, keys map[uint64]struct{},
) error {
	overlaps := func(start, end int64) bool { return start <= last && first <= end }
	var segments []arrived
	for _, a := range s.arrivedSince(tenantID, time.Unix(0, 0)) {
		if head, ok := a.Segment.(*segment); ok {
			// The wanted spans are usually among the last rows, and a comparison is far cheaper than a key.
			a.first = slices.IndexFunc(head.cols.Start, func(start int64) bool { return overlaps(start, start) })
			if a.first >= 0 {
				segments = append(segments, a)
			}
		}
	}
	var blocks []*localBlock // listed after the heads, so that a cut that becomes a block meanwhile is not missed
	s.eachBlock(tenantID, func(b *localBlock) {
		if b.hidden.IsZero() && overlaps(b.meta.Start.UnixNano(), b.meta.End.UnixNano()) {
			blocks = append(blocks, b)
		}
	})
	for _, b := range slices.Backward(blocks) {
		for _, seg := range s.openBlock(b).Segments() {
			segments = append(segments, arrived{Segment: seg})
		}
	}
	return s.removeHeld(ctx, segments, keys)
}

// SpansWithKeys returns the spans with these keys that arrived since a time, as OTLP bytes. It stops after about limit bytes.
func (s *Store) SpansWithKeys(ctx context.Context, tenantID string, since time.Time, keys map[uint64]struct{}, limit int) ([]byte, error) {
	var out trace.Builder
	filter := newKeyFilter(keys)
	for _, seg := range s.segmentsSince(tenantID, since) {
		var rows []uint32
		size, spanBytes := 0, int(seg.Info().Bytes)/max(1, seg.Info().Rows)
		err := s.takeKeys(ctx, seg, keys, filter, func(row uint32) bool {
			rows = append(rows, row)
			size += spanBytes
			return size < limit
		})
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 {
			continue
		}
		slices.Sort(rows)
		if err := block.AppendSpans(ctx, seg, rows, &out); err != nil {
			return nil, fmt.Errorf("compare replicas: %w", err)
		}
		if limit -= size; limit <= 0 || len(keys) == 0 {
			break
		}
	}
	return out.Append(nil), nil
}
