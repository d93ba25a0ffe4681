package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
)

// The actions of jobs: changes of the ingester ring that take several steps. [Client.Apply] runs a job under a lease until it
// is done or its context ends. The cluster holds its progress, so a new plan resumes it.
const (
	DrainInstance Action = "drain-instance"
	UndoDrain     Action = "undo-drain"
	Rebalance     Action = model.JobRebalance
)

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
}

// plannedJob is the part of a plan that runs a job.
type plannedJob struct {
	jobs.Job
	// checks judges the job, given the leases of other callers.
	checks func(r *planViews, others []model.Lease) []Check
}

// newJobPlan returns the plan of a job, without steps.
func (c *Client) newJobPlan(r *planViews, action Action, target *model.Ring, j *plannedJob) *Plan {
	j.Action, j.Key = string(action), target.Key
	p := r.newPlan(action, target.Key, target.Name, Harmless)
	p.job = j
	p.Checks = slices.Concat(p.Checks, r.storeChecks(target.Key), j.checks(r, j.OtherLeases(r.Probes().Leases)),
		r.leaseChecks(c.leases, "job"))
	return p
}

// applyJob runs the job of a plan, and repeats its checks once it has the lease.
func (c *Client) applyJob(ctx context.Context, p *Plan, o ApplyOptions) (*Result, error) {
	start, report := time.Now(), o.Progress
	if report == nil {
		report = func(Progress) {}
	}
	run := jobs.Run{Job: &p.job.Job, Cluster: c.cluster, Leases: c.leases, Every: o.Every,
		Actor: o.Actor, Reason: o.Reason}
	run.Check = func(views *cluster.Views, others []model.Lease) error {
		again := Plan{Action: p.Action, Ring: p.Ring, Checks: p.job.checks(&planViews{Views: views}, others)}
		return again.Allowed(o.Force)
	}
	isRecorded := false
	run.Made = func(last *jobs.Status, change jobs.Change) {
		step := Step{ID: change.ID, Before: change.Before, After: change.After, Written: change.Written}
		made := &Result{Plan: &Plan{Action: p.Action, Key: p.Key, Ring: p.Ring, Steps: []Step{step}},
			Sent: change.Sent, Converged: len(change.Sent), Total: change.Total}
		if !isRecorded { // a rebalance makes many changes for one reason
			isRecorded, made.Unrecorded = true, c.recordOperation(ctx, p, o)
		}
		report(Progress{Phase: "made", Done: made.Converged, Total: made.Total, Job: p.jobStatus(last), Made: made})
	}
	run.Polled = func(last *jobs.Status, err error) {
		report(Progress{Phase: "waiting", Job: p.jobStatus(last), Err: err})
	}
	last, views, err := run.Finish(ctx)
	if err != nil {
		return nil, err
	}
	return &Result{Plan: p, Sent: views.Names(), Converged: len(views.All), Total: len(views.All),
		Job: p.jobStatus(last), Took: model.Duration(time.Since(start))}, nil
}

// jobStatus returns the progress of the plan's job in its released form; nil for nil.
func (p *Plan) jobStatus(s *jobs.Status) *JobStatus {
	if s == nil {
		return nil
	}
	out := &JobStatus{Action: p.Action, Ring: p.Ring, ID: s.ID, Done: s.Done, Next: s.Next, CanStop: s.CanStop,
		Moves: s.Moves, MovesLeft: s.MovesLeft, Spread: s.Spread}
	for _, step := range s.Steps {
		out.Steps = append(out.Steps, DrainStep{Stage: DrainStage(step.Stage), Done: step.Done, Text: step.Text})
	}
	return out
}

// leaseChecks warns if the work of a plan would run without a lease.
func (r *planViews) leaseChecks(finder *leases.Finder, work string) []Check {
	if _, err := finder.Usable(r.All); err == nil {
		return nil
	}
	return []Check{{Name: "lease", Level: Warn,
		Text: "no lease can be taken, so other callers do not see this " + work}}
}

// tempodChecks checks that all processes respond and can follow a job.
func (r *planViews) tempodChecks() []Check {
	var foreign []string
	for _, p := range r.Probes().Processes {
		if p.Report == nil {
			foreign = append(foreign, p.Name)
		}
	}
	if len(foreign) > 0 {
		return []Check{{Name: "processes", Level: Block,
			Text: "these processes are not tempod, so they would not follow the change: " + model.JoinSome(foreign)}}
	}
	if silent := r.Silent(); silent != "" {
		return []Check{{Name: "processes", Level: Refuse, Text: silent}}
	}
	return []Check{{Name: "processes", Level: Pass, Text: fmt.Sprintf("all %d respond", len(r.Probes().Processes))}}
}

// healthCheck refuses to move keys while other instances are down. It judges each instance by its newest entry,
// because gossip may not have brought that entry to every view yet.
func (r *planViews) healthCheck(key, except string) Check {
	if ids := jobs.UnhealthyIn(r.NewestInstances(key), except); len(ids) > 0 {
		return Check{Name: "health", Level: Refuse, Text: "queries would be partial while keys move, because these instances do not serve: " + model.JoinSome(ids)}
	}
	return Check{Name: "health", Level: Pass, Text: "the other instances are healthy"}
}
