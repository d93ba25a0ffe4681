package tempoblock

import (
	"context"
	"errors"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// traceVisitor gets the spans of one trace.
type traceVisitor = func(trace.ID, *trace.Builder) error

// each is [File.Each] with the decoder of queries. It holds the dictionaries of one row group, in the room that
// queries use for theirs, and one page of each column.
func (b *Block) each(ctx context.Context, visit traceVisitor) error {
	ctx = budget.NewContext(ctx, budget.FromContext(ctx).Part()) // it waits for room apart from other conversions
	for _, s := range b.segments {
		if s, ok := s.(*segment); ok {
			if err := s.each(ctx, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *segment) each(ctx context.Context, visit traceVisitor) (err error) {
	defer s.report(ctx, &err)
	ids, err := s.traceIDs(ctx)
	if err != nil {
		return err
	}
	left, spans := firstNumbers(len(ids)), 0
	for len(left) > 0 {
		err := s.takeTurn(ctx, left, func(t uint32, row *traceRow) error {
			var one trace.Builder
			row.id = ids[t]
			if err := row.otlp(&one); err != nil {
				return err
			}
			left, spans = left[1:], spans+one.Spans()
			return visit(row.id, &one)
		})
		if err != nil {
			return err
		}
	}
	if spans != s.rows {
		return damaged("%d spans instead of %d", spans, s.rows)
	}
	return nil
}

// firstNumbers returns 0 to n-1.
func firstNumbers(n int) []uint32 {
	numbers := make([]uint32, n)
	for i := range numbers {
		numbers[i] = uint32(i)
	}
	return numbers
}

var errTurnOver = errors.New("others wait for room")

// minTurn is the time for which a conversion keeps its dictionaries in any case. Decoding large ones takes a second.
const minTurn = 2 * time.Second

// takeTurn visits traces in order, at least one. After minTurn it stops early if a query waits for room, because
// converting a whole row group can take longer than the timeout of that query.
func (s *segment) takeTurn(ctx context.Context, traces []uint32, visit func(uint32, *traceRow) error) error {
	var until time.Time
	err := s.eachTrace(ctx, s.under("rs."), traces, func(t uint32, row *traceRow) error {
		if until.IsZero() {
			until = time.Now().Add(minTurn)
		} else if time.Now().After(until) && budget.FromContext(ctx).WaitingValues() > 0 {
			return errTurnOver
		}
		return visit(t, row)
	})
	if errors.Is(err, errTurnOver) {
		return nil
	}
	return err
}
