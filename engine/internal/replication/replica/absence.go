package replica

import (
	"maps"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// An instance that restarts leaves the ring or becomes LEAVING, and its neighbours own its tokens for a few seconds.
// Copying its share would take much longer than that. So the neighbours store the new spans of these tokens, but leave
// the earlier ones in their debts, and decline to count them. The other owners count instead.
//
// [core.judge] does not depend on this choice, because a confirmation pays the debts for the tokens that it needs.

// absence is an instance that has stopped taking spans, and may be back soon.
type absence struct {
	zone  string
	heard time.Time // its last heartbeat
}

// noteAbsences compares the ring with an earlier snapshot, which is nil at the start.
func (c *core) noteAbsences(before *ring.Ring, now time.Time) {
	isActive := func(id string) bool {
		i, ok := c.placed.ring.InstanceByID(id)
		return ok && i.State == ring.Active
	}
	maps.DeleteFunc(c.absent, func(id string, _ absence) bool { return isActive(id) })
	if before == nil {
		return
	}
	for _, i := range before.Writable().Instances() {
		hadShare := i.State == ring.Active && len(i.Tokens) > 0
		if i.ID != c.id && hadShare && !isActive(i.ID) {
			c.absent[i.ID] = absence{i.Zone, c.lastHeard(&i, now)}
		}
	}
}

// lastHeard returns the last heartbeat of an instance, but no time in the future.
func (c *core) lastHeard(i *ring.Instance, now time.Time) time.Time {
	if heard := time.Unix(i.Timestamp, 0); heard.Before(now) {
		return heard
	}
	return now
}

// mayReturn gives an absent instance the time that the ring gives a silent one.
func (c *core) mayReturn(a absence, now time.Time) bool {
	return now.Sub(a.heard).Abs() < c.placed.ring.Config().HeartbeatTimeout
}

// awaitsReturn reports whether the share of the absent instances need not be copied yet. That holds while no span can
// have lost more than one copy: the absent instances are in one zone, and all instances of other zones are well.
// Without zones, only one instance may be absent.
func (c *core) awaitsReturn(now time.Time) bool {
	cfg := c.placed.ring.Config()
	if len(c.absent) == 0 || cfg.ReplicationFactor < 2 {
		return false
	}
	zone := ""
	for _, a := range c.absent {
		if !c.mayReturn(a, now) || (zone != "" && a.zone != zone) {
			return false
		}
		if cfg.ZoneAwareness {
			zone = a.zone
		}
		if zone == "" && len(c.absent) > 1 {
			return false
		}
	}
	for i := range c.others {
		_, isAbsent := c.absent[i.ID]
		isInAbsentZone := zone != "" && i.Zone == zone
		if isAbsent || isInAbsentZone || len(i.Tokens) == 0 {
			continue
		}
		if !i.IsHealthy(ring.Write, cfg.HeartbeatTimeout, now) || i.Versions[ring.MarkStopping] != 0 {
			return false
		}
	}
	return true
}

// letsWait reports whether the old spans in the debt of a link can wait. Without a checkpoint they cannot, because the
// replica then lacks its own share too.
func (c *core) letsWait(l *link, now time.Time) bool {
	return l.debt.from != nil && c.awaitsReturn(now)
}

// stopWaiting lets the backfills copy the share of the absent instances, because a query needs it from this replica.
func (c *core) stopWaiting() { clear(c.absent) }
