package ringadmin

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// edit is the result of a change: the entry before and after, for the audit log, and warnings about consequences.
type edit struct {
	changed       bool
	before, after string
	warnings      []string
}

// forget removes an instance from d, in place. Unless forced, it refuses to remove a live one, which would register
// again with its next heartbeat.
func forget(d *ring.Desc, r ringapi.ForgetRequest, lookup ring.Config, now time.Time) (edit, error) {
	inst, ok := d.Instances[r.Instance]
	if !ok || inst.State == ring.Left {
		return edit{}, &ringapi.Error{Code: ringapi.CodeNotFound, Subject: r.Instance, Message: "unknown instance",
			Hint: didYouMean(r.Instance, d.EntryNames())}
	}
	e := edit{before: describeInstance(inst)}
	if r.IfHeartbeat != 0 && r.IfHeartbeat != inst.Timestamp {
		return e, &ringapi.Error{Code: ringapi.CodeChanged, Subject: r.Instance, Message: "its heartbeat has changed",
			Hint: "it may be alive; check the ring again"}
	}
	heartbeat := inst.HeartbeatState(now, lookup.HeartbeatTimeout)
	if heartbeat == ring.Fresh && lookup.HeartbeatTimeout > 0 && !r.Force {
		age := now.Sub(time.Unix(inst.Timestamp, 0)).Truncate(time.Second)
		return e, &ringapi.Error{Code: ringapi.CodeNotAllowed, Subject: r.Instance,
			Message: fmt.Sprintf("its last heartbeat is only %s old: it seems alive and would register again", age),
			Hint:    "stop the process first, or set force"}
	}
	e.warnings = forgetWarnings(d, inst, heartbeat, lookup, now)
	if inst.Timestamp >= now.Unix() {
		// Other nodes would ignore a tombstone dated now; one with the same timestamp wins.
		tomb := inst
		tomb.State, tomb.Tokens = ring.Left, nil
		d.Instances[r.Instance] = tomb
	} else {
		delete(d.Instances, r.Instance)
	}
	e.changed = true
	return e, nil
}

func forgetWarnings(d *ring.Desc, inst ring.Instance, heartbeat ring.Heartbeat, lookup ring.Config, now time.Time) []string {
	var out []string
	if heartbeat == ring.Fresh && lookup.HeartbeatTimeout > 0 {
		out = append(out, "its heartbeat is recent: unless it has stopped, it registers again")
	}
	if heartbeat == ring.Future {
		out = append(out, fmt.Sprintf("its heartbeat is dated %s: Tempo instances cannot register as %s before that time",
			time.Unix(inst.Timestamp, 0).UTC().Format(time.RFC3339), inst.ID))
	}
	if len(inst.Tokens) == 0 {
		return out
	}
	before := ring.New(d, lookup)
	was, will := before.Quorum(ring.Write, now), before.Without(inst.ID).Quorum(ring.Write, now)
	if will.Ranges == 0 {
		return append(out, "it was the last instance with tokens: the ring accepts no writes without it")
	}
	if will.Worst < was.Worst {
		out = append(out, fmt.Sprintf("the write quorum margin decreases from %d to %d", was.Worst, will.Worst))
	}
	return out
}

// changePartition changes the state of a partition, its lock, or both, in d, in place. It unlocks before the state
// change and locks after it, so that one request can do both.
func changePartition(d *partition.Desc, id int32, r ringapi.PartitionRequest, now time.Time) (edit, error) {
	subject := partitionSubject(id)
	p, ok := d.Partitions[id]
	if !ok || p.State == partition.Deleted {
		return edit{}, &ringapi.Error{Code: ringapi.CodeNotFound, Subject: subject, Message: "unknown partition"}
	}
	e := edit{before: describePartition(p)}
	if want, _ := ringapi.ParsePartitionState(r.IfState); r.IfState != "" && want != p.State.ShortName() {
		return e, &ringapi.Error{Code: ringapi.CodeChanged, Subject: subject, Message: "its state is now " + p.State.ShortName()}
	}
	if r.Lock != nil && !*r.Lock {
		changed, err := partition.SetLock(d, id, false, now)
		if err != nil {
			return e, partitionError(subject, p, "", err)
		}
		e.changed = changed
	}
	if r.State != "" {
		to, _ := partition.ParseState(r.State)
		changed, err := partition.ChangeState(d, id, to, now)
		if err != nil {
			return e, partitionError(subject, p, r.State, err)
		}
		e.changed = e.changed || changed
	}
	if r.Lock != nil && *r.Lock {
		changed, err := partition.SetLock(d, id, true, now)
		if err != nil {
			return e, partitionError(subject, p, "", err)
		}
		e.changed = e.changed || changed
	}
	e.after = describePartition(d.Partitions[id])
	e.warnings = partitionWarnings(d)
	return e, nil
}

func partitionWarnings(d *partition.Desc) []string {
	for _, p := range d.Partitions {
		if p.State == partition.Active {
			return nil
		}
	}
	return []string{"no partition is ACTIVE: writes fail"}
}

// removePartition deletes an INACTIVE partition without owners.
func removePartition(d *partition.Desc, id int32, now time.Time) (edit, error) {
	subject := partitionSubject(id)
	p, ok := d.Partitions[id]
	if !ok || p.State == partition.Deleted {
		return edit{}, &ringapi.Error{Code: ringapi.CodeNotFound, Subject: subject, Message: "unknown partition"}
	}
	e := edit{before: describePartition(p)}
	refuse := func(code ringapi.Code, msg, hint string) (edit, error) {
		return e, &ringapi.Error{Code: code, Subject: subject, Message: msg, Hint: hint}
	}
	owners := activeOwners(d, id)
	switch {
	case p.StateChangeLocked:
		return refuse(ringapi.CodeLocked, "it is locked", fmt.Sprintf("ringctl partition unlock %d", id))
	case p.State != partition.Inactive:
		return refuse(ringapi.CodeNotAllowed, "it is "+p.State.ShortName()+", only INACTIVE partitions can be removed",
			fmt.Sprintf("to scale it down: ringctl partition drain %d", id))
	case len(owners) > 0:
		return refuse(ringapi.CodeNotAllowed, "it is owned by "+strings.Join(owners, ", "),
			"stop the owners, or remove stopped ones: ringctl partition owner remove")
	}
	if p.StateTimestamp >= now.Unix() {
		p.State = partition.Deleted // keeps its timestamp, because an earlier one would be ignored
		d.Partitions[id] = p
	} else {
		partition.RemovePartition(d, id)
	}
	e.changed = true
	return e, nil
}

// removeOwner removes an owner from its partition. Unless forced, its instance must not be in the instance ring.
func removeOwner(d *partition.Desc, r ringapi.OwnerRemoveRequest, instances *ring.Desc, now time.Time) (edit, error) {
	o, ok := d.Owners[r.Owner]
	if !ok || o.State == partition.OwnerDeleted {
		return edit{}, &ringapi.Error{Code: ringapi.CodeNotFound, Subject: r.Owner, Message: "unknown owner",
			Hint: didYouMean(r.Owner, slices.Collect(maps.Keys(d.Owners)))}
	}
	e := edit{before: fmt.Sprintf("owner of partition %d since %s", o.OwnedPartition, stamp(o.UpdatedTimestamp))}
	instance, _, _ := partition.OwnerInstance(r.Owner)
	if inst, in := instances.Instances[instance]; in && inst.State != ring.Left {
		if !r.Force {
			return e, &ringapi.Error{Code: ringapi.CodeNotAllowed, Subject: r.Owner,
				Message: fmt.Sprintf("its instance %s is in the instance ring (%s)", instance, describeInstance(inst)),
				Hint:    "stop it, or remove the instance first"}
		}
		e.warnings = append(e.warnings, "its instance is in the instance ring and may register again")
	}
	if o.UpdatedTimestamp >= now.Unix() {
		o.State = partition.OwnerDeleted // keeps its timestamp, because an earlier one would be ignored
		d.Owners[r.Owner] = o
	} else {
		partition.RemoveOwner(d, r.Owner)
	}
	e.changed = true
	if left := activeOwners(d, o.OwnedPartition); len(left) == 0 {
		e.warnings = append(e.warnings, fmt.Sprintf("partition %d has no other owner", o.OwnedPartition))
	}
	return e, nil
}

// partitionError converts an error of package partition.
func partitionError(subject string, p partition.Partition, to string, err error) error {
	e := &ringapi.Error{Code: ringapi.CodeInternal, Subject: subject, Message: err.Error()}
	switch {
	case errors.Is(err, partition.ErrLocked):
		e.Code, e.Message = ringapi.CodeLocked, "it is locked since "+stamp(p.StateChangeLockedTimestamp)
		e.Hint = "unlock it first or in the same request"
	case errors.Is(err, partition.ErrNotAllowed):
		to, _ = ringapi.ParsePartitionState(to)
		e.Code = ringapi.CodeNotAllowed
		e.Message = fmt.Sprintf("a change from %s to %s is not allowed", p.State.ShortName(), to)
		e.Hint = "allowed: PENDING to ACTIVE or INACTIVE, ACTIVE to INACTIVE, INACTIVE to ACTIVE"
	case errors.Is(err, partition.ErrDoesNotExist):
		e.Code, e.Message = ringapi.CodeNotFound, "unknown partition"
	}
	return e
}

func activeOwners(d *partition.Desc, id int32) []string {
	var out []string
	for name, o := range d.Owners {
		if o.OwnedPartition == id && o.State != partition.OwnerDeleted {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

func partitionSubject(id int32) string { return fmt.Sprintf("partition %d", id) }

func describeInstance(i ring.Instance) string {
	return fmt.Sprintf("%s at %s zone=%q heartbeat=%s tokens=%d", i.State, i.Addr, i.Zone, stamp(i.Timestamp), len(i.Tokens))
}

func describePartition(p partition.Partition) string {
	s := fmt.Sprintf("%s since %s", p.State.ShortName(), stamp(p.StateTimestamp))
	if p.StateChangeLocked {
		s += ", locked since " + stamp(p.StateChangeLockedTimestamp)
	}
	return s
}

func stamp(seconds int64) string {
	if seconds == 0 {
		return "never"
	}
	return time.Unix(seconds, 0).UTC().Format(time.RFC3339)
}

// didYouMean suggests the known name that is nearest to a name, if one is near.
func didYouMean(name string, names []string) string {
	near := humanize.Nearest(name, names)
	if len(near) == 0 {
		return ""
	}
	return "did you mean " + near[0] + "?"
}
