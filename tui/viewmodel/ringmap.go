package viewmodel

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Slots is the number of equally spaced keys whose replicas are drawn: key i is
// i·2³²/Slots.
const Slots = 512

// maxCircles is the maximum number of replicas of a key in a drawing.
const maxCircles = 5

// HotAbove is the share of keys, relative to the mean of the zone, above which an
// instance counts as hot.
const HotAbove = 1.25

// Map is the drawing of a ring: the replicas of the key at each slot. A circle
// represents a zone in zone-aware rings, and otherwise the n-th replica.
type Map struct {
	// Circles is the number of circles. ZoneCircles is true if they represent zones.
	Circles     int
	ZoneCircles bool
	// Points are the slots, clockwise from key 0.
	Points [Slots]Point
	// Hot marks the instances that own far more than their share.
	Hot []bool
	// Margins has the lowest margin of the keys that each instance stores. In large rings without
	// Overlaps, it is computed from a sample of the keys.
	Margins []int8
	// Lost counts the slots without a write quorum, Edge those that tolerate no
	// further failure.
	Lost, Edge int
	// Overlaps tells which instances share keys; nil if the ring places no copies.
	Overlaps *model.Overlaps

	// topology and health identify what the map was made from.
	topology, health string
	place            placement
}

// Point describes the replicas of one key.
type Point struct {
	// Replicas are indexes of instances by circle, or -1.
	Replicas [maxCircles]int32
	// Margin counts the further failures that writes tolerate; negative without a quorum.
	Margin int8
}

// Arc describes a range of keys with the same owner.
type Arc struct {
	Key uint32
	// First and Last are the first and last key.
	First, Last uint32
	// Owner is the instance whose token ends the arc. Replicas includes it, first.
	Owner    int
	Replicas []int
	// Healthy replicas accept writes; Need of them are required.
	Healthy, Need int
}

// Margin returns the number of further failures that writes tolerate.
func (a *Arc) Margin() int { return a.Healthy - a.Need }

// buildMap finds the replicas of every slot. It reuses the previous map if tokens
// and health are the same, and its index if only the tokens are.
func buildMap(r *model.Ring, prev *Map) *Map {
	if r.Tokens == 0 {
		return nil
	}
	m := &Map{topology: fmt.Sprint(r.Hash, " ", r.ReplicationFactor, " ", r.ZoneAware, r.Unused, readOnly(r)),
		health: healthOf(r)}
	same := prev != nil && r.Hash != "" && prev.topology == m.topology
	if same && prev.health == m.health {
		return prev
	}
	if same {
		m.place = prev.place
	} else {
		m.place = newPlacement(r)
	}
	m.place.of = r
	if m.place.index.Len() == 0 {
		return nil
	}
	m.ZoneCircles = r.ZoneAware && len(r.Zones) > 1 && len(r.Zones) <= maxCircles
	m.Circles = min(max(r.ReplicationFactor, 1), maxCircles)
	if m.ZoneCircles {
		m.Circles = len(r.Zones)
	}
	m.Hot = make([]bool, len(r.Instances))
	for i := range r.Instances {
		m.Hot[i] = hot(r, &r.Instances[i])
	}
	m.fill()
	return m
}

// readOnly returns the numbers of the instances whose tokens place no writes.
func readOnly(r *model.Ring) (numbers []int) {
	for i := range r.Instances {
		if r.Instances[i].ReadOnly {
			numbers = append(numbers, i)
		}
	}
	return numbers
}

// healthOf returns one letter per instance: + if it counts for writes, r if it counts only for reads.
func healthOf(r *model.Ring) string {
	b := make([]byte, len(r.Instances))
	for i := range r.Instances {
		b[i] = '-'
		if r.Instances[i].CountsForWrite {
			b[i] = '+'
		} else if r.Instances[i].CountsForRead {
			b[i] = 'r'
		}
	}
	return string(b)
}

func hot(r *model.Ring, in *model.Instance) bool {
	mean := r.MeanOwnership(in)
	return mean > 0 && in.EffectiveOwnership > HotAbove*mean
}

func (m *Map) fill() {
	m.fillMargins()
	var set []int
	for i := range m.Points {
		p := &m.Points[i]
		for c := range p.Replicas {
			p.Replicas[c] = -1
		}
		set = m.place.get(SlotKey(i), set[:0])
		for order, in := range set {
			if c := m.circle(order, in); c < maxCircles && p.Replicas[c] < 0 {
				p.Replicas[c] = int32(in)
			}
		}
		healthy, need := m.place.quorum(set)
		p.Margin = int8(healthy - need)
		switch {
		case p.Margin < 0:
			m.Lost++
		case p.Margin == 0:
			m.Edge++
		}
	}
}

// setOverlaps also replaces the margins, so that the drawing agrees with the text in rings of any size.
func (m *Map) setOverlaps(o *model.Overlaps) {
	m.Overlaps = o
	for i := 0; o != nil && i < len(m.Margins); i++ {
		m.Margins[i] = int8(min(o.Margin(i), math.MaxInt8))
	}
}

func (m *Map) fillMargins() {
	p := &m.place
	m.Margins = slices.Repeat([]int8{math.MaxInt8}, len(p.of.Instances))
	var set []int
	examine := func(key uint32) {
		set = p.get(key, set[:0])
		healthy, need := p.quorum(set)
		for _, in := range set {
			m.Margins[in] = min(m.Margins[in], int8(healthy-need))
		}
	}
	if n := p.index.Len(); n <= sampleAbove {
		for i := range n {
			examine(p.index.At(i).Token)
		}
		return
	}
	for i := range p.of.Instances {
		tokens := p.of.Instances[i].TokenValues
		for _, token := range tokens[:min(len(tokens), max(sampleAbove/4/len(p.of.Instances), 1))] {
			examine(token - 1)
		}
	}
}

// circle returns the circle of a replica, or maxCircles if it has none.
func (m *Map) circle(order, in int) int {
	switch {
	case !m.ZoneCircles:
		return order
	case m.place.zone[in] < 0:
		return maxCircles // its zone is not in the snapshot
	}
	return int(m.place.zone[in])
}

// SlotKey returns the key in the middle of a slot.
func SlotKey(slot int) uint32 {
	const width = 1 << 32 / Slots
	return uint32((slot%Slots+Slots)%Slots)*width + width/2
}

// Explain returns the arc at a slot.
func (m *Map) Explain(slot int) Arc {
	key := SlotKey(slot)
	at, n := m.place.index.Search(key), m.place.index.Len()
	a := Arc{Key: key, First: m.place.index.At((at + n - 1) % n).Token, Last: m.place.index.At(at%n).Token - 1, Owner: m.place.owner(key)}
	a.Replicas = m.place.get(key, nil)
	a.Healthy, a.Need = m.place.quorum(a.Replicas)
	return a
}

// Next returns the next slot in the given direction with a different owner.
func (m *Map) Next(slot, step int) int {
	from := m.ownerAt(slot)
	for i := 1; i < Slots; i++ {
		at := ((slot+i*step)%Slots + Slots) % Slots
		if m.ownerAt(at) != from {
			return at
		}
	}
	return slot
}

// NextOf returns the first slot of an instance from a slot on; that slot if the instance has none.
func (m *Map) NextOf(slot, instance int) int {
	for i := range Slots {
		if at := (slot + i) % Slots; m.ownerAt(at) == instance {
			return at
		}
	}
	return slot
}

func (m *Map) ownerAt(slot int) int {
	return m.place.owner(SlotKey(slot))
}

// allStates selects instances in all states. As for writes, each one that is not
// ACTIVE adds another instance to the set.
const allStates = ring.Write | ring.Reporting

// placement finds the replicas of keys.
type placement struct {
	ring  *ring.Ring
	index ring.Index
	zone  []int32          // of each instance
	byID  map[string]int32 // number of each instance
	of    *model.Ring
}

func newPlacement(r *model.Ring) placement {
	d := ring.NewDesc()
	p := placement{zone: make([]int32, len(r.Instances)), byID: make(map[string]int32, len(r.Instances))}
	for i := range r.Instances {
		in := &r.Instances[i]
		p.zone[i] = int32(slices.IndexFunc(r.Zones, func(z model.Zone) bool { return z.Name == in.Zone }))
		state, _ := ring.ParseState(in.State)
		p.byID[in.ID] = int32(i)
		if !in.ReadOnly {
			d.Instances[in.ID] = ring.Instance{ID: in.ID, State: state, Zone: in.Zone, Tokens: in.TokenValues}
		}
	}
	// Without a timeout, heartbeats are ignored: the snapshot knows which instances are healthy.
	// The strategy returns every set completely, whatever its health.
	p.ring = ring.New(d, ring.Config{ReplicationFactor: r.ReplicationFactor, ZoneAwareness: r.ZoneAware, Strategy: ring.IgnoreUnhealthy})
	placed := p.ring.Instances()
	lists := make([][]uint32, len(placed))
	for i := range placed {
		lists[i] = placed[i].Tokens
	}
	p.index = ring.NewIndex(lists, func(a, b uint32) uint32 { return min(a, b) })
	return p
}

// owner returns the instance whose token follows the key.
func (p *placement) owner(key uint32) int { return int(p.byID[p.ring.Owner(key).ID]) }

// get appends all replicas of a key, whether healthy or not.
func (p *placement) get(key uint32, set []int) []int {
	var buf [16]*ring.Instance
	found, err := p.ring.Get(key, allStates, time.Time{}, buf[:0])
	if err != nil { // no tokens
		return set
	}
	for _, in := range found.Instances {
		set = append(set, int(p.byID[in.ID]))
	}
	return set
}

// quorum counts the replicas that accept writes and those that are required.
func (p *placement) quorum(set []int) (healthy, need int) {
	for _, in := range set {
		if p.of.Instances[in].CountsForWrite {
			healthy++
		}
	}
	return healthy, p.of.WritesNeeded(len(set))
}

// NextWeak returns the next slot without a write quorum, or else the next one that
// tolerates no further failure.
func (m *Map) NextWeak(slot int, forward bool) int {
	step := 1
	if !forward {
		step = Slots - 1
	}
	best := slot
	for i := 1; i < Slots; i++ {
		at := (slot + i*step) % Slots
		switch margin := m.Points[at].Margin; {
		case margin < 0:
			return at
		case margin == 0 && best == slot:
			best = at
		}
	}
	return best
}
