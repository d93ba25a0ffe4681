package querier

import (
	"context"
	"maps"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A replica that takes long may be stuck, or the query may be heavy. Leaving the replica out helps in the first case
// and only wastes its work in the second. So it is left out only if others have its spans, only if it takes much
// longer than those that have answered, and only once in a job.

var (
	errOverdue = status.Error(codes.Unavailable, "no result within querier.ask_timeout")
	errSuspect = status.Error(codes.Unavailable, "it has not responded to a probe")
	errTooLate = status.Error(codes.DeadlineExceeded, "no result within query_frontend.api_timeout")
)

// calls are the calls of a round to its replicas, by index.
type calls struct {
	pending          map[int]ReplicaKey
	cancels          map[int]context.CancelCauseFunc
	cancelAll        context.CancelCauseFunc
	ended, suspected chan int
}

// await returns when all calls have ended. It cancels those that are not worth waiting for.
func (r *round) await(ctx context.Context, c *calls) {
	began, timeout := time.Now(), r.querier.cfg.ReplicaTimeout
	limit, why := r.querier.cfg.longestCall(ctx)
	overdue, tooLate := time.NewTimer(timeout), time.NewTimer(limit)
	defer overdue.Stop()
	defer tooLate.Stop()
	for len(c.pending) > 0 {
		select {
		case i := <-c.ended:
			delete(c.pending, i)
			took := time.Since(began)
			overdue.Reset(max(timeout, 2*took) - took)
		case i := <-c.suspected:
			r.suspect(c, i)
		case <-overdue.C:
			if r.canSpare(c.pending) {
				c.cancelAll(errOverdue)
			}
		case <-tooLate.C:
			c.cancelAll(why)
		}
		if ctx.Err() == nil && r.waitsOnlyForSlow(c.pending) && r.canSpare(c.pending) {
			r.sparedSlow = true
			c.cancelAll(errSlow)
		}
	}
}

// suspect notes that the replica of a call seems to hang. A count gives the replica's tokens to their other owners.
func (r *round) suspect(c *calls, i int) {
	key, pending := c.pending[i]
	if !pending {
		return
	}
	r.suspects[key] = true
	if r.q.CountOnce() && !hasCause(r.earlier, errSuspect) && r.canSpare(map[int]ReplicaKey{i: key}) {
		c.cancels[i](errSuspect)
	}
}

// longestCall returns how long a replica may take if no other can replace it, and the error after that.
func (c *Config) longestCall(ctx context.Context) (limit time.Duration, why error) {
	deadline, ok := ctx.Deadline()
	limit = time.Until(deadline) / 10 * 9 // the rest is left to return a partial result
	switch {
	case !ok || limit <= c.ReplicaTimeout:
		return c.ReplicaTimeout, errOverdue
	case c.MaxWait > 0 && limit > c.MaxWait: // another replica may be asked afterwards
		return max(c.ReplicaTimeout, c.MaxWait), errOverdue
	}
	return limit, errTooLate
}

// canSpare reports whether other replicas have the spans of the pending ones, and none was left out as overdue before.
func (r *round) canSpare(pending map[int]ReplicaKey) bool {
	without := maps.Clone(r.earlier)
	r.mu.Lock()
	without.add(r.excluded)
	r.mu.Unlock()
	if hasCause(without, errOverdue) {
		return false
	}
	for _, key := range pending {
		without[key] = Exclusion{Err: errOverdue, Failed: true}
	}
	if r.q.CountOnce() {
		return len(r.querier.planner.Plan(r.q, without).Missing) <= len(r.plan.Missing)
	}
	return r.plan.Covered != nil && r.plan.Covered(without)
}
