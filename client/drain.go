package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// DefaultDrainWindow covers the recent data that queries read from the owners of partitions.
const DefaultDrainWindow = time.Hour

// drainInterval is the default poll interval of a drain.
const drainInterval = 5 * time.Second

// DrainRequest describes the drain of one partition.
type DrainRequest struct {
	// Ring is the key or short name of a partition ring; "" selects the only one.
	Ring      string
	Partition int32
	// Window is the time after the deactivation during which queries may still read from its owners, see
	// [DefaultDrainWindow]. The drain waits longer if the configuration of the cluster requires it.
	Window time.Duration
	// OwnerURLs are the base URLs of tempod processes that own the partition. Each must confirm that blocks hold all its
	// data, as must the owners that are found.
	OwnerURLs []string
	// Lock locks the partition when it is deactivated.
	Lock bool
	// Remove removes the partition when that is safe. Without it, the drain ends as soon as it would be safe.
	Remove bool
	// Force waits for Window only, not for the delays in the configuration of the cluster, and trusts lag metrics. It never
	// overrides data that is known to be in no block.
	Force bool
	// BuiltAt is [DrainStatus.BuiltAt] of an earlier client. Without it, the wait for queriers starts again.
	BuiltAt time.Time
}

// DrainStage names a stage of a drain.
type DrainStage string

// The stages of a drain, in their usual order.
const (
	// DrainDeactivate stops new data.
	DrainDeactivate DrainStage = "deactivate"
	// DrainQuiet waits until no query reads from the owners.
	DrainQuiet DrainStage = jobs.StageQuiet
	// DrainBlocks waits until the owners confirm that blocks hold all data.
	DrainBlocks DrainStage = jobs.StageBlocks
	// DrainOwners waits until the owners have left the ring. An operator stops them, and a drain that removes the
	// partition forgets them. On Tempo it follows the removal, because every query fails while a partition has no owner.
	DrainOwners DrainStage = "owners"
	// DrainViews waits until every node can be read, so that none can restore the partition.
	DrainViews DrainStage = "views"
	// DrainRemove removes the partition from all views.
	DrainRemove DrainStage = "remove"
)

// DrainStep describes the progress of one stage.
type DrainStep struct {
	Stage DrainStage `json:"stage"`
	Done  bool       `json:"done"`
	// Text describes the finding, or what the stage waits for.
	Text string `json:"text"`
}

// StateGone is the state of a partition that is in no view.
const StateGone = "gone"

// DrainStatus describes the progress of a drain. It is derived from the cluster alone, so a drain can be resumed at any time
// from any machine.
type DrainStatus struct {
	Ring      string    `json:"ring"`
	Partition int32     `json:"partition"`
	State     string    `json:"state"` // in the least advanced view; StateGone when it is in none
	Since     time.Time `json:"since,omitzero"`
	Locked    bool      `json:"locked"`
	Owners    []string  `json:"owners"`
	// QuietAt is the time after which no query reads from the owners: Since plus the window.
	QuietAt    time.Time      `json:"quietAt,omitzero"`
	Window     model.Duration `json:"windowSeconds,omitempty"`
	WindowFrom model.Source   `json:"windowFrom,omitempty"`
	// BuiltAt is the time at which blocks were first seen to contain all its data.
	BuiltAt time.Time `json:"builtAt,omitzero"`
	// Blocking lists the reasons against removing the partition; empty when it is safe.
	Blocking []string `json:"blocking"`
	Safe     bool     `json:"safeToRemove"`
	// Next describes the next action.
	Next string `json:"next"`
	// Steps are the stages that apply, in order.
	Steps []DrainStep `json:"steps"`

	removeFirst bool     // the partition is removed before its owners stop
	builders    bool     // block-builders or its owners show what is in blocks
	ownerRing   string   // the key of the instance ring of its owners
	ownLock     bool     // it was locked together with its deactivation
	stale       []string // owners without an instance
	instances   []string // of all owners
	anyRuns     bool     // some view has no evidence that an owner is down
	views       int      // views with the ring
	inactive    int      // views in which the partition takes no new data

	unbuilt     []string  // why blocks may not contain all its data
	seenAt      time.Time // when queriers will have seen its last block, while only that is missing
	stopRefused string    // why can-stop refuses its owners
}

// Finished reports whether the request is fulfilled.
func (s *DrainStatus) Finished(req DrainRequest) bool {
	return s.State == StateGone || s.Safe && !req.Remove && len(s.Owners) == 0
}

// due returns the change that can be made now; "" for none.
func (s *DrainStatus) due(req DrainRequest) Action {
	switch {
	case s.State == "ACTIVE" || s.State == "PENDING":
		return Deactivate
	case s.Safe && req.Remove && s.State != StateGone:
		return RemovePartition
	case req.Remove && s.State == "INACTIVE" && !s.removeFirst && s.ownersHaveStopped() && len(s.Blocking) == 1:
		return Forget // only their entries block the removal
	default:
		return ""
	}
}

// DrainStatus reads all views, and the owners in OwnerURLs, without changing anything. If the partition is and was in no
// view, the error has [model.CodeNotFound].
func (c *Client) DrainStatus(ctx context.Context, req DrainRequest) (*DrainStatus, error) {
	return c.readDrain(ctx, req, false)
}

// DrainStep applies the change that is due, if any, and returns the new status. Repeated until [DrainStatus.Finished], it
// completes the drain.
func (c *Client) DrainStep(ctx context.Context, req DrainRequest, carryOut func(context.Context, *Plan) error) (*DrainStatus, error) {
	return c.drainStep(ctx, req, false, carryOut)
}

// DrainOptions control [Client.Drain].
type DrainOptions struct {
	// Every is the poll interval; zero is 5 s.
	Every time.Duration
	// Apply makes a change that is due, usually with [Client.Apply]. Its error ends the drain.
	Apply func(context.Context, *Plan) error
	// Report is called after each poll: with the status, or with the error if no node could be read.
	Report func(*DrainStatus, error)
}

// Drain applies each change when it is due until the request is fulfilled or ctx ends. It retries while no node can be read.
// With an error it also returns the last status, nil if there is none.
func (c *Client) Drain(ctx context.Context, req DrainRequest, o DrainOptions) (*DrainStatus, error) {
	if o.Every == 0 {
		o.Every = drainInterval
	}
	ticker := time.NewTicker(o.Every)
	defer ticker.Stop()
	var last *DrainStatus
	carryOut := func(ctx context.Context, p *Plan) error {
		if p.Action == Deactivate && last != nil && last.State == "INACTIVE" {
			return model.Fail(model.CodeRefused, fmt.Sprintf("drain partition %d", req.Partition), "run the drain again if it is still needed", "the partition was activated again")
		}
		return o.Apply(ctx, p)
	}
	for {
		s, err := c.drainStep(ctx, req, last != nil, carryOut)
		switch {
		case err == nil:
			last = s
			o.Report(s, nil)
			if s.Finished(req) || s.Safe && !req.Remove { // the removal is next, and was not requested
				return s, nil
			}
			if s.passed(DrainQuiet) && s.passed(DrainBlocks) {
				req.OwnerURLs = nil // the owners have confirmed, and are stopped next
			}
		case transport.Expired(ctx):
			<-ctx.Done() // connections time out slightly earlier
			return last, ctx.Err()
		case model.CodeOf(err) != model.CodeNoView:
			return last, err
		default:
			o.Report(nil, err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return last, ctx.Err()
		}
	}
}

func (c *Client) drainStep(ctx context.Context, req DrainRequest, seen bool, carryOut func(context.Context, *Plan) error) (*DrainStatus, error) {
	s, err := c.readDrain(ctx, req, seen)
	if err != nil {
		return nil, err
	}
	action := s.due(req)
	if action == "" {
		return s, nil
	}
	p, err := c.planDrainStep(ctx, req, s, action)
	if err != nil {
		return nil, err
	}
	// A crashed owner may be restarting until its heartbeat has timed out. Nor does a drain ever give up spans.
	if refusal := p.Allowed(false); action == Forget && refusal != nil {
		s.Next = "wait until its stopped owners can be forgotten: " + errors.Unwrap(refusal).Error()
		return s, nil
	}
	if p.Pending() == 0 {
		return s, nil // made already, and still spreading
	}
	if err := carryOut(ctx, p); err != nil {
		return nil, err
	}
	return c.readDrain(ctx, req, true)
}

// planDrainStep plans the change that is due.
func (c *Client) planDrainStep(ctx context.Context, req DrainRequest, s *DrainStatus, action Action) (*Plan, error) {
	if action == Forget {
		p, err := c.PlanForget(ctx,
			ForgetRequest{IDs: s.instances, Everywhere: true, IgnoreMissing: true, MaxChanges: len(s.instances)})
		if err == nil && p.Pending() > 0 { // it is a part of the removal, and is confirmed like that
			p.Danger, p.Confirm = Severe, fmt.Sprint(req.Partition)
		}
		return p, err
	}
	change := PartitionRequest{Ring: s.Ring, Partition: req.Partition, Action: action}
	change.AndLock = action == Deactivate && req.Lock
	if action == RemovePartition {
		change.drain = &req
	}
	return c.PlanPartition(ctx, change)
}

// readDrain derives the status of a drain from all views. seen is true when the partition is known to have existed.
func (c *Client) readDrain(ctx context.Context, req DrainRequest, seen bool) (*DrainStatus, error) {
	views, err := c.cluster.Views(ctx, nil)
	if err != nil {
		return nil, err
	}
	target, err := views.PartitionRing(req.Ring)
	if err != nil {
		return nil, err
	}
	return c.drains.status(ctx, req, target, views.All, unreachable(views.Failed), seen)
}

// status judges the drain of a partition in views that have been read. unread is the error about the other nodes.
func (j *drainJudge) status(ctx context.Context, req DrainRequest, target *model.PartitionRing,
	views []*model.Snapshot, unread error, seen bool) (*DrainStatus, error) {
	s := &DrainStatus{Ring: target.Name, Partition: req.Partition, State: StateGone, Owners: []string{}, Blocking: []string{}, Steps: []DrainStep{}}
	var known []string
	for _, v := range views {
		r, ok := v.PartitionRing(target.Key)
		if !ok {
			continue
		}
		s.views++
		seen = seen || partitionKnown(v.PartitionDesc(target.Key), req.Partition)
		p, ok := r.Partition(req.Partition)
		if ok {
			s.merge(p)
		}
		s.addOwners(r.Orphans)
		if !ok || p.State == "INACTIVE" {
			s.inactive++
		}
		for i := 0; !seen && i < len(r.Partitions); i++ {
			known = append(known, fmt.Sprint(r.Partitions[i].ID))
		}
	}
	if s.State == StateGone && !seen {
		return nil, model.NotFound("partition", fmt.Sprint(req.Partition), known)
	}
	probes := views[0].Probes()
	described := product.Named(target.Product)
	rules := described.Partitions(target.Key)
	// Keys alone do not tell a product from another one that has inherited them.
	sure := target.Product != "" && (probes.Product() == target.Product || len(probes.Processes) == 0)
	s.removeFirst = sure && !described.Native && !rules.SkipsInactive
	s.builders, s.ownerRing = rules.BlockBuilders, target.InstanceRing
	slices.Sort(s.Owners)
	s.setWindow(req, target)
	j.judge(ctx, req, s, views, unread)
	return s, nil
}

// partitionKnown reports whether a partition exists or existed. Tombstones and owners remain for a while.
func partitionKnown(d *partition.Desc, id int32) bool {
	if d == nil {
		return false
	}
	if _, ok := d.Partitions[id]; ok {
		return true
	}
	for _, o := range d.Owners {
		if o.OwnedPartition == id {
			return true
		}
	}
	return false
}

// merge keeps the least advanced state of all views.
func (s *DrainStatus) merge(p *model.Partition) {
	if s.State == StateGone || p.State == "ACTIVE" || p.Since.After(s.Since) && s.State != "ACTIVE" {
		s.State, s.Since, s.Locked = p.State, p.Since, p.Locked
		s.ownLock = p.Locked && p.State == "INACTIVE" && p.LockedSince.Sub(p.Since).Abs() <= time.Second
	}
	s.addOwners(p.Owners)
}

// addOwners adds those of the owners that belong to the partition.
func (s *DrainStatus) addOwners(owners []model.Owner) {
	for _, o := range owners {
		if o.Partition != s.Partition {
			continue
		}
		if !slices.Contains(s.Owners, o.ID) {
			s.Owners = append(s.Owners, o.ID)
			s.stale, s.instances = append(s.stale, o.ID), append(s.instances, o.Instance)
		}
		s.anyRuns = s.anyRuns || (o.Health != model.NoInstance && o.Health != model.Unhealthy)
		if o.Health != model.NoInstance {
			s.stale = slices.DeleteFunc(s.stale, func(id string) bool { return id == o.ID })
		}
	}
}
