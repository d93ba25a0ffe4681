package ring

import (
	"math"
)

// Owner is the share of the keys that one instance owns.
type Owner struct {
	ID, Zone string
	// Tokens is the number of tokens the instance has on the ring.
	Tokens int
	// Range is the number of keys that the instance owns among the instances of
	// its zone.
	Range uint64
	// Percent is Range in percent of 2^32-1, as in dskit; a single instance
	// owns 100.00000002.
	Percent float64
}

// Ownership returns the share of every instance, sorted by id. Each zone
// divides the whole key space among its instances, because each holds one
// replica; without zones the shares add up to one hundred percent.
func (r *Ring) Ownership() []Owner {
	t := r.topo
	owners := make([]Owner, len(r.instances))
	for n := range owners {
		owners[n] = Owner{ID: r.instances[n].ID, Zone: r.instances[n].Zone}
	}
	points := t.index.points
	last := make([]int64, len(t.zones)) // previous token of the zone
	first := make([]int, len(t.zones))
	for z := range last {
		last[z], first[z] = -1, -1
	}
	for n, p := range points {
		z := t.zoneOf[p.owner()]
		owners[p.owner()].Tokens++
		if last[z] < 0 {
			first[z] = n
		} else {
			owners[p.owner()].Range += uint64(int64(p.token()) - last[z])
		}
		last[z] = int64(p.token())
	}
	for z, n := range first {
		if n >= 0 {
			owners[points[n].owner()].Range += uint64(keySpace + int64(points[n].token()) - last[z])
		}
	}
	for n := range owners {
		owners[n].Percent = Percent(owners[n].Range)
	}
	return owners
}

// Holdings returns, for each of [Ring.Instances], the number of keys of which it holds a copy. Unlike
// [Ring.Ownership], it follows the replication factor and the zone awareness. The state of an instance does not matter.
func (r *Ring) Holdings() []uint64 {
	keys, points := make([]uint64, len(r.instances)), r.topo.index.points
	var room [smallWalk]uint32
	for n, p := range points {
		width := uint64(p.token() - points[(n+len(points)-1)%len(points)].token())
		if len(points) == 1 {
			width = uint64(keySpace)
		}
		for _, o := range r.walk(n, Reporting, r.cfg.ReplicationFactor, math.MaxInt, room[:0]) {
			keys[o] += width
		}
	}
	return keys
}

const keySpace = int64(1) << 32

// Percent returns a number of keys in percent of all, calculated like
// [Owner].Percent.
func Percent(keys uint64) float64 { return float64(keys) / math.MaxUint32 * 100 }

// TokenRange is a range of keys, including both ends.
type TokenRange struct{ First, Last uint32 }

// Keys returns the number of keys in the range.
func (t TokenRange) Keys() uint64 { return uint64(t.Last) - uint64(t.First) + 1 }
