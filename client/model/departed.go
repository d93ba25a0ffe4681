package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// defaultTombstoneLife is the default of memberlist.left_ingesters_timeout.
const defaultTombstoneLife = 5 * time.Minute

// Departures lists the instances that have left a ring since a time, each dated with its last heartbeat.
type Departures struct {
	Since time.Time
	Left  []Tombstone
}

// RecentData bounds the time in which only ingesters hold new data, for the product of the processes.
func (p *Probes) RecentData() time.Duration {
	d, _ := specOf(p.Product(), "ring").Ingesters.RecentData.In(p.configs()...)
	return d
}

// RecentData bounds the time in which only the instances of a ring hold new data. It is zero if they take none along
// when they leave: those of tempod copy from each other, and owners of partitions read from Kafka.
func (s *Snapshot) RecentData(r *Ring) time.Duration {
	d, _ := r.ingesters().RecentData.In(s.Probes().configs()...)
	return d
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
// its disk, or uploads them for a later poll.
func (s *Snapshot) keepsOwnCopies(r *Ring) bool {
	onKafka := slices.ContainsFunc(s.PartitionRings, func(p PartitionRing) bool {
		return p.InstanceRing == r.Key && !p.Unused
	})
	return s.Probed() && !r.ingesters().RecentData.IsZero() && !onKafka
}

// TombstoneOf describes the last entry of an instance that has left its ring.
func TombstoneOf(id string, i *ring.Instance) Tombstone {
	t := Tombstone{ID: Printable(id), At: UnixTime(i.Timestamp), Addr: Printable(i.Addr), Zone: Printable(i.Zone)}
	if i.ReadOnly {
		t.ReadOnlySince = UnixTime(i.ReadOnlyUpdatedTimestamp)
	}
	return t
}

// absence is an ingester outside of the ring, with the evidence for it.
type absence struct{ id, zone, evidence string }

// absent returns the ingesters outside of a ring that may have recent data, sorted.
func (s *Snapshot) absent(r *Ring) []absence {
	if !s.keepsOwnCopies(r) {
		return s.recordedAbsences(r)
	}
	var out []absence
	known := map[string]bool{}
	for i := range r.Instances {
		known[r.Instances[i].ID] = true
	}
	recent := sync.OnceValue(func() time.Duration { return s.RecentData(r) }) // it reads all processes
	for _, t := range slices.Concat(r.Tombstones, s.Probes().Departures[r.Key].Left, s.Probes().Vanished[r.Key]) {
		uploaded := s.Guard() != nil && s.Guard().Departed[t.ID].After(t.At)
		if lastWrite := cmp.Or(t.ReadOnlySince, t.At); !known[t.ID] && !uploaded && s.At.Sub(lastWrite) <= recent() {
			out = append(out, absence{t.ID, t.Zone, s.describeDeparture(t)})
		}
		known[t.ID] = true
	}
	for _, a := range slices.Concat(s.unregistered(r), s.siblingPods(r)) {
		if !known[a.id] {
			known[a.id] = true
			out = append(out, a)
		}
	}
	slices.SortFunc(out, func(a, b absence) int { return strings.Compare(a.id, b.id) })
	return out
}

// leftAtUnknownTime is the evidence for an ingester of which only distributors remember the address.
const leftAtUnknownTime = "left at an unknown time"

func (s *Snapshot) describeDeparture(t Tombstone) string {
	if t.ID == t.Addr {
		return leftAtUnknownTime
	}
	return "left " + FormatAge(s.At.Sub(t.At)) + " ago"
}

// flushedHint names the flag that settles the departures without a time; "" if there are none.
func flushedHint(all []absence) string {
	var addrs []string
	for _, a := range all {
		if a.evidence == leftAtUnknownTime {
			addrs = append(addrs, a.id)
		}
	}
	if len(addrs) == 0 {
		return ""
	}
	return "; if that time has passed, add --assume-flushed " + shell.Quote(strings.Join(addrs, ","))
}

// unregistered returns the running ingesters that are not ready. An ingester replays its WAL before it joins the ring.
func (s *Snapshot) unregistered(r *Ring) []absence {
	var out []absence
	for _, p := range s.Probes().Processes {
		if p.NotReady == "" || !p.Runs(r.spec().Target()) {
			continue
		}
		if own := p.identity(r.Key); own.id != "" {
			out = append(out, absence{Printable(own.id), Printable(own.zone), "not ready and not in the ring"})
		}
	}
	return out
}

// statefulSetZones returns the zone of each StatefulSet with instances in the ring; "" for one that spans several.
func (r *Ring) statefulSetZones() map[string]string {
	zones := map[string]string{}
	for _, i := range r.Instances {
		if set, ok := statefulSetOf(i.ID); ok && i.Pod != nil && i.Pod.Name == i.ID {
			if zone, seen := zones[set]; seen && zone != i.Zone {
				i.Zone = ""
			}
			zones[set] = i.Zone
		}
	}
	return zones
}

// siblingPods returns the pods of the StatefulSets that have instances in the ring.
func (s *Snapshot) siblingPods(r *Ring) []absence {
	zones := r.statefulSetZones()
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
	recorded = max(0, min(recorded, s.RecentData(r))).Truncate(time.Second)
	value := fmt.Sprintf("%d in %s", len(s.absent(r)), humanize.Duration(recorded))
	return []Fact{{r.Name, "departures", value, SourceCluster}}
}
