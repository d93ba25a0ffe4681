package querier

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// maxChangeWait bounds the time in which a query waits for a change of the rings to reach this process and the
// replicas. A routine restart then delays a few queries instead of refusing them.
const maxChangeWait = 5 * time.Second

// copyWait bounds the time in which a query waits for replicas that are copying spans, if no other has them all. That
// happens when all owners of some tokens are new.
const copyWait = 30 * time.Second

// mayAwaitCopies reports whether a query has time left to wait for excluded replicas that are copying spans. It keeps
// as much time as it has used, so that it can still return a partial result.
func mayAwaitCopies(ctx context.Context, excluded Excluded, waited time.Duration) bool {
	if deadline, ok := ctx.Deadline(); waited >= copyWait || (ok && time.Until(deadline) < waited) {
		return false
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(excluded)), func(x Exclusion) bool {
		why, ok := errors.AsType[gap.Gap](x.Err)
		return ok && why.Code == gap.Copying
	})
}

// changePauses separate the attempts within maxChangeWait.
var changePauses = backoff.Policy{First: 100 * time.Millisecond, Max: 800 * time.Millisecond}

// queryReplicas queries the replicas of a plan and adds their responses to g. It returns the plan of the responses, or
// nil if the first round has sufficed.
//
// Only two things lead to another round. A replica fails or refuses its tokens, and their other owners take them at
// once. Or no plan can succeed while the ring changes, and the request waits for that change.
func (q *Querier) queryReplicas(ctx context.Context, plan Plan, g *merger) (last *Plan) {
	excluded, pauses, began := Excluded{}, 0, time.Now()
	watches, doubt := true, plan.doubt
	changeWait := min(maxChangeWait, cmp.Or(q.cfg.MaxWait, maxChangeWait))
	for ; ; last = &plan {
		mayAbandon := time.Since(began) < changeWait/2
		r := q.round(ctx, plan, excluded, watches, g.q, mayAbandon)
		q.declines.note(g.q.Tenant, r.excluded, time.Now())
		gaps := slices.Concat(plan.Missing, r.verdict.gaps())
		if len(gaps) == 0 && doubt != nil {
			gaps = []gap.Gap{gap.FromError(gap.Unlisted, "", doubt)}
		}
		goesOn, waited := r.refused == nil && ctx.Err() == nil, time.Since(began)
		awaitsView := r.otherView && (mayAbandon || (waited < changeWait && !r.endedByDecline))
		if goesOn && !awaitsView && g.q.CountOnce() && r.updateExclusions(excluded, len(gaps) > 0) {
			plan, watches = q.plan(g.q, excluded), r.watches
			continue
		}
		awaitsReplicas := (waited < changeWait && plan.Settling && len(gaps) > 0) ||
			(waited < cmp.Or(q.cfg.MaxWait, copyWait) && onlyUnconfirmed(gaps) && mayAwaitCopies(ctx, excluded, waited))
		if !goesOn || (!awaitsView && !awaitsReplicas) {
			r.finish(g, gaps, excluded)
			return last
		}
		if !awaitsView {
			excluded = Excluded{}
		}
		// Each round evaluates the query again, which takes time from the copying. The next one notices the end of ctx.
		_ = clock.Sleep(ctx, max(changePauses.Delay(pauses), waited/6))
		pauses++
		plan = q.askAndPlan(ctx, g.q, excluded)
		doubt = plan.doubt
	}
}

// updateExclusions applies what a round of a count has shown, and reports whether another plan may do better. If the
// result has gaps without the suspects, the count waits for them after all.
func (r *round) updateExclusions(excluded Excluded, hasGaps bool) bool {
	if r.endedByDecline || !r.watches || !hasGaps || !hasCause(excluded, errSuspect) {
		return excluded.add(r.excluded) || r.endedByDecline
	}
	r.watches = false
	maps.DeleteFunc(excluded, func(_ ReplicaKey, x Exclusion) bool { return errors.Is(x.Err, errSuspect) })
	return true
}

// hasCause reports whether a replica was excluded with an error.
func hasCause(excluded Excluded, cause error) bool {
	isCause := func(x Exclusion) bool { return errors.Is(x.Err, cause) }
	return slices.ContainsFunc(slices.Collect(maps.Values(excluded)), isCause)
}

// onlyUnconfirmed reports whether there are gaps, and each would close if replicas that respond had all spans.
func onlyUnconfirmed(gaps []gap.Gap) bool {
	return len(gaps) > 0 && !slices.ContainsFunc(gaps, func(g gap.Gap) bool { return g.Code != gap.Unconfirmed })
}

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
	r.watches, r.suspects, r.mayAbandon = watches, map[ReplicaKey]bool{}, mayAbandon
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
			r.own, response.OwnBlocks = append(r.own, response.OwnBlocks...), nil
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
	c.ended, c.suspected = make(chan int), make(chan suspicion)
	began, timings := time.Now(), make([]timing, len(replicas))
	c.start = func(i int) {
		to := replicas[i]
		to.MayDecline = to.MayDecline || (r.mayAbandon && !r.q.CountOnce())
		call, stop := context.WithCancelCause(ctx)
		c.pending[i], c.cancels[i] = to.key(), stop
		if r.watches {
			call = c.watch(call, i)
		}
		go func(ctx context.Context) {
			defer func() { c.ended <- i }()
			defer stop(nil)
			response, err := r.querier.queryReplica(ctx, to, r.q)
			cause := context.Cause(ctx)
			overdue := err != nil && (errors.Is(cause, errOverdue) || errors.Is(cause, errSuspect))
			if err == nil || overdue { // other failures say nothing about its speed
				timings[i] = timing{to.key(), time.Since(began), err == nil && response.Holds, overdue}
			}
			if isRefusal(err) {
				cancel(err) // the results of the others would be dropped
			}
			if err != nil && errors.Is(cause, errDeclinedElsewhere) {
				return
			}
			if err != nil {
				r.exclude(to, Exclusion{Err: cmp.Or(context.Cause(ctx), err), Failed: true})
				return
			}
			why, unconfirmed := response.Unconfirmed()
			if x := (Exclusion{Err: why}); unconfirmed {
				if to.MayDecline && len(response.Declined) > 0 {
					x.declined = newDecline(to.View, response.Declined)
				}
				r.exclude(to, x)
				if x.declined != nil {
					r.endAfterDecline(cancel)
				}
			}
			if unconfirmed && why.Code == gap.OtherView && r.mayAbandon {
				cancel(why)
			}
			if !unconfirmed || !to.Confirm { // otherwise it has no result
				responses[i] = response
			}
		}(call)
	}
	for i := range replicas {
		if selected(i) {
			c.start(i)
		}
	}
	r.await(ctx, c)
	r.endedByDecline = r.endedByDecline || errors.Is(context.Cause(ctx), errDeclinedElsewhere)
	r.querier.laggards.note(slices.DeleteFunc(timings, func(t timing) bool { return t == timing{} }), time.Now())
	return responses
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
	g.gaps, g.errs = append(g.gaps, other.gaps...), append(g.errs, other.errs...)
	g.own, g.late = append(g.own, other.own...), query.MergeTimes(g.late, other.late)
	g.verdict.add(other.verdict)
}

// queryReplica queries one replica for its part of a request.
func (q *Querier) queryReplica(ctx context.Context, to Replica, req *query.Request) (*query.Response, error) {
	part := *req
	if req.CountOnce() {
		part = *req.WithTokens(to.Tokens, to.RecentBlockTokens)
		hosts := to.Split != nil && to.Split.Step == query.EvaluateHosted // its strays may continue in those blocks
		if !to.ReadsRecentBlocks && !hosts {
			part.RecentBlocks, part.BoundaryBlocks, part.Inputs = nil, nil, nil
		}
	}
	part.Confirm, part.View, part.ViewTime, part.Split = to.Confirm, to.View, to.ViewTime, to.Split
	part.Placement, part.MayDecline, part.Disk = to.Placement, to.MayDecline, to.disk
	return q.replicas.Query(peer.To(ctx, to.ID), to.Addr, to.Role, &part)
}
