package dedup

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Nothing limits the size of a trace, so one trace must not make a query fail. Two steps would hold a whole trace.
// Comparing its spans takes one share of the span ids after the other. Joining gives it a unit of its own, which the
// caller evaluates in pieces, or leaves out with a gap if the query needs the trace as a whole.

// LargeTrace is the number of spans above which a trace is handled in this way.
const LargeTrace = 1 << 16

// IsLargeTrace reports whether the unit joins the parts of one large trace.
func (u *Unit) IsLargeTrace() bool {
	hasOthers := func(x segmentTraces) bool {
		return len(x.traces) > 1 || x.traces[0].Index != u.parts[0].traces[0].Index
	}
	return u.IsJoined() && u.info.Rows > LargeTrace && !slices.ContainsFunc(u.parts, hasOthers)
}

// Pieces returns a unit for each segment of the unit. Together they have each of its spans once.
func (u *Unit) Pieces() (pieces []*Unit) {
	if !u.IsJoined() {
		return []*Unit{u}
	}
	for _, x := range u.parts {
		p := x.seg
		live := x.rows()
		if !live.Empty() {
			pieces = append(pieces, &Unit{
				Source: p.source, info: *p.info, seg: p.seg, live: live, nearHidden: p.nearHidden, lazyFields: true,
			})
		}
	}
	return pieces
}

// Rows returns the segment of a piece, and the rows that count; nil stands for all.
func (u *Unit) Rows() (columnar.Segment, columnar.Bitmap) { return u.seg, u.live }

// IsTooLarge reports whether the error of a unit means that it is one trace which exceeds the limit of a query.
func (u *Unit) IsTooLarge(err error) bool {
	_, isLimit := errors.AsType[*budget.LimitError](err)
	return isLimit && u.IsLargeTrace()
}

// TooLarge returns the gap of a large trace that does not fit into the memory of a query.
func (u *Unit) TooLarge() gap.Gap {
	x := u.parts[0]
	return gap.New(gap.Unjoined, "trace %s, whose %d spans do not fit into the memory of a query together "+
		"(querier.max_bytes_per_query)", x.seg.traces.IDs[x.traces[0].Number], u.info.Rows)
}

// rows returns the live rows of the traces.
func (x segmentTraces) rows() columnar.Bitmap {
	rows := columnar.NewBitmap(x.seg.info.Rows)
	for _, t := range x.traces {
		x.seg.traces.SetRows(rows, int(t.Number))
	}
	if x.seg.live != nil {
		rows.And(x.seg.live)
	}
	return rows
}

// takeLarge removes the next trace and returns its parts if it has more than so many spans. Otherwise it returns nil.
func (q *partQueue) takeLarge(most int) (parts []segmentTraces, spans int) {
	places, spans := q.peek()
	if spans <= most {
		return nil, 0
	}
	parts = make([]segmentTraces, len(q.left))
	for i, x := range q.left {
		parts[i].seg = x.seg
	}
	for _, place := range q.order[:places] {
		x := &q.left[uint32(place)]
		parts[uint32(place)].traces = x.traces[:1]
		x.traces = x.traces[1:]
	}
	q.order = q.order[places:]
	return parts, spans
}

// peek returns the number of parts and of stored spans of the next trace.
func (q *partQueue) peek() (places, spans int) {
	for ; places < len(q.order) && q.order[places]>>32 == q.order[0]>>32; places++ {
		x := q.left[uint32(q.order[places])]
		spans += x.seg.rowsOf(x.traces[0])
	}
	return places, spans
}

// spanShares divides the spans of a trace by their ids, so that copies and Zipkin's pairs stay together.
type spanShares struct {
	parts []segmentTraces
	n     int
	of    [][]uint8 // by part and row: the share plus 1, or 0 for other rows
}

func newSpanShares(ctx context.Context, parts []segmentTraces, n int) (*spanShares, error) {
	s := &spanShares{parts: parts, n: min(n, math.MaxUint8), of: make([][]uint8, len(parts))}
	var needs readplan.Needs
	needs.Add(columnar.ScopeIntrinsic, columnar.KeySpanID)
	return s, eachPart(ctx, needs, parts, func(i int, scan *eval.Scan, rows columnar.Bitmap) error {
		if err := scan.Memory.Take(int64(scan.Len)); err != nil {
			return err
		}
		ids, err := scan.Intrinsic(columnar.KeySpanID, rows)
		if err != nil {
			return fmt.Errorf("divide a large trace: %w", err)
		}
		s.of[i] = make([]uint8, scan.Len)
		for row := range rows.All {
			mixed := (uint64(ids.Int(row)) ^ tableSeeds[1]) * 0x9E3779B97F4A7C15
			s.of[i][row] = uint8(mixed>>32*uint64(s.n)>>32) + 1
		}
		return nil
	})
}

// share returns the parts with only the spans of one share.
func (s *spanShares) share(k int) []segmentTraces {
	parts := slices.Clone(s.parts)
	for i := range parts {
		if len(parts[i].traces) == 0 {
			continue
		}
		narrow := *parts[i].seg
		narrow.live = columnar.NewBitmap(narrow.info.Rows)
		for row, share := range s.of[i] {
			if int(share) == k+1 {
				narrow.live.Set(uint32(row))
			}
		}
		parts[i].seg = &narrow
	}
	return parts
}
