package probe

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// readyProcesses returns a text that changes when a process joins, leaves, or changes its readiness.
func (r *round) readyProcesses() string {
	var urls []string
	for _, p := range r.Processes {
		if p.NotReady == "" {
			urls = append(urls, p.URL)
		}
	}
	slices.Sort(urls)
	return strings.Join(urls, " ")
}

// remember adds the failures of the sample before, unless a request has succeeded since: clients that give up do not
// repair a cluster. The failures are dropped when the process restarts or the cluster has other processes, because they
// then say nothing about the next request.
func (s *sample) remember(before *sample, cluster string) {
	if s.at.Equal(before.at) {
		return // it is the same reading
	}
	s.cluster = cluster
	if s.traffic == nil || before.traffic == nil || before.cluster != cluster {
		return
	}
	if s.writes[""].total < before.writes[""].total || s.queries[""].total < before.queries[""].total {
		return
	}
	addUnrefuted(&s.traffic.Writes, before.traffic.Writes)
	addUnrefuted(s.queried, *before.queried)
	for _, earlier := range before.traffic.Calls {
		sameInstance := func(o ringapi.Outcomes) bool { return o.Instance == earlier.Instance }
		// Calls to one instance may end for good while the writes go to others.
		if i := slices.IndexFunc(s.traffic.Calls, sameInstance); i >= 0 && s.writes[""].total == before.writes[""].total {
			addUnrefuted(&s.traffic.Calls[i], earlier)
		}
	}
}

func addUnrefuted(now *ringapi.Outcomes, earlier ringapi.Outcomes) {
	if earlier.Failed > 0 && now.Failed == now.Total {
		now.Total, now.Failed = now.Total+earlier.Total, now.Failed+earlier.Failed
		now.Error = cmp.Or(now.Error, earlier.Error)
	}
}
