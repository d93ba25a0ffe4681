package replica

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Replicas of an earlier release let the spans of small tenants wait for their block, see [query.Waits]. Three rules
// keep counts exact while such spans are left:
//
//   - A digest never sets KnowsWaits. The earlier release then ends its waits, and begins no new ones.
//   - A copy of spans that have waited is noted as such, because it is as old as its original.
//   - Only recent blocks are compared with the spans of replicas. So a replica with spans that have waited reports a
//     gap unless the request names older blocks too, which the query-frontend then does.

// waitingStore is a [Store] that may hold spans which have waited.
type waitingStore interface {
	Waited(tenantID string) (time.Time, bool)
	NoteWaited(tenantID string, at time.Time)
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
func (r *Reconciler) noteWaited(tenantID string, at peerTime, ahead time.Duration) {
	if s, ok := r.store.(waitingStore); ok && at != 0 {
		s.NoteWaited(tenantID, at.here(ahead))
	}
}

// WaitGaps returns a gap if a request may count spans of this replica again in a block, because they have waited.
func (r *Replica) WaitGaps(q *query.Request) []gap.Gap {
	if !q.CountOnce() || q.Waits == query.WaitsCovered || r.waited(q.Tenant) == 0 {
		return nil
	}
	return []gap.Gap{gap.New(gap.Waited,
		"recent spans of %s may count twice: upgrade the query-frontends and queriers to its release", r.cfg.ID)}
}
