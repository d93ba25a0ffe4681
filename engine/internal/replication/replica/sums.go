package replica

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// This file has the part of a member in a survey. A member keeps one promise: each span that it holds, and that another
// replica owns by the member's present placement, is either in a cell's sum for that replica, or was here already when
// the replica became its owner. The second case is reported as a move.

// balanceMargin extends the balances to periods before the requested time. A cell of such a period may have changed
// just after that time on one replica and just before it on another. Both must report it, or it would seem to differ.
const balanceMargin = time.Second

// scanWait is how long a survey waits for a member that looks for its moves. It is less than slowFrom.
const scanWait = 50 * time.Millisecond

// Sums returns the part of this replica in a survey.
//
// After a change of the placement, the replica must read its trace IDs to find the moves. That may take longer than a
// survey can wait, so it runs on its own. Until it has ended, the responses are complete from no time on.
func (r *Reconciler) Sums(ctx context.Context, req *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	var impatient <-chan time.Time
	for {
		out, scan := r.sums(ctx, req)
		if scan == nil {
			return out, nil
		}
		if impatient == nil {
			impatient = time.After(scanWait)
		}
		select {
		case <-scan:
		case <-impatient:
			out.From = out.GetNow() + 1
			return out, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// sums returns a response, and a channel if the response lacks moves until that channel is closed.
func (r *Reconciler) sums(ctx context.Context, req *peerpb.SumsRequest) (_ *peerpb.SumsResponse, scan <-chan struct{}) {
	r.lock()
	out := r.core.introduce()
	placed := r.core.placed
	r.mu.Unlock()
	out.Member.Started = r.digests.started
	out.Member.Complete = r.store.CompleteSince().UnixNano()
	out.Member.Disk = r.disk.Load()
	former, scan := r.digests.sum(&placed, req, out)
	if at := out.GetNow(); len(former) > 0 {
		go func() {
			ctx, cancel := r.detach(ctx, retention)
			defer cancel()
			ids, err := r.newOwners(ctx, &placed, former)
			r.digests.noteMoves(ids, at, err == nil)
		}()
	}
	if scan != nil {
		return out, scan
	}
	r.digests.reportMoves(req.GetSince(), out)
	if req.GetTenant() != "" && len(req.GetPeriods()) == 0 {
		stored := r.digests.storedSince(req.GetTenant(), req.GetSince())
		out.Blocks = r.store.ComparedBlocks(req.GetTenant(), stored, time.Unix(0, out.GetNow()))
	}
	return out, nil
}

// introduce begins the response to a survey with what the core knows.
func (c *core) introduce() *peerpb.SumsResponse {
	return &peerpb.SumsResponse{Member: &peerpb.Member{
		Id: c.id, Owners: c.share.owners, Shards: c.placed.Shards, Placement: c.placed.spread().message(),
	}}
}

// newOwners returns the replicas that own a trace of the store now, and did not own it in one of the former placements.
func (r *Reconciler) newOwners(ctx context.Context, placed *snapshot, former []snapshot) (map[string]bool, error) {
	found := map[string]bool{}
	for _, tenantID := range r.store.Tenants() {
		current := placed.of(tenantID)
		earlier := make([]*ring.Ring, len(former))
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
	close(d.scan)
	d.scan = nil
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

// sum adds the requested sums to a response. It returns the placements whose moves the caller must find and
// note, and the value of scan.
func (d *digests) sum(
	placed *snapshot, req *peerpb.SumsRequest, out *peerpb.SumsResponse,
) (former []snapshot, scan <-chan struct{}) {
	d.mu.Lock()
	defer d.mu.Unlock()
	out.Now = d.clock.now()
	d.follow(placed, out.GetNow())
	if d.scan == nil && len(d.former) > 0 {
		former = d.former
		d.former = nil
		d.scan = make(chan struct{})
	}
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
	return former, d.scan
}

// balances combines the fingerprints of each period. A tenant's cell is left out if it is old and has not changed,
// even if another cell of its period is reported. That can only make the period seem to differ.
func (d *digests) balances(tenants []*tenantDigest, since int64) (out []*peerpb.PeriodSum) {
	oldest := (since - int64(balanceMargin)) / int64(period)
	byPeriod := map[int64]*peerpb.PeriodSum{}
	for _, t := range tenants {
		for _, c := range t.cells {
			if c.period < oldest && c.changed < since {
				continue
			}
			p := byPeriod[c.period]
			if p == nil {
				p = &peerpb.PeriodSum{Period: c.period}
				byPeriod[c.period] = p
				out = append(out, p)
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
					byReplica[s.replica] = p
					out = append(out, p)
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
	return hashOf(d.replicas[s.replica].pairSeed, t.seed, uint64(c.period), s.sum)
}
