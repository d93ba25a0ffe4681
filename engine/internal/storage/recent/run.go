package recent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
)

// Run cuts, seals and uploads until ctx ends. It logs and counts errors and tries
// again at the next tick. Call [Store.Flush] afterwards to leave no spans in the
// log.
func (s *Store) Run(ctx context.Context) error {
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.uploadLoop(ctx)
	}()
	tick := time.NewTicker(s.cfg.Tick)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-s.work:
		case <-tick.C:
		}
		s.cutAndSeal(ctx)
	}
	<-done
	return nil
}

// cutAndSeal cuts the heads that are due and seals what is cut.
func (s *Store) cutAndSeal(ctx context.Context) {
	s.relieve(ctx)
	s.freeLog(ctx)
	for tenants := range slices.Chunk(s.allTenants(), maxCutTogether) {
		if ctx.Err() != nil {
			return
		}
		s.cutDue(ctx, tenants)
		s.sealTogether(tenants)
		for _, t := range tenants {
			now := s.cfg.Now().UnixNano()
			t.releaseIdleMemory(now)
			t.closeUnusedBlocks(time.Unix(0, now)) // not with the uploads, which may wait for hours
			if t.isUnused(now) {
				s.forgetTenant(t, now)
			}
		}
	}
	if err := s.releaseWriters(s.cfg.Now().UnixNano() - idleAfter); err != nil {
		s.logFailure("release", "", err)
	}
}

// sealTogether turns the cuts of some tenants into blocks. One after the other, their waits for the disk would add up.
func (s *Store) sealTogether(tenants []*tenantState) {
	var group errgroup.Group
	group.SetLimit(s.cfg.FlushConcurrency)
	for _, t := range tenants {
		if t.hasCuts() {
			group.Go(func() error {
				if err := s.sealAll(t); err != nil {
					s.logFailure("seal", t.id, err)
				}
				return nil
			})
		}
	}
	_ = group.Wait() // the errors are logged
}

// cutDue cuts those heads of some tenants that are full or old.
func (s *Store) cutDue(ctx context.Context, tenants []*tenantState) {
	byHoldBack := map[bool][]*tenantState{}
	for _, t := range tenants {
		if due, holdBack := s.isDue(t); due {
			byHoldBack[holdBack] = append(byHoldBack[holdBack], t)
		}
	}
	for _, holdBack := range []bool{false, true} {
		due := byHoldBack[holdBack]
		if len(due) == 0 {
			continue
		}
		for i, err := range s.cutTogether(ctx, due, holdBack) {
			if err != nil {
				s.logFailure("cut", due[i].id, err)
			}
		}
	}
}

// isUnused reports whether a tenant has no spans here and has sent none lately.
func (t *tenantState) isUnused(now int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.head.rows == 0 && len(t.cuts) == 0 && len(t.blocks) == 0 && now-t.pushed > idleAfter &&
		t.earlier.isIdle(now)
}

// forgetTenant drops the state of a tenant that is still unused.
func (s *Store) forgetTenant(t *tenantState, now int64) {
	s.cutting.Lock() // no push is about to use it
	defer s.cutting.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.isUnused(now) {
		delete(s.tenants, t.id)
	}
}

// idleAfter releases memory that has not been used for so long, in ns.
const idleAfter = int64(10 * time.Second)

// releaseIdleMemory frees what a tenant without pushes keeps for its next spans,
// and what is known of its traces once they have paused for long.
func (t *tenantState) releaseIdleMemory(now int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now-t.pushed <= idleAfter || len(t.cuts) > 0 {
		return
	}
	t.spareHead = nil
	if t.head.rows == 0 && cap(t.head.trace) > 0 {
		t.head, t.snapshotted = newHead(), nil
	}
	if t.earlier.isIdle(now) {
		t.earlier = liveTraces{}
	}
}

func (s *Store) logFailure(step, tenantID string, err error) {
	s.m.failed.WithLabelValues(step).Inc()
	if now := s.cfg.Now().UnixNano(); diskspace.IsFull(err) { // each tick fails for each tenant, maybe for days
		if time.Duration(now-s.fullLogged.Load()).Abs() < time.Minute {
			return
		}
		s.fullLogged.Store(now)
	}
	s.log.Warn("recent spans: "+step+" failed, will be tried again", "tenant", tenantID, "err", err)
}

// Flush turns all spans into blocks and uploads them. An error of one tenant does not stop the others.
func (s *Store) Flush(ctx context.Context) error {
	all := s.allTenants()
	errs := make([]error, len(all))
	var group errgroup.Group
	group.SetLimit(s.cfg.FlushConcurrency)
	for first := 0; first < len(all); first += maxCutTogether {
		tenants := all[first:min(first+maxCutTogether, len(all))]
		for i, err := range s.cutTogether(ctx, tenants, false) {
			group.Go(func() error {
				t := tenants[i]
				if err := errors.Join(err, s.sealAll(t), s.uploadAll(ctx, t)); err != nil {
					errs[first+i] = fmt.Errorf("flush tenant %s: %w", t.id, err)
				}
				return nil
			})
		}
	}
	_ = group.Wait() // the errors are in errs
	return errors.Join(errs...)
}
