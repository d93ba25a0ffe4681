package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/ring"
)

// stopCheck checks one ring for all views that agree about it.
type stopCheck struct {
	ring     *Ring
	view     *Snapshot
	from     []string // the nodes with such a view
	possible []*ring.Ring
	doubtful []string // instances that look healthy without proof
	absent   []absence
}

// doubtful returns the healthy instances whose readiness is unknown, or whose heartbeat may have timed out.
func (s *Snapshot) doubtful(r *Ring) []string {
	timeout := s.possibleSettings(r).timeout
	return r.idsWhere(func(i *Instance) bool {
		late := timeout < time.Duration(r.HeartbeatTimeout) && time.Duration(i.HeartbeatAge) > timeout
		return s.unproven(i) || i.serves && late
	})
}

// unproven reports whether an instance only looks healthy. Over HTTP no node is contacted, and gossip lists a killed one
// as alive for a while, so the word of the user is not enough to stop another instance.
func (s *Snapshot) unproven(i *Instance) bool {
	return i.serves && (!i.Confirmed() || i.Readiness == ReadinessGiven && s.Mode == HTTP)
}

// reason returns why the instances cannot stop together; "" when they can. It adds leases and doubts one after the
// other, to name the one that decides.
func (c *stopCheck) reason(ids []string, leases []Lease) string {
	if c.ring.Unused {
		return ""
	}
	// A LEAVING instance may still serve queries, but not for long.
	down := slices.Concat(ids, c.ring.idsWhere(func(i *Instance) bool { return i.State == "LEAVING" }))
	if text := c.failure(ids, down); text != "" {
		return text
	}
	for _, l := range leases {
		down = append(down, l.Instances...)
		if text := c.failure(ids, down); text != "" {
			return fmt.Sprintf("%s: %s has a lease on %s", text, l.Holder, JoinSome(l.Instances))
		}
	}
	isDown := func(id string) bool { return slices.Contains(down, id) }
	if len(c.doubtful) == 0 || c.failure(ids, slices.Concat(down, c.doubtful)) == "" {
		return ""
	}
	if unknown := slices.DeleteFunc(c.ring.idsWhere(c.view.unproven), isDown); len(unknown) > 0 {
		return fmt.Sprintf("the readiness of %s is unknown: %s", JoinSome(unknown), ReadinessHint)
	}
	return fmt.Sprintf("the heartbeat of %s may have timed out: set --heartbeat-timeout to that of the cluster", JoinSome(c.doubtful))
}

// failure returns what fails while the instances in down, which include those that stop, do not serve.
func (c *stopCheck) failure(stop, down []string) string {
	r := c.ring
	if !slices.ContainsFunc(r.Instances, func(i Instance) bool { return i.serves && !slices.Contains(down, i.ID) }) {
		return "no healthy instance would remain"
	}
	for _, possible := range c.possible {
		without := possible.Down(down...)
		for _, op := range []ring.Operation{ring.Write, ring.Read} {
			if q := QuorumOf(r.Kind, without, op, c.view.At); q != nil && !q.OK {
				return r.lostQuorum(q, possible.Config().ReplicationFactor) + r.condition(possible.Config())
			}
		}
	}
	for i := range c.view.PartitionRings {
		if pr := &c.view.PartitionRings[i]; pr.InstanceRing == r.Key && !pr.sharded && !pr.Unused {
			if text := c.lostPartitions(pr, stop, down); text != "" {
				return text
			}
		}
	}
	if len(stop) == 0 || !c.view.Probed() {
		return ""
	}
	return cmp.Or(c.lostAfterJoining(down), c.lostWhileLeaving(down), c.lostCopies(down))
}

func (r *Ring) lostQuorum(q *Quorum, factor int) string {
	before := r.Write
	if q.Operation == "read" {
		before = r.Read
	}
	blocking := JoinSome(r.withEvidence(q.Blocking))
	switch {
	case before != nil && before.Unknown:
		return fmt.Sprintf("the %s quorum already depends on %s", q.Operation, JoinSome(r.withEvidence(r.uncertain())))
	case before != nil && !before.OK:
		return fmt.Sprintf("the ring already has no %s quorum: %s", q.Operation, blocking)
	case q.Operation == "read":
		return fmt.Sprintf("queries (replication factor %d) would fail without %s", factor, blocking)
	default:
		return fmt.Sprintf("writes of %s of keys (replication factor %d) would fail without %s", percent(q.Without), factor, blocking)
	}
}

// condition explains settings that differ from those shown for the ring, and names the flag that settles them.
func (r *Ring) condition(cfg ring.Config) string {
	var unknown, flags []string
	if !r.ReplicationFactorFrom.Known() {
		unknown, flags = append(unknown, "replication factor"), append(flags, "--rf")
	}
	if !r.ZoneAwareFrom.Known() {
		unknown, flags = append(unknown, "zone awareness"), append(flags, "--zone-aware")
	}
	switch {
	case cfg.ReplicationFactor == r.ReplicationFactor && cfg.ZoneAwareness == r.ZoneAware:
		return ""
	case len(unknown) > 0:
		return fmt.Sprintf("; %s could not be read: pass --http-port, or %s", strings.Join(unknown, " and "), strings.Join(flags, " and "))
	}
	return fmt.Sprintf("; processes report replication factor %d and zone awareness %t", cfg.ReplicationFactor, cfg.ZoneAwareness)
}

// lostPartitions describes the partitions of the stopping instances that would lack owners; "" if there is none.
func (c *stopCheck) lostPartitions(r *PartitionRing, stop, down []string) string {
	var lost []string
	lack := "no healthy owner"
	for i := range r.Partitions {
		p := &r.Partitions[i]
		if !slices.ContainsFunc(p.Owners, func(o Owner) bool { return slices.Contains(stop, o.Instance) }) {
			continue
		}
		left := 0
		for _, o := range p.Owners {
			// Owners in other states are starting or shutting down.
			if in, ok := c.ring.Instance(o.Instance); ok && in.serves && in.State == "ACTIVE" && !slices.Contains(down, in.ID) {
				left++
			}
		}
		if left >= c.ownersNeeded(r, p) {
			continue
		}
		lost = append(lost, fmt.Sprintf("%d (%s)", p.ID, p.State))
		if left > 0 {
			lack = "too few healthy owners for a quorum"
		}
	}
	if len(lost) == 0 {
		return ""
	}
	return fmt.Sprintf("%s would have %s: %s", Plural(len(lost), "partition"), lack, JoinSome(lost))
}

// ownersNeeded returns how many owners of a partition must serve. Other products read from any one owner as long as the
// partition exists. tempod writes to a majority unless it uses Kafka, and reads from half.
func (c *stopCheck) ownersNeeded(r *PartitionRing, p *Partition) int {
	n := len(p.Owners)
	switch {
	case r.Product != "tempod":
		return 1
	case c.drained(p):
		return 0
	case p.State != "INACTIVE" && c.view.Probes().mayUse("partitions"):
		return n/2 + 1
	}
	return n - n/2
}

// drained reports whether tempod's queries skip a partition, and its running owners have no data outside of blocks.
func (c *stopCheck) drained(p *Partition) bool {
	lookback, _ := c.view.Probes().QueryDelays()
	mayHaveData := func(o Owner) bool {
		in, ok := c.ring.Instance(o.Instance)
		return ok && in.serves && (in.process == nil || in.process.Report == nil || in.process.Report.NotUploaded > 0)
	}
	return p.State == "INACTIVE" && lookback > 0 && time.Duration(p.Age) >= lookback+time.Second &&
		!slices.ContainsFunc(p.Owners, mayHaveData)
}
