package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// InstanceDrainRequest describes the drain of an instance.
type InstanceDrainRequest struct {
	ID string
	// Ring is the key or short name of its ring. Without it, a process is drained as an ingester if it is one.
	Ring string
	// Undo lets the instance receive writes again.
	Undo bool
	// Leave adds [StageExit] for an ingester of Mimir or Cortex, which otherwise only becomes read-only. Undo cannot
	// take that back on Cortex. The drain of other instances needs no such choice.
	Leave bool
	Lease LeaseRequest
}

// The stages of jobs, besides [DrainQuiet] and [DrainBlocks].
const (
	// StageReadOnly changes whether the instance receives writes.
	StageReadOnly DrainStage = jobs.StageReadOnly
	// StageCopy waits until all processes use the new owners, and these have copied the recent spans of their keys.
	StageCopy DrainStage = jobs.StageCopy
	// StageVisible waits until queries read the blocks of the instance.
	StageVisible DrainStage = jobs.StageVisible
	// StageRelease tells queriers that they no longer need the instance.
	StageRelease DrainStage = jobs.StageRelease
	// StageExit makes the instance upload its data and leave the ring, at once or at its shutdown.
	StageExit DrainStage = jobs.StageExit
	// StageMove moves tokens.
	StageMove DrainStage = jobs.StageMove
)

// PlanInstanceDrain checks the drain of an instance, or its reversal. [Client.Apply] follows the procedure of its
// product, and returns when it can stop for good. An owner of a partition drains that partition.
func (c *Client) PlanInstanceDrain(ctx context.Context, req InstanceDrainRequest) (*Plan, error) {
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	target, instance, h, err := r.drainTarget(req, c.cfg.Product)
	if err != nil {
		return nil, err
	}
	d := &instanceDrain{client: c, h: h, undo: req.Undo, leave: req.Leave, canBeForced: true}
	action, step := DrainInstance, Step{ID: req.ID, Before: jobs.DescribeDrain(instance), After: "drained",
		Skip: instance.Drained(), Undo: UndoDrain}
	j := &plannedJob{jobs.Job{Lease: leases.Request(req.Lease), Instances: []string{req.ID}, Poll: d.poll}, d.checks}
	if req.Undo {
		action, step.After, step.Undo = UndoDrain, "writable", DrainInstance
		step.Skip = h.BecomesReadOnly() && !instance.ReadOnly
	}
	p := c.newJobPlan(r, action, target, j)
	p.Steps, p.Effect = []Step{step}, d.effect()
	if !step.Skip && (d.exits() || instance.ReadOnly == req.Undo) { // the rest of a drain only waits
		p.Danger = Moderate
	}
	return p, nil
}

// drainTarget returns the instance of a request, and its handover. given is the product that the user has named.
func (r *planViews) drainTarget(req InstanceDrainRequest, given string) (*model.Ring, *model.Instance,
	model.Handover, error) {
	target, instance, err := r.Ingester(req.ID)
	if err == nil && req.Ring != "" && req.Ring != target.Name && req.Ring != target.Key {
		err = model.Fail(model.CodeUsage, "drain "+req.ID, "check ringctl can-stop", "ring %s needs no drain", req.Ring)
	}
	for _, v := range r.All {
		for _, h := range v.PlanHandovers(req.ID, true) {
			of, _ := v.Ring(h.Ring)
			named := req.Ring == of.Name || req.Ring == of.Key
			if named || (req.Ring == "" && (err != nil || of.Key == target.Key)) {
				i, _ := of.Instance(req.ID)
				h.ClosesPartition = h.Partitions != ""
				return of, i, h, nil
			}
		}
	}
	if req.Undo && model.CodeOf(err) == model.CodeNotFound { // a ring keeps no trace of one that has shut down
		err = model.Fail(model.CodeNotFound, "undo the drain of "+req.ID,
			"if a drain has shut it down, restart its process, and it joins again; otherwise: "+model.HintOf(err),
			"it is not found in any ring of ingesters, and an undo cannot bring back an ingester that has left")
	}
	if err != nil {
		return nil, nil, model.Handover{}, err
	}
	h := model.Handover{Ring: target.Key, ID: req.ID, Addr: instance.Addr, Final: true,
		Product: cmp.Or(given, target.Product)}
	if process := r.ProcessOf(target.Key, req.ID); process != nil {
		h.Product = cmp.Or(process.Product, h.Product)
	}
	return target, instance, h, nil
}

// instanceDrain is the job of an [InstanceDrainRequest].
type instanceDrain struct {
	client *Client
	h      model.Handover
	undo   bool
	leave  bool
	// canBeForced is true if a user can override a refusal, which the guard cannot.
	canBeForced bool
	// drained is the status at the end of the stages before the exit.
	drained *jobs.Status
}

// native reports whether the instance is an ingester that takes part in the job itself.
func (d *instanceDrain) native() bool {
	return d.h.BecomesReadOnly() && product.Named(d.h.Product).Native
}

// exits reports whether the drain ends with [StageExit].
func (d *instanceDrain) exits() bool {
	return !d.h.BecomesReadOnly() || d.h.GivesUpTokens || (d.leave && !d.native())
}

func (d *instanceDrain) effect() string {
	exit, steps := jobs.ExitOf(&d.h), ""
	switch {
	case d.undo:
		return "writable -> it receives its keys again"
	case d.h.BecomesReadOnly():
		steps = "read-only -> blocks hold its data -> queries read them -> "
	case d.h.ClosesPartition:
		steps = fmt.Sprintf("partition %d is drained, for all its owners -> ", d.h.Partition)
	}
	switch {
	case !d.exits():
	case exit.Prepare != "" && ExitStage(&d.h) != model.HandoverExiting:
		steps += "its shutdown is prepared -> "
	case exit.Shutdown != "":
		steps += "it uploads its data and leaves the ring, until it restarts -> "
	}
	return steps + "it can stop"
}

func (d *instanceDrain) poll(ctx context.Context, run *jobs.Run, r *cluster.Views) (*jobs.Status, error) {
	switch {
	case d.native():
		return (&jobs.InstanceDrain{ID: d.h.ID, Product: d.h.Product, Undo: d.undo}).Poll(ctx, run, r)
	case d.undo:
		return d.pollUndo(ctx, run, r)
	case !d.exits():
		return (&jobs.InstanceDrain{ID: d.h.ID, Product: d.h.Product}).PollReadOnly(ctx, run, r)
	}
	return run.Leave(ctx, r, &d.h, func(h *model.Handover) (s *jobs.Status, err error) {
		if s = d.drained; s == nil {
			s, err = d.client.drainOnce(ctx, run, r, h)
		}
		if err == nil && s.Done && !h.GivesUpTokens { // a restart gives it tokens again
			d.drained = s
		}
		return s, err
	})
}

func (d *instanceDrain) pollUndo(ctx context.Context, run *jobs.Run, r *cluster.Views) (*jobs.Status, error) {
	h := d.h
	if h.Flush && r.All[0].Obstacle(&h) == "" { // an earlier run may have prepared it
		if err := jobs.CancelExit(ctx, d.client.net, r, &h); err != nil {
			return nil, err
		}
	}
	done, err := d.client.undoOnce(ctx, run, &planViews{Views: r}, &h)
	s := &jobs.Status{ID: h.ID, Done: done, Next: "the change is spreading"}
	switch {
	case h.Stage == model.HandoverExiting:
		return nil, model.Fail(model.CodeRefused, "drain "+h.ID, "restart its owners", "its partition has been removed")
	case done:
		s.Next = h.ID + " receives writes"
	}
	s.Steps = []jobs.Step{{Stage: jobs.StageReadOnly, Done: done, Text: s.Next}}
	return s, err
}

// blockers returns the reason why a drain or its undo cannot work, whatever is forced.
func (d *instanceDrain) blockers(r *planViews, v *model.Snapshot) []Check {
	block := func(name, text string) []Check { return []Check{{Name: name, Level: Block, ID: d.h.ID, Text: text}} }
	entry, _, found := r.NewestInstance(d.h.Ring, d.h.ID)
	switch {
	case v == nil || !found || entry.State == ring.Left:
		return block("present", "it has left the ring")
	case d.undo && entry.State == ring.Leaving && jobs.ExitOf(&d.h).Shutdown != "":
		return block("present", "it is shutting down, which cannot be undone; restart its process when it has left the ring")
	case !r.running(d.h.Ring, d.h.ID):
		return block("running", "its process does not respond. Start it, or pass its --http-port; "+
			"ringctl forget removes an instance that is gone for good")
	case !d.undo && v.Obstacle(&d.h) != "":
		return block("product", v.Obstacle(&d.h))
	case d.h.Stage == "" && !d.h.Flush && !d.h.BecomesReadOnly(): // no handover was planned
		title := product.Named(d.h.Product).Title
		return block("product",
			"ringctl has no drain procedure for "+title+"; check ringctl can-stop, and stop it gracefully")
	case d.undo && entry.Excluded():
		return block("excluded", "its zone is in its excluded_zones; restart it without that setting")
	}
	return nil
}

func (d *instanceDrain) checks(r *planViews, others []model.Lease) []Check {
	key := d.h.Ring
	id := d.h.ID
	v, of, err := r.ViewWith(key)
	if err != nil {
		v = nil
	}
	if blockers := d.blockers(r, v); blockers != nil {
		return blockers
	}
	var checks []Check
	if d.native() {
		checks = append(r.tempodChecks(), r.healthCheck(key, id))
	}
	for _, l := range others {
		if l.Job == model.JobRebalance || slices.Contains(l.Instances, id) {
			checks = append(checks, Check{Name: "lease", Level: Refuse, ID: id, Text: describeLease(&l)})
		}
	}
	if i, _ := of.Instance(id); d.undo && i != nil && i.ReadOnly && !i.CountsForWrite {
		checks = append(checks, Check{Name: "writes", Level: Refuse, ID: id,
			Text: "it cannot take writes now, so its keys would have one working replica less"})
	}
	if d.undo || d.h.ClosesPartition { // each change of a partition has its own checks
		return checks
	}
	if gap := d.h.GapText(); gap != "" {
		check := Check{Name: "queries", Level: Warn, ID: id, Text: gap}
		if cause := v.TokenDrainObstacle(of); cause != "" && d.canBeForced {
			check.Level = Refuse
			check.Text += ", because " + cause
		}
		checks = append(checks, check)
	}
	return append(checks, d.quorumCheck(v, of, others))
}

func describeLease(l *model.Lease) string {
	return fmt.Sprintf("%s has a lease until %s: %s", l.Holder, model.FormatTime(l.Expires), cmp.Or(l.Reason, model.JoinSome(l.Instances)))
}

// quorumCheck judges the ring without the writes of the instance, and without the instances that other callers drain or
// stop.
func (d *instanceDrain) quorumCheck(v *model.Snapshot, of *model.Ring, others []model.Lease) Check {
	h := model.Hypothesis{ReadOnly: []string{d.h.ID}}
	for _, l := range others {
		if l.Job == string(DrainInstance) {
			h.ReadOnly = append(h.ReadOnly, l.Instances...)
		} else {
			h.Leases = append(h.Leases, l)
		}
	}
	j := v.Judge(of, h)
	switch {
	case of.Unused:
		return Check{Name: "quorum", Level: Pass, ID: d.h.ID, Text: "the ring stores no data"}
	case !j.OK() && (j.Reasons[0].If == model.IfNotReady || j.Reasons[0].If == model.IfTimedOut):
		return checkOf("quorum", Refuse, d.h.ID, j.Reasons[0]) // the user may know better
	case !j.OK():
		return checkOf("quorum", Block, d.h.ID, j.Reasons[0])
	case len(j.Limits) > 0:
		return checkOf("quorum", Refuse, d.h.ID, j.Limits[0])
	}
	return Check{Name: "quorum", Level: Pass, ID: d.h.ID, Text: "write quorum " + j.Write.Summary()}
}
