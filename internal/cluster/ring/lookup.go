package ring

import (
	"math"
	"slices"
	"time"
)

// ReplicationSet is a set of instances to call and the number of tolerated
// errors.
type ReplicationSet struct {
	// Instances belong to the snapshot and must not be changed.
	Instances []*Instance
	// MaxErrors is the number of instances that may return an error.
	MaxErrors int
	// MaxUnavailableZones is the number of whole zones that may fail. It
	// replaces MaxErrors if ZoneAware is set.
	MaxUnavailableZones int
	ZoneAware           bool
}

// Get returns the healthy instances that own key, for op at now, in ring order.
// It uses the memory of buf; with enough capacity it allocates nothing:
//
//	var buf [8]*ring.Instance
//	set, err := r.Get(key, ring.Write, now, buf[:0])
//
// The error is [ErrEmptyRing] or a [NotEnoughError].
func (r *Ring) Get(key uint32, op Operation, now time.Time, buf []*Instance) (ReplicationSet, error) {
	return r.GetRF(key, op, now, r.cfg.ReplicationFactor, buf)
}

// GetRF is [Ring.Get] with another replication factor, at least the ring's. A
// larger one needs the strategy [IgnoreUnhealthy], and with zone awareness
// places several replicas per zone.
func (r *Ring) GetRF(key uint32, op Operation, now time.Time, rf int, buf []*Instance) (ReplicationSet, error) {
	if r.topo.index.Len() == 0 {
		return ReplicationSet{}, ErrEmptyRing
	}
	rf = max(rf, r.cfg.ReplicationFactor)
	if rf > r.cfg.ReplicationFactor && r.cfg.Strategy != IgnoreUnhealthy {
		return ReplicationSet{}, ErrExpandedReplication
	}
	var room [smallWalk]uint32
	owners := r.walk(r.topo.index.Search(key), op, rf, math.MaxInt, room[:0])
	oldest := oldestHealthy(r.cfg.HeartbeatTimeout, now)
	set := ReplicationSet{Instances: buf[:0]}
	for _, o := range owners {
		if r.serves(o, op, oldest) {
			set.Instances = append(set.Instances, &r.instances[o])
		}
	}
	need := r.need(rf, len(owners))
	if len(set.Instances) < need {
		unhealthy := r.unhealthyOf(owners, op, oldest)
		return ReplicationSet{}, &NotEnoughError{Key: key, Need: need, Live: len(set.Instances), Unhealthy: unhealthy}
	}
	set.MaxErrors = len(set.Instances) - need
	return set, nil
}

// need returns how many instances of a replica set must be healthy.
func (r *Ring) need(rf, replicas int) int {
	return r.cfg.Strategy.Need(rf, replicas, r.cfg.ZoneAwareness)
}

// Need returns how many instances of a replica set of some size must be healthy with a replication factor.
func (s Strategy) Need(rf, replicas int, zoneAware bool) int {
	switch {
	case s == IgnoreUnhealthy:
		return 1
	case s == FactorMajority, s == ZoneMajority && zoneAware:
		return rf/2 + 1
	}
	return max(rf, replicas)/2 + 1
}

// Unhealthy returns the ids of the owners of key that [Ring.Get] leaves out, in ring order.
func (r *Ring) Unhealthy(key uint32, op Operation, now time.Time) []string {
	if r.topo.index.Len() == 0 {
		return nil
	}
	owners := r.walk(r.topo.index.Search(key), op, r.cfg.ReplicationFactor, math.MaxInt, nil)
	return r.unhealthyOf(owners, op, oldestHealthy(r.cfg.HeartbeatTimeout, now))
}

func (r *Ring) unhealthyOf(owners []uint32, op Operation, oldest int64) (ids []string) {
	for _, o := range owners {
		if !r.serves(o, op, oldest) {
			ids = append(ids, r.instances[o].ID)
		}
	}
	return ids
}

// serves reports whether an instance is in a state for op and has a heartbeat from oldest on.
func (r *Ring) serves(owner uint32, op Operation, oldest int64) bool {
	v := &r.liveness[owner]
	return v.state&op != 0 && v.timestamp >= oldest
}

// The sizes of replica sets and numbers of zones up to which a walk allocates
// nothing.
const (
	smallWalk  = 16
	smallZones = 16
)

// walk appends the owners of a key, starting with the point start, until the
// set is complete or no zone can contribute. It skips a zone that has its share
// of replicas or no further instances. An instance in a state that op extends
// on enlarges the set and does not count as a replica of its zone. The result
// has at most most owners.
func (r *Ring) walk(start int, op Operation, rf, most int, out []uint32) []uint32 {
	if op == Write && r.cfg.Strategy == Unextended {
		op = WriteNoExtend
	}
	t := r.topo
	var leftRoom, foundRoom [smallZones]uint32
	left, found := leftRoom[:], foundRoom[:]
	if len(t.placed) > smallZones {
		left, found = make([]uint32, len(t.placed)), make([]uint32, len(t.placed))
	}
	share := uint32(max(1, rf/r.cfg.ReplicationFactor))
	open := 0
	for z, n := range t.placed {
		left[z] = n
		if n > 0 {
			open++
		}
	}
	points := t.index.points
	seen := seenSet{}
	for i := start; open > 0 && len(out) < min(rf, most); i++ {
		if i == len(points) {
			i = 0
		}
		o := points[i].owner()
		v := &r.liveness[o]
		z := v.zone
		if found[z] >= share || seen.has(o, out) {
			continue
		}
		out = append(out, o)
		seen.add(out, len(r.liveness))
		left[z]--
		if op>>16&v.state != 0 {
			rf++
		} else if t.named[z] {
			found[z]++
		}
		if left[z] == 0 || found[z] >= share {
			open--
		}
	}
	return out
}

// seenSet remembers the owners of a walk. It scans the list while that is
// short, and uses a bitmap afterwards.
type seenSet struct{ bits []uint64 }

func (s *seenSet) has(o uint32, out []uint32) bool {
	if s.bits != nil {
		return s.bits[o>>6]&(1<<(o&63)) != 0
	}
	return slices.Contains(out, o)
}

// add adds the last element of out.
func (s *seenSet) add(out []uint32, instances int) {
	if len(out) < smallWalk {
		return
	}
	if s.bits == nil {
		s.bits = make([]uint64, (instances+63)/64)
		for _, o := range out {
			s.bits[o>>6] |= 1 << (o & 63)
		}
		return
	}
	o := out[len(out)-1]
	s.bits[o>>6] |= 1 << (o & 63)
}
