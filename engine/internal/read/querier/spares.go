package querier

import (
	"cmp"
	"slices"
	"sort"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A search or lookup needs only enough replicas to have each span once, for example those of two zones out of three.
// The others are its spares. It calls them too if a replica fails, seems to hang, or lags behind those that have
// responded, and then ends with the first replicas that are enough.
//
// A request with new blocks has no spares. Any replica may have one of these on its disk, and the bucket is slower.

var errSpare = status.Error(codes.Unavailable, "other replicas have its spans")

// spares returns the indexes of the replicas without which the verdict stays the same. It takes the worst ranks first.
func (p *Plan) spares() (spares []int) {
	byGroup := map[groupID][]int{}
	for i, to := range p.Replicas {
		byGroup[to.group] = append(byGroup[to.group], i)
	}
	for id, g := range p.groups {
		members := byGroup[id]
		usual := g.judge(g.healthy)
		slices.SortFunc(members, func(a, b int) int { return cmp.Compare(p.Replicas[b].rank, p.Replicas[a].rank) })
		n := sort.Search(len(members)-1, func(last int) bool {
			v := g.judge(slices.DeleteFunc(slices.Clone(g.healthy), func(disk uint64) bool {
				return slices.ContainsFunc(members[:last+1], func(i int) bool { return p.Replicas[i].mark == disk })
			}))
			return len(v.needed) > 0 || v.maxListAge != usual.maxListAge
		})
		spares = append(spares, members[:n]...)
	}
	return spares
}

// hasFailures reports whether the round has excluded other replicas than its spares.
func (r *round) hasFailures() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.excluded) > len(r.spares)
}

// callSpares calls the spares, and reports whether the round had any.
func (r *round) callSpares(c *calls) bool {
	spares := r.spares
	r.spares = nil
	for _, i := range spares {
		r.mu.Lock()
		delete(r.excluded, r.plan.Replicas[i].key())
		r.mu.Unlock()
		c.start(i)
	}
	return len(spares) > 0
}
