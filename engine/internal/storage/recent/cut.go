package recent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// isDue reports whether the head should be cut now. Growing traces are held back only in a cut at the usual age: a
// full head needs the room.
func (s *Store) isDue(t *tenantState) (due, holdBack bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h, now := t.head, s.cfg.Now()
	switch {
	case h.rows == 0 || s.cfg.BlockID != nil:
		return false, false
	case s.isFull(h):
		return true, false
	}
	aged := time.Duration(now.UnixNano()-h.oldest).Abs() >= s.cfg.MaxAge // also after the clock went back
	return aged, aged
}

// isFull reports whether a head has reached the size of a block, in spans or in bytes.
func (s *Store) isFull(h *head) bool {
	return h.rows >= s.cfg.MaxRows || int64(h.bytes) >= s.cfg.TenantBytes/2 || h.columnBytes.isFull()
}

// cut replaces the head with a new one. With holdBack, traces that still grow move
// to the new one.
func (s *Store) cut(ctx context.Context, t *tenantState, holdBack bool) error {
	return s.cutTogether(ctx, []*tenantState{t}, holdBack)[0]
}

// maxCutTogether bounds the tenants of one cutTogether, for which all pushes wait.
const maxCutTogether = 32

// cutTogether is cut for several tenants, and returns the error of each. They share one new segment of the log, and
// their records share the waits for the disk.
func (s *Store) cutTogether(ctx context.Context, tenants []*tenantState, holdBack bool) []error {
	errs := make([]error, len(tenants))
	if s.cfg.BlockID != nil {
		for i, t := range tenants {
			errs[i] = s.cutUnlogged(t)
		}
		return errs
	}
	s.cutting.Lock()
	defer s.cutting.Unlock()
	rotate := sync.OnceValues(s.wal.Rotate)
	var wg sync.WaitGroup
	for i := 1; i < len(tenants); i++ {
		wg.Go(func() { errs[i] = s.cutLogged(ctx, tenants[i], holdBack, rotate) })
	}
	errs[0] = s.cutLogged(ctx, tenants[0], holdBack, rotate)
	wg.Wait()
	return errs
}

// cutLogged cuts a head while the caller holds cutting. rotate starts the segment for the record.
func (s *Store) cutLogged(ctx context.Context, t *tenantState, holdBack bool, rotate func() (uint64, error)) error {
	id, err := block.NewID()
	if err != nil {
		return err
	}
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
	segment, err := rotate()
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
	for tenants := range slices.Chunk(s.allTenants(), maxCutTogether) {
		if err := cmp.Or(s.cutTogether(ctx, tenants, false)...); err != nil {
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
	t.head.spare = old.spare // for the traces that are held back
	t.earlier = t.earlier.after(old, held, s.cfg.Limits(t.id), s.liveSince(), s.cfg.Now().UnixNano())
	clear(t.heldBack)
	if len(held) > 0 {
		otlp, err := c.holdBack(held)
		if err != nil {
			return err
		}
		t.floor, t.pushFloor = t.pushFloor, after // a trace is held back only once
		if _, _, err := t.head.add(otlp, old.latest); err != nil {
			return fmt.Errorf("hold back traces: %w", err)
		}
		s.bytes.Add(int64(len(otlp)))
		for _, id := range held {
			t.heldBack[id] = true
		}
		for no, id := range t.head.ids { // a cut must not keep them live for longer, or the limit refuses new traces
			was, _ := old.findTrace(id)
			t.head.touched[no] = old.touched[was]
		}
	}
	t.cuts = append(t.cuts, c)
	s.cuts.Add(1)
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
	otlp, err := encodeTraces(c.cols, mark)
	if err != nil {
		return nil, fmt.Errorf("hold back traces: %w", err)
	}
	c.cols.Excluded = mark
	return otlp, nil
}

// encodeTraces returns the spans of the marked traces as OTLP bytes.
func encodeTraces(cols *block.Columns, mark []bool) ([]byte, error) {
	var rows []uint32
	for row, no := range cols.Trace {
		if mark[no] {
			rows = append(rows, uint32(row))
		}
	}
	var out trace.Builder
	last := [2]int{-1, -1}
	err := cols.EachSpan(rows, func(r columnar.RawSpan) error {
		if entries := [2]int{int(r.Resource), int(r.Scope)}; entries != last {
			out.SetResource(new(cols.Tables[0].Group(entries[0])))
			out.SetScope(new(cols.Tables[1].Group(entries[1])))
			last = entries
		}
		_, err := out.Add(r.Span)
		return err
	})
	return out.Append(nil), err
}
