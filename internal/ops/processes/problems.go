package processes

import (
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// RepeatedProblems finds the rings whose only problem is that processes are unhealthy which the problems of another
// ring name already. It maps their keys to the name of that ring. One dead process is then one problem, which stands
// at its most important ring.
func RepeatedProblems(s *model.Snapshot) map[string]string {
	repeated := map[string]string{}
	var mainRing map[string]string // by process
	for i := range s.Rings {
		r := &s.Rings[i]
		if len(r.Reasons) != 1 || r.Reasons[0].Code != model.ReasonUnhealthy || len(r.Reasons[0].Instances) == 0 {
			continue
		}
		if mainRing == nil {
			mainRing = map[string]string{}
			for _, p := range s.Processes() {
				mainRing[p.ID] = p.Ring
			}
		}
		unhealthy := r.Reasons[0].Instances
		other, exists := s.Ring(mainRing[unhealthy[0]])
		if exists && other != r && namesAll(other, unhealthy) {
			repeated[r.Key] = other.Name
		}
	}
	return repeated
}

// namesAll reports whether the problems of a ring name all of some instances.
func namesAll(r *model.Ring, ids []string) bool {
	named := map[string]bool{}
	for _, reason := range r.Reasons {
		for _, id := range reason.Instances {
			named[id] = true
		}
	}
	return !slices.ContainsFunc(ids, func(id string) bool { return !named[id] })
}
