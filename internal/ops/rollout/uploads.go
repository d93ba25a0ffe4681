package rollout

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/shell"
)

func isPending(h model.Handover) bool { return h.Upload.State == model.UploadPending }

// handovers returns those of the present batch. followExits changes them beside Run.
func (r *Rollout) handovers() []model.Handover {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.p.Handovers)
}

// replace stores new versions of some handovers.
func (r *Rollout) replace(ctx context.Context, changed ...model.Handover) error {
	return r.save(ctx, func(p *progress) {
		p.Handovers = slices.Clone(p.Handovers)
		for _, h := range changed {
			i := slices.IndexFunc(p.Handovers, func(o model.Handover) bool { return o.Ring == h.Ring && o.ID == h.ID })
			if i >= 0 {
				p.Handovers[i] = h
			}
		}
	})
}

// followExits stores the exit codes of a batch while its command runs, because the command may take longer than
// Kubernetes keeps them. It ends when the returned function is called.
func (r *Rollout) followExits(ctx context.Context) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	for _, h := range r.handovers() {
		if !isPending(h) || h.Upload.Evidence != model.EvidenceExitCode || h.Upload.Bookmark.Version == "" {
			continue
		}
		wg.Go(func() {
			for r.Client.ConfirmHandover(ctx, &h) != nil {
				if clock.Sleep(ctx, time.Second) != nil {
					return
				}
			}
			_ = r.replace(ctx, h) // the next save stores it too
		})
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

// alreadyStopped returns the handovers whose process an earlier run has stopped before it failed or was interrupted.
// That run may not have seen their uploads.
func (r *Rollout) alreadyStopped(ctx context.Context) ([]model.Handover, error) {
	pending := slices.DeleteFunc(r.handovers(), func(h model.Handover) bool {
		return !isPending(h) || (h.Stage != model.HandoverPrepared && h.Stage != model.HandoverGone)
	})
	if len(pending) == 0 {
		return nil, nil
	}
	s, err := r.Client.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(pending, func(h model.Handover) bool {
		mark := h.Upload.Bookmark
		if h.Stage == model.HandoverGone || h.Upload.Evidence == model.EvidenceNone { // its command may have run
			return false
		}
		pod := s.Pod(mark.Pod)
		return mark.UID == "" || (pod != nil && pod.Bookmark.UID == mark.UID && pod.Status != "Terminating")
	}), nil
}

// settleUploads returns when the uploads of some stopped instances are confirmed, or accepted by the user. Otherwise it
// returns an error, and they stay pending, so that every later run meets them first.
func (r *Rollout) settleUploads(ctx context.Context, b Batch, stopped []model.Handover) error {
	for u := (stop.Unit{State: stopped}); slices.ContainsFunc(u.State, isPending); {
		u = stop.Unit{Now: time.Now().UTC(), State: u.State, Process: stop.Gone}
		var halted error
		_, err := stop.Run(&u, func(_, after []model.Handover) error { return r.replace(ctx, after...) },
			func(step stop.Step) stop.Result {
				if step.Action == stop.Halt {
					halted = r.halt(b, step.Handover)
					return stop.Result{Step: step, Done: halted == nil}
				}
				limited, cancel := context.WithTimeout(ctx, stop.PassLimit)
				defer cancel()
				result, _ := stop.Perform(limited, r.Client, nil, &u, step) // the result has the error
				return result
			})
		switch {
		case err != nil:
			return err
		case halted != nil:
			return halted
		case slices.ContainsFunc(u.State, isPending):
			if err := clock.Sleep(ctx, time.Second); err != nil {
				return err
			}
		}
	}
	return nil
}

// halt is the action [stop.Halt]. It returns nil if the user has accepted the batch.
func (r *Rollout) halt(b Batch, h model.Handover) error {
	text := model.UnconfirmedText(h.ID, h.Upload.Reason)
	if slices.Contains(r.Accepted, b.Name) {
		r.Say("%s: warning: %s; continuing because of --accept-unconfirmed", b.Name, text)
		return nil
	}
	r.halted = true
	return model.Fail(model.CodeRefused, "rollout "+b.Name, "check that the bucket accepts uploads, then repeat the "+
		"command with --accept-unconfirmed "+shell.Quote(b.Name), "%s", text)
}
