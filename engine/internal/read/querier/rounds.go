package querier

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// A job queries the replicas in rounds. Nearly always one round is enough. This file decides when another one follows.
// The results of a round are used only if it is the last one, so a repetition never counts a span twice.

// nextStep names the action of a job after a round.
type nextStep int

const (
	// finish returns what the round has found, with its gaps.
	finish nextStep = iota
	// tryOtherOwners plans a count again at once. An ingester has failed, say, so its tokens go to their other owners.
	tryOtherOwners
	// waitForRing repeats the round after a pause, because a replica knows another ring. That happens for a moment after
	// an ingester has joined or left, until gossip has reached both processes.
	waitForRing
	// waitForReplicas gives the excluded replicas another chance after a pause, because no plan is complete without them.
	// One is restarting, say, or all owners of some tokens are new and still copy their spans.
	waitForReplicas
)

// assessment has what that decision needs to know of a round.
type assessment struct {
	isFinal bool // the request is wrong or over a limit, or its caller has gone
	// ringDiffers says that a replica knows another ring, and that the job has time to wait for the change.
	ringDiffers bool
	// hasOtherPlan says that a count has learned something about its replicas with which a new plan may do better.
	hasOtherPlan bool
	// gapsMayClose says that the result has gaps which replicas are about to close, and that the job has time for that.
	gapsMayClose bool
}

// next puts another ring before another plan, because a plan for the wrong ring would exclude healthy replicas. It puts
// another plan before waiting, because a query must not wait for a repair if other replicas can answer.
func (a assessment) next() nextStep {
	switch {
	case a.isFinal:
		return finish
	case a.ringDiffers:
		return waitForRing
	case a.hasOtherPlan:
		return tryOtherOwners
	case a.gapsMayClose:
		return waitForReplicas
	}
	return finish
}

// maxChangeWait bounds the time in which a query waits for a change of the rings to reach this process and the
// replicas. A routine restart then delays a few queries instead of refusing them.
const maxChangeWait = 5 * time.Second

// copyWait bounds the time in which a query waits for replicas that are copying spans, if no other has them all. That
// happens when all owners of some tokens are new.
const copyWait = 30 * time.Second

// changePauses separate the attempts within maxChangeWait.
var changePauses = backoff.Policy{First: 100 * time.Millisecond, Max: 800 * time.Millisecond}

func (c *Config) changeWait() time.Duration {
	return min(maxChangeWait, cmp.Or(c.MaxWait, maxChangeWait))
}

// queryReplicas queries the replicas of a plan and adds their responses to g. It returns the plan of the responses, or
// nil if the first round has sufficed.
func (q *Querier) queryReplicas(ctx context.Context, plan Plan, g *merger) (last *Plan) {
	began := time.Now()
	excluded := Excluded{}
	doubt := plan.doubt
	watches := true
	for pauses := 0; ; last = &plan {
		mayAbandon := time.Since(began) < q.cfg.changeWait()/2
		r := q.round(ctx, plan, excluded, watches, g.q, mayAbandon)
		q.declines.note(g.q.Tenant, r.excluded, time.Now())
		gaps := slices.Concat(plan.Missing, r.verdict.gaps())
		if len(gaps) == 0 && doubt != nil {
			gaps = []gap.Gap{gap.FromError(gap.Unlisted, "", doubt)}
		}
		waited := time.Since(began)

		switch r.assess(ctx, gaps, excluded, waited).next() {
		case finish:
			r.finish(g, gaps, excluded)
			return last
		case tryOtherOwners:
			plan = q.plan(g.q, excluded)
			watches = r.watches
			continue
		case waitForReplicas:
			excluded = Excluded{}
		case waitForRing:
		}
		// Each round evaluates the query again, which takes time from the copying. The next one notices the end of ctx.
		_ = clock.Sleep(ctx, max(changePauses.Delay(pauses), waited/6))
		pauses++
		plan = q.askAndPlan(ctx, g.q, excluded)
		doubt = plan.doubt
	}
}

// assess describes a round that has ended after the job has run for some time. It adds to excluded what a count has
// learned about its replicas, unless they have judged by another ring.
func (r *round) assess(ctx context.Context, gaps []gap.Gap, excluded Excluded, waited time.Duration) (a assessment) {
	cfg := &r.querier.cfg
	mayWait := waited < cfg.changeWait()
	a.isFinal = r.refused != nil || ctx.Err() != nil
	if r.otherView { // an abandoned round has no results, so another one must follow
		a.ringDiffers = r.mayAbandon || (mayWait && !r.endedByDecline)
	}
	if a.isFinal || a.ringDiffers {
		return a
	}
	a.hasOtherPlan = r.q.CountOnce() && r.updateExclusions(excluded, len(gaps) > 0)
	awaitsRestart := mayWait && r.plan.IsChanging && len(gaps) > 0
	hasTimeForCopies := waited < cmp.Or(cfg.MaxWait, copyWait)
	awaitsCopies := hasTimeForCopies && onlyUnconfirmed(gaps) && mayAwaitCopies(ctx, excluded, waited)
	a.gapsMayClose = awaitsRestart || awaitsCopies
	return a
}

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

// updateExclusions applies what a round of a count has shown, and reports whether another plan may do better. If the
// result has gaps without the suspects, the count waits for them after all.
func (r *round) updateExclusions(excluded Excluded, hasGaps bool) bool {
	missesSuspects := r.watches && hasGaps && hasCause(excluded, errSuspect)
	if r.endedByDecline || !missesSuspects {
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
