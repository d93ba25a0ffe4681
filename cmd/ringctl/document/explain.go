package document

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Explanation is a document of kind Explanation.
type Explanation struct {
	Subject string   `json:"subject"`
	Lines   []string `json:"lines"`
}

func (e *Explanation) add(format string, args ...any) {
	e.Lines = append(e.Lines, fmt.Sprintf(format, args...))
}

// ExplainQuorum explains how many replicas a key has, needs, and can lose.
func ExplainQuorum(s *model.Snapshot, r *model.Ring) *Explanation {
	e := &Explanation{Subject: r.Name}
	e.add("Ring %s (%s) has %s, %d of them healthy (heartbeat at most %s old).", r.Name, r.Key, model.Plural(len(r.Instances), "instance"), r.HealthyCount, humanize.Duration(time.Duration(r.HeartbeatTimeout)))
	defer e.addProblems(s, r)
	switch {
	case len(r.Elected) > 0:
		e.add("The owners of key 0 do all its work: %s. One of them must be healthy.", strings.Join(r.Elected, ", "))
		return e
	case r.Read == nil:
		e.add("It only lists instances and stores no keys, so it has no quorum. It works as long as one instance is healthy.")
		return e
	}
	source := "as configured"
	if r.Assumed {
		source = "assumed; set it with --rf or in the context"
	}
	n := max(r.ReplicationFactor, 1)
	e.add("Replication factor %d (%s): the first %s clockwise from its hash store a key.", n, source, model.Plural(n, "different instance"))
	if r.ZoneAware {
		e.add("Zones: the %d replicas are in different zones (%d zones: %s).", n, len(r.Zones), zoneList(r))
	} else {
		e.add("Zones are ignored: replicas can share a zone.")
	}
	if r.Write == nil {
		e.add("Only queries use it.")
		e.add("  now: %s", quorumText(r.Read))
		return e
	}
	needed := fmt.Sprintf("a majority of %d", r.WritesNeeded(n))
	if r.AcceptsOneOfSeveral() {
		needed = "only 1"
	}
	inactive := "counts as failed"
	if r.ExtendsWrites() {
		inactive = "adds one more to the set"
	}
	e.add("Write: ACTIVE and healthy instances count, and %s of %d must succeed. An instance that is not ACTIVE %s.", needed, n, inactive)
	e.add("  now: %s", quorumText(r.Write))
	if r.ZoneAware {
		e.add("Read: a query reads the whole ring. A zone with an unhealthy instance counts as lost; %d of %d zones can be lost.", min(len(r.Zones), n)/2, len(r.Zones))
	} else {
		e.add("Read: a query reads the whole ring, in which %s can be unhealthy. ACTIVE, PENDING and LEAVING instances count.", model.Plural(n/2, "instance"))
	}
	e.add("  now: %s", quorumText(r.Read))
	return e
}

// addProblems adds the failures that do not follow from the arithmetic, and the costs of a stop.
func (e *Explanation) addProblems(s *model.Snapshot, r *model.Ring) {
	if r.Unused {
		e.add("No request uses this ring.")
	} else if limit := unexpectedLimit(s, r); limit != "" {
		e.add("Despite these margins, the ring %s.", limit)
	}
	for _, reason := range r.Reasons {
		if reason.Code == model.ReasonWritesFail || reason.Code == model.ReasonCallsFail ||
			reason.Code == model.ReasonRingUnread {
			e.add("Observed: %s.", reason)
		}
	}
	for _, limit := range r.Limits() {
		e.add("During a stop: %s.", limit)
	}
}

func zoneList(r *model.Ring) string {
	var parts []string
	for _, z := range r.Zones {
		parts = append(parts, fmt.Sprintf("%s with %s, %d healthy", z.Name, model.Plural(z.Instances, "instance"), z.Healthy))
	}
	return strings.Join(parts, "; ")
}

func quorumText(q *model.Quorum) string {
	switch {
	case q.Unknown:
		return "unknown: it depends on instances or settings that could not be read"
	case q.Error != "":
		return "fails: " + q.Error
	case !q.OK:
		return "fails for " + humanize.WholePercent(q.Without) + " of keys, because of " + strings.Join(q.Blocking, ", ")
	case q.Margin == 0:
		return "works, but one more failure can break it"
	default:
		return "works, and tolerates " + model.Plural(q.Margin, "more failure")
	}
}

// ExplainMember explains whether an instance counts for reads and writes, and what its loss would do.
func ExplainMember(s *model.Snapshot, r *model.Ring, i *model.Instance) *Explanation {
	e := &Explanation{Subject: i.ID}
	e.add("%s in ring %s: %s, %s (%s).", i.ID, r.Name, i.State, i.Health, i.Evidence)
	timeout := humanize.Duration(time.Duration(r.HeartbeatTimeout))
	switch i.Health {
	case model.Future:
		e.add("Its heartbeat is dated %s in the future. All members consider it healthy until then and ignore its updates.", model.FormatAge(i.Heartbeat.Sub(s.At)))
	case model.Unhealthy, model.HealthUnknown:
		e.add("Its last heartbeat was %s ago, and the timeout is %s. It counts as failed, but still owns its keys.", ago(s.At, i.Heartbeat), timeout)
	default:
		e.add("Its last heartbeat was %s ago; the timeout is %s.", ago(s.At, i.Heartbeat), timeout)
	}
	e.add("It %s for writes and %s for reads.", counts(i.CountsForWrite), counts(i.CountsForRead))
	if i.Tokens > 0 {
		e.add("It holds a copy of %s of all keys, with %d tokens.", humanize.Percent(i.EffectiveOwnership), i.Tokens)
	}
	switch objection := s.Objection("", i.ID); { // its process leaves all its rings
	case objection != "":
		e.add("It cannot stop now: %s.", objection)
	case i.Health != model.Healthy:
		e.add("It already counts as stopped, and every quorum is intact.")
	default:
		e.add("If it stopped now, every quorum would remain.")
	}
	for n := range s.PartitionRings {
		pr := &s.PartitionRings[n]
		if pr.InstanceRing != r.Key {
			continue
		}
		for _, p := range pr.Partitions {
			for _, o := range p.Owners {
				if o.Instance == i.ID {
					e.add("It owns partition %d (%s) of %s, which has %s, %d of them healthy.", p.ID, p.State, pr.Name, model.Plural(len(p.Owners), "owner"), p.HealthyOwners)
				}
			}
		}
	}
	return e
}

func counts(yes bool) string {
	if yes {
		return "counts"
	}
	return "does not count"
}

// ExplainPartition explains what the state of a partition means for reads and writes.
func ExplainPartition(s *model.Snapshot, r *model.PartitionRing, p *model.Partition) *Explanation {
	e := &Explanation{Subject: strconv.Itoa(int(p.ID))}
	e.add("Partition %d of %s has been %s for %s.", p.ID, r.Name, p.State, ago(s.At, p.Since))
	switch p.State {
	case "ACTIVE":
		e.add("It receives %s of new keys. It can become INACTIVE.", humanize.DecimalPercent(p.Traffic))
	case "INACTIVE":
		e.add("It receives no new keys; queries still read its recent data from its owners. It can become ACTIVE, or be removed when it has no owners.")
	case "PENDING":
		e.add("It receives no keys yet. It becomes ACTIVE automatically when it has had enough owners for a short time.")
	}
	if p.Locked {
		e.add("Its state has been locked since %s and cannot change.", model.FormatTime(p.LockedSince))
	}
	if len(p.Owners) == 0 {
		e.add("It has no owner.")
	}
	for _, o := range p.Owners {
		zone := ""
		if o.Zone != "" {
			zone = " in zone " + o.Zone
		}
		e.add("Owner %s%s: %s.", o.ID, zone, o.Health)
	}
	if p.WritesNeed > 0 {
		e.add("Writes need %d of its %s.", p.WritesNeed, model.Plural(len(p.Owners), "owner"))
	}
	switch margin, needed := s.PartitionMargin(r, p); {
	case !needed:
		e.add("No request needs its owners.")
	case margin < 0:
		e.add("Queries need %s. Requests fail now: %s.", model.Plural(p.ReadsNeed, "owner"), p.Problem)
	default:
		if spare := s.OwnersToSpare(r, p); spare != nil {
			margin = *spare
		}
		e.add("Queries need %s. It tolerates %s.", model.Plural(p.ReadsNeed, "owner"), model.Plural(margin, "more failure"))
	}
	return e
}
