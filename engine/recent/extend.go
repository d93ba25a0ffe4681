package recent

import "time"

// A block is four objects, however few spans it has. With many tenants, a small head is therefore not cut at
// Config.MaxAge but extended by that time, up to Config.MaxSmallAge.
const (
	// manyTenants is the number above which the objects matter more than how soon spans are in the bucket.
	manyTenants = 100
	// smallHead bounds the bytes of a head that is extended, and so the memory of a thousand of them.
	smallHead = 256 << 10
)

// mayExtend reports whether the store as a whole gains by extending heads. On a full disk, blocks free the log.
func (s *Store) mayExtend(tenants int) bool {
	return s.cfg.MaxSmallAge > s.cfg.MaxAge && tenants > manyTenants && !s.walFailing.Load()
}

// EndWaits makes the heads with spans that arrive until a time end at Config.MaxAge. Those that wait already are cut
// within that age too.
func (s *Store) EndWaits(until time.Time) {
	for old := s.waitsFrom.Load(); old < until.UnixNano(); old = s.waitsFrom.Load() {
		s.waitsFrom.CompareAndSwap(old, until.UnixNano())
	}
}

// endWaitOfCopies keeps spans that have waited on another replica from waiting again.
func (s *Store) endWaitOfCopies(tenantID string) {
	if _, waited := s.Waited(tenantID); !waited {
		return
	}
	if t, err := s.tenant(tenantID); err == nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.head.restored = t.head.rows > 0
	}
}

// extend makes an old head count as new, if it is small and has time left. Its spans then seem to have arrived just
// now, as after a replay, so they are not [ErrOutdated]. The caller holds the lock of the tenant.
func (s *Store) extend(t *tenantState, now time.Time) bool {
	h := t.head
	overdue := time.Duration(now.UnixNano()-h.oldest) > s.cfg.MaxAge+s.cfg.MaxAge/10 // as after a suspension
	hasTime := h.extended+2*s.cfg.MaxAge <= s.cfg.MaxSmallAge && h.oldest > s.waitsFrom.Load()
	if h.bytes > smallHead || h.restored || overdue || !hasTime {
		return false
	}
	s.NoteWaited(t.id, now)
	h.extended += s.cfg.MaxAge
	h.oldest, h.newest = now.UnixNano(), now.UnixNano()
	return true
}
