package replica

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/trace"
)

// This file has the part of a member in a survey. A member keeps one promise: each span that it holds, and that another
// replica owns by the member's present placement, is either in a cell's sum for that replica, or was here already when
// the replica became its owner. The second case is reported as a move.

// balanceMargin extends the balances to periods before the requested time. A cell of such a period may have changed
// just after that time on one replica and just before it on another. Both must report it, or it would seem to differ.
const balanceMargin = time.Second

// Sums returns the part of this replica in a survey.
func (r *Reconciler) Sums(ctx context.Context, req *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	// One call at a time, because the first one after a change of the placement finds the moves for all later ones.
	select {
	case r.summing <- struct{}{}:
		defer func() { <-r.summing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	now := r.lock()
	out, placed := r.core.introduce(now), r.core.placed
	r.mu.Unlock()
	out.Member.Started, out.Member.Complete = r.digests.started, r.store.CompleteSince().UnixNano()
	if former := r.digests.sum(&placed, req, out); len(former) > 0 {
		ids, err := r.newOwners(context.WithoutCancel(ctx), &placed, former)
		r.digests.noteMoves(ids, out.GetNow(), err == nil)
	}
	r.digests.reportMoves(req.GetSince(), out)
	if s, ok := r.store.(blockStore); ok && req.GetTenant() != "" && len(req.GetPeriods()) == 0 {
		stored := r.digests.storedSince(req.GetTenant(), req.GetSince())
		out.Blocks = s.ComparedBlocks(req.GetTenant(), stored, time.Unix(0, out.GetNow()))
	}
	return out, nil
}

// introduce begins the response to a survey with what the core knows.
func (c *core) introduce(now time.Time) *peerpb.SumsResponse {
	return &peerpb.SumsResponse{MisplacedAge: ageOf(c.misplaced, now), Member: &peerpb.Member{
		Id: c.id, Owners: c.hash, Shards: c.placed.Shards, Placement: c.placed.spread().message(),
		Thin: c.thin.copies > 0,
	}}
}

// newOwners returns the replicas that own a trace of the store now, and did not own it in one of the former placements.
func (r *Reconciler) newOwners(ctx context.Context, placed *snapshot, former []snapshot) (map[string]bool, error) {
	found := map[string]bool{}
	for _, tenantID := range r.store.Tenants() {
		current, earlier := placed.of(tenantID), make([]*ring.Ring, len(former))
		for n := range former {
			earlier[n] = former[n].uncached(tenantID)
		}
		var owners, before []uint32
		visit := func(id trace.ID) bool {
			token := trace.Token(tenantID, id)
			owners = current.OwnerIndexes(token, ring.Write, owners)
			for _, e := range earlier {
				before = e.OwnerIndexes(token, ring.Write, before)
				for _, o := range owners {
					owner := current.Instances()[o].ID
					if !slices.ContainsFunc(before, func(b uint32) bool { return e.Instances()[b].ID == owner }) {
						found[owner] = true
					}
				}
			}
			return false // the keys of its spans are not needed
		}
		if _, err := r.store.SpanKeys(ctx, tenantID, time.Unix(0, 0), visit, 0, 1); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// noteMoves records the result of newOwners. If the result is not known, any replica may be a new owner.
func (d *digests) noteMoves(ids map[string]bool, at int64, known bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for id := range ids {
		d.moves[id] = at
	}
	if !known {
		d.movesFrom = max(d.movesFrom, at)
	}
}

// reportMoves adds the moves since a time to a response, and sets the time from which the response is complete.
func (d *digests) reportMoves(since int64, out *peerpb.SumsResponse) {
	d.mu.Lock()
	defer d.mu.Unlock()
	out.From = max(d.movesFrom, out.GetNow()-int64(retention))
	maps.DeleteFunc(d.moves, func(_ string, at int64) bool { return at < out.GetFrom() })
	out.Moves = maps.Clone(d.moves)
	maps.DeleteFunc(out.GetMoves(), func(_ string, at int64) bool { return at < since })
}

// sum adds the requested sums to a response. It returns the placements whose moves the caller must find.
func (d *digests) sum(placed *snapshot, req *peerpb.SumsRequest, out *peerpb.SumsResponse) (former []snapshot) {
	d.mu.Lock()
	defer d.mu.Unlock()
	out.Now = d.clock.now()
	d.follow(placed, out.GetNow())
	former, d.former = d.former, nil
	var tenants []*tenantDigest
	if req.GetTenant() == "" {
		tenants = slices.Collect(maps.Values(d.tenants))
	} else if t := d.tenants[req.GetTenant()]; t != nil {
		tenants = append(tenants, t)
	}
	if len(req.GetPeriods()) == 0 {
		out.Periods = d.balances(tenants, req.GetSince())
	} else {
		out.Pairs = d.pairs(tenants, req.GetPeriods())
	}
	return former
}

// balances combines the fingerprints of each period. A tenant's cell is left out if it is old and has not changed,
// even if another cell of its period is reported. That can only make the period seem to differ.
func (d *digests) balances(tenants []*tenantDigest, since int64) (out []*peerpb.PeriodSum) {
	oldest, byPeriod := (since-int64(balanceMargin))/int64(period), map[int64]*peerpb.PeriodSum{}
	for _, t := range tenants {
		for _, c := range t.cells {
			if c.period < oldest && c.changed < since {
				continue
			}
			p := byPeriod[c.period]
			if p == nil {
				p = &peerpb.PeriodSum{Period: c.period}
				byPeriod[c.period], out = p, append(out, p)
			}
			for _, s := range c.sums {
				p.Balance ^= d.fingerprint(t, c, s)
			}
			if c.changed >= since {
				p.First = min(c.first, cmp.Or(p.GetFirst(), c.first))
			}
		}
	}
	return out
}

// pairs combines the fingerprints of some periods for each other replica.
func (d *digests) pairs(tenants []*tenantDigest, periods []int64) (out []*peerpb.PairSum) {
	byReplica := make([]*peerpb.PairSum, len(d.replicas))
	for _, t := range tenants {
		for _, c := range t.cells {
			if _, wanted := slices.BinarySearch(periods, c.period); !wanted {
				continue
			}
			for _, s := range c.sums {
				p := byReplica[s.replica]
				if p == nil {
					p = &peerpb.PairSum{Replica: d.replicas[s.replica].id}
					byReplica[s.replica], out = p, append(out, p)
				}
				p.Sum ^= d.fingerprint(t, c, s)
				p.Changed = max(p.GetChanged(), c.changed)
			}
		}
	}
	return out
}

// fingerprint returns a number that the other replica of a pair computes too, if it has the same spans in this cell.
// No other pair, tenant or period has the same number, so nothing else can cancel it out.
func (d *digests) fingerprint(t *tenantDigest, c *cell, s replicaSum) uint64 {
	return hashOf(d.replicas[s.replica].pairSeed, t.seed, uint64(c.period), s.ids, s.contents)
}
