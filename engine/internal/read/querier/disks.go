package querier

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// groupID names the disks that may share spans: all ingesters, or the live-stores of one partition.
type groupID struct {
	ring      string
	partition int32
}

// group has the disks of one groupID that may have spans for a request.
type group struct {
	groupID
	recorded []census.Disk
	// presumed are the members to which distributors send the tenant's spans, with a spread. They count whatever their
	// records say.
	presumed []*ring.Instance
	spread   ringapi.Spread
	// healthy has the disks of the members that the request can reach.
	healthy []uint64
	isLocal bool // its only member runs in this process
}

// group returns a group of the plan, which it adds if necessary.
func (p *Plan) group(id groupID) *group {
	if p.groups[id] == nil {
		p.groups[id] = &group{groupID: id}
	}
	return p.groups[id]
}

// addMember adds a member of a ring to a group.
func (g *group) addMember(i *ring.Instance, isHealthy, receives bool) {
	if isHealthy {
		g.healthy = append(g.healthy, ringapi.MarkOf(i))
	}
	if receives && i.State == ring.Active {
		g.presumed = append(g.presumed, i)
	}
}

// hasPushes reports whether a disk of the group may have spans that distributors have pushed.
func (g *group) hasPushes() bool {
	return slices.ContainsFunc(g.recorded, hasPushes)
}

func hasPushes(d census.Disk) bool { return !d.InKafka && d.State != ringapi.HolderUploaded }

// isWeak reports whether the records may need a member that the ring could do without.
func (g *group) isWeak() bool {
	return slices.ContainsFunc(g.recorded, func(d census.Disk) bool {
		return hasPushes(d) && (!d.Serves || !ringapi.SpreadOf(&d.Holder).Has(g.spread))
	})
}

// verdict holds the decision on whether a result is complete.
type verdict struct {
	needed []census.Disk // none if it is
	// maxListAge is set if that holds only with the last blocks of disks that have stopped, see [query.Response].
	maxListAge time.Duration
}

func (v *verdict) add(o verdict) {
	v.needed = append(v.needed, o.needed...)
	if o.maxListAge > 0 {
		v.maxListAge = min(o.maxListAge, cmp.Or(v.maxListAge, o.maxListAge))
	}
}

// gaps describes what the result lacks.
func (v *verdict) gaps() []gap.Gap { return census.Gaps(v.needed) }

// judge returns the verdict for a result that has the spans of some disks of the group.
func (g *group) judge(heard []uint64) (v verdict) {
	var unheard, uploaded []census.Disk
	for _, d := range g.recorded {
		switch {
		case slices.Contains(heard, d.Mark), d.InKafka && len(heard) > 0: // each owner reads the same records
		case d.State == ringapi.HolderUploaded:
			uploaded = append(uploaded, d)
		default:
			unheard = append(unheard, d)
		}
	}
	for _, i := range g.presumed {
		if !slices.Contains(heard, ringapi.MarkOf(i)) {
			h := ringapi.PresumedHolder(g.ring, g.partition, i, g.spread)
			unheard = append(unheard, census.Disk{Absence: ringapi.Absence{Holder: h, Name: i.ID, InRing: true}})
		}
	}
	v.needed = census.Needed(unheard)
	if len(uploaded) > 0 {
		for _, d := range census.Needed(append(unheard, uploaded...)) {
			v.add(verdict{maxListAge: d.UploadAge})
		}
	}
	return v
}

// judgeWithout returns the verdict for a result that has the spans of all healthy members but the excluded ones.
func (p *Plan) judgeWithout(excluded Excluded) (v verdict) {
	for id, g := range p.groups {
		heard := slices.Clone(g.healthy)
		for _, to := range p.Replicas {
			if _, isExcluded := excluded[to.key()]; isExcluded && to.group == id {
				heard = slices.DeleteFunc(heard, func(disk uint64) bool { return disk == to.mark })
			}
		}
		v.add(g.judge(heard))
	}
	return v
}

// judgeCount sets the verdict for the responses to a request that counts once. Each replica answers alone for its
// tokens, so the disks that it has heard must be enough. If they are not, the replica is excluded, and its response is
// dropped.
func (r *round) judgeCount(responses []*query.Response) {
	for id, g := range r.plan.groups {
		var best []uint64 // what any replica of the group can have heard
		if g.isLocal || slices.ContainsFunc(r.plan.Replicas, func(to Replica) bool { return to.group == id }) {
			best = g.healthy
		}
		v := g.judge(best)
		r.verdict.add(v)
		for i, to := range r.plan.Replicas {
			namesDisks := responses[i] != nil && len(responses[i].Heard) > 0
			if to.group != id || !namesDisks || len(v.needed) > 0 {
				continue
			}
			if own := g.judge(responses[i].Heard); len(own.needed) == 0 {
				r.verdict.add(own)
			} else {
				why := gap.New(gap.Unconfirmed, "%s cannot be reached", census.Names(own.needed))
				r.exclude(to, Exclusion{Err: why})
				responses[i] = nil
			}
		}
	}
}
