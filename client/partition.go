package client

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// PartitionRequest describes a change of a partition ring.
type PartitionRequest struct {
	// Ring is the key or short name of a partition ring; "" selects the only one.
	Ring string
	// Partition is the number of the partition, Owner the id of the owner for [RemoveOwner].
	Partition int32
	Owner     string
	// Action is [Activate], [Deactivate], [Lock], [Unlock], [RemovePartition] or [RemoveOwner].
	Action Action
	// AndLock also locks the partition, in the same message.
	AndLock bool
	// After is for the dry run of several changes, see [ForgetRequest.After].
	After *Plan

	// drain is set for the removal at the end of a drain, and drained is then its status in the views of the plan.
	drain   *DrainRequest
	drained *DrainStatus
}

// inverses are the actions that undo others.
var inverses = map[Action]Action{Activate: Deactivate, Deactivate: Activate, Lock: Unlock, Unlock: Lock}

// PlanPartition reads the partition ring from several nodes and prepares one change. An impossible change is an error with
// [model.CodeRefused].
func (c *Client) PlanPartition(ctx context.Context, req PartitionRequest) (*Plan, error) {
	r, err := c.readAfter(ctx, req.After)
	if err != nil {
		return nil, err
	}
	return c.planPartition(ctx, r, req)
}

func (c *Client) planPartition(ctx context.Context, r *planViews, req PartitionRequest) (*Plan, error) {
	target, err := r.PartitionRing(req.Ring)
	if err != nil {
		return nil, err
	}
	p := r.newPlan(req.Action, target.Key, target.Name, Moderate)
	p.again = func(ctx context.Context, r *planViews) (*Plan, error) { return c.planPartition(ctx, r, req) }
	if req.drain != nil {
		req.drained, err = c.drains.status(ctx, *req.drain, target, r.All, unreachable(r.Failed), true)
		if err != nil {
			return nil, err
		}
		if len(req.drained.Blocking) > 0 {
			p.Checks = append(p.Checks, Check{Name: "drain", Level: Block, Text: req.drained.Blocking[0]})
		}
	}
	var step Step
	if req.Action == RemoveOwner {
		step, err = r.ownerStep(p, target, req.Owner)
	} else {
		step, err = r.partitionStep(p, target, req)
	}
	if err != nil {
		return nil, err
	}
	p.Checks = append(p.Checks, r.storeChecks(target.Key)...)
	if req.Action == RemovePartition && req.drained == nil && !step.Skip {
		if text, built := c.topic.Built(ctx, r.All[0], target.Name, req.Partition, false); !built {
			p.Checks = append(p.Checks, Check{Name: "kafka", Level: Refuse, ID: step.ID, Text: text})
		}
	}
	if (req.Action == Activate || req.Action == Deactivate) && !step.Skip {
		p.Checks = withTopicCheck(p.Checks, target, req, c.topic.Unwritable(ctx, r.All[0], target))
	}
	step.Undo = inverses[req.Action]
	p.partition = &req
	if req.Action == Activate {
		p.reliesOn = r.ownerInstances(target.Key, req.Partition)
	}
	p.Steps = []Step{step}
	switch {
	case step.Skip:
		p.Danger = Harmless
	case req.Action == RemovePartition:
		p.Danger, p.Confirm = Severe, step.ID
	}
	return p, nil
}

// withTopicCheck refuses a change of state that would move writes to one of the partitions to which Kafka takes none.
func withTopicCheck(checks []Check, ring *model.PartitionRing, req PartitionRequest, unwritable []int32) []Check {
	isUnwritable := slices.Contains(unwritable, req.Partition)
	var failing []string
	if req.Action == Activate && isUnwritable {
		failing = append(failing, strconv.Itoa(int(req.Partition)))
	}
	// If the writes of the partition fail already, moving them is the cure, or at least no harm.
	changed, exists := ring.Partition(req.Partition)
	movesWrites := req.Action == Deactivate && exists && changed.State == "ACTIVE" && !isUnwritable
	for _, other := range ring.Partitions {
		if movesWrites && other.State == "ACTIVE" && slices.Contains(unwritable, other.ID) {
			failing = append(failing, strconv.Itoa(int(other.ID)))
		}
	}
	if len(failing) == 0 {
		return checks
	}
	promisesWrites := func(c Check) bool { return c.Name == "active" && c.Level == Pass }
	return append(slices.DeleteFunc(checks, promisesWrites), Check{Name: "kafka", Level: Refuse,
		ID: strconv.Itoa(int(req.Partition)),
		Text: fmt.Sprintf("writes would move to %s %s and fail, because the Kafka topic has no such partition or no "+
			"leader for it; repair the topic first", humanize.Noun(len(failing), "partition"), model.JoinSome(failing))})
}

// ownerInstances returns the instances that own a partition in any view.
func (r *planViews) ownerInstances(key string, id int32) []string {
	owners, _ := r.OwnersOf(key, id)
	for i, owner := range owners {
		owners[i] = partition.InstanceOf(owner, id)
	}
	return owners
}

// targetStates are the states that actions give a partition. The others change its lock.
var targetStates = map[Action]partition.State{
	Activate: partition.Active, Deactivate: partition.Inactive, RemovePartition: partition.Deleted,
}

func (r *planViews) partitionStep(p *Plan, target *model.PartitionRing, req PartitionRequest) (Step, error) {
	id := strconv.Itoa(int(req.Partition))
	entry, found := r.NewestPartition(target.Key, req.Partition)
	if !found || entry.State == partition.Deleted && req.Action != RemovePartition {
		var known []string
		for i := range target.Partitions {
			known = append(known, strconv.Itoa(int(target.Partitions[i].ID)))
		}
		return Step{}, model.NotFound("partition", id, known)
	}
	s := Step{ID: id, Before: describePartition(&entry), Fingerprint: fingerprintPartition(&entry)}
	next, err := changedPartition(entry, req, r.Now)
	if err != nil {
		return Step{}, refusedMove(req, &entry, err)
	}
	s.After = describePartition(&next)
	s.Skip = next.State == entry.State && next.StateChangeLocked == entry.StateChangeLocked
	s.Written = time.Unix(max(next.StateTimestamp, next.StateChangeLockedTimestamp), 0).UTC()
	s.pair = partitionPair(target.Key, &partition.Desc{Partitions: map[int32]partition.Partition{req.Partition: next}})
	s.done = func(v *model.Snapshot) (string, bool) { return hasPartition(v, target.Key, req.Partition, &next) }
	if !s.Skip {
		r.partitionChecks(p, target, req, &entry)
	}
	return s, nil
}

// changedPartition applies the request to a copy of the entry, which keeps its number, tokens and unknown fields. State and
// lock travel in one message, which every node merges as a unit.
func changedPartition(entry partition.Partition, req PartitionRequest, now time.Time) (partition.Partition, error) {
	d := &partition.Desc{Partitions: map[int32]partition.Partition{req.Partition: entry}}
	var err error
	switch state, ok := targetStates[req.Action]; {
	case ok && state == partition.Deleted:
		if entry.State != partition.Deleted {
			entry.State, entry.StateTimestamp = state, max(now.Unix(), entry.StateTimestamp+1)
			if entry.StateChangeLocked { // a new partition with this number would inherit the lock
				entry.StateChangeLocked, entry.StateChangeLockedTimestamp = false, max(now.Unix(), entry.StateChangeLockedTimestamp+1)
			}
		}
		return entry, nil
	case ok && req.AndLock:
		_, err = partition.ChangeAndLock(d, req.Partition, state, now)
	case ok:
		_, err = partition.ChangeState(d, req.Partition, state, now)
	default:
		_, err = partition.SetLock(d, req.Partition, req.Action == Lock, now)
	}
	return d.Partitions[req.Partition], err
}

// refusedMove explains why a change is not possible.
func refusedMove(req PartitionRequest, entry *partition.Partition, err error) error {
	op := fmt.Sprintf("%s partition %d", req.Action, req.Partition)
	switch {
	case errors.Is(err, partition.ErrLocked):
		return model.Fail(model.CodeRefused, op, fmt.Sprintf("ringctl partition unlock %d", req.Partition),
			"%w", lockedError{entry})
	case errors.Is(err, partition.ErrNotAllowed):
		return model.Fail(model.CodeRefused, op, "possible changes: PENDING -> ACTIVE or INACTIVE, ACTIVE -> INACTIVE, INACTIVE -> ACTIVE",
			"not possible from state %s: %w", entry.State.ShortName(), err)
	default:
		return model.Fail(model.CodeRefused, op, "", "%w", err)
	}
}

// lockedError is [partition.ErrLocked] with the state of the entry.
type lockedError struct{ entry *partition.Partition }

func (e lockedError) Error() string {
	return fmt.Sprintf("it has been locked since %s, in state %s",
		model.FormatTime(model.UnixTime(e.entry.StateChangeLockedTimestamp)), e.entry.State.ShortName())
}

func (lockedError) Unwrap() error { return partition.ErrLocked }

// judgePartition returns the reasons of all views against a new state of a partition.
func (r *planViews) judgePartition(key string, id int32, state string) (reasons []model.Reason) {
	for _, v := range r.All {
		if of, ok := v.PartitionRing(key); ok {
			reasons = append(reasons, v.JudgePartition(of, id, state)...)
		}
	}
	return reasons
}

func (r *planViews) partitionChecks(p *Plan, target *model.PartitionRing, req PartitionRequest, entry *partition.Partition) {
	add := func(name string, level CheckLevel, format string, args ...any) {
		p.Checks = append(p.Checks, Check{Name: name, Level: level, Text: fmt.Sprintf(format, args...), ID: strconv.Itoa(int(req.Partition))})
	}
	owners, healthy := r.OwnersOf(target.Key, req.Partition)
	switch req.Action {
	case Deactivate:
		p.Checks = append(p.Checks, r.deactivationChecks(target, req.Partition, entry.State)...)
	case Activate:
		if reasons := r.judgePartition(target.Key, req.Partition, "ACTIVE"); len(reasons) > 0 {
			p.Checks = append(p.Checks, checkOf("owners", Refuse, strconv.Itoa(int(req.Partition)), reasons[0]))
		} else {
			add("owners", Pass, "%d of %s healthy", healthy, model.Plural(len(owners), "owner"))
		}
	case RemovePartition:
		isAbandoned := entry.State == partition.Pending && len(owners) == 0 // it has never taken a write
		if entry.State != partition.Inactive && !isAbandoned {
			add("state", Block, "it is %s; only INACTIVE partitions can be removed (ringctl partition deactivate %d)", entry.State.ShortName(), req.Partition)
		} else {
			since := model.FormatTime(model.UnixTime(entry.StateTimestamp))
			add("state", Pass, "%s since %s", entry.State.ShortName(), since)
		}
		switch {
		case len(owners) > 0 && req.drained != nil && req.drained.removeFirst:
			add("owners", Pass,
				"the owners keep running until the partition is removed, so that no query fails: %s", model.JoinSome(owners))
		case len(owners) > 0:
			add("owners", Block, "it still has %s: %s. A running owner does not recover by itself from losing its partition", model.Plural(len(owners), "owner"), model.JoinSome(owners))
		default:
			add("owners", Pass, "no owners in any view")
		}
		if entry.StateChangeLocked && (req.drained == nil || !req.drained.ownLock) {
			add("lock", Refuse, "it is locked since %s", model.FormatTime(model.UnixTime(entry.StateChangeLockedTimestamp)))
		}
		if req.drained != nil && req.drained.passed(DrainBlocks) {
			add("data", Pass, "%s", req.drained.step(DrainBlocks).Text)
			return
		}
		if isAbandoned {
			return
		}
		add("data", Warn, "data that only its former owners have becomes unreadable; make sure that blocks contain it")
	default: // other actions have checks of their own, or touch no data
	}
}

// deactivationChecks judges the deactivation of a partition that is ACTIVE or PENDING.
func (r *planViews) deactivationChecks(target *model.PartitionRing, id int32, state partition.State) (out []Check) {
	subject := strconv.Itoa(int(id))
	for _, reason := range r.judgePartition(target.Key, id, "INACTIVE") {
		switch {
		case reason.Code == model.ReasonNoActivePartition:
			return []Check{checkOf("active", Block, subject, reason)}
		case state == partition.Pending:
			reason.Text = "queries would fail, because " + reason.Text
			reason.Remedy = "to get rid of it, forget its owners and run ringctl partition remove " + subject
			out = []Check{checkOf("owners", Refuse, subject, reason)}
		default:
			out = []Check{checkOf("active", Refuse, subject, reason)}
		}
	}
	if len(out) > 0 || state != partition.Active {
		return out
	}
	others := model.Plural(target.States["ACTIVE"]-1, "ACTIVE partition")
	return []Check{{Name: "active", Level: Pass, ID: subject, Text: others + " will receive its new data"}}
}

func (r *planViews) ownerStep(p *Plan, target *model.PartitionRing, id string) (Step, error) {
	entry, found := r.NewestOwner(target.Key, id)
	if !found {
		var known []string
		for _, o := range target.AllOwners() {
			known = append(known, o.ID)
		}
		return Step{}, model.NotFound("owner", id, known)
	}
	s := Step{ID: id, Before: describeOwner(entry), Fingerprint: fingerprintOwner(id, entry), Skip: entry.State == partition.OwnerDeleted}
	next := entry
	if !s.Skip {
		next.State, next.UpdatedTimestamp = partition.OwnerDeleted, max(r.Now.Unix(), entry.UpdatedTimestamp+1)
	}
	s.After, s.Written = describeOwner(next), model.UnixTime(next.UpdatedTimestamp)
	s.pair = partitionPair(target.Key, &partition.Desc{Owners: map[string]partition.Owner{id: next}})
	s.done = func(v *model.Snapshot) (string, bool) { return lacksOwner(v, target.Key, id) }
	if s.Skip {
		return s, nil
	}
	check := Check{Name: "instance", Level: Pass, ID: id, Text: "its instance is in no view of the instance ring"}
	for _, v := range r.All {
		pr, ok := v.PartitionRing(target.Key)
		if !ok {
			continue
		}
		for _, o := range pr.AllOwners() {
			switch {
			case o.ID != id || o.Health == model.NoInstance || check.Level == Block:
			case o.Health == model.Healthy:
				check.Level, check.Text = Block, fmt.Sprintf(
					"instance %s is alive: it registers itself as owner only when it starts, so its data could not be read until it restarts", o.Instance)
			default:
				check.Level, check.Text = Refuse, fmt.Sprintf("instance %s is still in the ring, though unhealthy; forget it first", o.Instance)
			}
		}
	}
	p.Checks = append(p.Checks, check)
	return s, nil
}

func partitionPair(key string, d *partition.Desc) wire.Pair {
	return wire.Pair{Key: model.Raw(key), Codec: partition.Codec, Value: partition.EncodeValue(model.RawPartitions(d))}
}

func hasPartition(s *model.Snapshot, key string, id int32, want *partition.Partition) (string, bool) {
	d := s.PartitionDesc(key)
	if d == nil {
		return "no such ring", false
	}
	p, ok := d.Partitions[id]
	if want.State == partition.Deleted {
		return describePartition(&p), !ok || p.State == partition.Deleted
	}
	if !ok {
		return "no such partition", false
	}
	return describePartition(&p), p.State == want.State && p.StateChangeLocked == want.StateChangeLocked
}

func lacksOwner(s *model.Snapshot, key, id string) (string, bool) {
	d := s.PartitionDesc(key)
	if d == nil {
		return "no such ring", true
	}
	o, ok := d.Owners[id]
	return describeOwner(o), !ok || o.State == partition.OwnerDeleted
}

func describePartition(p *partition.Partition) string {
	return fmt.Sprintf("%s since %s, %s, %s", p.State.ShortName(), model.FormatTime(model.UnixTime(p.StateTimestamp)), model.LockText(p.StateChangeLocked), model.Plural(len(p.Tokens), "token"))
}

func describeOwner(o partition.Owner) string {
	state := "owns"
	if o.State == partition.OwnerDeleted {
		state = "removed from"
	}
	return fmt.Sprintf("%s partition %d since %s", state, o.OwnedPartition, model.FormatTime(model.UnixTime(o.UpdatedTimestamp)))
}

func fingerprintPartition(p *partition.Partition) string {
	return digest(partition.EncodeValue(&partition.Desc{Partitions: map[int32]partition.Partition{p.ID: *p}}))
}

func fingerprintOwner(id string, o partition.Owner) string {
	return digest(partition.EncodeValue(&partition.Desc{Owners: map[string]partition.Owner{id: o}}))
}

func digest(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}

// fingerprint returns the current fingerprint of the entry of a step; "" when it is in no view.
func (r *planViews) fingerprint(key string, a Action, s *Step) string {
	switch a {
	case Forget:
		e, _, found := r.NewestInstance(key, s.ID)
		if !found {
			return ""
		}
		return fingerprint(&e, s.Fingerprint[0] == 'h')
	case RemoveOwner:
		o, found := r.NewestOwner(key, s.ID)
		if !found {
			return ""
		}
		return fingerprintOwner(s.ID, o)
	default:
		id, err := strconv.ParseInt(s.ID, 10, 32)
		if err != nil {
			return ""
		}
		p, found := r.NewestPartition(key, int32(id))
		if !found {
			return ""
		}
		return fingerprintPartition(&p)
	}
}
