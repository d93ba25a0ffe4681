package viewmodel

import (
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// Impact describes the effect of stopping some instances of a ring.
type Impact struct {
	// Map is the drawing of the ring without them; nil without tokens.
	Map *Map
	// Lost is the percentage of keys that would have no write quorum, Edge of those
	// that would tolerate no further failure. LostNow have no quorum already.
	Lost, Edge, LostNow float64
	// Ranges is the number of examined token ranges, RangesLost of those without a
	// quorum. If Exact is false, they are a sample of a large ring.
	Ranges, RangesLost int
	Exact              bool
	// Worst lists the replicas of the range with the fewest healthy replicas.
	Worst      []string
	Partitions []PartitionImpact
	// Objection is the reason of can-stop against it, and alone decides whether it is safe. The other fields illustrate
	// it.
	Objection string
	// Limit is the first cost of a stop that is safe.
	Limit string
}

// PartitionImpact lists the partitions of one ring that would lack the owners that they need,
// and those that would tolerate no further failure.
type PartitionImpact struct {
	Ring           string
	Orphaned, Last []int32
}

// sampleAbove is the number of tokens above which only a sample of the ranges is
// examined, so that a key press takes effect at once.
const sampleAbove = 16_000

// Simulate computes the effect of stopping the given instances of a ring.
func Simulate(s *Scene, ringKey string, ids map[string]bool) *Impact {
	im := &Impact{Exact: true}
	var stop []string
	for i := range s.Snap.Rings {
		if r := &s.Snap.Rings[i]; r.Key == ringKey {
			if m := s.Maps[i]; m != nil {
				im.withMap(m, without(r, ids))
			}
			for k := range r.Instances {
				if id := r.Instances[k].ID; ids[id] {
					stop = append(stop, id)
				}
			}
			im.judge(s.Snap, r, stop)
		}
	}
	for i := range s.Snap.PartitionRings {
		if pr := &s.Snap.PartitionRings[i]; pr.InstanceRing == ringKey && !pr.Unused {
			im.Partitions = append(im.Partitions, partitionImpact(s.Snap, pr, stop))
		}
	}
	return im
}

func (im *Impact) judge(s *model.Snapshot, r *model.Ring, stop []string) {
	if len(stop) == 0 {
		if r.Verdict.Rank() > model.Warning.Rank() {
			im.Objection = r.Problem
		}
		return
	}
	result, err := model.CanStop([]*model.Snapshot{s}, model.StopRequest{Ring: r.Key, IDs: stop, NoBatch: true})
	switch {
	case err != nil:
		im.Objection = err.Error()
	case !result.OK:
		im.Objection = result.Reasons[0].String()
	case len(result.Limits) > 0:
		im.Limit = result.Limits[0]
	}
}

// without returns the ring with the given instances stopped. They keep their
// tokens, because stopping a process does not remove its entry.
func without(r *model.Ring, ids map[string]bool) *model.Ring {
	c := *r
	c.Instances = slices.Clone(r.Instances)
	for i := range c.Instances {
		if ids[c.Instances[i].ID] {
			c.Instances[i].Health = model.Unhealthy
			c.Instances[i].CountsForWrite, c.Instances[i].CountsForRead = false, false
		}
	}
	return &c
}

func (im *Impact) withMap(m *Map, after *model.Ring) {
	drawn := *m
	drawn.place.of = after
	drawn.health, drawn.Lost, drawn.Edge = "", 0, 0
	drawn.fill()
	im.Map = &drawn
	p, now := &drawn.place, &m.place
	n := p.index.Len()
	step := (n + sampleAbove - 1) / sampleAbove
	im.Exact = step <= 1
	var total, lost, edge, lostNow uint64
	var set []int
	worst := 1 << 30
	for i := 0; i < n; i += max(step, 1) {
		from := p.index.At((i + n - 1) % n).Token
		width := uint64(p.index.At(i).Token - from)
		if n == 1 {
			width = 1 << 32
		}
		set = p.get(from, set[:0])
		healthy, need := p.quorum(set)
		total += width
		im.Ranges++
		if healthy-need < worst {
			worst = healthy - need
			im.Worst = names(after, set)
		}
		switch {
		case healthy < need:
			lost += width
			im.RangesLost++
			if h, q := now.quorum(set); h < q {
				lostNow += width
			}
		case healthy == need:
			edge += width
		}
	}
	if total > 0 {
		share := 100 / float64(total)
		im.Lost, im.Edge, im.LostNow = float64(lost)*share, float64(edge)*share, float64(lostNow)*share
	}
}

func names(r *model.Ring, set []int) []string {
	out := make([]string, len(set))
	for i, in := range set {
		out[i] = r.Instances[in].ID
	}
	return out
}

func partitionImpact(s *model.Snapshot, pr *model.PartitionRing, stop []string) PartitionImpact {
	im := PartitionImpact{Ring: pr.Name}
	for i := range pr.Partitions {
		p := &pr.Partitions[i]
		if !slices.ContainsFunc(p.Owners, func(o model.Owner) bool { return slices.Contains(stop, o.Instance) }) {
			continue
		}
		switch margin, needed := s.PartitionMargin(pr, p, stop...); {
		case needed && margin < 0:
			im.Orphaned = append(im.Orphaned, p.ID)
		case needed && margin == 0:
			im.Last = append(im.Last, p.ID)
		}
	}
	return im
}
