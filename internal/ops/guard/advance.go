package guard

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
)

const (
	pauseHint = "to pause, run ringctl guard pause"
	// parallelPasses bounds the pods of a batch that are stopped at once. All of them write to one Lease.
	parallelPasses = 8
)

// advance makes a pass for each pod that is outdated, scaled down or being handed over, and stores the progress.
//
// The guard stops such a pod itself, because the one that has asked may not ask again: the StatefulSet controller backs
// off for up to 17 minutes, and does not retry at all while an earlier pod is not ready.
func (g *Guard) advance(ctx context.Context, s *scene) error {
	units := s.units()
	stuck := new(sync.Map)
	batch := g.schedule(ctx, s, units)
	var restarts errgroup.Group
	restarts.SetLimit(parallelPasses)
	var leaving []*unit
	var errs []error
	for _, u := range units {
		if u.Want != stop.Leave {
			restarts.Go(func() error { return g.step(ctx, s, u, batch, stuck) })
			continue
		}
		leaving = append(leaving, u)
		if early := *u; len(u.State) == 0 && len(u.Plan) > 0 {
			// All that leave are stored and told so before the first drain, which depends on who else leaves.
			early.By = stop.Later
			errs = append(errs, g.step(ctx, s, &early, "", stuck))
			u.State = early.State
		}
	}
	errs = append(errs, restarts.Wait())
	for _, u := range leaving { // in turn, because they change the same rings
		var err error
		if time.Since(s.at) > stop.PassLimit/3 {
			if s, err = g.observe(ctx); err != nil {
				return err
			}
			units = s.units()
		}
		i := slices.IndexFunc(units, func(o *unit) bool { return o.pod.UID == u.pod.UID && o.Want == stop.Leave })
		if i < 0 {
			continue
		}
		units[i].All, err = handoversOf(ctx, g.cfg.Kubernetes)
		if err == nil {
			err = g.step(ctx, s, units[i], "", stuck)
		}
		errs = append(errs, err)
	}
	g.busy.Store(s.mode != stop.Off && slices.ContainsFunc(units, g.due))
	if g.cfg.ForgetAfter > 0 && s.mode == stop.Active {
		errs = append(errs, g.forget(ctx, s.rings, s.pods))
	}
	return errors.Join(append(errs, g.publish(ctx, s, stuck))...)
}

// due reports whether a pod may need another pass before the next idle poll.
func (g *Guard) due(u *unit) bool {
	if len(u.State) > 0 {
		return time.Until(u.State[0].Until) < IdleInterval
	}
	return u.By == stop.Caller && (u.Want == stop.Leave || g.cfg.Rollouts != Reporting)
}

// schedule chooses the next batch of outdated pods, and returns their names. Both replicas choose the same, and the
// leases settle a conflict if they do not.
func (g *Guard) schedule(ctx context.Context, s *scene, units []*unit) string {
	var pods []*stop.Pod
	for _, u := range units {
		if g.repeatsForController(s, u) {
			u.By = stop.Caller
		}
		pods = append(pods, &u.Pod)
	}
	var names []string
	for _, p := range stop.Schedule(pods, s.unready(), s.refuses) {
		names = append(names, p.Name)
	}
	waits := func(u *unit) bool { return u.Want == stop.Restart && u.By == stop.Caller && u.Behind+u.Obstacle != "" }
	if i := slices.IndexFunc(units, waits); i >= 0 && len(names) == 0 && s.mode == stop.Active {
		g.record.rollout(ctx, units[i].pod, rolloutWaits, "it is outdated, but "+cmp.Or(units[i].Obstacle, units[i].Behind))
	}
	return model.JoinSome(names)
}

// repeatsForController reports whether the guard stops a pod whose deletion it has refused. The controller has chosen
// the pod, with its rules for availability. Only its next attempt is brought forward.
func (g *Guard) repeatsForController(s *scene, u *unit) bool {
	if _, asked := g.asked.Load(u.pod.UID); !asked || u.Want != stop.Restart {
		return false
	}
	set := s.sets[u.pod.Set]
	wouldGoOn := !set.Manual && set.Ready && !set.Lagging
	return wouldGoOn && g.handsOver()
}

// unready names a pod for which the next batch of a rollout must wait, or returns "".
func (s *scene) unready() (name string) {
	own := s.ownSets()
	for _, pod := range s.known() {
		set := s.sets[pod.Set]
		if !own[pod.Set] || !set.Manual || !s.wants(pod) {
			continue
		}
		if isOutOfService(pod) || s.onProbation(pod) {
			name = "pod " + pod.Name
		} else if !set.Ready || set.Lagging {
			name = cmp.Or(name, "the pods of StatefulSet "+pod.Set)
		}
	}
	return name
}

// refuses judges a batch with one more pod. No ring speaks for or against a pod that is in none, so each StatefulSet
// gives only one of those.
func (s *scene) refuses(batch []*stop.Pod, p *stop.Pod) string {
	ids := s.instancesOf(s.pods[p.Name], s.pods)
	req := request{ids: ids, uploads: s.cfg.Flushes == Enforcing || p.Want == stop.Leave}
	for _, other := range batch {
		if len(ids) == 0 && s.pods[other.Name].Set == s.pods[p.Name].Set {
			return "it follows " + other.Name
		}
		req.ids = slices.Concat(req.ids, s.instancesOf(s.pods[other.Name], s.pods))
	}
	if len(ids) == 0 {
		return ""
	}
	if d := s.cfg.judge(s.rings, s.pods, req, nil); d.Cause != Safe {
		return "it cannot stop: " + d.Text
	}
	return ""
}

// step makes the pass of one pod, and stops the pod if that allows it. It adds the reason to stuck if the pod cannot go
// on by itself.
func (g *Guard) step(ctx context.Context, s *scene, u *unit, batch string, stuck *sync.Map) error {
	ctx, cancel := context.WithDeadline(ctx, s.at.Add(stop.PassLimit))
	defer cancel()
	pass := *u
	text := "it is outdated; this batch is " + batch
	isRestart := u.Want == stop.Restart && u.Process < stop.Stopping
	rolls := isRestart && u.By == stop.Caller && s.sets[u.pod.Set].Manual
	if rolls && g.cfg.Rollouts == Reporting {
		if u.Behind == "" && u.Mode == stop.Active {
			g.record.rollout(ctx, u.pod, wouldReplace, text)
		}
		pass.By = stop.Later
		rolls = false
	}
	if !g.cfg.Enforce {
		return nil
	}
	uploads := u.Want == stop.Leave || g.cfg.Flushes == Enforcing
	step, d, err := g.pass(ctx, s, &pass, request{binding: true, uploads: uploads})
	if errors.Is(err, stop.ErrConflict) { // the other replica goes on
		return nil
	}
	u.State = pass.State
	exiting := slices.ContainsFunc(u.State, func(h model.Handover) bool { return h.Stage == model.HandoverExiting })
	switch {
	case step.Action != stop.Stop:
	case !rolls || exiting: // a PDB would wait forever for an instance that has shut down
		err = g.cfg.Kubernetes.Delete(ctx, u.pod)
	case !g.evict(ctx, u, text):
		return nil
	}
	if (step.Stuck || g.isUnforeseen(s, d)) && u.Mode == stop.Active {
		stuck.Store(u.pod.UID, step.Waits)
	}
	return err
}

// evict replaces an outdated pod, and reports whether Kubernetes has allowed that.
func (g *Guard) evict(ctx context.Context, u *unit, why string) bool {
	if err := g.cfg.Kubernetes.Evict(ctx, u.pod); err != nil {
		g.record.rollout(ctx, u.pod, rolloutWaits, err.Error())
		return false
	}
	g.record.rollout(ctx, u.pod, replaced, why+"; "+pauseHint)
	return true
}

// isUnforeseen reports whether a ring refuses a stop although no other stop is going on. The forecast knows the
// refusals that the guard's other stops cause, and no others.
func (g *Guard) isUnforeseen(s *scene, d Decision) bool {
	isOnlyStop := len(s.views[0].Probes().Leases) == 0 && s.grants == g.grants.Load()
	return d.Cause == Unsafe && d.ring != "" && isOnlyStop
}
