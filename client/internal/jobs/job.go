// Package jobs runs the changes of the ingester ring that take several steps: drains and rebalances. A job keeps its
// progress in the cluster, so any later run resumes it. Whether a job may start is for the caller to decide.
package jobs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// defaultInterval is the usual pause between two polls.
const defaultInterval = time.Second

// The stages of jobs.
const (
	StageReadOnly = "read-only"
	StageCopy     = "copy"
	StageBlocks   = "blocks"
	StageQuiet    = "window"
	StageVisible  = "visible"
	StageRelease  = "release"
	StageMove     = "move"
	StageExit     = "exit"
)

// Step describes the progress of one stage.
type Step struct {
	Stage string
	Done  bool
	Text  string
}

// Status describes the progress of a job. The client's JobStatus documents the fields.
type Status struct {
	ID               string
	Steps            []Step
	Done, CanStop    bool
	Next             string
	Moves, MovesLeft int
	Spread           float64
	// Until is the end of the present wait, if it is known.
	Until time.Time

	pause time.Duration // until the next poll, if longer than usual
}

// stage adds a stage that waits for a reason, or is done if that is "". It reports whether all stages so far are done.
func (s *Status) stage(stage string, waiting, done string) bool {
	s.Steps = append(s.Steps, Step{Stage: stage, Done: waiting == "" && s.Next == "", Text: cmp.Or(waiting, done)})
	if waiting == "" && s.Next != "" {
		s.Steps[len(s.Steps)-1].Text = "follows"
	}
	s.Next = cmp.Or(s.Next, waiting)
	return s.Next == ""
}

// Change is a change of one entry that a job has made.
type Change struct {
	ID, Before, After string
	Written           time.Time
	// Sent are the nodes that have received it, of Total.
	Sent  []string
	Total int
}

// Job is a change of a ring in several steps.
type Job struct {
	// Action names the job in its lease, and Key is the ring.
	Action, Key string
	Lease       leases.Request
	// Instances count as stopped while it runs.
	Instances []string
	// Poll makes the change that is due, if any, and returns the progress.
	Poll func(ctx context.Context, run *Run, r *cluster.Views) (*Status, error)
}

// OtherLeases leaves out the leases of this job, also those of an earlier run by the same holder.
func (j *Job) OtherLeases(all []model.Lease) []model.Lease {
	return slices.DeleteFunc(slices.Clone(all), func(l model.Lease) bool {
		return l.Holder == leases.Holder(j.Lease.Holder) && l.Job == j.Action && slices.Equal(l.Instances, j.Instances)
	})
}

// Run is one execution of a job.
type Run struct {
	*Job
	Cluster *cluster.Reader
	Leases  *leases.Finder
	// Actor and Reason go into the journal with the changes of partitions that the job needs.
	Actor, Reason string
	// Every is the pause between two polls; zero is 1 s.
	Every time.Duration
	// Check refuses the job, given the leases of other callers.
	Check func(r *cluster.Views, others []model.Lease) error
	// Made, which may be nil, is called after each change, and Polled after each poll. last is nil until a poll has
	// succeeded.
	Made   func(last *Status, c Change)
	Polled func(last *Status, err error)

	leaseID string
	status  *Status // of the last poll
	changes int
	// told is true once the instance of a drain was told to upload at its shutdown, and shutDown once it was told to
	// shut down now.
	told, shutDown bool
}

// Finish runs the job until it is done, and returns the last status with its views. It retries while the cluster
// cannot be read or does not accept a change.
func (run *Run) Finish(ctx context.Context) (*Status, *cluster.Views, error) {
	release, err := run.hold(ctx)
	if err != nil {
		return nil, nil, err
	}
	defer release()
	for {
		pause := cmp.Or(run.Every, defaultInterval)
		var s *Status
		r, err := run.Cluster.ForChange(ctx)
		if err == nil {
			s, err = run.Poll(ctx, run, r)
		}
		switch {
		case transport.Expired(ctx):
			<-ctx.Done() // connections time out slightly earlier
			return nil, nil, ctx.Err()
		case err == nil:
			run.status, pause = s, max(pause, s.pause)
		case model.CodeOf(err) != model.CodeNoView:
			return nil, nil, err
		}
		run.Polled(run.status, err)
		if err == nil && s.Done {
			return s, r, nil
		}
		if err := clock.Sleep(ctx, pause); err != nil {
			return nil, nil, err
		}
	}
}

// hold takes the lease first and checks the job afterwards, so that it sees each earlier caller: by its lease, or by
// the changes that it has made.
func (run *Run) hold(ctx context.Context) (release func(), _ error) {
	r, err := run.Cluster.ForChange(ctx)
	if err != nil {
		return nil, err
	}
	all, req, release := r.Probes().Leases, run.Lease, func() {}
	req.Reason, req.Duration = cmp.Or(req.Reason, run.Action), cmp.Or(req.Duration, leases.RenewedDuration)
	if _, err := run.Leases.Usable(r.All); err == nil { // otherwise the plan has a warning
		h, err := run.Leases.Take(ctx, r.All, model.Lease{Instances: run.Instances, Job: run.Action}, req)
		if err != nil {
			return nil, err
		}
		end := h.Keep(ctx, run.Cluster.Snapshot)
		run.leaseID, all = h.Lease.ID, h.All
		release = func() { _ = end() } // otherwise it expires
	}
	if r, err = run.Cluster.ForChange(ctx); err == nil {
		err = run.Check(r, run.OtherLeases(all))
	}
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// edit changes the entry of a tempod and reports it. After a failure the job may try again.
func (run *Run) edit(ctx context.Context, r *cluster.Views, c Change, apply func(*ring.Instance) (bool, error)) error {
	e := source.Edit{Key: run.Key, ID: c.ID, Apply: apply}
	if p := r.ProcessOf(run.Key, c.ID); p != nil {
		e.Node = p.Node
	}
	sent, err := run.Cluster.Source.Edit(ctx, e, r.Targets)
	if err != nil {
		return model.Fail(model.CodeNoView, "change "+c.ID, "", "%w", transport.Printable(err))
	}
	c.Written, c.Sent, c.Total = r.Now, sent, len(r.Targets)
	run.made(c)
	return nil
}

func (run *Run) made(c Change) {
	run.changes++
	if run.Made != nil {
		run.Made(run.status, c)
	}
}
