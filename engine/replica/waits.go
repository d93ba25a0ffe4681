package replica

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/query"
)

// The spans of small tenants may wait for their block, see [recent.Config.MaxSmallAge]. Two things rely on early
// blocks, and each has a rule here:
//
//   - Confirmations assume that spans from before a change of the owners are in blocks after Config.BlocksAfter. So
//     spans wait only while the ring stays as it was when they arrived, and this replica would learn of a change.
//   - Only recent blocks are compared with the spans of replicas. So a replica with spans that have waited reports a
//     gap unless the request names older blocks too, which the query-frontend then does.

const (
	// maxSilence is the time without a comparison after which a replica counts as cut off. A single late reply is no
	// reason to write a block for every tenant.
	maxSilence = 30 * time.Second
	// oldReaderPause is for how long no spans wait after a request of an earlier release, whose results they would
	// make partial.
	oldReaderPause = 15 * time.Minute
)

// waitingStore is a [Store] in which spans may wait.
type waitingStore interface {
	Waited(tenantID string) (time.Time, bool)
	NoteWaited(tenantID string, at time.Time)
}

// followWaits ends the waits of the store whenever the first rule requires it.
func (r *Replica) followWaits(ctx context.Context) {
	tick := time.NewTicker(maxSilence / 6)
	defer tick.Stop()
	for {
		// Distributors use an old ring until its heartbeats expire.
		r.store.EndWaits(r.lastDisturbance().Add(max(r.cfg.Placement.Ring().Config().HeartbeatTimeout, maxSilence)))
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// lastDisturbance returns when the owners of spans last changed, or the present if this replica might not know.
func (r *Reconciler) lastDisturbance() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.cfg.Now()
	r.follow(r.cfg.Placement.Ring(), now)
	for _, i := range r.ring.Undrained().Instances() {
		if i.ID != r.cfg.ID && !r.links[i.ID].allowsWaits(now) {
			return now
		}
	}
	last := max(r.changed.UnixNano(), r.left.UnixNano())
	if r.cfg.ViewTime != nil {
		last = max(last, r.cfg.ViewTime()*int64(time.Second))
	}
	return time.Unix(0, min(last, now.UnixNano()))
}

func (l *link) allowsWaits(now time.Time) bool {
	return l != nil && l.knowsWaits.Load() && !l.disagree.Load() &&
		now.Sub(time.Unix(0, l.synced.Load())).Abs() < maxSilence
}

// waited returns the last extension of a tenant's spans in Unix ns, or 0.
func (r *Reconciler) waited(tenantID string) int64 {
	if s, ok := r.store.(waitingStore); ok {
		if at, ok := s.Waited(tenantID); ok {
			return at.UnixNano()
		}
	}
	return 0
}

// noteWaited takes over what waited has returned on another replica, because copies are as old as their originals.
func (r *Reconciler) noteWaited(l *link, tenantID string, at int64) {
	if s, ok := r.store.(waitingStore); ok && at != 0 {
		s.NoteWaited(tenantID, time.Unix(0, at-l.ahead))
	}
}

// WaitGaps returns a gap if a request may count spans of this replica again in a block, because they have waited.
func (r *Replica) WaitGaps(q *query.Request) []gap.Gap {
	if !q.CountOnce() || q.Waits == query.WaitsCovered {
		return nil
	}
	if q.Waits == query.WaitsUnknown {
		r.store.EndWaits(r.cfg.Now().Add(oldReaderPause))
	}
	if r.waited(q.Tenant) == 0 {
		return nil
	}
	return []gap.Gap{gap.New(gap.Waited,
		"recent spans of %s may count twice: upgrade the query-frontends and queriers to its release", r.cfg.ID)}
}
