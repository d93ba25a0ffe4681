package querier

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// finish adds the results of the last round to g.
func (r *round) finish(g *merger, gaps []gap.Gap, excluded Excluded) {
	g.addAll(&r.merger)
	g.miss(gaps)
	needsAll := len(r.plan.groups) == 0 && !r.q.CountOnce() // only the disks can show that a replica is dispensable
	if r.refused != nil || len(r.verdict.needed) > 0 || needsAll {
		for _, key := range slices.SortedFunc(maps.Keys(r.excluded), ReplicaKey.compare) {
			g.fail(gap.Unreachable, "recent spans of "+key.ID, r.excluded[key].Err)
		}
	}
	if len(r.plan.Replicas) == 0 || len(gaps) > 0 {
		for _, x := range excluded { // the request fails if nothing else answers it, or if they were busy
			g.miss(nil, x.Err)
		}
	}
}

// round collects the responses of the replicas of one plan.
type round struct {
	merger
	querier    *Querier
	plan       Plan
	earlier    Excluded // by the rounds before
	excluded   Excluded
	otherView  bool                // a replica knows another ring
	mayAbandon bool                // end the round as soon as otherView is set, because another round will follow
	refused    error               // the request is wrong or over a limit
	watches    bool                // it need not wait for suspects
	suspects   map[ReplicaKey]bool // seem to hang, see [peer.OnSuspicion]
	spares     []int               // of the plan's replicas; excluded until they are called
	// endedByDecline says that the other calls were cancelled, so the round has no results.
	endedByDecline bool
}

func (q *Querier) round(
	ctx context.Context, plan Plan, earlier Excluded, watches bool, req *query.Request, mayAbandon bool,
) *round {
	r := &round{merger: merger{ctx: ctx, q: req}, querier: q, plan: plan, earlier: earlier, excluded: Excluded{}}
	r.watches = watches
	r.suspects = map[ReplicaKey]bool{}
	r.mayAbandon = mayAbandon
	ctx = peer.WithTicket(ctx, rand.Uint64())
	if !req.CountOnce() && len(req.OwnBlocks) == 0 {
		r.spares = plan.spares()
	}
	for _, i := range r.spares {
		r.excluded[plan.Replicas[i].key()] = Exclusion{Err: errSpare}
	}
	responses := r.queryAll(ctx, plan.Replicas, func(i int) bool { return !slices.Contains(r.spares, i) })
	if r.endedByDecline {
		return r
	}
	if req.CountOnce() {
		r.judgeCount(responses)
	}
	r.joinSplitTraces(ctx, r.splitByPath(ctx, plan.Replicas, responses), responses)
	if !req.CountOnce() {
		r.verdict = plan.judgeWithout(r.excluded)
	}
	for _, response := range responses {
		if response != nil {
			r.own = append(r.own, response.OwnBlocks...)
			response.OwnBlocks = nil
			r.add(response)
		}
	}
	return r
}

// queryAll queries the selected replicas at once. It excludes those that fail or cannot confirm, and returns nil for
// each that has no result.
func (r *round) queryAll(ctx context.Context, replicas []Replica, selected func(index int) bool) []*query.Response {
	responses := make([]*query.Response, len(replicas))
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	c := &calls{pending: map[int]ReplicaKey{}, cancels: map[int]context.CancelCauseFunc{}, cancelAll: cancel}
	c.ended = make(chan int)
	c.suspected = make(chan suspicion)
	c.start = func(i int) {
		to := replicas[i]
		to.MayDecline = to.MayDecline || (r.mayAbandon && !r.q.CountOnce())
		call, stop := context.WithCancelCause(ctx)
		c.pending[i] = to.key()
		c.cancels[i] = stop
		if r.watches {
			call = c.watch(call, i)
		}
		go func() {
			defer func() { c.ended <- i }()
			defer stop(nil)
			responses[i] = r.call(call, to, cancel)
		}()
	}
	for i := range replicas {
		if selected(i) {
			c.start(i)
		}
	}
	r.await(ctx, c)
	r.endedByDecline = r.endedByDecline || errors.Is(context.Cause(ctx), errDeclinedElsewhere)
	return responses
}

// call queries one replica, and excludes it if it fails or cannot confirm. The response is nil if it has no result. It
// ends the other calls with cancelAll if their results would be dropped.
func (r *round) call(ctx context.Context, to Replica, cancelAll context.CancelCauseFunc) *query.Response {
	response, err := r.querier.queryReplica(ctx, to, r.q)
	if err != nil {
		r.noteFailure(ctx, to, err, cancelAll)
		return nil
	}
	why, isUnconfirmed := response.Unconfirmed()
	if !isUnconfirmed {
		return response
	}
	x := Exclusion{Err: why}
	if to.MayDecline && len(response.Declined) > 0 {
		x.declined = newDecline(to.View, response.Declined)
	}
	r.exclude(to, x)
	if x.declined != nil {
		r.endAfterDecline(cancelAll)
	}
	if why.Code == gap.OtherView && r.mayAbandon {
		cancelAll(why)
	}
	if to.Confirm {
		return nil
	}
	return response
}

// noteFailure excludes a replica whose call has failed.
func (r *round) noteFailure(ctx context.Context, to Replica, err error, cancelAll context.CancelCauseFunc) {
	cause := context.Cause(ctx)
	if isRefusal(err) {
		cancelAll(err)
	}
	if !errors.Is(cause, errDeclinedElsewhere) {
		r.exclude(to, Exclusion{Err: cmp.Or(context.Cause(ctx), err), Failed: true})
	}
}

func (r *round) exclude(replica Replica, x Exclusion) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.excluded[replica.key()] = x
	if why, ok := errors.AsType[gap.Gap](x.Err); ok && why.Code == gap.OtherView {
		r.otherView = true
	}
	if isRefusal(x.Err) {
		r.refused = x.Err
	}
}

// isRefusal reports whether the error of a replica would be that of all others too. A busy replica is not refusing:
// another one may have memory.
func isRefusal(err error) bool { return final(err) && status.Code(peer.StatusOf(err)) != codes.Aborted }

// addAll adds what a complete merger has.
func (g *merger) addAll(other *merger) {
	if other.sum != nil {
		g.add(other.sum)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.gaps = append(g.gaps, other.gaps...)
	g.errs = append(g.errs, other.errs...)
	g.own = append(g.own, other.own...)
	g.late = query.MergeTimes(g.late, other.late)
	g.verdict.add(other.verdict)
}

// queryReplica queries one replica for its part of a request.
func (q *Querier) queryReplica(ctx context.Context, to Replica, req *query.Request) (*query.Response, error) {
	part := *req
	if req.CountOnce() {
		part = *req.WithTokens(to.Tokens, to.RecentBlockTokens)
		hosts := to.Split != nil && to.Split.Step == query.EvaluateHosted // its strays may continue in those blocks
		if !to.ReadsRecentBlocks && !hosts {
			part.RecentBlocks = nil
			part.BoundaryBlocks = nil
			part.Inputs = nil
		}
	}
	part.Confirm = to.Confirm
	part.View = to.View
	part.ViewTime = to.ViewTime
	part.Split = to.Split
	part.Placement = to.Placement
	part.MayDecline = to.MayDecline
	part.Disk = to.disk
	return q.replicas.Query(peer.To(ctx, to.ID), to.Addr, to.Role, &part)
}
