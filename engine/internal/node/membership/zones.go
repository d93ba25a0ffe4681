package membership

import (
	"maps"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// zoneGrace is how long zones stay in use while one of them is missing from the ring, as during its restart.
const zoneGrace = 10 * time.Minute

// zoneChoice records whether an instance with Config.FollowsZones agrees to use zones.
type zoneChoice struct {
	known bool
	used  bool
	until time.Time // while used: the end of the grace, if a zone is missing from now on
}

// chooseZones returns whether this instance agrees to use zones.
//
// With zones, a write has one copy in each, so a ring with fewer zones than copies would lose redundancy or refuse
// writes. An instance therefore agrees only while there are enough zones. It publishes its choice like a configured
// one, and zones are used once no instance ignores them. So all readers, also those of the previous release, change
// their placement with the same change of the ring.
func (m *instanceState) chooseZones(d *ring.Desc, now time.Time) zoneChoice {
	zones, next := map[string]bool{}, m.zones
	if !m.readOnly {
		zones[m.cfg.Zone] = true
	}
	for id, i := range d.Instances {
		if i.State == ring.Left {
			continue
		}
		if id != m.cfg.ID && !i.ReadOnly && i.Zone != "" {
			zones[i.Zone] = true
		}
		if !m.zones.known && i.Versions[ring.MarkZones] == ring.ZonesUsed { // a restart must not end the grace
			next.used, next.until = true, now.Add(zoneGrace)
		}
	}
	next.known = true
	switch copies := m.cfg.Lookup.ReplicationFactor; {
	case len(zones) >= copies:
		next.used, next.until = true, now.Add(zoneGrace)
	case len(zones) <= copies/2 || now.After(next.until):
		next.used = false
	}
	return next
}

// withZones returns the marks of this instance with its choice about zones.
func (m *instanceState) withZones(marks map[uint64]uint64, d *ring.Desc, now time.Time) map[uint64]uint64 {
	if !m.cfg.FollowsZones {
		return marks
	}
	m.zones = m.chooseZones(d, now)
	all := map[uint64]uint64{}
	maps.Copy(all, marks) // which the configuration may share
	all[ring.MarkZones] = ring.ZonesIgnored
	if m.zones.used {
		all[ring.MarkZones] = ring.ZonesUsed
	}
	return all
}
