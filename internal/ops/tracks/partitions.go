package tracks

import (
	"math"
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// OfPartitions returns the picture of a partition ring; nil if no partition takes writes. Each ACTIVE partition is as
// wide as its share of the new keys, and its owners are the tracks. The other partitions receive no keys.
func OfPartitions(s *model.Snapshot, r *model.PartitionRing) *Picture {
	p := &Picture{layout: &layout{}, partitions: r, snapshot: s, margin: partitionMargin}
	most, zones := 1, r.Zones
	index := map[string]int32{}
	for n := range r.Partitions {
		part := &r.Partitions[n]
		for _, o := range part.Owners {
			if _, known := index[o.Instance]; !known {
				index[o.Instance] = int32(len(p.Holders))
				p.Holders = append(p.Holders, Holder{ID: o.Instance, Zone: o.Zone, State: o.State,
					Trouble: troubleOf(o.Health, o.State, o.Readable())})
			}
			h := &p.Holders[index[o.Instance]]
			h.Owns = min(h.Owns+part.Traffic, 100)
		}
		if part.Traffic == 0 {
			continue
		}
		p.groups = append(p.groups, group{partition: int32(n), keys: uint64(math.Ceil(part.Traffic / 100 * keySpace))})
		most = max(most, len(part.Owners))
		for k, o := range part.Owners { // sorted by zone
			if o.Zone == "" || (k > 0 && o.Zone == part.Owners[k-1].Zone) {
				zones = nil
			}
		}
	}
	if len(p.groups) == 0 {
		return nil
	}
	name(p.Holders)
	if slices.Contains(zones, "") {
		zones = nil
	}
	p.nameTracks(zones, most)
	p.width = len(p.Tracks)
	var total uint64
	for n := range p.groups {
		g := &p.groups[n]
		g.from, g.to, total = int32(len(p.members)), int32(len(p.members)+p.width), total+g.keys
		p.members = append(p.members, slices.Repeat([]int32{NoHolder}, p.width)...)
		for track, o := range r.Partitions[g.partition].Owners {
			if p.ByZone {
				track = slices.Index(zones, o.Zone)
			}
			p.members[int(g.from)+track] = index[o.Instance]
		}
	}
	widest := 0 // takes the error of rounding
	for n, g := range p.groups {
		if g.keys > p.groups[widest].keys {
			widest = n
		}
	}
	p.groups[widest].keys += keySpace - total
	return p.arrange()
}

// partitionMargin takes the margin from the judgement of the snapshot.
func partitionMargin(p *Picture, g, serving int) int {
	part := &p.partitions.Partitions[p.groups[g].partition]
	var stopped []string
	for _, h := range p.membersOf(g) {
		if h != NoHolder && p.Holders[h].Trouble == Stopped {
			stopped = append(stopped, p.Holders[h].ID)
		}
	}
	switch {
	case part.CanLose == nil:
		return serving - 1
	case stopped == nil:
		return *part.CanLose
	}
	margin, _ := p.snapshot.PartitionMargin(p.partitions, part, stopped...)
	return margin
}
