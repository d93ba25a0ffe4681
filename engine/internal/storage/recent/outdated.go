package recent

import (
	"cmp"
	"errors"
	"slices"
	"time"
)

// ErrOutdated reports spans that stayed here for much longer than usual, because the process or the bucket was down.
// Other replicas may have put their copies into blocks that are no longer recent, so queries would count them twice.
// The error ends when every querier reads these spans from the bucket.
var ErrOutdated = errors.New("it holds spans from before a long outage that queriers do not read from the bucket yet")

// isOutdated reports whether spans that arrived at a time, in Unix ns, are outdated if they are uploaded at another.
func (s *Store) isOutdated(arrival int64, upload time.Time) bool {
	return s.cfg.Upload != nil && upload.Sub(time.Unix(0, arrival)) > s.cfg.MaxAge+max(s.cfg.KeepLocal/2, time.Minute)
}

// HasOutdated reports whether [ErrOutdated] applies to spans of a tenant.
func (s *Store) HasOutdated(tenantID string) bool {
	s.mu.Lock()
	t := s.tenants[tenantID]
	s.mu.Unlock()
	return t != nil && s.holdsOutdated(t, s.cfg.Now())
}

// HasAnyOutdated is [Store.HasOutdated] for all tenants.
func (s *Store) HasAnyOutdated() bool {
	now := s.cfg.Now()
	return slices.ContainsFunc(s.allTenants(), func(t *tenantState) bool { return s.holdsOutdated(t, now) })
}

func (s *Store) holdsOutdated(t *tenantState, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return (t.head.rows > 0 && s.isOutdated(t.head.oldest, now)) ||
		slices.ContainsFunc(t.cuts, func(c *cutHead) bool { return s.isOutdated(c.head.oldest, now) }) ||
		slices.ContainsFunc(t.blocks, func(b *localBlock) bool { return s.isCompared(b, now) && s.isOutdatedBlock(b, now) })
}

func (s *Store) isOutdatedBlock(b *localBlock, now time.Time) bool {
	return s.isOutdated(cmp.Or(b.meta.Received, b.meta.Created).UnixNano(), cmp.Or(b.uploaded, now))
}
