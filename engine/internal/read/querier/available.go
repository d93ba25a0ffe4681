package querier

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Available returns the addresses of the queriers that can run jobs. If none is healthy, it returns those that are only late
// with their heartbeats: after a pause of the whole machine all of them are, and a call tells more than the ring.
func Available(r *ring.Ring, now time.Time) []string {
	var healthy, late []string
	instances := r.Instances()
	for n := range instances {
		switch i := &instances[n]; {
		case i.State != ring.Active:
		case i.IsHealthy(ring.WriteNoExtend, r.Config().HeartbeatTimeout, now):
			healthy = append(healthy, i.Addr)
		default:
			late = append(late, i.Addr)
		}
	}
	if len(healthy) == 0 {
		return late
	}
	return healthy
}
