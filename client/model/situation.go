package model

import (
	"reflect"
	"slices"
	"time"
)

// situation is all that a judge knows of a ring in one view, without the times of heartbeats. Views with the same
// situation share one check, because there may be hundreds.
//
// It has the whole instances and not some of their fields, so that a new fact about an instance separates views by
// itself. A forgotten one would let one view's yes stand for another.
type situation struct {
	key, hash      string
	instances      []Instance
	looksHealthy   []bool
	down           []string // see contents.down
	unready, late  []string
	absent         []string
	observed       []ReasonCode
	partitionRings []string // their hashes
}

func situationOf(j *judge) situation {
	r := j.ring
	s := situation{
		key: r.Key, hash: r.Hash, instances: slices.Clone(r.Instances), down: j.view.contents.down[r.Key],
		unready: j.unready, late: j.late,
	}
	for n := range s.instances {
		i := &s.instances[n]
		s.looksHealthy = append(s.looksHealthy, r.looksHealthy(i))
		i.Heartbeat = time.Time{}
		i.HeartbeatAge = 0
		i.Evidence = "" // the evidence names the age
		i.TokenValues = nil
		i.Versions = nil // the hash has them
	}
	for _, a := range j.absent {
		s.absent = append(s.absent, a.id)
	}
	for _, reason := range r.observed {
		s.observed = append(s.observed, reason.Code)
	}
	for n := range j.view.PartitionRings {
		if p := &j.view.PartitionRings[n]; p.InstanceRing == r.Key {
			s.partitionRings = append(s.partitionRings, p.Hash)
		}
	}
	return s
}

// checkOf returns the check for a ring in a view, which it adds unless an earlier view has the same situation.
func (s *stopChecks) checkOf(v *Snapshot, r *Ring) *stopCheck {
	j := &judge{view: v, ring: r, absent: v.absent(r)}
	j.unready, j.late = v.doubtful(r)
	situation := situationOf(j)
	for _, c := range s.rings {
		if reflect.DeepEqual(&c.situation, &situation) {
			return c
		}
	}
	j.placements = v.placements(r)
	s.rings = append(s.rings, &stopCheck{judge: j, situation: situation})
	return s.rings[len(s.rings)-1]
}
