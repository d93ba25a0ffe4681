// Package rollout restarts a ring in batches by the procedure of package stop, with a command of the user as its way to
// stop processes. It stores its progress, so that a later run continues an interrupted one.
package rollout

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/clock"
	"github.com/ringctl/ringctl/internal/stop"
)

const (
	// renewInterval is the time between two renewals of the lease and of the claim on the progress. A claim ends when it
	// has not been renewed for claimLife.
	renewInterval = 15 * time.Second
	claimLife     = 4 * renewInterval
	// progressLife is the time after its last gap in which a rollout can be continued. A later one is a new rollout.
	progressLife = time.Hour
)

// Batch is a group of instances that restart together.
type Batch struct {
	Name    string   `json:"name"`
	Members []string `json:"members"`
	// Done is true when the batch has restarted and is healthy.
	Done bool `json:"done"`
}

// Store replaces the progress as [client.LeasePlatform] describes.
type Store func(ctx context.Context, update func([]byte) ([]byte, error)) error

// Rollout is one run.
type Rollout struct {
	Client *client.Client
	// Key identifies the work. Batches that a run with another key has finished are restarted again.
	Key string
	// FromStart restarts them also with the same key.
	FromStart bool
	Lease     client.LeaseRequest
	Strict    bool
	// Max bounds each wait whose end is unknown.
	Max   time.Duration
	Store Store
	// AwaitTurn waits until a stop has been safe for a while, and AwaitHealthy until a batch has served for a while.
	AwaitTurn             func(context.Context, model.StopRequest) error
	Restart, AwaitHealthy func(context.Context, Batch) error
	// Say shows a message, and Judged the judgement on which a stop rests.
	Say    func(format string, args ...any)
	Judged func(*model.StopResult)

	mu sync.Mutex // for changes of progress, and for reads beside Run
	p  progress
}

// Run restarts the batches, and marks those that are done.
func (r *Rollout) Run(ctx context.Context, batches []Batch) (err error) {
	if err := r.claim(ctx); err != nil {
		return err
	}
	renewing, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for clock.Sleep(renewing, renewInterval) == nil {
			_ = r.save(renewing, func(p *progress) { r.renew(renewing, r.Max+time.Minute+time.Duration(p.Gap)) })
		}
	})
	if r.p.Batch.Name != "" {
		err = r.restart(ctx, r.p.Batch)
	}
	for i := range batches {
		if err == nil && !slices.Contains(r.p.Done, batches[i].Name) {
			err = r.restart(ctx, batches[i])
		}
		batches[i].Done = slices.Contains(r.p.Done, batches[i].Name)
	}
	cancel()
	wg.Wait()
	return errors.Join(err, r.leave(context.WithoutCancel(ctx), err != nil && ctx.Err() != nil))
}

// claim waits until no other run is alive, and takes over its progress.
func (r *Rollout) claim(ctx context.Context) error {
	runner := rand.Text()
	for began, first := time.Now(), true; ; first = false {
		err := r.Store(ctx, func(value []byte) ([]byte, error) {
			r.p = parseProgress(value)
			if r.p.isClaimed() {
				return nil, nil
			}
			if r.p.Key != r.Key || r.FromStart {
				r.p.startOver()
			}
			r.p.Key, r.p.Runner, r.p.At = r.Key, runner, time.Now().UTC()
			return json.Marshal(r.p)
		})
		switch {
		case err != nil:
			return fmt.Errorf("store the progress: %w", err)
		case r.p.Runner == runner:
			if len(r.p.Done) > 0 || r.p.Stopped {
				r.Say("continuing an interrupted rollout; --from-start restarts all batches again")
			}
			return nil
		case time.Since(began) > r.Max:
			return model.Fail(model.CodeTimeout, "rollout", "", "another rollout of this ring is still running")
		case first:
			r.Say("waiting: another rollout of this ring is running, or was killed less than a minute ago")
		}
		if err := clock.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

// leave gives up the claim. The lease of a batch whose data queries may miss stays, so that all other callers wait.
func (r *Rollout) leave(ctx context.Context, interrupted bool) error {
	return r.save(ctx, func(p *progress) {
		var left time.Duration
		if p.Gap > 0 {
			left = r.Max + time.Duration(p.Gap)
			if p.Stopped && len(p.Handovers) > 0 && p.Handovers[0].Stage == model.HandoverGone {
				left = time.Until(gapEnd(p.Handovers))
			}
		}
		if r.renew(ctx, left); p.Lease.ID != "" {
			r.Say("%s keeps its lease until %s, because queries may miss its data; repeat the command to continue",
				p.Batch.Name, model.FormatTime(time.Now().Add(left)))
		}
		p.Runner = ""
		if !interrupted { // after a failure, the next run may bring another version
			p.startOver()
		}
	})
}

func gapEnd(all []model.Handover) time.Time {
	return slices.MaxFunc(all, func(a, b model.Handover) int { return a.Until.Compare(b.Until) }).Until
}

// save changes and stores the progress, unless another run has taken it over.
func (r *Rollout) save(ctx context.Context, change func(*progress)) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	runner := r.p.Runner
	change(&r.p)
	r.p.At = time.Now().UTC()
	return r.Store(ctx, func(value []byte) ([]byte, error) {
		var stored progress
		if json.Unmarshal(value, &stored) == nil && stored.Runner != runner {
			return nil, model.Fail(model.CodeRefused, "rollout", "", "another run has taken over")
		}
		return json.Marshal(r.p)
	})
}

// renew makes the lease last for d, or releases it if that is not positive. It runs within save.
func (r *Rollout) renew(ctx context.Context, d time.Duration) {
	if r.p.Lease.ID == "" {
		return
	}
	s, err := r.Client.Snapshot(ctx) // a restart may change the nodes that grant it
	if err == nil && d > 0 {
		err = r.Client.RenewLease(ctx, []*model.Snapshot{s}, r.p.Lease, min(d, client.MaxLease))
	} else if err == nil {
		err = r.Client.ReleaseLease(ctx, []*model.Snapshot{s}, r.p.Lease)
	}
	if d <= 0 {
		r.p.Lease = model.Lease{}
	}
	if err != nil && ctx.Err() == nil {
		r.Say("warning: the lease remains until it expires: %v", err)
	}
}

// restart takes one batch through the procedure. A command whose end is unknown is repeated, with all checks before it.
func (r *Rollout) restart(ctx context.Context, b Batch) error {
	if !r.p.Stopped {
		r.Say("%s: waiting until %s can stop", b.Name, model.Plural(len(b.Members), "instance"))
		if err := r.approach(ctx, b); err != nil {
			return fmt.Errorf("%s cannot stop: %w", b.Name, err)
		}
		if err := r.Restart(ctx, b); err != nil {
			return err
		}
	}
	u, _ := stop.Next(stop.Unit{Now: time.Now().UTC(), State: r.p.Handovers, Process: stop.Gone})
	if err := r.save(ctx, func(p *progress) { p.Batch, p.Stopped, p.Handovers = b, true, u.State }); err != nil {
		return err
	}
	if err := r.AwaitHealthy(ctx, b); err != nil {
		return fmt.Errorf("%s did not become healthy: %w", b.Name, err)
	}
	r.Say("%s: healthy", b.Name)
	for u.Process, u.Now = stop.Back, time.Now(); u.Lease() == stop.Renew; u.Now = time.Now() {
		r.Say("%s: waiting until queries find its upload at %s", b.Name, model.FormatTime(gapEnd(u.State)))
		if err := clock.Sleep(ctx, time.Until(gapEnd(u.State))); err != nil {
			return err
		}
	}
	return r.save(ctx, func(p *progress) {
		r.renew(context.WithoutCancel(ctx), 0)
		p.Done, p.current = append(p.Done, b.Name), current{}
	})
}

// approach makes passes until the batch may get its signal.
func (r *Rollout) approach(ctx context.Context, b Batch) error {
	var said []string
	for end := (time.Time{}); ; {
		req := model.StopRequest{IDs: b.Members, Strict: r.Strict, Uploads: true, Exclusive: true, OwnLease: r.p.Lease.ID}
		u := stop.Unit{State: r.p.Handovers, Want: stop.Restart}
		if !u.Absent() {
			if err := r.AwaitTurn(ctx, req); err != nil {
				return err
			}
		}
		u.Now, end = time.Now().UTC(), cmp.Or(end, time.Now().Add(r.Max))
		step, err := r.pass(ctx, &u, b, req)
		for _, text := range append(u.Costs(), step.Waits) {
			if text != "" && !slices.Contains(said, text) {
				r.Say("%s: %s", b.Name, text)
				said = append(said, text)
			}
		}
		switch {
		case err != nil || step.Action == stop.Stop:
			return err
		case u.Obstacle != "" && !u.Absent():
			return model.Fail(model.CodeRefused, "", "", "%s", u.Obstacle)
		case time.Now().After(end):
			return model.Fail(model.CodeTimeout, "", "", "timed out after %s: %s", r.Max, step.Waits)
		}
		if err := clock.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

func (r *Rollout) pass(ctx context.Context, u *stop.Unit, b Batch, req model.StopRequest) (stop.Step, error) {
	views, failed := r.Client.Views(ctx)
	if len(views) == 0 {
		return stop.Step{Action: stop.Wait, Waits: stop.FirstLine(failed)}, nil
	}
	u.Plan, failed = stop.Plan(views, b.Members, false), nil
	u.Observe(views, nil)
	step, err := stop.Run(u, func(_, after []model.Handover) error {
		return r.save(ctx, func(p *progress) {
			p.Batch, p.Handovers = b, after
			for _, h := range after {
				p.Gap = max(p.Gap, h.Gap)
			}
			// If this run is killed, the lease must outlast the restart that it has started, and the gap.
			r.renew(ctx, r.Max+time.Minute+time.Duration(p.Gap))
		})
	}, func(step stop.Step) (result stop.Result) {
		if step.Action != stop.Hold {
			result, _ = stop.Perform(ctx, r.Client, views, u, step) // the result has the error
			return result
		}
		step.Waits, failed = r.hold(ctx, views, b, req)
		return stop.Result{Step: step, Done: failed == nil && step.Waits == ""}
	})
	return step, cmp.Or(failed, err)
}

// hold takes the lease of a batch, or renews that of an earlier run, and returns the reason against its stop.
func (r *Rollout) hold(ctx context.Context, views []*model.Snapshot, b Batch, req model.StopRequest) (string, error) {
	var result *model.StopResult
	var err error
	lease := r.Lease
	lease.Duration = min(r.Max+time.Minute+time.Duration(r.p.Gap), client.MaxLease)
	if req.OwnLease == "" {
		result, _, err = r.Client.HoldStop(ctx, req, lease) // it checks before it finds that there is no store
	} else if err = r.Client.RenewLease(ctx, views, r.p.Lease, lease.Duration); err == nil {
		result, _, err = r.Client.CanStop(ctx, req)
	}
	switch {
	case errors.Is(err, client.ErrNoLeaseStore):
		r.Say("warning: %v; other callers do not see this step\nhint: %s", err, model.HintOf(err))
		return "", nil
	case err != nil:
		return "", err
	case !result.OK:
		return result.Reasons[0].String(), nil
	}
	r.Judged(result)
	return "", r.save(ctx, func(p *progress) { p.Batch, p.Lease = b, *cmp.Or(result.Held, &p.Lease) })
}
