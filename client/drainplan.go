package client

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// PlanDrain checks a whole drain, so that it needs one confirmation only. [Client.Apply] carries the plan out as
// [Client.Drain] does, checks again before each change, and returns when the drain is complete. Ending its context pauses
// the drain; a new plan resumes it.
func (c *Client) PlanDrain(ctx context.Context, req DrainRequest) (*Plan, error) {
	s, err := c.DrainStatus(ctx, req)
	if err != nil {
		return nil, err
	}
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	target, err := r.PartitionRing(req.Ring)
	if err != nil {
		return nil, err
	}
	p := r.newPlan(Drain, target.Key, target.Name, Harmless)
	p.drain = &req
	if s.State == StateGone {
		p.Steps = []Step{{ID: fmt.Sprint(req.Partition), Before: StateGone, After: StateGone, Skip: true}}
		return p, nil
	}
	change := PartitionRequest{Ring: target.Key, Partition: req.Partition, Action: RemovePartition}
	into := &Plan{} // the drain waits until the partition can be removed
	if s.due(req) == Deactivate {
		change.Action, change.AndLock, into = Deactivate, req.Lock, p
	}
	step, err := r.partitionStep(into, target, change)
	if err != nil {
		return nil, err
	}
	step.After = "INACTIVE"
	if req.Remove {
		step.After = "removed"
		p.Danger, p.Confirm = Severe, step.ID
	} else {
		p.Danger = Moderate
	}
	p.Steps = []Step{step}
	p.drainChecks(s, req)
	p.Checks = append(p.Checks, r.leaseChecks(c.leases, "drain")...)
	return p, nil
}

// drainChecks adds what the drain will wait for.
func (p *Plan) drainChecks(s *DrainStatus, req DrainRequest) {
	add := func(name string, level CheckLevel, format string, args ...any) {
		p.Checks = append(p.Checks, Check{Name: name, Level: level, ID: fmt.Sprint(req.Partition), Text: fmt.Sprintf(format, args...)})
	}
	p.Effect = "deactivate -> wait " + model.FormatAge(time.Duration(s.Window))
	if !s.removeFirst {
		p.Effect += " -> its owners leave"
	}
	if req.Remove {
		p.Effect += " -> remove"
		if s.Locked && !s.ownLock {
			add("lock", Refuse, "it was not locked by a drain; unlock it first")
		}
	}
	switch {
	case len(req.OwnerURLs) > 0:
		add("data", Pass, "blocks must contain all data of its owners, according to %s", strings.Join(req.OwnerURLs, ", "))
	case s.builders:
		add("data", Pass, "blocks must contain all its data, according to its owners or the offsets in Kafka")
	default:
		add("data", Warn, "no owner confirms that blocks contain its data (--ask): the drain only waits for the query window")
	}
	switch {
	case len(s.Owners) == 0:
		add("owners", Pass, "no owners in any view")
	case s.removeFirst:
		add("owners", Warn, "stop these owners only after the removal, or every query fails: %s", model.JoinSome(s.Owners))
	default:
		add("owners", Warn, "the drain completes when these owners are stopped permanently: %s. Stop them when the drain asks for it", model.JoinSome(s.Owners))
	}
}

// applyDrain carries out a plan of [Client.PlanDrain].
func (c *Client) applyDrain(ctx context.Context, p *Plan, o ApplyOptions) (*Result, error) {
	if _, err := c.recheck(ctx, p); err != nil {
		return nil, err
	}
	switch h, err := c.HoldDrain(ctx, *p.drain, LeaseRequest{}); {
	case err == nil:
		defer h.Keep(ctx)() //nolint:errcheck // otherwise the lease expires
	case !errors.Is(err, ErrNoLeaseStore): // the plan has a warning
		return nil, err
	}
	res := &Result{Plan: p}
	start := time.Now()
	var now *DrainStatus
	report := func(pr Progress) {
		pr.Drain = now
		if o.Progress != nil {
			o.Progress(pr)
		}
	}
	last, err := c.Drain(ctx, *p.drain, DrainOptions{
		Every: o.Every,
		Report: func(s *DrainStatus, err error) {
			if s != nil {
				now = s
			}
			report(Progress{Phase: "waiting", Err: err})
		},
		Apply: func(ctx context.Context, step *Plan) error {
			made, err := c.Apply(ctx, step, ApplyOptions{Force: o.Force, Wait: o.Wait, Progress: report,
				Actor: o.Actor, Reason: o.Reason})
			if made != nil {
				res.Sent = made.Sent
				report(Progress{Phase: "made", Done: made.Converged, Total: made.Total, Laggards: made.Laggards, Made: made, Err: err})
			}
			if model.CodeOf(err) == model.CodeNotConverged {
				return nil // the next polls wait for the nodes that do not agree yet
			}
			return err
		},
	})
	if err != nil {
		return nil, err
	}
	res.Converged, res.Total, res.Laggards = last.views, last.views, nil
	res.Took = model.Duration(time.Since(start))
	return res, nil
}
