package querier

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/query"
)

// viewWait bounds the time in which a query waits for this process and the replicas to know the same rings.
const viewWait = time.Second

// queryReplicas queries the replicas of a plan and adds their responses to g. A request that counts each span once is planned
// again without the replicas that failed or that could not confirm to have every span.
func (q *Querier) queryReplicas(ctx context.Context, plan Plan, g *merger) {
	excluded := Excluded{}
	for began := time.Now(); ; {
		r := q.round(ctx, plan, g.q)
		if r.otherView && time.Since(began) < viewWait { // gossip needs a moment to spread a change
			select {
			case <-ctx.Done():
			case <-time.After(viewWait / 10):
			}
			plan = q.planner.Plan(g.q, excluded)
			continue
		}
		if g.q.CountOnce() && excluded.add(r.excluded) && r.refused == nil && ctx.Err() == nil {
			plan = q.planner.Plan(g.q, excluded)
			continue
		}
		g.addAll(&r.merger)
		g.miss(gap.Match(plan.Missing, plan.Lacks))
		if len(plan.Replicas) == 0 {
			g.mu.Lock()
			for _, x := range excluded { // the request fails if nothing else answers it
				g.errs = append(g.errs, x.Err)
			}
			g.mu.Unlock()
		}
		if r.refused != nil || plan.Covered == nil || !plan.Covered(r.excluded) {
			for _, key := range slices.SortedFunc(maps.Keys(r.excluded), ReplicaKey.compare) {
				g.fail(gap.Unreachable, "recent spans of "+key.ID, r.excluded[key].Err)
			}
		}
		return
	}
}

// round collects the responses of the replicas of one plan.
type round struct {
	merger
	querier   *Querier
	excluded  Excluded
	otherView bool  // a replica knows another ring
	refused   error // the request is wrong or over a limit
}

func (q *Querier) round(ctx context.Context, plan Plan, req *query.Request) *round {
	r := &round{merger: merger{ctx: ctx, q: req}, querier: q, excluded: Excluded{}}
	responses := r.queryAll(ctx, plan.Replicas, func(int) bool { return true })
	r.joinSplitTraces(ctx, plan.Replicas, responses)
	for _, response := range responses {
		if response != nil {
			r.add(response)
		}
	}
	return r
}

// queryAll queries the selected replicas at once. It excludes those that fail or cannot confirm, and returns nil for
// each that has no result.
func (r *round) queryAll(ctx context.Context, replicas []Replica, selected func(index int) bool) []*query.Response {
	responses := make([]*query.Response, len(replicas))
	var wg sync.WaitGroup
	for i, to := range replicas {
		if !selected(i) {
			continue
		}
		wg.Go(func() {
			response, err := r.querier.queryReplica(ctx, to, r.q)
			if err != nil {
				r.exclude(to, Exclusion{Err: err, Failed: true})
				return
			}
			why, unconfirmed := response.Unconfirmed()
			if unconfirmed {
				r.exclude(to, Exclusion{Err: why})
			}
			if !unconfirmed || !to.Confirm { // otherwise it has no result
				responses[i] = response
			}
		})
	}
	wg.Wait()
	return responses
}

func (r *round) exclude(replica Replica, x Exclusion) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.excluded[replica.key()] = x
	if why, ok := errors.AsType[gap.Gap](x.Err); ok && why.Code == gap.OtherView {
		r.otherView = true
	}
	if final(x.Err) {
		r.refused = x.Err
	}
}

// addAll adds what a complete merger has.
func (g *merger) addAll(other *merger) {
	if other.sum != nil {
		g.add(other.sum)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.gaps, g.errs = append(g.gaps, other.gaps...), append(g.errs, other.errs...)
}

// queryReplica queries one replica for its part of a request.
func (q *Querier) queryReplica(ctx context.Context, to Replica, req *query.Request) (*query.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, q.cfg.ReplicaTimeout)
	defer cancel()
	part := *req
	if req.CountOnce() {
		part = *req.WithTokens(to.Tokens, to.RecentBlockTokens)
		hosts := to.Split != nil && to.Split.Step == query.EvaluateHosted // its strays may continue in those blocks
		if !to.ReadsRecentBlocks && !hosts {
			part.RecentBlocks, part.BoundaryBlocks = nil, nil
		}
	}
	part.Confirm, part.View, part.ViewTime, part.Split = to.Confirm, to.View, to.ViewTime, to.Split
	return q.replicas.Query(peer.To(ctx, to.ID), to.Addr, to.Role, &part)
}
