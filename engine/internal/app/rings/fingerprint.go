package rings

import (
	"hash/maphash"
	"time"
)

var fingerprintSeed = maphash.MakeSeed()

// Fingerprint returns a number that changes with the gossip nodes, and with the instances, their health and the
// partitions of the rings that this process follows. A heartbeat does not change it.
func (r *Rings) Fingerprint() (sum uint64) {
	type entry struct {
		ring, id, addr string
		facts          [4]int64
	}
	add := func(e entry) { sum += maphash.Comparable(fingerprintSeed, e) }
	if r.Cluster != nil {
		for _, n := range r.Cluster.Members() {
			if n.Meta.Instance != "" {
				add(entry{id: n.Name, addr: n.Addr, facts: [4]int64{int64(n.State)}})
			}
		}
	}
	now := time.Now()
	for name, w := range r.instances {
		ring := w.Ring()
		for _, i := range ring.Instances() {
			e := entry{name, i.ID, i.Addr, [4]int64{int64(i.State), int64(len(i.Tokens)),
				int64(i.HeartbeatState(now, ring.Config().HeartbeatTimeout))}}
			if i.ReadOnly {
				e.facts[3] = 1
			}
			add(e)
		}
	}
	for name, w := range r.partitions {
		ring := w.Ring()
		add(entry{ring: name, facts: [4]int64{ring.LastChange(), int64(ring.OwnersHash()), int64(len(ring.Partitions()))}})
	}
	return sum
}
