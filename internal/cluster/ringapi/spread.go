package ringapi

import (
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Spread says on how many disks a span is at least, and whether these are in different zones.
type Spread struct {
	Copies    int
	ZoneAware bool
}

// SpreadOf returns the weakest spread of a holder's spans.
func SpreadOf(h *Holder) Spread { return Spread{h.Copies, h.ZoneAware} }

// Has reports whether s promises all that o promises.
func (s Spread) Has(o Spread) bool { return s.Copies >= o.Copies && (s.ZoneAware || !o.ZoneAware) }

// Weakest returns what both spreads promise.
func (s Spread) Weakest(o Spread) Spread {
	return Spread{min(s.Copies, o.Copies), s.ZoneAware && o.ZoneAware}
}

// Strongest returns what either spread promises.
func (s Spread) Strongest(o Spread) Spread {
	return Spread{max(s.Copies, o.Copies), s.ZoneAware || o.ZoneAware}
}

// SpreadIn returns the spread with which the members of a ring acknowledge a span.
func SpreadIn(r *ring.Ring) Spread {
	members, cfg := r.Undrained(), r.Config()
	places := len(members.Instances())
	if cfg.ZoneAwareness && !slices.Contains(members.Zones(), "") {
		places = len(members.Zones())
	}
	return Spread{max(1, min(members.Need(cfg.ReplicationFactor), cfg.ReplicationFactor, places)), cfg.ZoneAwareness}
}

// MarkOf returns the disk of a member as a number. A member that publishes no disk has one by its name.
func MarkOf(i *ring.Instance) uint64 {
	if disk := i.Versions[ring.MarkDisk]; disk != 0 {
		return disk
	}
	return xxhash.Sum64String(i.ID)
}

// PresumedHolder returns the record that a member has at least, if distributors send spans to it. Replicas of the
// previous release acknowledge spans before others know their records, so a query does not rely on these alone.
func PresumedHolder(ringName string, partition int32, i *ring.Instance, s Spread) Holder {
	return Holder{
		Disk: fmt.Sprintf("%012x", MarkOf(i)), State: HolderHolds, Ring: ringName, Instance: i.ID, Zone: i.Zone,
		Partition: partition, Copies: s.Copies, ZoneAware: s.ZoneAware,
	}
}
