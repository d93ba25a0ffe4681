package guard

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
)

// pass runs the procedure once for a pod, and returns its last step with the judgement, if it has come to one. A
// request that is not binding changes nothing, and ends with the judgement.
func (g *Guard) pass(ctx context.Context, s *scene, u *unit, req request) (step stop.Step, d Decision, err error) {
	req.pod = u.pod
	req.absent = s.absent()
	store := func(before, after []model.Handover) error { return g.store(ctx, before, after) }
	if !req.binding {
		store = nil
	}
	told, _ := g.told.Load(u.pod.UID)
	at, _ := told.(time.Time)
	u.Told = time.Since(at) < IdleInterval
	step, err = stop.Run(&u.Unit, store, func(step stop.Step) stop.Result {
		if step.Action == stop.Hold {
			if d = g.decideByRings(ctx, s, req); d.Cause == Safe && req.binding && s.dependsOnUpload(u) {
				d = g.unlessHalted(ctx, s, u, d)
			}
			return stop.Result{Step: stop.Step{Action: stop.Hold, Waits: d.Text}, Done: d.allows()}
		}
		if !req.binding && step.Action != stop.Verify && step.Action != stop.Inspect {
			return stop.Result{Step: step, Done: true}
		}
		if step.Action == stop.Halt {
			return g.halt(ctx, step)
		}
		r, _ := stop.Perform(ctx, s.client, s.views, &u.Unit, step) // the result has the error
		if step.Action == stop.Prepare && r.Done {
			g.told.Store(u.pod.UID, time.Now())
		}
		return r
	})
	if !req.binding && d.Cause == Safe {
		step = stop.Step{Action: stop.Stop}
	}
	return step, d, err
}

// halt is the action [stop.Halt].
func (g *Guard) halt(ctx context.Context, step stop.Step) stop.Result {
	h := step.Handover
	text := ""
	err := g.heartbeat(ctx, func(stored *model.Guard) {
		stored.Unflushed = h.Pod
		stored.UnflushedReason = h.Upload.Reason
		text = stored.Halt()
	})
	if err != nil {
		step.Waits = "its upload is not confirmed, and the halt cannot be stored: " + stop.FirstLine(err)
		step.Stuck = true
		return stop.Result{Step: step}
	}
	g.record.handover(ctx, &h, uploadNotConfirmed, text)
	return stop.Result{Step: step, Done: true}
}

// unlessHalted returns allowed unless the guard has halted since its observation. Another replica may have halted, and
// then released the lease that would have refused this stop.
func (g *Guard) unlessHalted(ctx context.Context, s *scene, u *unit, allowed Decision) Decision {
	var halt string
	if err := g.cfg.Kubernetes.UpdateGuard(ctx, func(stored *model.Guard) { halt = stored.Halt() }); err != nil {
		return undecided(err)
	}
	if halt != "" {
		return Decision{Cause: Unsafe, Text: halt + "; " + s.overrideText(u.Name, u.Want == stop.Leave)}
	}
	return allowed
}

// store replaces the handovers of a pod, and sends the events about their turns.
func (g *Guard) store(ctx context.Context, before, after []model.Handover) (err error) {
	for i := range after {
		after[i].At = time.Now().UTC()
	}
	failed := g.cfg.Kubernetes.UpdateHandovers(ctx, func(all []model.Handover) []model.Handover {
		all, err = stop.Swap(all, before, after)
		return all
	})
	if err = cmp.Or(failed, err); err != nil {
		return err
	}
	var was, is model.Handover
	if len(before) > 0 {
		was = before[0]
	}
	if len(after) > 0 {
		is = after[0]
	}
	silent := []model.HandoverStage{model.HandoverPrepared, model.HandoverExiting, model.HandoverGone}
	switch {
	case was.Stage == is.Stage:
		return nil
	case is.Final && !was.Final:
		g.record.handover(ctx, &is, handoverStarted, "its StatefulSet was scaled down, so the guard drains it; "+pauseHint)
	case is.Gap > 0 && slices.Contains(silent, is.Stage):
		g.record.handover(ctx, &is, queriesIncomplete, is.GapText())
	case len(after) == 0 && was.Stage == model.HandoverUndoing:
		g.record.handover(ctx, &was, handoverUndone, "its StatefulSet was scaled up again, and it receives writes")
	case len(after) == 0 && was.Final:
		g.record.handover(ctx, &was, handoverFinished, "the rings need no further changes")
		if was.Gap > 0 && !was.Asked.IsZero() { // only a stop that we have approved is known to have uploaded
			err = g.noteDeparture(ctx, was.ID)
		}
	}
	g.wake()
	return err
}

// noteDeparture stores that queries find the upload of an instance. Without the note, other zones only wait longer.
func (g *Guard) noteDeparture(ctx context.Context, id string) error {
	return g.heartbeat(ctx, func(stored *model.Guard) {
		departed := map[string]time.Time{}
		maps.Copy(departed, stored.Departed)
		maps.DeleteFunc(departed, func(_ string, at time.Time) bool { return time.Since(at) > 24*time.Hour })
		departed[id] = time.Now().UTC()
		stored.Departed = departed
	})
}
