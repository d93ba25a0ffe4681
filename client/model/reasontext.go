package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// This file turns the failures of scenarios into English: in the present tense for verdicts, and in the conditional for
// changes. No decision depends on these texts.

// describe returns the text for a present failure of the ring.
func (r *Ring) describe(f *failure, certain bool) string {
	blocking := r.withEvidence(f.instances)
	switch {
	case f.code == ReasonNoInstance && len(r.Instances) == 0:
		return "the ring is empty"
	case f.code == ReasonNoInstance && !certain:
		return "no instance is known to be healthy: " + r.withEvidence(r.uncertain())
	case f.code == ReasonNoInstance:
		return fmt.Sprintf("all %s unhealthy: %s", Plural(len(r.Instances), "instance"), blocking)
	case f.code == ReasonElected:
		return "no other instance takes over from the elected ones until they are forgotten: " + blocking
	case !certain && len(r.uncertain()) > 0:
		return fmt.Sprintf("the %s quorum depends on %s", f.quorum.Operation, r.withEvidence(r.uncertain()))
	case !certain:
		return fmt.Sprintf("the %s quorum depends on settings that could not be read or differ; pass --rf and --zone-aware",
			f.quorum.Operation)
	case f.quorum.Error != "":
		return fmt.Sprintf("no %s quorum: %s", f.quorum.Operation, f.quorum.Error)
	}
	return fmt.Sprintf("no %s quorum for %s of %s: %s",
		f.quorum.Operation, percent(f.quorum.Without), f.quorum.keys(), r.lacking(f))
}

// lacking names the instances without which a quorum is lost, or says that the ring is too small.
func (r *Ring) lacking(f *failure) string {
	if len(f.instances) > 0 {
		return r.withEvidence(f.instances)
	}
	return fmt.Sprintf("too few instances or zones for replication factor %d", r.ReplicationFactor)
}

// describePartition returns the text for a present failure of a partition.
func describePartition(f *failure, certain bool) string {
	p := f.partition
	count := fmt.Sprintf("%d of %s", f.have, Plural(len(p.Owners), "owner"))
	switch {
	case !certain:
		return "the health of its owners is unknown"
	case f.code == ReasonPartitionWrites:
		return fmt.Sprintf("writes fail: %s can store them, and they need %d", count, f.need)
	case f.code == ReasonPartitionReads:
		return fmt.Sprintf("queries fail without %s", JoinSome(f.instances))
	case p.State == "ACTIVE":
		return p.withoutOwner() + ": its recent data is unreadable"
	}
	return p.withoutOwner() + ": queries over recent data fail until it is removed"
}

func (p *Partition) withoutOwner() string { return p.State + " with " + p.noOwner() }

func (p *Partition) noOwner() string {
	if len(p.Owners) == 0 {
		return "no owner"
	}
	return "no healthy owner"
}

// explain returns the reasons for the failures of an attempt. The failures of partitions with one code share a reason.
func (j *judge) explain(a attempt, failures []failure) (out []Reason) {
	for n := range failures {
		f := &failures[n]
		reason := Reason{Code: f.code, If: a.doubt, Ring: j.ring.Name, Instances: f.instances}
		if f.partition == nil {
			reason.Text = j.predict(a, f)
		} else {
			alike := func(g failure) bool { return g.code == f.code && g.partitions == f.partitions }
			if slices.ContainsFunc(failures[:n], alike) {
				continue
			}
			reason = predictPartitions(slices.DeleteFunc(slices.Clone(failures), func(g failure) bool { return !alike(g) }))
			reason.If = a.doubt
		}
		reason.Text = j.qualify(a, reason.Text)
		out = append(out, reason)
	}
	return out
}

// predict returns the text for a failure of the ring after a change.
func (j *judge) predict(a attempt, f *failure) string {
	r := j.ring
	switch f.code {
	case ReasonNoInstance:
		return "no healthy instance would remain"
	case ReasonElected:
		return fmt.Sprintf("no elected instance would remain, and after a crash no other takes over from %s",
			r.withEvidence(f.instances))
	case ReasonMissingCopies:
		var absent []string
		for _, a := range j.absent {
			absent = append(absent, fmt.Sprintf("%s (%s)", a.id, a.evidence))
		}
		recent := j.view.RecentData(r)
		if recent == 0 {
			return fmt.Sprintf("queries could miss recent data without %s: wait until every replica is back", JoinSome(absent))
		}
		return fmt.Sprintf("queries would miss recent data that also lacks the copies of %s: "+
			"wait until every replica is back, or wait %s after a scale-down",
			JoinSome(absent), humanize.Duration(recent)) + flushedHint(j.absent)
	default:
		return j.predictQuorum(a, f)
	}
}

func (j *judge) predictQuorum(a attempt, f *failure) string {
	r := j.ring
	q := f.quorum
	before := r.Write
	if f.code == ReasonReadQuorum {
		before = r.Read
	}
	factor := a.after.placed.Config().ReplicationFactor
	cause := "without " + r.lacking(f)
	if len(f.instances) == 0 {
		cause = "with too few instances or zones"
	}
	switch {
	case a.doubt == IfJoined:
		return fmt.Sprintf("writes of %s of keys would fail if %s became ACTIVE without serving: "+
			"wait until the start is complete", percent(q.Without), JoinSome(a.suspects))
	case a.doubt == IfLeaving:
		return fmt.Sprintf("writes of %s of keys would fail with %s LEAVING or JOINING, because that enlarges the quorum: %s",
			percent(q.Without), JoinSome(a.suspects), r.extensionRemedy())
	case before != nil && before.Unknown && len(r.uncertain()) > 0:
		return fmt.Sprintf("the %s quorum already depends on %s", q.Operation, r.withEvidence(r.uncertain()))
	case before != nil && !before.OK:
		return fmt.Sprintf("the ring already has no %s quorum: %s", q.Operation, r.lacking(f))
	case f.code == ReasonReadQuorum:
		return fmt.Sprintf("queries (replication factor %d) would fail %s", factor, cause)
	}
	return fmt.Sprintf("writes of %s of %s (replication factor %d) would fail %s",
		percent(q.Without), q.keys(), factor, cause)
}

// predictPartitions returns the reason for the failures of partitions of one ring with one code.
func predictPartitions(failures []failure) Reason {
	reason := Reason{Code: failures[0].code, Ring: failures[0].partitions.Name}
	var names []string
	for _, f := range failures {
		reason.Partitions = append(reason.Partitions, f.partition.ID)
		reason.Instances = append(reason.Instances, f.instances...)
		names = append(names, fmt.Sprintf("%d (%s)", f.partition.ID, f.partition.State))
	}
	lack := "too few healthy owners for a quorum"
	switch {
	case reason.Code == ReasonUnowned:
		lack = "no healthy owner"
	case reason.Code == ReasonPartitionReads && failures[0].partitions.readsByZone:
		lack = "a failed owner in every zone, which fails queries until its heartbeat times out"
	}
	reason.Text = fmt.Sprintf("%s would have %s: %s", Plural(len(names), "partition"), lack, JoinSome(names))
	return reason
}

// qualify adds to a text the unknown on which an attempt depends, and how to settle it.
func (j *judge) qualify(a attempt, text string) string {
	switch a.doubt {
	case IfNotReady:
		return fmt.Sprintf("the readiness of %s is unknown: %s", JoinSome(a.suspects), ReadinessHint)
	case IfTimedOut:
		return fmt.Sprintf(
			"the heartbeat of %s may have timed out: set --heartbeat-timeout to the cluster's heartbeat_timeout",
			JoinSome(a.suspects))
	default:
	}
	if a.after.placed != nil && a.before != nil {
		text += j.ring.condition(a.before.placed.Config())
	}
	switch {
	case a.lease == nil:
	case a.lease.Expires.IsZero() && a.lease.Reason != "": // no store has it: the caller describes a state with it
		text += ": " + a.lease.Reason
	default:
		text += fmt.Sprintf(": %s has a lease on %s", callerOf(*a.lease), JoinSome(a.lease.Instances))
	}
	return text
}

// condition explains settings that differ from those shown for the ring, and names the flag that settles them.
func (r *Ring) condition(cfg ring.Config) string {
	var unknown, flags []string
	if !r.ReplicationFactorFrom.Known() && r.Kind.hasReplicas() {
		unknown = append(unknown, "replication factor")
		flags = append(flags, "--rf")
	}
	if !r.ZoneAwareFrom.Known() {
		unknown = append(unknown, "zone awareness")
		flags = append(flags, "--zone-aware")
	}
	switch {
	case cfg.ReplicationFactor == r.ReplicationFactor && cfg.ZoneAwareness == r.ZoneAware:
		return ""
	case len(unknown) > 0:
		return fmt.Sprintf("; %s could not be read: pass --http-port, or %s",
			strings.Join(unknown, " and "), strings.Join(flags, " and "))
	}
	return fmt.Sprintf("; processes report replication factor %d and zone awareness %t",
		cfg.ReplicationFactor, cfg.ZoneAwareness)
}

func (r *Ring) extensionRemedy() string {
	const remedy = "stop one at a time (rollout --by member)"
	switch setting := r.ingesters().ExtendWrites; {
	case r.extensionUnknown():
		return fmt.Sprintf("%s; %s could not be read: "+
			"pass --http-port, or --extend-writes false if it is off", remedy, setting)
	case setting != "":
		return fmt.Sprintf("%s, or set %s: false", remedy, setting)
	}
	return remedy
}
