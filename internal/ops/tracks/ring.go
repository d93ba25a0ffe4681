package tracks

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// mostEmptyTracks bounds the tracks of a ring with far fewer instances than its replication factor.
const mostEmptyTracks = 4

// OfRing returns the picture of an instance ring; nil if it places no keys. previous may be the picture of an earlier
// snapshot. If only health has changed since, its tokens are not visited again.
func OfRing(s *model.Snapshot, r *model.Ring, previous *Picture) *Picture {
	if r.Tokens == 0 {
		return nil
	}
	holders := make([]Holder, len(r.Instances))
	for n := range r.Instances {
		i := &r.Instances[n]
		holders[n] = Holder{ID: i.ID, Zone: i.Zone, State: i.State, Owns: i.EffectiveOwnership,
			Trouble: troubleOf(i.Health, i.State, r.IsHealthyCopy(i))}
		if holders[n].Trouble == Down && i.Readiness == model.NotReady && i.Process() != nil { // it responds, as at its start
			holders[n].Trouble = Changing
			holders[n].State = "not ready"
		}
	}
	name(holders)
	if previous != nil && samePlacement(previous.ring, r) {
		p := *previous
		p.Holders, p.ring, p.snapshot = holders, r, s
		if slices.Equal(holders, previous.Holders) {
			return &p
		}
		return p.arrange()
	}
	placing := s.Placement(r)
	if placing == nil || placing.TokenCount() == 0 {
		return nil
	}
	p := &Picture{Holders: holders, ring: r, snapshot: s}
	p.place(placing)
	return p.arrange()
}

// samePlacement reports whether two rings place keys alike and have the same rule for their quorums.
func samePlacement(a, b *model.Ring) bool {
	return a != nil && a.Hash == b.Hash && a.Kind == b.Kind && a.ZoneAware == b.ZoneAware &&
		a.ReplicationFactor == b.ReplicationFactor &&
		a.WritesNeeded(a.ReplicationFactor+1) == b.WritesNeeded(b.ReplicationFactor+1) &&
		slices.EqualFunc(a.Instances, b.Instances, func(x, y model.Instance) bool {
			return x.ID == y.ID && x.ReadOnly == y.ReadOnly && x.EffectiveOwnership == y.EffectiveOwnership
		})
}

func troubleOf(health model.Health, state string, serves bool) Trouble {
	switch {
	case serves:
		return None
	case health == model.HealthUnknown:
		return Doubtful
	case health == model.Unhealthy || health == model.NoInstance:
		return Down
	case state != "ACTIVE":
		return Changing
	}
	return Refusing
}

// name sets the short names and the ranks.
func name(holders []Holder) {
	if len(holders) == 0 {
		return
	}
	prefix, inZone := holders[0].ID, map[string]int{}
	for _, h := range holders {
		for prefix != "" && (!strings.HasPrefix(h.ID, prefix) || h.ID == prefix) {
			prefix = prefix[:strings.LastIndexAny(prefix[:len(prefix)-1], "-_./")+1]
		}
	}
	for n := range holders {
		h := &holders[n]
		h.Short, h.Rank = strings.TrimPrefix(h.ID, prefix), inZone[h.Zone]
		inZone[h.Zone]++
	}
}

// nameTracks sets the tracks: the zones if there are any, followed by numbered copies up to a number.
func (p *Picture) nameTracks(zones []string, n int) {
	p.ByZone, p.zones = len(zones) > 0, zones
	for _, zone := range zones {
		p.Tracks = append(p.Tracks, zoneName(zone))
	}
	for len(p.Tracks) < n {
		p.Tracks = append(p.Tracks, "copy "+strconv.Itoa(len(p.Tracks)+1))
	}
}

// ZoneOf returns the zone that a track stands for, if any.
func (p *Picture) ZoneOf(track int) (zone string, ok bool) {
	if track >= len(p.zones) {
		return "", false
	}
	return p.zones[track], true
}

// zoneName returns "zone a" for "a". Many names say that they are zones themselves, as "zone-a" does.
func zoneName(zone string) string {
	if strings.HasPrefix(zone, "zone") {
		return zone
	}
	return "zone " + zone
}

// place groups the keys by their holders. It takes them from the ring that also places the writes.
func (p *Picture) place(placing *ring.Ring) {
	instances, factor := placing.Instances(), placing.Config().ReplicationFactor
	index := make(map[string]int32, len(p.Holders))
	for n, h := range p.Holders {
		index[h.ID] = int32(n)
	}
	holderOf, extends := make([]int32, len(instances)), false
	var zones []string
	for n := range instances {
		holderOf[n] = index[instances[n].ID]
		extends = extends || (instances[n].State != ring.Active && p.ring.Kind == model.KindQuorum)
		if len(instances[n].Tokens) > 0 {
			zones = append(zones, instances[n].Zone)
		}
	}
	slices.Sort(zones)
	zones = slices.Compact(zones)
	if !placing.Config().ZoneAwareness || len(zones) > factor || zones[0] == "" {
		zones = nil // a key has no copy in each zone
	}
	p.nameTracks(zones, min(factor, len(placing.OwnerIndexes(0, ring.Reporting, nil))+mostEmptyTracks))
	width, trackOf := len(p.Tracks), make([]int, len(instances))
	for n := range instances {
		trackOf[n] = slices.Index(zones, instances[n].Zone)
	}

	membersOf := func(key uint32, out []int32) []int32 {
		var room [16]uint32
		from := len(out)
		for range width {
			out = append(out, NoHolder)
		}
		owners := placing.OwnerIndexes(key, ring.Reporting, room[:0])
		for n, o := range owners {
			if zones != nil {
				n = trackOf[o]
			}
			out[from+n] = holderOf[o]
		}
		if zones == nil {
			slices.Sort(out[from : from+len(owners)])
		}
		if extends {
			for _, o := range placing.OwnerIndexes(key, ring.Write, room[:0]) {
				if !slices.Contains(out[from:], holderOf[o]) {
					out = append(out, holderOf[o])
				}
			}
		}
		return out
	}
	all := &layout{width: width}
	for keys := range placing.Ranges(ring.Reporting) {
		from := int32(len(all.members))
		all.members = membersOf(keys.First, all.members)
		all.groups = append(all.groups, group{keys: keys.Keys(), from: from, to: int32(len(all.members))})
	}
	l := all.merged(p.Holders)
	l.groupOf = func(key uint32) int {
		want := membersOf(key, nil)
		return slices.IndexFunc(l.groups, func(g group) bool { return slices.Equal(l.members[g.from:g.to], want) })
	}
	p.layout, p.margin = l, ringMargin
}

// ringMargin follows the rule of the ring for writes. Without such a rule, one copy is enough.
func ringMargin(p *Picture, g, serving int) int {
	if p.ring.Kind != model.KindQuorum {
		return serving - 1
	}
	replicas := 0
	for _, h := range p.membersOf(g) {
		if h != NoHolder {
			replicas++
		}
	}
	return serving - p.ring.WritesNeeded(replicas)
}

// merged returns the layout with one group for each set of members, sorted by their holders. Every other arc of a track
// has the next track in reverse, so that two arcs of one holder meet and become one.
func (l *layout) merged(holders []Holder) *layout {
	slices.SortFunc(l.groups, func(a, b group) int {
		x, y, direction := l.members[a.from:a.to], l.members[b.from:b.to], 1
		for n := range l.width {
			if x[n] != y[n] {
				return direction * int(x[n]-y[n])
			}
			if x[n] != NoHolder && holders[x[n]].Rank%2 == 1 {
				direction = -direction
			}
		}
		return slices.Compare(x, y)
	})
	out := &layout{width: l.width}
	for _, g := range l.groups {
		members, last := l.members[g.from:g.to], len(out.groups)-1
		if last >= 0 && slices.Equal(out.membersOf(last), members) {
			out.groups[last].keys += g.keys
			continue
		}
		from := int32(len(out.members))
		out.members = append(out.members, members...)
		out.groups = append(out.groups, group{keys: g.keys, from: from, to: int32(len(out.members))})
	}
	return out
}
