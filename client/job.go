package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/clock"
)

// The actions of jobs: changes of the ingester ring that take several steps. [Client.Apply] runs a job under a lease until it
// is done or its context ends. The cluster holds its progress, so a new plan resumes it.
const (
	DrainInstance Action = "drain-instance"
	UndoDrain     Action = "undo-drain"
	Rebalance     Action = model.JobRebalance
)

// jobInterval is the default pause between two polls of a job.
const jobInterval = time.Second

// JobStatus describes the progress of a job.
type JobStatus struct {
	Action Action `json:"action"`
	Ring   string `json:"ring"`
	// ID is the instance of a drain.
	ID string `json:"id,omitempty"`
	// Steps are the stages of the job, in order.
	Steps []DrainStep `json:"steps"`
	Done  bool        `json:"done"`
	// Next describes what the job waits for or, once it is done, what an operator does next.
	Next string `json:"next"`
	// CanStop is true when a drain is done and the process of the instance can stop.
	CanStop bool `json:"canStop,omitempty"`
	// Moves were made by this run of a rebalance, MovesLeft are still needed. Spread is the current one, in percent.
	Moves     int     `json:"moves,omitempty"`
	MovesLeft int     `json:"movesLeft,omitempty"`
	Spread    float64 `json:"spreadPercent,omitempty"`

	pause time.Duration // until the next poll, if longer than usual
}

// stage adds a stage that waits for a reason, or is done if that is "". It reports whether all stages so far are done.
func (s *JobStatus) stage(stage DrainStage, waiting, done string) bool {
	s.Steps = append(s.Steps, DrainStep{Stage: stage, Done: waiting == "" && s.Next == "", Text: cmp.Or(waiting, done)})
	if waiting == "" && s.Next != "" {
		s.Steps[len(s.Steps)-1].Text = "follows"
	}
	s.Next = cmp.Or(s.Next, waiting)
	return s.Next == ""
}

// job is the part of a plan that runs a job.
type job struct {
	lease LeaseRequest
	// instances count as stopped while it runs.
	instances []string
	// checks judges the job, given the leases of other callers.
	checks func(r *planViews, others []model.Lease) []Check
	// poll makes the change that is due, if any, and returns the progress.
	poll func(ctx context.Context, run *jobRun, r *planViews) (*JobStatus, error)
}

// jobRun is one execution of a job.
type jobRun struct {
	plan     *Plan
	progress func(Progress)
	lease    string     // its ID
	status   *JobStatus // of the last poll
	changes  int
}

// made reports a change of the ring.
func (j *jobRun) made(step Step, sent []string, total int) {
	j.changes++
	p := &Plan{Action: j.plan.Action, Key: j.plan.Key, Ring: j.plan.Ring, Steps: []Step{step}}
	j.progress(Progress{Phase: "made", Done: len(sent), Total: total, Job: j.status,
		Made: &Result{Plan: p, Sent: sent, Converged: len(sent), Total: total}})
}

// newJobPlan returns the plan of a job, without steps.
func (c *Client) newJobPlan(r *planViews, action Action, target *model.Ring, j *job) *Plan {
	p := &Plan{Action: action, Key: target.Key, Ring: target.Name, Views: r.names(), Unread: r.unreachable(), targets: r.targets,
		ClusterNow: r.now, Danger: Harmless, job: j}
	p.Checks = slices.Concat(r.commonChecks(c), r.storeChecks(target.Key), j.checks(r, j.otherLeases(action, r.views[0].Probes().Leases)))
	if _, err := c.usableLeaseStore(r.views); err != nil {
		p.Checks = append(p.Checks, Check{Name: "lease", Level: Warn, Text: "no lease can be taken, so other callers do not see this job"})
	}
	return p
}

// otherLeases leaves out the leases of this job, also those of an earlier run by the same holder.
func (j *job) otherLeases(action Action, all []model.Lease) []model.Lease {
	return slices.DeleteFunc(slices.Clone(all), func(l model.Lease) bool {
		return l.Holder == holderOrDefault(j.lease.Holder) && l.Job == string(action) && slices.Equal(l.Instances, j.instances)
	})
}

// holdJob takes the lease of a job and repeats its checks, so that it sees each earlier caller.
func (c *Client) holdJob(ctx context.Context, run *jobRun, force bool) (release func(), _ error) {
	p, release := run.plan, func() {}
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	leases := r.views[0].Probes().Leases
	if store, err := c.usableLeaseStore(r.views); err == nil {
		req := p.job.lease
		req.Reason, req.Duration = cmp.Or(req.Reason, string(p.Action)), cmp.Or(req.Duration, drainLease)
		var h *Hold
		if h, leases, err = c.hold(ctx, store, model.Lease{Instances: p.job.instances, Job: string(p.Action)}, req); err != nil {
			return nil, err
		}
		end := h.Keep(ctx)
		run.lease, release = h.grant.Grant.ID, func() { _ = end() } // otherwise it expires
	} else if !errors.Is(err, ErrNoLeaseStore) { // the plan has a warning
		return nil, err
	}
	if r, err = c.readForPlan(ctx); err == nil { // with the changes of earlier callers
		again := Plan{Action: p.Action, Ring: p.Ring, Checks: p.job.checks(r, p.job.otherLeases(p.Action, leases))}
		err = again.Allowed(force)
	}
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// applyJob runs a job. It retries while the cluster cannot be read or does not accept a change.
func (c *Client) applyJob(ctx context.Context, p *Plan, o ApplyOptions) (*Result, error) {
	run, start := &jobRun{plan: p, progress: func(Progress) {}}, time.Now()
	if o.Progress != nil {
		run.progress = o.Progress
	}
	release, err := c.holdJob(ctx, run, o.Force)
	if err != nil {
		return nil, err
	}
	defer release()
	for {
		pause := cmp.Or(o.Every, jobInterval)
		var s *JobStatus
		r, err := c.readForPlan(ctx)
		if err == nil {
			s, err = p.job.poll(ctx, run, r)
		}
		switch {
		case expired(ctx):
			<-ctx.Done() // connections time out slightly earlier
			return nil, ctx.Err()
		case err == nil:
			s.Action, s.Ring = p.Action, p.Ring
			run.status, pause = s, max(pause, s.pause)
		case model.CodeOf(err) != model.CodeNoView:
			return nil, err
		}
		run.progress(Progress{Phase: "waiting", Job: run.status, Err: err})
		if err == nil && s.Done {
			return &Result{Plan: p, Sent: r.names(), Converged: len(r.views), Total: len(r.views), Job: s, Took: model.Duration(time.Since(start))}, nil
		}
		if err := clock.Sleep(ctx, pause); err != nil {
			return nil, err
		}
	}
}

// tempodChecks checks that all processes respond and can follow a job.
func (r *planViews) tempodChecks() []Check {
	var old []string
	for _, p := range r.views[0].Probes().Processes {
		if p.Report == nil || p.Report.Ingesters == nil {
			old = append(old, p.Name)
		}
	}
	if len(old) > 0 {
		return []Check{{Name: "version", Level: Block, Text: "upgrade these processes first, because they would not follow the change: " + model.JoinSome(old)}}
	}
	if silent := r.silent(); silent != "" {
		return []Check{{Name: "processes", Level: Refuse, Text: silent}}
	}
	return []Check{{Name: "processes", Level: Pass, Text: fmt.Sprintf("all %d respond", len(r.views[0].Probes().Processes))}}
}

// silent describes the processes that may run and have not responded; "" if there is none.
func (r *planViews) silent() string {
	if names := model.Silent(r.views); len(names) > 0 {
		return "no response from " + model.JoinSome(names)
	}
	return ""
}

// unhealthyIn returns the instances of a ring that are needed and do not serve, except one.
func unhealthyIn(of *model.Ring, except string) []string {
	var ids []string
	for n := range of.Instances {
		if i := &of.Instances[n]; i.ID != except && !i.Drained() && (i.Health != model.Healthy || i.State != "ACTIVE") {
			ids = append(ids, i.ID)
		}
	}
	return ids
}

// healthCheck refuses to move keys while other instances are down.
func healthCheck(of *model.Ring, except string) Check {
	if ids := unhealthyIn(of, except); len(ids) > 0 {
		return Check{Name: "health", Level: Refuse, Text: "queries would be partial while keys move, because these instances do not serve: " + model.JoinSome(ids)}
	}
	return Check{Name: "health", Level: Pass, Text: "the other instances are healthy"}
}
