package ring

import (
	"slices"
	"sync"
	"sync/atomic"
)

// subset is a part of a snapshot that is built on first use.
type subset struct {
	once sync.Once
	ring *Ring
}

// subsets caches [Ring.Writable] and [Ring.Undrained].
type subsets struct{ writable, undrained subset }

// lastSubsets holds the latest subsets of the snapshots with one topology, so that a heartbeat builds no index.
type lastSubsets struct{ writable, undrained atomic.Pointer[Ring] }

// newSnapshot returns a snapshot that owns the slice.
func newSnapshot(cfg, given Config, topo *topology, instances []Instance) *Ring {
	r := &Ring{cfg: cfg, given: given, topo: topo, instances: instances, liveness: newLiveness(instances, topo, cfg.ZoneAwareness)}
	if slices.ContainsFunc(instances, func(i Instance) bool { return i.ReadOnly }) {
		r.subsets = &subsets{}
	}
	return r
}

// Writable returns the ring that places writes: the one without read-only instances.
func (r *Ring) Writable() *Ring {
	if r.subsets == nil {
		return r
	}
	return r.subsets.writable.get(r, &r.topo.last.writable, func(i *Instance) bool { return !i.ReadOnly })
}

// Undrained returns the ring of the instances that queries need, see [Instance.Drained].
func (r *Ring) Undrained() *Ring {
	if r.subsets == nil {
		return r
	}
	return r.subsets.undrained.get(r, &r.topo.last.undrained, func(i *Instance) bool { return !i.Drained() })
}

func (s *subset) get(of *Ring, last *atomic.Pointer[Ring], keep func(*Instance) bool) *Ring {
	s.once.Do(func() {
		kept := slices.DeleteFunc(slices.Clone(of.instances), func(i Instance) bool { return !keep(&i) })
		sameID := func(a, b Instance) bool { return a.ID == b.ID }
		switch before := last.Load(); {
		case len(kept) == len(of.instances):
			s.ring = of
			return
		case before != nil && slices.EqualFunc(before.instances, kept, sameID):
			cfg := of.cfg
			cfg.SingleCopyAlone, cfg.FollowsFactor = false, false
			s.ring = newSnapshot(cfg, cfg, before.topo, kept)
		default:
			s.ring = fromInstances(kept, of.cfg)
		}
		last.Store(s.ring)
	})
	return s.ring
}
