package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ring"
)

// InstanceDrainRequest describes the drain of an ingester.
type InstanceDrainRequest struct {
	ID string
	// Undo lets the instance receive writes again.
	Undo  bool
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
	// StageMove moves tokens.
	StageMove DrainStage = jobs.StageMove
)

// PlanInstanceDrain checks the drain of an ingester, or its reversal. [Client.Apply] makes the instance read-only and returns
// when queries find all its data elsewhere.
func (c *Client) PlanInstanceDrain(ctx context.Context, req InstanceDrainRequest) (*Plan, error) {
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	target, instance, err := r.Ingester(req.ID)
	if err != nil {
		return nil, err
	}
	d := &instanceDrain{key: target.Key}
	d.ID, d.Undo, d.Product = req.ID, req.Undo, cmp.Or(c.cfg.Product, target.Product)
	if process := r.ProcessOf(target.Key, req.ID); process != nil {
		d.Product = cmp.Or(process.Product, d.Product)
	}
	action, step := DrainInstance, Step{ID: req.ID, Before: jobs.DescribeDrain(instance), After: "drained",
		Skip: instance.Drained(), Undo: UndoDrain}
	j := &plannedJob{jobs.Job{Lease: leases.Request(req.Lease), Instances: []string{req.ID}, Poll: d.Poll}, d.checks}
	if req.Undo {
		action, step.After, step.Skip, step.Undo = UndoDrain, "writable", !instance.ReadOnly, DrainInstance
	}
	p := c.newJobPlan(r, action, target, j)
	if p.Steps = []Step{step}; instance.ReadOnly == req.Undo { // the rest of a drain only waits
		p.Danger = Moderate
	}
	if p.Effect = "read-only -> blocks hold its data -> queries read them -> it can stop"; req.Undo {
		p.Effect = "writable -> it receives its keys again"
	}
	return p, nil
}

// instanceDrain is the job of an [InstanceDrainRequest].
type instanceDrain struct {
	jobs.InstanceDrain
	key string
}

func (d *instanceDrain) checks(r *planViews, others []model.Lease) []Check {
	block := func(name, text string) []Check { return []Check{{Name: name, Level: Block, ID: d.ID, Text: text}} }
	v, of, err := r.ViewWith(d.key)
	entry, _, found := r.NewestInstance(d.key, d.ID)
	switch {
	case err != nil || !found || entry.State == ring.Left:
		return block("present", "it has left the ring")
	case d.Impossible() != "":
		return block("product", d.Impossible())
	case !r.running(d.key, d.ID):
		return block("running", "its process does not respond. Start it, or pass its --http-port; ringctl forget removes one that is lost")
	case d.Undo && entry.Excluded():
		return block("excluded", "its zone is in its excluded_zones; restart it without that setting")
	}
	var checks []Check
	if d.Native() {
		checks = append(r.tempodChecks(), healthCheck(of, d.ID))
	}
	for _, l := range others {
		if l.Job == model.JobRebalance || slices.Contains(l.Instances, d.ID) {
			checks = append(checks, Check{Name: "lease", Level: Refuse, ID: d.ID, Text: describeLease(&l)})
		}
	}
	if d.Undo {
		return checks
	}
	return append(checks, d.quorumCheck(v, of, others))
}

func describeLease(l *model.Lease) string {
	return fmt.Sprintf("%s has a lease until %s: %s", l.Holder, model.FormatTime(l.Expires), cmp.Or(l.Reason, model.JoinSome(l.Instances)))
}

// quorumCheck judges the ring without the writes of the instance, and without the instances that other callers drain or
// stop.
func (d *instanceDrain) quorumCheck(v *model.Snapshot, of *model.Ring, others []model.Lease) Check {
	h := model.Hypothesis{ReadOnly: []string{d.ID}}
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
		return Check{Name: "quorum", Level: Pass, ID: d.ID, Text: "the ring stores no data"}
	case !j.OK() && (j.Reasons[0].If == model.IfNotReady || j.Reasons[0].If == model.IfTimedOut):
		return checkOf("quorum", Refuse, d.ID, j.Reasons[0]) // the user may know better
	case !j.OK():
		return checkOf("quorum", Block, d.ID, j.Reasons[0])
	case len(j.Limits) > 0:
		return checkOf("quorum", Refuse, d.ID, j.Limits[0])
	}
	return Check{Name: "quorum", Level: Pass, ID: d.ID, Text: "write quorum " + j.Write.Summary()}
}
