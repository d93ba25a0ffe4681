package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/humanize"
)

const (
	// defaultRecentData is the time that Tempo's traces need to reach queries of blocks with its default settings.
	defaultRecentData = 40 * time.Minute
	// defaultTombstoneLife is the default of memberlist.left_ingesters_timeout.
	defaultTombstoneLife = 5 * time.Minute
)

// Departures lists the instances that have left a ring since a time, each dated with its last heartbeat.
type Departures struct {
	Since time.Time
	Left  []Tombstone
}

// RecentData bounds the time in which only ingesters hold a trace.
func (p *Probes) RecentData() time.Duration {
	var block time.Duration
	for _, process := range p.Processes {
		block = max(block, process.Config.Duration("ingester.max_block_duration"))
	}
	if block == 0 {
		return defaultRecentData
	}
	_, poll := p.QueryDelays()
	return block + poll
}

// TombstoneLife returns how long gossip keeps a tombstone.
func (p *Probes) TombstoneLife() time.Duration {
	var longest time.Duration
	for _, process := range p.Processes {
		longest = max(longest, process.Config.Duration("memberlist.left_ingesters_timeout"))
	}
	return cmp.Or(longest, defaultTombstoneLife)
}

// keepsOwnCopies reports whether an ingester takes its copies of recent data along when it leaves the ring. It keeps them on
// its disk or uploads them for the next poll. Those of tempod copy from each other, and others read from Kafka.
func (s *Snapshot) keepsOwnCopies(r *Ring) bool {
	onKafka := slices.ContainsFunc(s.PartitionRings, func(p PartitionRing) bool { return p.InstanceRing == r.Key })
	return s.Probed() && r.knownProduct != "tempod" && holdsIngesters(r.Key) && r.Kind == KindQuorum && !onKafka
}

// absence is an ingester outside of the ring, with the evidence for it.
type absence struct{ id, zone, evidence string }

// absent returns the ingesters outside of a ring that may have recent data, sorted.
func (s *Snapshot) absent(r *Ring) []absence {
	if !s.keepsOwnCopies(r) {
		return nil
	}
	var out []absence
	known := map[string]bool{}
	for i := range r.Instances {
		known[r.Instances[i].ID] = true
	}
	recent := s.Probes().RecentData()
	for _, t := range slices.Concat(r.Tombstones, s.Probes().Departures[r.Key].Left) {
		if age := s.At.Sub(t.At); !known[t.ID] && age <= recent {
			out = append(out, absence{t.ID, t.Zone, "left " + FormatAge(age) + " ago"})
		}
		known[t.ID] = true
	}
	for _, a := range slices.Concat(s.unregistered(r), s.siblingPods(r)) {
		if !known[a.id] {
			known[a.id], out = true, append(out, a)
		}
	}
	slices.SortFunc(out, func(a, b absence) int { return strings.Compare(a.id, b.id) })
	return out
}

// unregistered returns the running ingesters that are not ready. Tempo replays the WAL of an ingester before it joins the ring.
func (s *Snapshot) unregistered(r *Ring) []absence {
	var out []absence
	for _, p := range s.Probes().Processes {
		if own := p.Config.identity(r.Key); p.NotReady != "" && p.Runs("ingester") && own.id != "" {
			out = append(out, absence{Printable(own.id), Printable(own.zone), "not ready and not in the ring"})
		}
	}
	return out
}

// siblingPods returns the pods of the StatefulSets that have instances in the ring.
func (s *Snapshot) siblingPods(r *Ring) []absence {
	zones := map[string]string{} // by StatefulSet; "" if it spans several
	for _, i := range r.Instances {
		if set, ok := statefulSetOf(i.ID); ok && i.Pod != nil && i.Pod.Name == i.ID {
			if zone, seen := zones[set]; seen && zone != i.Zone {
				i.Zone = ""
			}
			zones[set] = i.Zone
		}
	}
	var out []absence
	for _, p := range s.contents.options.Pods {
		set, ok := statefulSetOf(p.Name)
		if zone, inRing := zones[set]; ok && inRing {
			out = append(out, absence{p.Name, zone, "pod " + p.Status + " and not in the ring"})
		}
	}
	return out
}

// statefulSetOf returns the name of a pod without its ordinal.
func statefulSetOf(pod string) (string, bool) {
	return strings.CutSuffix(strings.TrimRight(pod, "0123456789"), "-")
}

// lostCopies explains why queries would miss recent data although they keep their quorum; "" if they would not. Absent
// ingesters count as failed, because the quorum of the smaller ring no longer allows for their copies.
func (c *stopCheck) lostCopies(down []string) string {
	if len(c.absent) == 0 {
		return ""
	}
	zones := map[string]string{} // of the missing instances
	var absent []string
	for _, a := range c.absent {
		zones[a.id] = a.zone
		absent = append(absent, fmt.Sprintf("%s (%s)", a.id, a.evidence))
	}
	for _, id := range slices.Concat(down, c.ring.down()) {
		if i, ok := c.ring.Instance(id); ok {
			zones[id] = i.Zone
		}
	}
	for _, possible := range c.possible {
		cfg, failures := possible.Config(), map[string]bool{}
		for id, zone := range zones {
			if cfg.ZoneAwareness && zone != "" {
				id = "zone " + zone
			}
			failures[id] = true
		}
		if len(failures) > cfg.ReplicationFactor/2 {
			return fmt.Sprintf("queries would miss recent data that also lacks the copies of %s: wait for the return, or %s after a scale-down",
				JoinSome(absent), humanize.Duration(c.view.Probes().RecentData())) + c.ring.condition(cfg)
		}
	}
	return ""
}

// departureFact states how many ingesters are absent, and how far back the cluster records that.
func (s *Snapshot) departureFact(r *Ring) []Fact {
	if !s.keepsOwnCopies(r) {
		return nil
	}
	var recorded time.Duration
	switch history, ok := s.Probes().Departures[r.Key]; {
	case ok:
		recorded = s.At.Sub(history.Since)
	case r.Store == "" && len(s.Nodes) > 0:
		recorded = s.Probes().TombstoneLife()
	default:
		return []Fact{{r.Name, "departures", "not recorded", SourceUnknown}}
	}
	recorded = max(0, min(recorded, s.Probes().RecentData())).Truncate(time.Second)
	value := fmt.Sprintf("%d in %s", len(s.absent(r)), humanize.Duration(recorded))
	return []Fact{{r.Name, "departures", value, SourceCluster}}
}

// StopLimits describes the traces that Tempo's queries can miss while an ingester is down, although every quorum remains.
func (r *Ring) StopLimits() []string {
	unregisters := func(i Instance) bool {
		return i.process != nil && i.process.Config.Value(unregisterKey) == true
	}
	switch {
	case r.knownProduct != "tempo" || !holdsIngesters(r.Key):
		return nil
	case r.AcceptsOneOfSeveral():
		return []string{"with replication factor 2, Tempo stores some traces only once, and queries miss these while their ingester is down"}
	case slices.ContainsFunc(r.Instances, unregisters):
		return []string{"Tempo's queries can miss recent traces while an ingester is out of the ring; " +
			"set ingester.lifecycler.unregister_on_shutdown: false and distributor.extend_writes: false to prevent that"}
	}
	return nil
}
