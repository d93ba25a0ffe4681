package model

import "slices"

// A view is hearsay. A node that is busy, or whose gossip is stuck behind a node that hangs, gets heartbeats late, and
// shows a healthy instance as failed. The process itself tells the two cases apart only halfway: if it responds and is
// ready, then either it is cut off from the cluster, or the view lags. The view of another node decides.

// Disputed returns the IDs of the instances that this view shows as failed, although their processes are ready.
func (s *Snapshot) Disputed() []string {
	var ids []string
	for n := range s.Rings {
		for _, id := range s.Rings[n].idsWhere(func(i *Instance) bool { return i.disputed }) {
			ids = including(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// Representative returns the view that stands for the cluster: of those that dispute the fewest instances, the first
// that has the most rings and shows the entries as most others do. views must not be empty.
func Representative(views []*Snapshot) *Snapshot {
	alike := map[string]int{}
	for _, v := range views {
		alike[v.entries()]++
	}
	rank := func(v *Snapshot) []int {
		return []int{len(v.Disputed()), -len(v.Rings) - len(v.PartitionRings), -alike[v.entries()]}
	}
	best := views[0]
	bestRank := rank(views[0])
	for _, v := range views[1:] {
		if r := rank(v); slices.Compare(r, bestRank) < 0 {
			best = v
			bestRank = r
		}
	}
	return best
}

// entries identifies the entries of all rings, without their heartbeats.
func (s *Snapshot) entries() (hashes string) {
	for i := range s.Rings {
		hashes += s.Rings[i].Hash
	}
	for i := range s.PartitionRings {
		hashes += s.PartitionRings[i].Hash
	}
	return hashes
}

// LagsBehind returns the IDs of the instances that this view disputes and another one does not.
func (s *Snapshot) LagsBehind(other *Snapshot) []string {
	theirs := other.Disputed()
	return slices.DeleteFunc(s.Disputed(), func(id string) bool { return slices.Contains(theirs, id) })
}

// Current returns the views that do not lag behind the representative one.
func Current(views []*Snapshot) []*Snapshot {
	if len(views) == 0 {
		return nil
	}
	shown := Representative(views)
	return slices.DeleteFunc(slices.Clone(views), func(v *Snapshot) bool { return len(v.LagsBehind(shown)) > 0 })
}
