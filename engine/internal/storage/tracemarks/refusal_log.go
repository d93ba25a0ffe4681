package tracemarks

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// refusalWait is how long an export waits for the bucket. Writes must go on while the bucket is down.
	refusalWait = time.Second
	// refusalRetry separates the attempts to store the refusals that are left.
	refusalRetry = 5 * time.Second
	// maxRefusals bounds both the refusals that wait for the bucket and those that are remembered as stored.
	maxRefusals = 100_000
	// refusalFresh is the time after which a further refusal of the same trace renews its object.
	refusalFresh = 10 * time.Minute
)

type tenantTrace struct {
	tenant string
	id     trace.ID
}

// RefusalLog stores the refusals of a distributor. A trace over a limit is refused again with each export, so it
// remembers what it has stored. It is safe for concurrent use.
type RefusalLog struct {
	store *Store

	mu      sync.Mutex
	noted   map[tenantTrace]time.Time
	pending map[tenantTrace]bool // left to Run
}

// NewRefusalLog returns a log that writes to a store. Call Run.
func NewRefusalLog(s *Store) *RefusalLog {
	return &RefusalLog{store: s, noted: map[tenantTrace]time.Time{}, pending: map[tenantTrace]bool{}}
}

// Note stores refusals before it returns, so that a lookup after the export finds them. If the bucket is slow or down,
// it leaves them to [RefusalLog.Run].
func (l *RefusalLog) Note(ctx context.Context, tenantID string, ids []trace.ID) {
	ids, isBehind := l.claim(tenantID, ids)
	if len(ids) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), refusalWait)
	defer cancel()
	if !isBehind && l.store.Refuse(ctx, tenantID, ids) == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, id := range ids {
		if key := (tenantTrace{tenantID, id}); len(l.pending) < maxRefusals {
			l.pending[key] = true
		} else {
			delete(l.noted, key) // its next refusal tries again
		}
	}
}

// claim returns the traces that have not been noted lately, and whether earlier ones still wait for the bucket.
func (l *RefusalLog) claim(tenantID string, ids []trace.ID) (fresh []trace.ID, isBehind bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.noted) > maxRefusals {
		clear(l.noted)
	}
	now := time.Now()
	for _, id := range ids {
		if key := (tenantTrace{tenantID, id}); now.Sub(l.noted[key]) > refusalFresh {
			l.noted[key] = now
			fresh = append(fresh, id)
		}
	}
	return fresh, len(l.pending) > 0
}

// Run stores the refusals that Note has left, until ctx ends and once more after that.
func (l *RefusalLog) Run(ctx context.Context) error {
	for clock.Sleep(ctx, refusalRetry) == nil {
		l.storePending(ctx)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), refusalWait)
	defer cancel()
	l.storePending(ctx)
	return nil
}

func (l *RefusalLog) storePending(ctx context.Context) {
	byTenant := map[string][]trace.ID{}
	l.mu.Lock()
	for key := range l.pending {
		byTenant[key.tenant] = append(byTenant[key.tenant], key.id)
	}
	l.mu.Unlock()
	for _, tenantID := range slices.Sorted(maps.Keys(byTenant)) {
		if err := l.store.Refuse(ctx, tenantID, byTenant[tenantID]); err != nil {
			l.store.log.Warn("cannot record which traces have refused spans, retrying", "tenant", tenantID, "err", err)
			return
		}
		l.mu.Lock()
		for _, id := range byTenant[tenantID] {
			delete(l.pending, tenantTrace{tenantID, id})
		}
		l.mu.Unlock()
	}
}
