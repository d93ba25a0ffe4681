// Package tracks computes the picture of a ring that the dashboard and the web pages draw.
//
// The picture has one track for each copy. An angle stands for some keys, and the tracks at that angle are the
// instances that hold them. Each track is therefore 100 % of the keys, an instance that is down is a gap as large as
// its ownership, and two gaps at one angle are keys that have lost two copies.
//
// In token order, an instance with 128 tokens would be 128 slivers. So the picture sorts the keys: first by the copies
// that they lack, then by their holders. With three zones of three instances, and b-1 down:
//
//	zone a  [a-0 a-1 a-2][   a-0   ][   a-1   ][   a-2   ]
//	zone b  [ . . . . . ][b-0 ][   b-2   ][   b-0   ][b-2]
//	zone c  [ c-0 to c-2, again for each pair above them ]
//	         33 %: 2 copies        67 %: 3 copies
//
// Start with [OfRing] or [OfPartitions]. [Picture.Raster] cuts a picture into columns for drawing, and
// [Picture.Facts] says in words what it shows.
package tracks

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// keySpace is the number of keys in a ring.
const keySpace = 1 << 32

// NoHolder is the holder of a copy for which the ring has no instance.
const NoHolder = -1

// Trouble is the reason why a holder is a gap.
type Trouble int

// The troubles, the worst first. Only a holder without trouble is a healthy copy.
const (
	None     Trouble = iota
	Down             // it is not healthy
	Stopped          // it is stopped in a simulation
	Doubtful         // its health is unknown
	Refusing         // it runs, but takes no writes
	Changing         // it is not ACTIVE, or not ready
)

// Holder is an instance that holds copies.
type Holder struct {
	// Short is the ID without the words that all IDs start with: "a-0" for "ingester-a-0".
	ID, Short, Zone, State string
	Trouble                Trouble
	// Owns is the share of all keys of which it holds a copy, in percent.
	Owns float64
	// Rank is its number among the holders of its zone.
	Rank int
}

// Section is a run of keys that lack the same tracks and have the same margin.
type Section struct {
	// Keys is its size. The sizes of all sections add up to 2³².
	Keys uint64
	// Healthy is the number of healthy copies.
	Healthy int
	// Margin is the number of further copies that its keys can lose; it is negative if they have no quorum.
	Margin int

	gaps uint64 // a bit for each track
}

// Percent returns its share of all keys.
func (s *Section) Percent() float64 { return 100 * float64(s.Keys) / keySpace }

// Picture is the state of a ring as tracks. It is immutable.
type Picture struct {
	// Tracks are the names of the tracks, from the outside in. ByZone is true if the tracks are zones.
	Tracks []string
	ByZone bool
	// Holders of an instance ring have the indexes of its instances.
	Holders []Holder
	// Sections are in the order of the drawing: those with gaps first.
	Sections []Section

	zones []string // of the first tracks
	*layout
	// order has the groups in the order of the drawing, and ends the number of keys up to the end of each.
	order []int32
	ends  []uint64
	// margin returns the margin of a group with a number of healthy copies and stand-ins.
	margin func(p *Picture, group, healthy int) int
	// One of ring and partitions is set.
	ring       *model.Ring
	partitions *model.PartitionRing
	snapshot   *model.Snapshot
}

// layout is the part of a picture that does not depend on health.
type layout struct {
	width  int // the number of tracks
	groups []group
	// members has, for each group, the holder of each track, followed by the stand-ins for holders that are not ACTIVE.
	members []int32
	// groupOf returns the group of a key, or -1.
	groupOf func(key uint32) int
}

// group is the keys with the same holders: a set of replicas, or a partition.
type group struct {
	keys      uint64
	from, to  int32 // in members
	partition int32 // the index of the partition, in a partition ring
}

func (l *layout) membersOf(g int) []int32 { return l.members[l.groups[g].from:l.groups[g].to] }

// IsGap reports whether a copy is missing.
func (p *Picture) IsGap(holder int32) bool {
	return holder == NoHolder || p.Holders[holder].Trouble != None
}

// holdersOf appends the holder of each track for a group.
//
// Where the tracks are not zones, the order of the copies means nothing. The gaps then move to the outer tracks, so
// that an instance is one gap and not three short ones.
func (p *Picture) holdersOf(g int, out []int32) []int32 {
	holders := p.membersOf(g)[:p.width]
	if p.ByZone {
		return append(out, holders...)
	}
	for _, h := range holders {
		if h != NoHolder && p.IsGap(h) {
			out = append(out, h)
		}
	}
	for _, h := range holders {
		if h == NoHolder || !p.IsGap(h) {
			out = append(out, h)
		}
	}
	return out
}

// class identifies the groups that are drawn next to each other.
type class struct {
	gaps            uint64
	healthy, margin int
	// first and second are the holders of its first two gaps, so that each instance that is down stays in one piece.
	first, second int32
}

// emptyTracks returns a bit for each zone whose holders all have one trouble. Such a track is one gap in any order.
func (p *Picture) emptyTracks() (tracks uint64) {
	for track, zone := range p.zones {
		troubles := map[Trouble]bool{}
		for _, h := range p.Holders {
			if h.Zone == zone && h.Owns > 0 {
				troubles[h.Trouble] = true
			}
		}
		if len(troubles) == 1 && !troubles[None] {
			tracks |= 1 << track
		}
	}
	return tracks
}

func (p *Picture) classOf(g int, emptyTracks uint64) class {
	var room [8]int32
	c := class{first: NoHolder, second: NoHolder}
	for track, h := range p.holdersOf(g, room[:0]) {
		if !p.IsGap(h) {
			c.healthy++
			continue
		}
		c.gaps |= 1 << track
		switch {
		case emptyTracks&(1<<track) != 0:
		case c.first == NoHolder:
			c.first = h
		case c.second == NoHolder:
			c.second = h
		}
	}
	serving := c.healthy
	for _, h := range p.membersOf(g)[p.width:] {
		if !p.IsGap(h) {
			serving++
		}
	}
	c.margin = p.margin(p, g, serving)
	return c
}

// rank orders the patterns of gaps as a Gray code does, with the pattern without gaps last. Neighbors then differ in
// one track, so two instances that are down are two whole gaps that overlap.
func (c class) rank() uint64 {
	rank := c.gaps
	for shifted := c.gaps >> 1; shifted != 0; shifted >>= 1 {
		rank ^= shifted
	}
	return rank - 1
}

// arrange sorts the groups by their class, and keeps their order within each. It takes linear time, because a
// simulation calls it after each key press, for up to half a million groups.
func (p *Picture) arrange() *Picture {
	type bucket struct {
		class
		groups []int32
	}
	var buckets []*bucket
	byClass, last := map[class]*bucket{}, (*bucket)(nil)
	emptyTracks := p.emptyTracks()
	for g := range p.groups {
		c := p.classOf(g, emptyTracks)
		if last == nil || last.class != c {
			last = byClass[c]
		}
		if last == nil {
			last = &bucket{class: c}
			byClass[c], buckets = last, append(buckets, last)
		}
		last.groups = append(last.groups, int32(g))
	}
	slices.SortFunc(buckets, func(a, b *bucket) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), a.margin-b.margin, int(a.first-b.first), int(a.second-b.second))
	})
	p.order, p.ends, p.Sections = make([]int32, 0, len(p.groups)), make([]uint64, 0, len(p.groups)), nil
	var end uint64
	for _, b := range buckets {
		if n := len(p.Sections); n == 0 || p.Sections[n-1].gaps != b.gaps || p.Sections[n-1].Margin != b.margin {
			p.Sections = append(p.Sections, Section{Healthy: b.healthy, Margin: b.margin, gaps: b.gaps})
		}
		for _, g := range b.groups {
			end += p.groups[g].keys
			p.Sections[len(p.Sections)-1].Keys += p.groups[g].keys
			p.order, p.ends = append(p.order, g), append(p.ends, end)
		}
	}
	return p
}

// Stopping returns the picture with some instances stopped. They keep their keys, as stopped processes do.
func (p *Picture) Stopping(ids map[string]bool) *Picture {
	after := *p
	after.Holders = slices.Clone(p.Holders)
	for n := range after.Holders {
		if h := &after.Holders[n]; ids[h.ID] && h.Trouble != Down {
			h.Trouble = Stopped
		}
	}
	return after.arrange()
}

// Copies returns the shares of the keys by their number of healthy copies, the most copies first.
func (p *Picture) Copies() (shares []model.CopyShare) {
	keys := make([]uint64, p.width+1)
	for _, s := range p.Sections {
		keys[s.Healthy] += s.Keys
	}
	for healthy, n := range slices.Backward(keys) {
		if n > 0 {
			shares = append(shares, model.CopyShare{Healthy: healthy, Percent: 100 * float64(n) / keySpace})
		}
	}
	return shares
}

// Verdict judges the keys of a section: CRITICAL without a quorum, and WARNING while they lack a copy.
func (p *Picture) Verdict(s *Section) model.Verdict {
	write, read := p.quorums()
	switch quorum := cmp.Or(write, read); {
	case s.Margin < 0 && quorum != nil && quorum.Unknown:
		return model.Unknown
	case s.Margin < 0 && quorum != nil:
		return model.Critical
	case s.gaps != 0:
		return model.Warning
	}
	return model.OK
}

// quorums returns the quorums of the ring; they are nil if no request needs them.
func (p *Picture) quorums() (write, read *model.Quorum) {
	switch {
	case p.partitions != nil:
		return p.partitions.Write, p.partitions.Read
	case p.ring.Unused:
		return nil, nil
	}
	return p.ring.Write, p.ring.Read
}

// Up counts the holders without trouble, and all holders.
func (p *Picture) Up() (up, all int) {
	for _, h := range p.Holders {
		if h.Trouble == None {
			up++
		}
	}
	return up, len(p.Holders)
}
