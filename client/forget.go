package client

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// ForgetRequest names the instances to remove from a ring.
type ForgetRequest struct {
	// Ring is the key or short name of an instance ring.
	Ring string
	// IDs are the instances. If nil, Select chooses them.
	IDs []string
	// Select chooses instances when IDs is nil.
	Select func(*model.Instance) bool
	// MaxChanges blocks larger selections; zero is 10.
	MaxChanges int
	// Everywhere removes the processes from all instance rings, and as owners of partitions. Ring must be empty.
	Everywhere bool
	// IgnoreMissing leaves out the IDs that are in no view, and accepts a selection of nothing.
	IgnoreMissing bool
	// After is for the dry run of several changes. The checks assume that this plan has been applied, together with the
	// plans that it assumes itself. [Client.Apply] refuses the resulting plan.
	After *Plan
}

const defaultMaxChanges = 10

const ignoreMissingHint = "add --ignore-not-found to treat this as success"

// PlanForget reads the ring from several nodes, finds the newest entry of each instance, and checks the effect of removing
// it. It changes nothing. A plan that should not be applied has checks that say so, see [Plan.Allowed].
func (c *Client) PlanForget(ctx context.Context, req ForgetRequest) (*Plan, error) {
	if req.Everywhere && req.Ring != "" {
		return nil, model.Fail(model.CodeUsage, "forget", "", "a request for all rings cannot name the ring %s", req.Ring)
	}
	r, err := c.readAfter(ctx, req.After)
	if err != nil {
		return nil, err
	}
	return r.planForget(req)
}

func (r *planViews) planForget(req ForgetRequest) (p *Plan, err error) {
	absent, rest := r.absentDisks(req)
	switch {
	case len(absent) > 0 && len(rest) == 0:
		p = r.newPlan(Forget, "", cmp.Or(req.Ring, everywhere), Harmless)
	case req.Everywhere:
		req.IDs = rest
		p, err = r.planEverywhere(req)
	default:
		req.IDs = rest
		p, err = r.planInRing(req)
	}
	if err != nil {
		return nil, err
	}
	r.addDisks(p, absent)
	req.IDs, req.Select, req.IgnoreMissing = p.processes(), nil, true // a selection must not grow after its confirmation
	p.again = func(_ context.Context, r *planViews) (*Plan, error) { return r.planForget(req) }
	return p, nil
}

// planInRing plans the removal of instances from one ring.
func (r *planViews) planInRing(req ForgetRequest) (*Plan, error) {
	target, err := r.InstanceRing(req.Ring)
	if err != nil {
		return nil, err
	}
	ids, err := r.selectInstances(target, req)
	if err != nil {
		return nil, err
	}
	p := r.newPlan(Forget, target.Key, target.Name, Harmless)
	p.Checks = append(p.Checks, r.storeChecks(target.Key)...)
	p.Steps = []Step{}
	for _, id := range ids {
		step, checks := r.forgetStep(target, id)
		p.Steps = append(p.Steps, step)
		p.Checks = append(p.Checks, checks...)
	}
	if len(ids) == 0 {
		return p, nil
	}
	r.excuseUnread(p, ids)
	p.disposable = target.HasDisposableEntries() && !r.ownsPartitions(target)
	r.limitChecks(p, p.Pending(), req.MaxChanges)
	checks, effect := r.quorumChecks(target, ids)
	p.Checks, p.Effect = slices.Concat(p.Checks, checks, r.remainingEntries(target, ids)), effect
	p.setForgetDanger()
	return p, nil
}

// setForgetDanger requires a yes for one dead process, and a typed name for a live one or for several.
func (p *Plan) setForgetDanger() {
	alive := slices.ContainsFunc(p.Checks, func(c Check) bool {
		return c.Level != Pass && (c.Name == "heartbeat" || c.Name == "future")
	})
	switch ids := p.processes(); {
	case len(ids) == 1 && !alive:
		p.Danger = Moderate
	case len(ids) == 1:
		p.Danger, p.Confirm = Severe, ids[0]
	case len(ids) > 1:
		p.Danger, p.Confirm = Severe, fmt.Sprintf("%s:%d", p.Ring, len(ids))
	}
}

// selectInstances returns the ids to forget, sorted.
func (r *planViews) selectInstances(target *model.Ring, req ForgetRequest) ([]string, error) {
	var known []string
	picked := map[string]bool{}
	for _, v := range r.All {
		of, ok := v.Ring(target.Key)
		if !ok {
			continue
		}
		for i := range of.Instances {
			if of.Instances[i].Health != model.Healthy {
				known = append(known, of.Instances[i].ID)
			}
			if req.IDs == nil && req.Select != nil && req.Select(&of.Instances[i]) {
				picked[of.Instances[i].ID] = true
			}
		}
	}
	for _, id := range req.IDs {
		if _, _, found := r.NewestInstance(target.Key, id); found {
			picked[id] = true
		} else if !req.IgnoreMissing {
			return nil, r.notInRing(target, id, known)
		}
	}
	if len(picked) == 0 && !req.IgnoreMissing {
		return nil, model.Fail(model.CodeNotFound, "forget", ignoreMissingHint,
			"no instance of ring %s matches", target.Name)
	}
	ids := slices.Sorted(maps.Keys(picked))
	return ids, nil
}

// notInRing returns the error for an instance that a ring lacks. If another ring has the instance, the hint names it.
func (r *planViews) notInRing(target *model.Ring, id string, known []string) error {
	var others []string
	for _, v := range r.All {
		for i := range v.Rings {
			if _, ok := v.Rings[i].Instance(id); ok && !slices.Contains(others, v.Rings[i].Name) {
				others = append(others, v.Rings[i].Name)
			}
		}
	}
	if len(others) == 0 {
		return notForgettable(id, known)
	}
	hint := "it is in ring " + strings.Join(others, " and in ring ") + "; name that ring, or use --everywhere"
	return model.Fail(model.CodeNotFound, "instance "+id, hint, "not found in ring %s", target.Name)
}

// notForgettable returns the error for a name that no ring has. It suggests only instances that have failed: after a
// forget, the nearest name is a healthy neighbor.
func notForgettable(id string, failed []string) error {
	hint := "it may have been forgotten already"
	if near := model.Nearest(id, failed); len(near) > 0 {
		hint = "did you mean " + strings.Join(near, ", ") + "?"
	}
	return model.Fail(model.CodeNotFound, "instance "+id, hint, "not found in any view")
}

// forgetStep prepares the tombstone of one instance and checks that the instance is gone.
func (r *planViews) forgetStep(target *model.Ring, id string) (Step, []Check) {
	e, alive, _ := r.NewestInstance(target.Key, id)
	timeout := target.ForgetTimeout()
	age := r.Now.Sub(time.Unix(e.Timestamp, 0))
	s := Step{ID: id, Before: describeInstance(&e, r.Now), Written: model.UnixTime(max(r.Now.Unix(), e.Timestamp))}
	s.done = func(v *model.Snapshot) (string, bool) { return instanceGone(v, target.Key, id) }
	if alive == 0 {
		s.Skip, s.After = true, s.Before
		return s, []Check{{Name: "present", Level: Pass, ID: id, Text: "already removed in all views"}}
	}
	var checks []Check
	s.Fingerprint = fingerprint(&e, true)
	switch health := model.HeartbeatHealth(&e, r.Now, timeout); {
	case e.State == ring.Left:
		checks = append(checks, Check{Name: "heartbeat", Level: Pass, ID: id, Text: fmt.Sprintf("removed %s ago, "+
			"which %d of %d nodes missed", model.FormatAge(age), alive, len(r.All))})
	case health == model.Future:
		checks = append(checks, Check{Name: "future", Level: Refuse, ID: id, Text: fmt.Sprintf(
			"its heartbeat is dated %s in the future (%s), so its removal must have that date too: an instance with this id "+
				"cannot register again before that date. Use --force only if the id will never be used again. Otherwise give the "+
				"instance a new id, or restart all nodes at once", model.FormatAge(-age), s.Written.Format(time.RFC3339))})
	case health == model.Unhealthy && r.running(target.Key, id):
		checks = append(checks, Check{Name: "heartbeat", Level: Refuse, ID: id, Text: fmt.Sprintf(
			"it is alive: its process responds, although its last heartbeat was %s ago. It may be starting or cut off; stop it first", model.FormatAge(age))})
	case health == model.Unhealthy:
		checks = append(checks, Check{Name: "heartbeat", Level: Pass, ID: id, Text: fmt.Sprintf("last heartbeat %s ago, older than the timeout of %s", model.FormatAge(age), timeout)})
	default:
		text := fmt.Sprintf("it is alive: last heartbeat %s ago, the timeout is %s. A running instance registers again with its next heartbeat; stop it first", model.FormatAge(age), timeout)
		var until time.Time
		if r.down(target.Key, id) && !r.running(target.Key, id) {
			until = model.UnixTime(e.Timestamp).Add(timeout + time.Second) // rings have whole seconds
			text = fmt.Sprintf("it is down, but its last heartbeat was only %s ago (timeout %s), so it may be restarting. "+
				"Wait, or use --force if it will not return", model.FormatAge(age), timeout)
		}
		checks = append(checks, Check{Name: "heartbeat", Level: Refuse, ID: id, Text: text, Until: until})
		s.Fingerprint = fingerprint(&e, false)
	}
	checks = append(checks, r.copiesChecks(target.Key, id, e.State)...)
	if alive < len(r.All) && e.State != ring.Left {
		checks = append(checks, Check{Name: "views", Level: Warn, ID: id,
			Text: fmt.Sprintf("only %d of %d views contain it", alive, len(r.All))})
	}
	tomb := e
	tomb.State, tomb.Tokens, tomb.Timestamp = ring.Left, nil, max(r.Now.Unix(), e.Timestamp)
	s.After = "LEFT, no tokens, dated " + s.Written.Format(time.RFC3339)
	s.removed = model.RawRing(&ring.Desc{Instances: map[string]ring.Instance{id: tomb}})
	s.pair = wire.Pair{Key: model.Raw(target.Key), Codec: ring.Codec, Value: ring.EncodeValue(s.removed)}
	return s, checks
}

// copiesChecks objects to removing an entry that keeps queries complete. After a graceful stop, which is a scale-down,
// it refuses. After a crash it only warns, because the replacement is not ready until the entry is gone.
func (r *planViews) copiesChecks(key, id string, state ring.State) []Check {
	v, of, err := r.ViewWith(key)
	if err != nil {
		return nil
	}
	until := v.EntryNeededUntil(of, id)
	if until.IsZero() {
		return nil
	}
	check := Check{Name: "copies", Level: Warn, ID: id, Code: model.ReasonMissingCopies,
		Text: "without its entry, queries can miss recent data until " + model.FormatTime(until)}
	if state == ring.Leaving {
		check.Level = Refuse
		check.Until = until
		check.Text += ". Wait, or use --force to accept that"
	}
	return []Check{check}
}

// ownsPartitions reports whether the instances of a ring are the owners of a partition ring.
func (r *planViews) ownsPartitions(target *model.Ring) bool {
	_, partitionRings := r.allRings()
	return slices.ContainsFunc(partitionRings, func(of *model.PartitionRing) bool { return of.InstanceRing == target.Key })
}

// IsRoutine reports whether a plan only removes dead instances that hold no data, and no check refuses that. A job may
// apply such a plan unattended, even during a network split: an instance that was only cut off registers again.
func (p *Plan) IsRoutine() bool { return p.disposable && p.Allowed(false) == nil }

// limitChecks checks the removal of n instances against the limit, and that the fault is not on this side. Disposable
// entries are exempt from the second check, because thousands of them can pile up beside a few live instances.
func (r *planViews) limitChecks(p *Plan, n, maxChanges int) {
	if maxChanges == 0 {
		maxChanges = defaultMaxChanges
	}
	if n > maxChanges {
		p.Checks = append(p.Checks, Check{Name: "cap", Level: Block, Text: fmt.Sprintf("%d instances would be removed; the limit is %d (--max-changes)", n, maxChanges)})
	}
	if bad, all := r.unhealthy(); n > 0 && all > 2 && 2*bad > all && !p.disposable {
		p.Checks = append(p.Checks, Check{Name: "maybe-us", Level: Refuse, Text: fmt.Sprintf(
			"%d of %d instances in all rings look dead from here: check for a network partition or a wrong clock on this side first", bad, all)})
	}
}

// quorumChecks checks a removal against the quorums and the partitions of a ring in all views.
func (r *planViews) quorumChecks(target *model.Ring, ids []string) (all []Check, effect string) {
	for _, v := range r.All {
		if of, ok := v.Ring(target.Key); ok {
			var checks []Check
			checks, effect = judgeForget(v, of, ids)
			for _, check := range checks {
				if !slices.Contains(all, check) {
					all = append(all, check)
				}
			}
		}
	}
	return all, effect
}

// down reports whether no view considers an instance healthy.
func (r *planViews) down(key, id string) bool {
	return !r.InAnyView(key, id, func(i *model.Instance) bool { return i.Health == model.Healthy })
}

// running reports whether the process of an instance has responded.
func (r *planViews) running(key, id string) bool {
	return r.InAnyView(key, id, func(i *model.Instance) bool { return i.Process() != nil })
}

// unhealthy counts the instances of all rings, and those that no view considers healthy.
func (r *planViews) unhealthy() (bad, all int) {
	healthy := map[string]bool{}
	for _, v := range r.All {
		for i := range v.Rings {
			for n := range v.Rings[i].Instances {
				in := &v.Rings[i].Instances[n]
				healthy[in.ID] = healthy[in.ID] || in.Health == model.Healthy
			}
		}
	}
	for _, ok := range healthy {
		if !ok {
			bad++
		}
	}
	return bad, len(healthy)
}

// judgeForget returns the checks of a removal in one view, and its effect.
func judgeForget(s *model.Snapshot, r *model.Ring, ids []string) (checks []Check, effect string) {
	j := s.Judge(r, model.Hypothesis{Remove: ids, Leases: s.Probes().Leases})
	effect = model.Plural(len(r.Instances), "instance") + " -> " + model.Plural(len(r.Instances)-len(ids), "instance")
	hasQuorum := r.Read != nil && !r.Unused
	if hasQuorum {
		effect = fmt.Sprintf("write quorum %s -> %s, read quorum %s -> %s",
			stateOf(r.Write), stateOf(j.Write), stateOf(r.Read), stateOf(j.Read))
	}
	for _, reason := range j.Reasons {
		if len(reason.Partitions) > 0 {
			checks = append(checks, checkOf("partition-owner", Refuse, "", reason))
		} else {
			checks = append(checks, checkOf("quorum", Refuse, "", reason))
		}
	}
	for n := 0; j.OK() && n < len(j.Limits); n++ {
		checks = append(checks, checkOf("quorum", Warn, "", j.Limits[n]))
	}
	if hasQuorum && len(checks) == 0 {
		checks = append(checks, Check{Name: "quorum", Level: Pass, Text: effect})
	}
	return checks, effect
}

// stateOf describes a quorum without its margin. That would be a false promise: after a removal, can-stop refuses the
// other zones for as long as some data lacks the copy of the removed instance.
func stateOf(q *model.Quorum) string {
	if q != nil && q.OK {
		return "ok"
	}
	return q.Summary()
}

// instanceGone reports whether an instance is removed from a view, and otherwise describes its entry.
func instanceGone(v *model.Snapshot, key, id string) (string, bool) {
	d := v.Desc(key)
	if d == nil {
		return "no such ring", true
	}
	e, ok := d.Instances[id]
	if !ok || e.State == ring.Left {
		return "", true
	}
	return describeInstance(&e, v.At), false
}

// describeInstance describes an entry in a few words.
func describeInstance(e *ring.Instance, now time.Time) string {
	parts := []string{model.StateName(e.State), model.Plural(len(e.Tokens), "token")}
	if e.Zone != "" {
		parts = append(parts, "zone "+e.Zone)
	}
	age := now.Sub(time.Unix(e.Timestamp, 0))
	switch {
	case e.Timestamp == 0:
		parts = append(parts, "no heartbeat")
	case age < 0:
		parts = append(parts, "heartbeat "+model.FormatAge(-age)+" ahead")
	default:
		parts = append(parts, "heartbeat "+model.FormatAge(age)+" ago")
	}
	return strings.Join(parts, ", ")
}

// fingerprint identifies an entry, with or without its heartbeat.
func fingerprint(e *ring.Instance, heartbeat bool) string {
	c := *e
	if !heartbeat {
		c.Timestamp = 0
	}
	b := ring.EncodeValue(&ring.Desc{Instances: map[string]ring.Instance{c.ID: c}})
	mark := "e"
	if heartbeat {
		mark = "h"
	}
	return mark + digest(b)
}

// Forget plans, checks and removes in one call. The plan must be [Plan.Allowed]; the caller is responsible for confirmation.
func (c *Client) Forget(ctx context.Context, req ForgetRequest, force bool) (*Result, error) {
	p, err := c.PlanForget(ctx, req)
	if err != nil {
		return nil, err
	}
	return c.Apply(ctx, p, ApplyOptions{Force: force})
}
