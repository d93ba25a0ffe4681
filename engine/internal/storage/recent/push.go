package recent

import (
	"context"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Push keeps the spans of an export request. When it returns nil they are
// durable, and every query from now on sees them. Errors: a
// *trace.MalformedError when the bytes are no OTLP, an [*ExhaustedError] when
// there is no room, one that wraps wal.ErrFull when the disk is full; nothing was
// kept then. A [*RefusedError] names traces that are over a limit of the tenant;
// all others were kept. After an error of ctx the spans may or may not have been
// kept.
func (s *Store) Push(ctx context.Context, tenantID string, otlp []byte) error {
	_, err := s.PushArrivals(ctx, tenantID, otlp, nil)
	return err
}

// PushArrivals is Push that also appends what it stored to dst.
func (s *Store) PushArrivals(ctx context.Context, tenantID string, otlp []byte, dst []Arrival) ([]Arrival, error) {
	t, spans, err := s.validate(tenantID, otlp)
	if err != nil {
		return dst, err
	}
	t.received.Add(int64(spans))
	otlp, refused, err := s.applyLimits(t, otlp, spans)
	if err != nil {
		return dst, fmt.Errorf("push: %w", err)
	}
	if len(otlp) > 0 {
		dst, err = s.store(ctx, t, otlp, false, dst)
	}
	if err == nil && refused != nil {
		return dst, refused
	}
	return dst, err
}

// Repair stores spans that another replica has accepted. Only the bounds of memory apply to them.
func (s *Store) Repair(ctx context.Context, tenantID string, otlp []byte) ([]Arrival, error) {
	t, _, err := s.validate(tenantID, otlp)
	if err != nil {
		return nil, err
	}
	return s.store(ctx, t, otlp, true, nil)
}

// validate returns the state of a valid tenant and the number of spans, if otlp is well-formed.
func (s *Store) validate(tenantID string, otlp []byte) (_ *tenantState, spans int, err error) {
	var f framing
	t, err := s.tenant(tenantID)
	if err == nil {
		err = trace.Walk(otlp, &f)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("push: %w", err)
	}
	return t, f.spans, nil
}

// store makes spans durable and visible, and appends their arrivals to dst.
func (s *Store) store(ctx context.Context, t *tenantState, otlp []byte, isCopy bool, dst []Arrival) ([]Arrival, error) {
	if err := s.awaitSpace(ctx, int64(len(otlp))); err != nil {
		return dst, fmt.Errorf("push: %w", err)
	}
	if err := s.reserve(ctx, t, int64(len(otlp))); err != nil {
		s.m.refused.Inc()
		return dst, err
	}
	s.cutting.RLock()
	defer s.cutting.RUnlock()
	t, err := s.tenant(t.id) // its old state may have been dropped
	if err != nil {
		return dst, err
	}
	if err := s.appendToWAL(ctx, t.id, otlp); err != nil {
		s.release(int64(len(otlp)))
		return dst, fmt.Errorf("push: %w", err)
	}
	return s.addToHead(t, otlp, isCopy, s.segment.Load(), dst)
}

// appendToWAL makes a push durable.
func (s *Store) appendToWAL(ctx context.Context, tenantID string, otlp []byte) error {
	if s.isClosed() {
		return ErrClosed
	}
	if s.cfg.BlockID != nil {
		return ctx.Err()
	}
	err := s.wal.AppendParts(ctx, appendPush(make([]byte, 0, 64), tenantID, nil), otlp)
	s.logWALState(ctx, err)
	return err
}

// logWALState logs when writes to the log start failing, as on a full disk, and
// when they recover.
func (s *Store) logWALState(ctx context.Context, err error) {
	if ctx.Err() != nil || errors.Is(err, wal.ErrTooLarge) || (err != nil && s.isClosed()) {
		return // the disk is not the cause
	}
	s.lastWrite.set(s.cfg.Now(), err)
	switch {
	case err != nil && s.walFailing.CompareAndSwap(false, true):
		s.log.Error("recent spans: the WAL cannot be written, spans are refused", "err", err)
	case err == nil && s.walFailing.Load() && s.walFailing.CompareAndSwap(true, false):
		s.log.Info("recent spans: the WAL can be written again, spans are accepted")
	}
}

// framing counts spans and accepts everything, so that only the frame of a message is checked.
type framing struct{ spans int }

// Resource implements trace.Visitor.
func (*framing) Resource(*trace.Group) error { return nil }

// Scope implements trace.Visitor.
func (*framing) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (f *framing) Span([]byte) error {
	f.spans++
	return nil
}

// addToHead adds spans that are in the log to the head, and their arrivals to dst.
func (s *Store) addToHead(t *tenantState, otlp []byte, isCopy bool, floor uint64, dst []Arrival) ([]Arrival, error) {
	spare := s.spareOfHead()
	t.mu.Lock()
	t.head.spare = spare
	if t.head.rows == 0 {
		t.floor, t.pushFloor = floor, floor
	}
	t.pushed = s.cfg.Now().UnixNano()
	if isCopy {
		t.noteCopy(t.pushed, s.liveSince())
	}
	first := t.head.rows
	spans, rejected, err := t.head.add(otlp, t.pushed)
	dst = t.head.appendArrivals(dst, first)
	full, times := s.isFull(t.head), t.head.timesFrom(first)
	t.mu.Unlock()
	s.noteTimes(times)
	s.m.spans.Add(float64(spans))
	s.m.rejected.Add(float64(rejected))
	if full {
		signal(s.work)
	}
	if err != nil {
		return dst, fmt.Errorf("push: %w", err)
	}
	return dst, nil
}
