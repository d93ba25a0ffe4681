package client

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/judge/stop"
)

// Each method in this file is an action of the procedure in package stop, which alone orders them and sets the
// stages. It makes the one step of a [model.Handover] that is due in views that were just read, and does not wait.
// All can be repeated, also by two callers at once. They take no lease: a drain may last for hours, and the rings
// show it.

// DrainHandover takes the work away from an instance that leaves for good, and sets the stage and the wait. all are the
// handovers that run at the same time, in the order of their start. Its checks are those of [Client.PlanInstanceDrain],
// and are never forced.
func (c *Client) DrainHandover(ctx context.Context, views []*model.Snapshot, h *model.Handover,
	all []model.Handover) error {
	r := &planViews{Views: c.cluster.ViewsOf(views)}
	run := c.handoverRun(ctx, r, h, DrainInstance, h.ID+" is being removed in a scale-down")
	*h = stop.AfterDrain(*h, false)
	h.Waits, h.Until = stop.Follows(*h, all), time.Time{}
	if h.Waits != "" {
		return nil
	}
	var earlier []model.Lease // they count as read-only before the views show it
	for _, other := range all {
		if other.ID == h.ID {
			break
		}
		if !other.Final || other.Ring != h.Ring {
			continue
		}
		earlier = append(earlier, model.Lease{Job: string(DrainInstance), Instances: []string{other.ID}})
	}
	if h.Partitions != "" {
		owners, _ := r.OwnersOf(h.Partitions, h.Partition)
		stays := func(owner string) bool {
			id, _, _ := strings.Cut(owner, "/")
			registered := r.InAnyView(h.Ring, id, func(*model.Instance) bool { return true })
			return registered && !slices.ContainsFunc(all, func(o model.Handover) bool {
				return o.ID == id && o.Final && o.Stage != model.HandoverUndoing
			})
		}
		if !slices.ContainsFunc(owners, stays) {
			h.ClosesPartition = true
		} else if err := c.reopenPartition(ctx, run, r, h); err != nil {
			return err
		}
	} else if !r.InAnyView(h.Ring, h.ID, func(i *model.Instance) bool { return i.ReadOnly }) {
		d := instanceDrain{client: c, h: *h}
		for _, check := range d.checks(r, slices.Concat(earlier, rebalances(r.Probes().Leases))) {
			if check.Level == Refuse || check.Level == Block {
				h.Waits = check.Text
				return nil
			}
		}
	}
	s, err := c.drainOnce(ctx, run, r.Views, h)
	if err != nil {
		return err
	}
	h.Waits, h.Until = s.Next, s.Until
	*h = stop.AfterDrain(*h, s.Done)
	return nil
}

// handoverRun returns the run for one step of a handover. It adds its change of the instance to the journal.
func (c *Client) handoverRun(ctx context.Context, r *planViews, h *model.Handover, a Action, reason string) *jobs.Run {
	made := func(*jobs.Status, jobs.Change) {
		if a == DrainInstance && r.InAnyView(h.Ring, h.ID, func(i *model.Instance) bool { return i.ReadOnly }) {
			return // an earlier step has begun the drain, and has recorded it
		}
		p := &Plan{Action: a, Ring: h.Ring, Steps: []Step{{ID: h.ID}}, journals: journalAddrs(r.Probes())}
		if of, found := r.All[0].Ring(h.Ring); found {
			p.Ring = of.Name
		}
		c.recordOperation(ctx, p, ApplyOptions{Reason: reason}) // the journal has the change itself in any case
	}
	return &jobs.Run{Job: &jobs.Job{Key: h.Ring}, Cluster: c.cluster, Reason: reason, Made: made}
}

func rebalances(leases []model.Lease) []model.Lease {
	return slices.DeleteFunc(slices.Clone(leases), func(l model.Lease) bool { return l.Job != model.JobRebalance })
}

// drainOnce makes the step of the drain that the instance needs, if it needs any.
func (c *Client) drainOnce(ctx context.Context, run *jobs.Run, r *cluster.Views,
	h *model.Handover) (*jobs.Status, error) {
	s := &jobs.Status{ID: h.ID, Done: true}
	if h.BecomesReadOnly() {
		d := jobs.InstanceDrain{ID: h.ID, Product: h.Product, Since: h.Since, Attempts: h.UploadAttempts}
		s, err := d.Poll(ctx, run, r)
		h.Since = d.Since
		h.UploadAttempts = d.Attempts
		return s, err
	}
	if !h.ClosesPartition {
		return s, nil
	}
	drain, err := c.closePartition(ctx, run, r, h)
	if err != nil {
		return nil, err
	}
	for _, step := range drain.Steps {
		if step.Stage == DrainOwners || (step.Stage == DrainRemove && !drain.removeFirst) { // after the stop
			continue
		}
		s.Steps = append(s.Steps, jobs.Step{Stage: string(step.Stage), Done: step.Done, Text: step.Text})
		s.Done = s.Done && step.Done
	}
	if !s.Done {
		s.Next = "partition " + drain.subject() + ": " + drain.Next
	}
	if !drain.passed(DrainQuiet) {
		s.Until = drain.QuietAt
	}
	return s, nil
}

// closePartition makes the step of the partition's drain that is due, up to its removal.
func (c *Client) closePartition(ctx context.Context, run *jobs.Run, r *cluster.Views,
	h *model.Handover) (*DrainStatus, error) {
	of, err := r.PartitionRing(h.Partitions)
	if err != nil {
		return nil, err
	}
	req := DrainRequest{Ring: h.Partitions, Partition: h.Partition, Remove: true, BuiltAt: h.Since}
	if of.Window() == 0 {
		req.Window = DefaultDrainWindow
	}
	s, err := c.drainStep(ctx, req, true, func(ctx context.Context, p *Plan) error { return c.applyFor(ctx, run, p) })
	if err == nil {
		h.Since = s.BuiltAt
	}
	return s, err
}

// reopenPartition activates the partition again if the handover has closed it.
func (c *Client) reopenPartition(ctx context.Context, run *jobs.Run, r *planViews, h *model.Handover) error {
	if h.ClosesPartition && r.hasPartition(h) {
		err := c.changePartition(ctx, run, PartitionRequest{Ring: h.Partitions, Partition: h.Partition, Action: Activate})
		if err != nil {
			return err
		}
	}
	h.ClosesPartition = false
	return nil
}

func (r *planViews) hasPartition(h *model.Handover) bool {
	p, found := r.NewestPartition(h.Partitions, h.Partition)
	return found && p.State != partition.Deleted
}

func (c *Client) changePartition(ctx context.Context, run *jobs.Run, req PartitionRequest) error {
	p, err := c.PlanPartition(ctx, req)
	if err != nil {
		return err
	}
	return c.applyFor(ctx, run, p)
}

// applyFor makes a change that a job needs, in the name of that job and never by force.
func (c *Client) applyFor(ctx context.Context, run *jobs.Run, p *Plan) error {
	_, err := c.Apply(ctx, p, ApplyOptions{Actor: run.Actor, Reason: run.Reason})
	return err
}

// ExitHandover makes the instance upload its data, now or at its shutdown, and reports whether its process may get the
// signal. The caller needs a lease, and a yes with [model.StopRequest].Uploads. It cannot be undone if [ExitStage] is
// [model.HandoverExiting]. Unlike the other steps, it then needs callers that share [model.Handover].Asked, and it
// records its progress in h.Upload.
func (c *Client) ExitHandover(ctx context.Context, views []*model.Snapshot, h *model.Handover) (ready bool, err error) {
	return jobs.Exit(ctx, c.net, c.cluster.ViewsOf(views), h)
}

// InspectHandover updates h.Upload with what the process shows before its stop is approved. waits is the reason why it
// must not stop yet; "" if there is none.
func (c *Client) InspectHandover(ctx context.Context, views []*model.Snapshot, h *model.Handover) (waits string,
	err error) {
	return jobs.Inspect(ctx, c.net, c.cluster.ViewsOf(views), h)
}

// podHistory is a [Platform] that can tell how a process has ended. *kube.Cluster implements it.
type podHistory interface {
	PodEnd(context.Context, model.PodBookmark) (exit *model.PodExit, unknown string, err error)
}

// ConfirmHandover waits for the exit code of a process whose upload has [model.EvidenceExitCode]. It confirms h.Upload
// if that is 0, and otherwise replaces its evidence with the reason. After an error, h is unchanged.
func (c *Client) ConfirmHandover(ctx context.Context, h *model.Handover) error {
	history, ok := cmp.Or(c.cfg.Platform, c.cfg.Pods).(podHistory)
	if !ok {
		h.Upload = model.WithoutEvidence("its exit code is not known")
		return nil
	}
	switch exit, unknown, err := history.PodEnd(ctx, h.Upload.Bookmark); {
	case err != nil:
		return err
	case exit == nil:
		h.Upload = model.WithoutEvidence(unknown)
	case exit.Code != 0:
		h.Upload = model.WithoutEvidence("it has ended with exit code " + strconv.Itoa(exit.Code) + ", " + exit.Reason)
	default:
		h.Upload.State = model.UploadConfirmed
	}
	return nil
}

// ExitStage returns the stage to which [Client.ExitHandover] leads.
func ExitStage(h *model.Handover) model.HandoverStage { return stop.ExitStage(*h) }

// UndoHandover gives its work back to an instance that stays after all, and reports whether it has all of it. If that
// needs a restart, it sets the stage [model.HandoverExiting].
func (c *Client) UndoHandover(ctx context.Context, views []*model.Snapshot, h *model.Handover) (done bool, err error) {
	r := &planViews{Views: c.cluster.ViewsOf(views)}
	if h.Stage == model.HandoverPrepared || h.Stage == model.HandoverUndoing {
		// A refusal must not keep the instance from its work. If it stays prepared, it only uploads at its next stop.
		if err := jobs.CancelExit(ctx, c.net, r.Views, h); err != nil && model.CodeOf(err) != model.CodeRefused {
			return false, err
		}
	}
	return c.undoOnce(ctx, c.handoverRun(ctx, r, h, UndoDrain, h.ID+" stays after all"), r, h)
}

func (c *Client) undoOnce(ctx context.Context, run *jobs.Run, r *planViews, h *model.Handover) (done bool, err error) {
	if h.ClosesPartition && !r.hasPartition(h) && h.Stage != model.HandoverGone { // an owner creates it when it starts
		*h = stop.NeedsRestart(*h)
		return false, nil
	}
	if h.BecomesReadOnly() && r.InAnyView(h.Ring, h.ID, func(i *model.Instance) bool { return i.ReadOnly }) {
		_, err := (&jobs.InstanceDrain{ID: h.ID, Product: h.Product, Undo: true}).Poll(ctx, run, r.Views)
		return false, err
	}
	err = c.reopenPartition(ctx, run, r, h)
	return err == nil, err
}

// CleanHandover removes from the rings what an instance has left behind after its final stop, and reports whether
// nothing was left: its entries, and its partition if it was the last owner.
func (c *Client) CleanHandover(ctx context.Context, views []*model.Snapshot, h *model.Handover) (done bool, err error) {
	r := &planViews{Views: c.cluster.ViewsOf(views)}
	run := c.handoverRun(ctx, r, h, Forget, h.ID+" has been removed in a scale-down")
	for _, v := range views {
		for n := range v.Rings {
			if _, found := v.Rings[n].Instance(h.ID); found {
				p, err := c.PlanForget(ctx, ForgetRequest{Ring: v.Rings[n].Key, IDs: []string{h.ID}})
				if err != nil {
					return false, err
				}
				return false, c.applyFor(ctx, run, p)
			}
		}
	}
	if h.Partitions == "" {
		return true, nil
	}
	owners, _ := r.OwnersOf(h.Partitions, h.Partition)
	for _, owner := range owners {
		if id, _, _ := strings.Cut(owner, "/"); id == h.ID {
			return false, c.changePartition(ctx, run, PartitionRequest{Ring: h.Partitions, Owner: owner, Action: RemoveOwner})
		}
	}
	if len(owners) > 0 || !r.hasPartition(h) {
		return true, nil
	}
	s, err := c.closePartition(ctx, run, r.Views, h)
	if err == nil && s.State != StateGone {
		err = model.Fail(model.CodeRefused, "remove partition "+s.subject(), "", "%s", cmp.Or(s.Next, s.State))
	}
	return err == nil, err
}

func (s *DrainStatus) subject() string { return strconv.Itoa(int(s.Partition)) }
