package load

import (
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// amounts holds a number for each instance.
type amounts map[string]float64

// peak returns the largest amount, with the first instance that has it.
func (a amounts) peak() (id string, most float64) {
	for other, v := range a {
		if v > most || (v == most && other < id) {
			id, most = other, v
		}
	}
	return id, most
}

func (a amounts) sum() (sum float64) {
	for _, v := range a {
		sum += v
	}
	return sum
}

// layout says where the keys of a tenant go, in a ring as it is or after a change. It is immutable.
type layout struct {
	// Either instances places the keys, or partitions does, and each owner has all keys of its partition.
	instances  *ring.Ring
	partitions *partition.Ring
	owners     map[int32][]string
	// down take no writes, although they keep their keys.
	down map[string]bool

	// whole are the shares of a tenant without a shard, and zoneSizes count their instances.
	whole     amounts
	zoneSizes map[string]int
}

// prepared completes a layout.
func (l layout) prepared() *layout {
	l.whole, l.zoneSizes = nil, map[string]int{}
	l.whole = l.shares("", 0, true)
	for id := range l.whole {
		l.zoneSizes[l.zone(id)]++
	}
	return &l
}

func (l *layout) withInstances(r *ring.Ring) *layout {
	return layout{instances: r, down: l.down}.prepared()
}

// size returns the shard size that is the whole ring.
func (l *layout) size() int {
	if l.partitions != nil {
		return len(l.partitions.IDs(partition.Active))
	}
	sizes, most := map[string]int{}, 0
	for _, i := range l.instances.Instances() {
		sizes[l.zone(i.ID)]++
		most = max(most, sizes[l.zone(i.ID)])
	}
	return most * len(sizes) // a shard takes as many from each zone
}

// zone returns the zone of an instance if zones place keys; otherwise "".
func (l *layout) zone(id string) string {
	if l.instances != nil && l.instances.Config().ZoneAwareness {
		if i, ok := l.instances.InstanceByID(id); ok {
			return i.Zone
		}
	}
	return ""
}

// shares returns the part of a tenant's keys of which each instance gets a copy. Unless exact is true, it may divide
// them evenly within the shard, which saves a walk along all its tokens.
func (l *layout) shares(tenant string, size int, exact bool) amounts {
	if size <= 0 && l.whole != nil {
		return l.whole
	}
	out := amounts{}
	add := func(id string, share float64) {
		if !l.down[id] {
			out[id] += share
		}
	}
	if l.partitions != nil {
		for _, p := range l.partitions.ShuffleShard(model.Raw(tenant), size).Ownership() {
			for _, id := range l.owners[p.ID] {
				add(id, p.Percent/100)
			}
		}
		return out
	}
	shard := l.instances.ShuffleShard(model.Raw(tenant), size)
	if members := shard.Instances(); !exact {
		for n := range members {
			add(members[n].ID, min(1, float64(shard.Config().ReplicationFactor)/float64(len(members))))
		}
		return out
	}
	for keys, owners := range shard.Ranges(ring.Write) {
		for _, i := range owners {
			add(i.ID, float64(keys.Keys())/(1<<32))
		}
	}
	return out
}

// isReplicaSet reports whether one key of a tenant has exactly these replicas, which are sorted.
func (l *layout) isReplicaSet(tenant string, size int, ids []string) bool {
	equal := func(replicas []string) bool {
		replicas = slices.DeleteFunc(slices.Sorted(slices.Values(replicas)), func(id string) bool { return l.down[id] })
		return slices.Equal(replicas, ids)
	}
	if l.partitions != nil {
		return slices.ContainsFunc(l.partitions.IDs(partition.Active), func(p int32) bool { return equal(l.owners[p]) })
	}
	for _, owners := range l.instances.ShuffleShard(model.Raw(tenant), size).Ranges(ring.Write) {
		var replicas []string
		for _, i := range owners {
			replicas = append(replicas, i.ID)
		}
		if equal(replicas) {
			return true
		}
	}
	return false
}

// localShare returns the part of a tenant's global limit that one instance enforces.
func (l *layout) localShare(id string, size int, byZone bool) float64 {
	among := func(n, size int) float64 {
		if size > 0 {
			n = min(n, size)
		}
		return float64(max(n, 1))
	}
	if l.partitions != nil {
		return 1 / among(l.size(), size)
	}
	copies := float64(l.instances.Config().ReplicationFactor)
	if zones := len(l.zoneSizes); byZone && zones > 1 {
		return copies / max(float64(zones), copies) / among(l.zoneSizes[l.zone(id)], (size+zones-1)/zones)
	}
	return min(1, copies/among(len(l.whole), size))
}

// flow describes what one tenant writes to a ring.
type flow struct {
	*Tenant
	// volume is the rate of an instance that would get all its keys, and shares are the parts that instances do get.
	volume float64
	size   int
	shares amounts
	// exact is true for a tenant that is large enough for the tokens within its shard to matter.
	exact bool
}

// expected returns the rates that follow from flows.
func expected(flows []flow) amounts {
	out := amounts{}
	var whole flow
	for _, f := range flows {
		if f.size <= 0 {
			whole.volume, whole.shares = whole.volume+f.volume, f.shares
			continue
		}
		for id, share := range f.shares {
			out[id] += f.volume * share
		}
	}
	for id, share := range whole.shares {
		out[id] += whole.volume * share
	}
	return out
}

// moved returns the flows of the ring in a layout, with other shard sizes.
func (r *Ring) moved(l *layout, size func(tenant string) int) []flow {
	out := slices.Clone(r.flows)
	for i := range out {
		if f := &out[i]; l != r.layout || size(f.ID) != f.size {
			f.size = size(f.ID)
			f.shares = l.shares(f.ID, f.size, f.exact)
		}
	}
	return out
}
