package querier

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A replica that takes long may be stuck, or the query may be heavy. Leaving the replica out helps in the first case
// and only wastes its work in the second. So it is left out only if others have its spans, only if it takes much
// longer than those that have answered, and only once in a job.

var (
	errOverdue = status.Error(codes.Unavailable, "no result within querier.ask_timeout")
	errTooLate = status.Error(codes.DeadlineExceeded, "no result within query_frontend.api_timeout")
)

// await receives the index of each pending replica from ended. It cancels the calls that are not worth waiting for.
func (r *round) await(
	ctx context.Context, pending map[int]ReplicaKey, ended <-chan int, cancel context.CancelCauseFunc,
) {
	began, timeout := time.Now(), r.querier.cfg.ReplicaTimeout
	limit, why := r.querier.cfg.longestCall(ctx)
	overdue, tooLate := time.NewTimer(timeout), time.NewTimer(limit)
	defer overdue.Stop()
	defer tooLate.Stop()
	for len(pending) > 0 {
		select {
		case i := <-ended:
			delete(pending, i)
			took := time.Since(began)
			overdue.Reset(max(timeout, 2*took) - took)
			if ctx.Err() == nil && r.waitsOnlyForSlow(pending) && r.canSpare(pending) {
				r.sparedSlow = true
				cancel(errSlow)
			}
		case <-overdue.C:
			if r.canSpare(pending) {
				cancel(errOverdue)
			}
		case <-tooLate.C:
			cancel(why)
		}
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
	wasOverdue := func(x Exclusion) bool { return errors.Is(x.Err, errOverdue) }
	if slices.ContainsFunc(slices.Collect(maps.Values(without)), wasOverdue) {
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
