package recent

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// A head keeps the whole log from its first span on, with the spans of busy tenants that have long been in blocks. So
// while the log is large, an extended head writes its few spans to it again, as an ordinary push. A replay that still
// finds the earlier records gets copies, which count once like those of a retry.

// carryAll lets the log drop the segments that only extended heads keep.
func (s *Store) carryAll(ctx context.Context, all []*tenantState) {
	segment := s.segment.Load()
	due := slices.DeleteFunc(slices.Clone(all), func(t *tenantState) bool {
		t.mu.Lock()
		defer t.mu.Unlock()
		return t.head.carried == t.head.extended || t.floor == segment || t.head.bytes > smallHead
	})
	if len(due) == 0 || s.walFailing.Load() || s.wal.Stats().Bytes <= s.cfg.NodeBytes/4 {
		return
	}
	for tenants := range slices.Chunk(due, maxCutTogether) {
		var wg sync.WaitGroup // so that they share a sync
		for _, t := range tenants {
			wg.Go(func() {
				if err := s.carry(ctx, t); err != nil && ctx.Err() == nil {
					s.EndWaits(s.cfg.Now())
					s.logFailure("tidy", t.id, err)
				}
			})
		}
		wg.Wait()
	}
	if err := s.trimLog(); err != nil {
		s.logFailure("tidy", "", err)
	}
}

// carry logs the spans of a head again. Holding cutting keeps the head and the segment the same, so spans that arrive
// meanwhile are in that segment or a later one too.
func (s *Store) carry(ctx context.Context, t *tenantState) error {
	s.cutting.RLock()
	defer s.cutting.RUnlock()
	t.mu.Lock()
	h := t.head
	otlp, err := encodeTraces(h.snapshot(), slices.Repeat([]bool{true}, len(h.ids)))
	times := h.timesFrom(0)
	t.mu.Unlock()
	if err == nil {
		err = s.appendToWAL(ctx, t.id, otlp)
	}
	if err != nil {
		return fmt.Errorf("log waiting spans again: %w", err)
	}
	s.noteTimes(times)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.floor, t.pushFloor, h.carried = s.segment.Load(), s.segment.Load(), h.extended
	return nil
}
