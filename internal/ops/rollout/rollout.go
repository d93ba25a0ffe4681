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
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/support/clock"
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
	// Accepted names the batches after which the rollout goes on although their upload is not confirmed.
	Accepted []string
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
	// halted is true if the run ends because an upload is not confirmed.
	halted bool
}

var errSuperseded = model.Fail(model.CodeRefused, "rollout", "", "another run has taken over")

// Run restarts the batches, and marks those that are done.
func (r *Rollout) Run(ctx context.Context, batches []Batch) (err error) {
	if err := r.claim(ctx); err != nil {
		return err
	}
	// A run that was suspended may find that another one has taken over. It then ends at once, with its command.
	running, cancel := context.WithCancelCause(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for clock.Sleep(running, renewInterval) == nil {
			err := r.save(running, func(p *progress) { r.renew(running, r.leaseTime(p)) })
			if errors.Is(err, errSuperseded) {
				cancel(errSuperseded)
			}
		}
	})
	if r.p.Batch.Name != "" {
		err = r.restart(running, r.p.Batch)
	}
	for i := range batches {
		if err == nil && !slices.Contains(r.p.Done, batches[i].Name) {
			err = r.restart(running, batches[i])
		}
		batches[i].Done = slices.Contains(r.p.Done, batches[i].Name)
	}
	cancel(nil)
	wg.Wait()
	if errors.Is(err, errSuperseded) || errors.Is(context.Cause(running), errSuperseded) {
		return errSuperseded
	}
	return errors.Join(err, r.leave(context.WithoutCancel(ctx), r.halted || (err != nil && ctx.Err() != nil)))
}

// leaseTime is the duration of the lease of a batch. If this run is killed, the lease must outlast the restart that it
// has started, and the gap.
func (r *Rollout) leaseTime(p *progress) time.Duration {
	return min(r.Max+time.Minute+time.Duration(p.Gap), client.MaxLease)
}

// claim waits until no other run is alive, and takes over its progress.
func (r *Rollout) claim(ctx context.Context) error {
	runner, abandoned := rand.Text(), false
	for began, first := time.Now(), true; ; first = false {
		err := r.Store(ctx, func(value []byte) ([]byte, error) {
			r.p = parseProgress(value)
			if r.p.isClaimed() {
				return nil, nil
			}
			abandoned = r.p.Runner != ""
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
			if abandoned && r.p.Lease.ID != "" {
				return r.replaceLease(ctx)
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

// replaceLease gives the batch a lease that only this run knows. The earlier run may only be suspended, and may be just
// about to release the lease that it knows.
func (r *Rollout) replaceLease(ctx context.Context) error {
	views, err := r.Client.Views(ctx)
	if len(views) == 0 {
		return err
	}
	earlier, req := r.p.Lease, r.Lease
	req.Duration = r.leaseTime(&r.p)
	own, _, err := r.Client.TakeLease(ctx, views, earlier.Instances, req)
	if err != nil {
		return fmt.Errorf("take over the lease of %s: %w", r.p.Batch.Name, err)
	}
	return r.save(ctx, func(p *progress) {
		r.renew(ctx, 0)
		p.Lease = own
	})
}

// leave gives up the claim. The lease of a batch whose data queries may miss stays, so that all other callers wait.
func (r *Rollout) leave(ctx context.Context, interrupted bool) error {
	return r.save(ctx, func(p *progress) {
		var left time.Duration
		switch {
		case slices.ContainsFunc(p.Handovers, isPending):
			left = r.Max + time.Duration(p.Gap)
		case p.Gap > 0 && p.Stopped && len(p.Handovers) > 0 && p.Handovers[0].Stage == model.HandoverGone:
			left = time.Until(gapEnd(p.Handovers))
		case p.Gap > 0:
			left = r.Max + time.Duration(p.Gap)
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

// save changes and stores the progress, unless another run has taken it over. A change may renew or release the lease,
// so the claim is checked before it too. If that check fails, the claim still holds while it is recent.
func (r *Rollout) save(ctx context.Context, change func(*progress)) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	runner := r.p.Runner
	if err := r.write(ctx, runner); errors.Is(err, errSuperseded) || (err != nil && !r.p.isClaimed()) {
		return err
	}
	change(&r.p)
	return r.write(ctx, runner)
}

// write stores the progress if runner still has the claim, and renews the claim.
func (r *Rollout) write(ctx context.Context, runner string) error {
	next := r.p
	next.At = time.Now().UTC()
	err := r.Store(ctx, func(value []byte) ([]byte, error) {
		var stored progress
		if json.Unmarshal(value, &stored) == nil && stored.Runner != runner {
			return nil, errSuperseded
		}
		return json.Marshal(next)
	})
	if err == nil {
		r.p.At = next.At
	}
	return err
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
		stopped, err := r.alreadyStopped(ctx)
		if err = cmp.Or(err, r.settleUploads(ctx, b, stopped)); err != nil {
			return err
		}
		r.Say("%s: waiting until %s can stop", b.Name, model.Plural(len(b.Members), "instance"))
		if err := r.approach(ctx, b); err != nil {
			return fmt.Errorf("%s cannot stop: %w", b.Name, err)
		}
		if err := r.noteLives(ctx, b); err != nil {
			return err
		}
		endFollowing := r.followExits(ctx)
		err = r.Restart(ctx, b)
		if endFollowing(); err != nil {
			return err
		}
	}
	u, _ := stop.Next(stop.Unit{Now: time.Now().UTC(), State: r.handovers(), Process: stop.Gone})
	if err := r.save(ctx, func(p *progress) { p.Batch, p.Stopped, p.Handovers = b, true, u.State }); err != nil {
		return err
	}
	if err := r.settleUploads(ctx, b, u.State); err != nil {
		return err
	}
	u.State = r.handovers()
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
		for _, h := range u.State { // Max bounds only what comes after the expected end of an upload
			if h.Until.Add(r.Max).After(end) {
				end = h.Until.Add(r.Max)
			}
		}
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
	if g := views[0].Guard(); g.Acts() && slices.ContainsFunc(u.Plan, isPending) {
		u.Obstacle = cmp.Or(g.Halt(), u.Obstacle)
	}
	step, err := stop.Run(u, func(_, after []model.Handover) error {
		return r.save(ctx, func(p *progress) {
			p.Batch, p.Handovers = b, after
			for _, h := range after {
				p.Gap = max(p.Gap, h.Gap)
			}
			r.renew(ctx, r.leaseTime(p))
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
	lease.Duration = r.leaseTime(&r.p)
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
