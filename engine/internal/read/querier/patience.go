package querier

import (
	"context"
	"maps"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
)

// A replica that takes long may be stuck, or the query may be heavy. Leaving the replica out helps in the first case
// and only wastes its work in the second. So it is left out only if others have its spans, only if it takes much
// longer than those that have answered, and only once in a job.

// spareAfter replaces querier.ask_timeout for a search or lookup, once a replica has responded.
const spareAfter = 100 * time.Millisecond

var (
	errOverdue = status.Error(codes.Unavailable, "no result within querier.ask_timeout")
	errSlow    = status.Error(codes.Unavailable, "it has been much slower than the other replicas")
	errSuspect = status.Error(codes.Unavailable, "it has not responded to a probe")
	errTooLate = status.Error(codes.DeadlineExceeded, "no result within query_frontend.api_timeout")
)

// calls are the calls of a round to its replicas, by index.
type calls struct {
	pending   map[int]ReplicaKey
	cancels   map[int]context.CancelCauseFunc
	cancelAll context.CancelCauseFunc
	ended     chan int
	suspected chan suspicion
	replaced  bool // see [round.replaceSuspects]
	start     func(index int)
}

// suspicion reports whether the replica of a call seems to hang now.
type suspicion struct {
	call    int
	suspect bool
}

// watch returns the context for a call whose suspicions the round wants to know.
func (c *calls) watch(ctx context.Context, call int) context.Context {
	return peer.OnSuspicion(ctx, func(suspect bool) {
		select {
		case c.suspected <- suspicion{call, suspect}:
		case <-ctx.Done():
		}
	})
}

// await returns when all calls have ended. It cancels those that are not worth waiting for.
func (r *round) await(ctx context.Context, c *calls) {
	began := time.Now()
	timeout := r.querier.cfg.ReplicaTimeout
	lags := errOverdue
	limit, why := r.querier.cfg.longestCall(ctx)
	overdue := time.NewTimer(timeout)
	tooLate := time.NewTimer(limit)
	defer overdue.Stop()
	defer tooLate.Stop()
	if !r.q.CountOnce() {
		timeout = min(timeout, spareAfter)
		lags = errSlow
	}
	hurries := false       // a search ends with the first replicas that are enough
	var took time.Duration // the last call that has ended, of a replica that is no suspect
	replace := time.NewTimer(limit)
	defer replace.Stop()
	for len(c.pending) > 0 {
		replace.Stop()
		if r.waitsOnlyForSuspects(c) {
			replace.Reset(suspectsGrace(took) - time.Since(began))
		}
		select {
		case i := <-c.ended:
			ended := time.Since(began)
			if !r.suspects[c.pending[i]] {
				took = ended
			}
			delete(c.pending, i)
			overdue.Reset(max(timeout, 2*ended) - ended)
			if hurries {
				overdue.Reset(0)
			}
			if ctx.Err() == nil && r.hasFailures() {
				r.callSpares(c)
			}
		case s := <-c.suspected:
			if key, pending := c.pending[s.call]; pending {
				r.suspects[key] = s.suspect
			}
			if s.suspect && !r.q.CountOnce() { // a replica that hangs would cost spareAfter in every round
				hurries = true
				overdue.Reset(0)
			}
		case <-replace.C:
			r.replaceSuspects(c)
		case <-overdue.C:
			if r.callSpares(c) {
				hurries = true
			} else if r.canSpare(c.pending) {
				c.cancelAll(lags)
			}
		case <-tooLate.C:
			c.cancelAll(why)
		}
	}
}

// waitsOnlyForSuspects reports whether all pending replicas of a count seem to hang, and have not been dealt with.
func (r *round) waitsOnlyForSuspects(c *calls) bool {
	for _, key := range c.pending {
		if !r.suspects[key] {
			return false
		}
	}
	return r.q.CountOnce() && !c.replaced && !hasCause(r.earlier, errSuspect)
}

// suspectsGrace returns how long a count waits for its suspects in all, given the time that the other replicas took.
//
// On busy machines, a replica can be late with a probe without hanging. Its stand-ins have empty caches, so asking them
// would add to the load, and make more replicas suspect. Slow responses of the others are the sign of that case.
func suspectsGrace(others time.Duration) time.Duration {
	const quick = 400 * time.Millisecond // covers a confirmation that has waited for the suspect too
	const factor = 4
	return others + factor*max(others-quick, 0)
}

// replaceSuspects gives the tokens of the pending replicas to their other owners, as far as there are any.
func (r *round) replaceSuspects(c *calls) {
	c.replaced = true
	for i, key := range c.pending {
		if r.canSpare(map[int]ReplicaKey{i: key}) {
			c.cancels[i](errSuspect)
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
	if hasCause(without, errOverdue) {
		return false
	}
	for _, key := range pending {
		without[key] = Exclusion{Err: errOverdue, Failed: true}
	}
	if r.q.CountOnce() {
		return len(r.querier.planner.Plan(r.q, without).Missing) <= len(r.plan.Missing)
	}
	return len(r.plan.groups) > 0 && len(r.plan.judgeWithout(without).needed) == 0
}
