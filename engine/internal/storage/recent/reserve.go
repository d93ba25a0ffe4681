package recent

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// ExhaustedError refuses a push because too many spans wait for their block. No
// span of the push was stored.
type ExhaustedError struct {
	Tenant     string
	What       string // "tenant" or "node"
	Bytes, Max int64
	RetryAfter time.Duration
	Scarce     bool // Max is lower than configured, see [Config.Scarce]
}

// Error implements error.
func (e *ExhaustedError) Error() string {
	why := ""
	if e.Scarce {
		why = ", a quarter of max_bytes while the process is close to its memory limit"
	}
	return fmt.Sprintf("recent spans of tenant %s: the %s holds %d bytes of at most %d%s; retry in %s",
		e.Tenant, e.What, e.Bytes, e.Max, why, e.RetryAfter)
}

// RetryIn returns the time after which a retry may succeed.
func (e *ExhaustedError) RetryIn() time.Duration { return e.RetryAfter }

// reserve takes room for n bytes, and waits a little for it.
func (s *Store) reserve(ctx context.Context, t *tenantState, n int64) error {
	var timeout <-chan time.Time
	for {
		refused := s.tryReserve(t, n)
		if refused == nil {
			return nil
		}
		signal(s.work)
		if timeout == nil {
			timer := time.NewTimer(s.cfg.PushWait)
			defer timer.Stop()
			timeout = timer.C
		}
		s.mu.Lock()
		room := s.room
		s.mu.Unlock()
		if again := s.tryReserve(t, n); again == nil {
			return nil
		}
		select {
		case <-room:
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return refused
		}
	}
}

// tryReserve takes room for n bytes if there is any. An empty store accepts a push
// of any size, and so does one that can free nothing before its caller cuts it.
func (s *Store) tryReserve(t *tenantState, n int64) *ExhaustedError {
	refused := s.reserveWithinLimits(t, n)
	if refused != nil && s.cfg.BlockID != nil && !slices.ContainsFunc(s.allTenants(), (*tenantState).hasCuts) {
		s.bytes.Add(n)
		return nil
	}
	return refused
}

func (t *tenantState) hasCuts() bool { return t.countCuts() > 0 }

func (t *tenantState) countCuts() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.cuts)
}

// maxWaitingCuts bounds the cuts in a store that its caller cuts. A cut takes tens of kilobytes besides the bytes of
// its spans, and a caller that reads a backlog of many tenants cuts far faster than small blocks are sealed.
const maxWaitingCuts = 2000

// hasBacklog reports whether a tenant has more than its share of maxWaitingCuts, and more than two.
func (s *Store) hasBacklog(t *tenantState) bool {
	cuts := t.countCuts()
	s.mu.Lock()
	defer s.mu.Unlock()
	return cuts > 2 && cuts*len(s.tenants) > maxWaitingCuts
}

func (s *Store) reserveWithinLimits(t *tenantState, n int64) *ExhaustedError {
	backlog := s.cfg.BlockID != nil && s.hasBacklog(t)
	if have := t.unsealedBytes(); backlog || have > 0 && have+n > s.cfg.TenantBytes {
		return &ExhaustedError{t.id, "tenant", have, s.cfg.TenantBytes, time.Second, false}
	}
	capacity := s.capacity()
	if capacity < s.cfg.NodeBytes {
		if lent := s.lent.bytes(s.cfg.Now()); lent > s.cfg.NodeBytes/2 {
			return &ExhaustedError{t.id, "node", lent + s.bytes.Load(), capacity, time.Second, true}
		}
	}
	for {
		have := s.bytes.Load()
		if have > 0 && have+n > capacity {
			return &ExhaustedError{t.id, "node", have, capacity, time.Second, capacity < s.cfg.NodeBytes}
		}
		if s.bytes.CompareAndSwap(have, have+n) {
			return nil
		}
	}
}

// unsealedBytes returns the bytes of the tenant that are not in a block.
func (t *tenantState) unsealedBytes() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := int64(t.head.bytes)
	for _, c := range t.cuts {
		n += c.bytes
	}
	return n
}

// release returns room and wakes waiting pushes.
func (s *Store) release(n int64) {
	s.bytes.Add(-n)
	s.mu.Lock()
	close(s.room)
	s.room = make(chan struct{})
	s.mu.Unlock()
}
