package rings

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TaskOwner returns the first healthy instance for a task. It is empty without one.
func TaskOwner(r *ring.Ring, hash uint32, now time.Time) string {
	if r == nil {
		return ""
	}
	set, err := r.GetRF(hash, ring.WriteNoExtend, now, len(r.Instances()), nil)
	if err != nil {
		return ""
	}
	return set.Instances[0].ID
}

// CountHealthy counts the healthy instances of the ring that i is in.
func CountHealthy(i *membership.Instance) int {
	rs, err := i.Ring().Writable().AllHealthy(ring.WriteNoExtend, time.Now())
	if err != nil {
		return 1
	}
	return len(rs.Instances)
}
