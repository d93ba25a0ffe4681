package querier

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func (r *placed) planIngesters(p *Plan, q *query.Request, excluded Excluded, now time.Time) {
	all := r.at.Ingesters
	if len(all.Instances()) == 0 {
		return
	}
	g := p.group(groupID{ring: ringapi.HeldByIngesters})
	g.spread = ringapi.SpreadIn(all)
	g.isLocal = r.local(p, peer.RoleIngester, all, q)
	replica := Replica{Role: peer.RoleIngester, ReadsRecentBlocks: true, View: all.OwnersHash(), group: g.groupID}
	replica.Placement = r.settings(g)
	if r.at.InPartitions { // live-stores count the recent blocks; ingesters may hold spans from before
		replica.ReadsRecentBlocks = countsSpans(q)
		replica.RecentBlockTokens = []ring.TokenRange{}
		replica.Former = true
	}
	members := all.Undrained().Instances()
	for n := range members {
		i := &members[n]
		isHealthy := (g.isLocal && i.ID == r.ID) || i.IsHealthy(ring.Read, all.Config().HeartbeatTimeout, now)
		g.addMember(i, isHealthy, !r.at.InPartitions && !g.isLocal)
		if isHealthy && !g.isLocal && !q.CountOnce() {
			replica.rank = r.rank(i, peer.RoleIngester, nil)
			p.Replicas = append(p.Replicas, replica.at(i))
		}
	}
	if q.CountOnce() && !g.isLocal {
		r.divideTokens(p, replica, excluded, now)
	}
}

// local adds the spans of this process's replica if no other process is in the ring.
func (r *placed) local(p *Plan, role peer.Role, members *ring.Ring, q *query.Request) bool {
	if slices.ContainsFunc(members.Instances(), func(i ring.Instance) bool { return i.Addr != r.Addr }) {
		return false
	}
	if healthy, _ := members.AllHealthy(ring.Reporting, r.Now()); len(healthy.Instances) > 1 { // they share this address
		return false
	}
	sources, ok := r.Sources(role, q)
	p.Local = append(p.Local, sources...)
	return ok
}

// divideTokens adds the ingesters to query for each token, with their shares of the tokens.
func (r *placed) divideTokens(p *Plan, template Replica, excluded Excluded, now time.Time) {
	owners := r.at.Shard
	timeout := owners.Config().HeartbeatTimeout
	shares := map[*ring.Instance]int{} // index in p.Replicas
	var lost, unconfirmed tokenGap
	ranks := map[*ring.Instance]uint64{}
	instances := owners.Instances() // each instance is in hundreds of ranges
	for n := range instances {
		ranks[&instances[n]] = unusable
		if instances[n].IsHealthy(ring.Read, timeout, now) {
			ranks[&instances[n]] = r.rank(&instances[n], peer.RoleIngester, excluded)
		}
	}
	for keys, candidates := range owners.Ranges(ring.Write) {
		declined := func(i *ring.Instance) bool {
			return len(excluded) > 0 && excluded[ReplicaKey{peer.RoleIngester, i.ID}].declined.covers(template.View, keys)
		}
		to := prefer(candidates, func(i *ring.Instance) uint64 { return ranks[i] | rankIf(declined(i), rankDeclined) })
		if to == nil {
			lost.add(keys, "no owner answers")
			continue
		}
		x, incomplete := excluded.lacking(ReplicaKey{peer.RoleIngester, to.ID})
		if incomplete {
			unconfirmed.add(keys, fmt.Sprintf("%s may lack some: %v", to.ID, x.Err))
		}
		n, ok := shares[to]
		if !ok {
			n = len(p.Replicas)
			shares[to] = n
			template.Confirm = !incomplete
			template.MayDecline = !incomplete
			p.Replicas = append(p.Replicas, template.at(to))
		}
		if declined(to) {
			p.Replicas[n].MayDecline = false
		}
		p.Replicas[n].Tokens = tokenset.Append(p.Replicas[n].Tokens, keys)
	}
	for _, n := range shares {
		p.Replicas[n].share = p.Replicas[n].Tokens
	}
	if template.Placement.Receives {
		p.AddGaps(lost.gaps(gap.Unreachable)...)
	}
	p.AddGaps(unconfirmed.gaps(gap.Unconfirmed)...)
}

// tokenGap describes tokens for which a response is incomplete.
type tokenGap struct {
	first  ring.TokenRange
	ranges int
	why    string
}

func (g *tokenGap) add(keys ring.TokenRange, why string) {
	if g.ranges++; g.ranges == 1 {
		g.first = keys
		g.why = why
	}
}

func (g *tokenGap) gaps(code gap.Code) []gap.Gap {
	if g.ranges == 0 {
		return nil
	}
	more := ""
	if g.ranges > 1 {
		more = fmt.Sprintf(" and of %d more ranges", g.ranges-1)
	}
	return []gap.Gap{gap.New(code, "recent spans of tokens %d to %d%s: %s; see: ringctl status",
		g.first.First, g.first.Last, more, g.why)}
}
