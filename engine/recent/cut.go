package recent

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// isDue reports whether the head should be cut, and whether only because of its
// age.
func (s *Store) isDue(t *tenantState) (due, aged bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h := t.head
	switch {
	case h.rows == 0 || s.cfg.BlockID != nil:
		return false, false
	case h.rows >= s.cfg.MaxRows || int64(h.bytes) >= s.cfg.TenantBytes/2:
		return true, false
	}
	aged = time.Duration(s.cfg.Now().UnixNano()-h.oldest).Abs() >= s.cfg.MaxAge // also after the clock went back
	return aged, aged
}

// cut replaces the head with a new one. With holdBack, traces that still grow move
// to the new one.
func (s *Store) cut(ctx context.Context, t *tenantState, holdBack bool) error {
	if s.cfg.BlockID != nil {
		return s.cutUnlogged(t)
	}
	id, err := block.NewID()
	if err != nil {
		return err
	}
	s.cutting.Lock()
	defer s.cutting.Unlock()
	if s.isClosed() {
		return ErrClosed
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.head.rows == 0 { // cut in the meantime
		return nil
	}
	var held []trace.ID
	if holdBack {
		held = t.growingTraces(s.cfg.Now().Add(-s.cfg.HoldBack).UnixNano())
	}
	segment, err := s.wal.Rotate()
	if err != nil {
		return fmt.Errorf("cut head: %w", err)
	}
	// An end of ctx must not leave it open whether the record is there.
	if err := s.wal.Append(context.WithoutCancel(ctx), appendCut(nil, t.id, id, held)); err != nil {
		return fmt.Errorf("cut head: %w", err)
	}
	s.segment.Store(segment)
	return s.moveHead(t, id, held, segment)
}

// cutUnlogged cuts a head whose spans are in a log elsewhere.
func (s *Store) cutUnlogged(t *tenantState) error {
	s.cutting.Lock()
	defer s.cutting.Unlock()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.head.rows == 0 {
		return nil
	}
	return s.moveHead(t, s.cfg.BlockID(t.id), nil, s.segment.Load())
}

// CutAll cuts the heads of all tenants. Run makes blocks of them.
func (s *Store) CutAll(ctx context.Context) error {
	for _, t := range s.allTenants() {
		if err := s.cut(ctx, t, false); err != nil {
			return err
		}
	}
	signal(s.work)
	return nil
}

// growingTraces lists the traces that got a span since a time and were not held
// back before, or none if they are most of the head.
func (t *tenantState) growingTraces(since int64) []trace.ID {
	var out []trace.ID
	for i, at := range t.head.touched {
		if at > since && !t.heldBack[t.head.ids[i]] {
			out = append(out, t.head.ids[i])
		}
	}
	if 2*len(out) > len(t.head.ids) {
		return nil
	}
	return out
}

// moveHead moves the head to the cuts. The replay of a cut does the same.
func (s *Store) moveHead(t *tenantState, id block.ID, held []trace.ID, after uint64) error {
	old := t.head
	cols := old.snapshot()
	c := &cutHead{id: id, head: old, cols: cols, floor: t.floor, after: after, bytes: int64(old.bytes), shared: t.headShared}
	c.seg = newSegment(cols, c.bytes, old.summarize(cols))
	t.head, t.spareHead, t.headShared, t.snapshotted = t.spareHead, nil, false, nil
	if t.head == nil {
		t.head = newHead()
	}
	t.earlier = t.earlier.after(old, held, s.cfg.Limits(t.id).Traces > 0, s.liveSince(), int64(s.cfg.HoldBack))
	clear(t.heldBack)
	if len(held) > 0 {
		otlp, err := c.holdBack(held)
		if err != nil {
			return err
		}
		t.floor, t.pushFloor = t.pushFloor, after // a trace is held back only once
		if _, _, err := t.head.add(otlp, old.newest); err != nil {
			return fmt.Errorf("hold back traces: %w", err)
		}
		s.bytes.Add(int64(len(otlp)))
		for _, id := range held {
			t.heldBack[id] = true
		}
	}
	t.cuts = append(t.cuts, c)
	return nil
}

// holdBack excludes traces from the block and returns their spans.
func (c *cutHead) holdBack(held []trace.ID) ([]byte, error) {
	mark := make([]bool, len(c.cols.IDs))
	for _, id := range held {
		if no, ok := c.head.findTrace(id); ok {
			mark[no] = true
		}
	}
	var rows []uint32
	for row, no := range c.cols.Trace {
		if mark[no] {
			rows = append(rows, uint32(row))
		}
	}
	var out trace.Builder
	err := c.cols.EachSpan(rows, func(r columnar.RawSpan) error {
		out.SetResource(&c.cols.Resources[r.Resource])
		out.SetScope(&c.cols.Scopes[r.Scope])
		_, err := out.Add(r.Span)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("hold back traces: %w", err)
	}
	c.cols.Excluded = mark
	return out.Append(nil), nil
}
