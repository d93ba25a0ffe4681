package guard

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

const (
	// shutdownTime is assumed from the signal to the end of a pod, and copyTime for a drain without a fixed wait.
	shutdownTime = 5 * time.Second
	copyTime     = 15 * time.Second
	// slowStart is the time from which a pod that is not ready is not expected to become so. A pod that has taken longer
	// has probably lost its readiness in between, so it says nothing about a start either.
	slowStart = 15 * time.Minute
)

// Plan is the forecast of the rollouts and scale-downs in a namespace: a document of kind GuardPlan.
type Plan struct {
	At    time.Time   `json:"at"`
	Turns []stop.Turn `json:"turns"`
	// Ends is the expected end. If that is unknown, Waits has the reason.
	Ends  time.Time `json:"ends,omitzero"`
	Waits string    `json:"waits,omitempty"`
	// PodStart is the time that the present pods have needed to start, with minReadySeconds. The plan assumes it for
	// their successors.
	PodStart model.Duration `json:"podStartSeconds"`
	// HelmTimeout is the --timeout that helm upgrade --wait needs: the whole time and half as much again.
	HelmTimeout model.Duration `json:"helmTimeoutSeconds,omitempty"`
	Warnings    []string       `json:"warnings,omitempty"`

	// held counts the pods that others would stop without the guard, and open all that have not got their signal.
	held, open int
}

// forecaster collects the pods of a [Plan].
type forecaster struct {
	*scene
	result *Plan
	all    []*unit
	// isQuiet says that no pod is stopping or broken, so that the rings show what a later stop will find.
	isQuiet bool

	turns         []*stop.Pod
	starts        []time.Duration // that the pods have needed
	leaving       []string        // the instances of the pods that leave for good
	unconfirmable []string        // why uploads cannot be confirmed
	judged        map[string]bool // the StatefulSets of which a restart has been judged
	foreign       map[string]bool // the pods that a controller stops, and not the guard
}

// plan runs the procedure forward, as if the guard were not paused. stuck has the errors of real passes by UID.
func (s *scene) plan(stuck *sync.Map) *Plan {
	p := &Plan{At: s.at, Turns: []stop.Turn{}}
	f := &forecaster{scene: s, result: p, all: s.units(), judged: map[string]bool{}, foreign: map[string]bool{}}
	isBusy := func(u *unit) bool { return u.Leased || u.Broken || u.Process != stop.Serving }
	f.isQuiet = !slices.ContainsFunc(f.all, isBusy)
	for _, u := range f.all {
		if !f.count(u) {
			continue
		}
		if reason, found := stuck.Load(u.pod.UID); found {
			u.Obstacle, _ = reason.(string)
		}
		f.findObstacle(u)
		f.add(u)
	}
	if slices.Sort(f.starts); len(f.starts) > 0 {
		p.PodStart = model.Duration(f.starts[len(f.starts)/2])
	}
	p.Turns = append(p.Turns, stop.Forecast(f.turns, s.at, stop.Estimates{Poll: busyInterval, Shutdown: shutdownTime,
		Start: time.Duration(p.PodStart), Drain: s.drainTime,
		Together: func(a, b *stop.Pod) bool { return s.together(a.Name, b.Name, f.foreign[b.Name]) }})...)
	for _, reason := range f.unconfirmable {
		p.Warnings = append(p.Warnings, "the guard cannot confirm the uploads of these ingesters ("+reason+
			"), so it halts after each batch until you run ringctl guard resume; "+
			"the estimated times do not include these halts")
	}
	p.Warnings = slices.Compact(p.Warnings)
	p.sum()
	return p
}

// stopsItself reports whether the guard stops a pod, instead of judging the requests of a controller.
func (s *scene) stopsItself(u *unit) bool {
	return u.By == stop.Caller && (u.Want == stop.Leave || s.cfg.Rollouts == Enforcing)
}

// count adds a pod to the counts of the plan, and reports whether it belongs in the forecast.
func (f *forecaster) count(u *unit) bool {
	p := f.result
	if u.Process >= stop.Stopping {
		p.Waits = cmp.Or(p.Waits, f.failsToStart(u))
		return true
	}
	if u.Want == stop.Stay {
		return false
	}
	isOwn := f.stopsItself(u)
	if why := f.unattended(u); !isOwn && why != "" {
		p.Warnings = append(p.Warnings, "StatefulSet "+u.pod.Set+" is left out: "+why)
		return false
	}
	if !isOwn || u.Want == stop.Leave {
		p.held++
	}
	p.open++
	return true
}

// findObstacle notes why a pod will not stop by itself, unless that is known already.
func (f *forecaster) findObstacle(u *unit) {
	for _, h := range u.State {
		if f.isStalled(h, u.All) {
			u.Obstacle = cmp.Or(u.Obstacle, h.Waits)
		}
	}
	if u.Want == stop.Leave && u.Process == stop.Serving {
		f.leaving = append(f.leaving, f.instancesOf(u.pod, f.pods)...)
		u.Obstacle = cmp.Or(u.Obstacle, f.tooFew(u, f.leaving))
	} else if f.isQuiet && !f.judged[u.pod.Set] { // later judgements are assumed to end like this one
		u.Obstacle = cmp.Or(u.Obstacle, f.refuses(nil, &u.Pod))
		f.judged[u.pod.Set] = true
	}
}

// isStalled reports whether a handover should have gone on by now. Its upload may keep failing, for example.
func (s *scene) isStalled(h model.Handover, all []model.Handover) bool {
	switch h.Stage {
	case model.HandoverExiting:
		return !h.Until.IsZero() && s.at.Sub(h.Until) > time.Minute
	case model.HandoverDraining:
		waitsForNothing := h.Until.IsZero() && stop.Follows(h, all) == ""
		return s.mode == stop.Active && waitsForNothing && s.at.Sub(h.At) > firstLease
	default:
		return false
	}
}

// add gives a pod its turn in the forecast.
func (f *forecaster) add(u *unit) {
	p := f.result
	ownsPartition := func(o *unit) bool { return len(o.Plan) > 0 && o.Plan[0].Partitions != "" }
	if u.builder && slices.ContainsFunc(f.all, ownsPartition) {
		p.Warnings = append(p.Warnings, "the pods of StatefulSet "+u.pod.Set+" are deleted when their partitions are drained")
		return
	}
	if start := f.pods[u.Name].Startup; start > 0 && start < slowStart {
		f.starts = append(f.starts, start+f.sets[u.pod.Set].MinReady)
	}
	if u.Liveness > 0 && len(f.turns) == 0 {
		p.Warnings = append(p.Warnings, u.Costs()...)
	}
	for _, h := range u.Plan {
		if h.Upload.Evidence == model.EvidenceNone && !slices.Contains(f.unconfirmable, h.Upload.Reason) {
			f.unconfirmable = append(f.unconfirmable, h.Upload.Reason)
		}
	}
	f.foreign[u.Name] = !f.stopsItself(u)
	u.Mode = stop.Active
	u.By = stop.Caller
	f.turns = append(f.turns, &u.Pod)
}

// sum sets the end and what follows from it.
func (p *Plan) sum() {
	var total time.Duration
	for _, t := range p.Turns {
		if total = max(total, t.Ends.Sub(p.At)); t.Ends.IsZero() {
			p.Waits = cmp.Or(p.Waits, t.Pod+": "+t.Waits)
		}
	}
	if p.Waits == "" && len(p.Turns) > 0 {
		p.Ends = p.At.Add(total)
		p.HelmTimeout = model.Duration(max(total*3/2+time.Minute, 5*time.Minute).Truncate(time.Minute))
	}
}

// unattended returns the reason why the guard has no say in the stop of a pod that it does not stop itself; "" if it
// has.
func (s *scene) unattended(u *unit) string {
	switch set := s.sets[u.pod.Set]; {
	case u.Want == stop.Leave:
		return "Kubernetes deletes its pods without a drain"
	case set.Manual && rolloutPaused(set):
		return "it has the annotation " + pausedAnnotation
	case set.Manual && !(set.Grouped && s.operator):
		return "its update strategy is OnDelete, and the guard replaces pods only with rollouts=enforce"
	case s.cfg.Deletions != Enforcing:
		return "its pods are replaced unchecked without deletions=enforce"
	}
	return ""
}

// failsToStart describes the successor of a pod if that is not expected to serve soon.
func (s *scene) failsToStart(u *unit) string {
	next := s.views[0].Pod(u.Name)
	hasSuccessor := next != nil && next.Lifecycle != nil
	if u.Process != stop.Gone || !hasSuccessor || s.pods[u.Name].Name == "" {
		return ""
	}
	if strings.HasSuffix(next.Status, "BackOff") || s.at.Sub(next.Lifecycle.Created) > slowStart {
		return "pod " + u.Name + " does not serve (" + next.Status + ")"
	}
	return ""
}

// tooFew returns the reason why a whole ring cannot do without the instances that leave; "" if it can.
func (s *scene) tooFew(u *unit, leaving []string) string {
	for _, h := range u.Plan {
		r, ok := s.views[0].Ring(h.Ring)
		if !ok || h.Partitions != "" || r.Unused {
			continue
		}
		if r.HealthyCount == len(r.Instances) {
			j := s.views[0].Judge(r, model.Hypothesis{ReadOnly: leaving})
			if reasons := slices.Concat(j.Reasons, j.Limits); len(reasons) > 0 {
				return reasons[0].String()
			}
		}
	}
	return ""
}

func (s *scene) drainTime(h *model.Handover) time.Duration {
	if h.BecomesReadOnly() {
		return cmp.Or(s.views[0].DrainTime(h), copyTime)
	}
	return s.views[0].DrainTime(h)
}

// together estimates whether two pods can be down at once. The judgement cannot tell, because in the middle of a
// rollout it sees the instances that are down now. foreign is true if a controller stops them, by default one of a set
// at a time.
func (s *scene) together(a, b string, foreign bool) bool {
	set := s.pods[b].Set
	allowsSeveral := s.sets[set].Manual && cmp.Or(s.sets[set].Annotations["rollout-max-unavailable"], "1") != "1"
	goesInTurn := (foreign && !allowsSeveral) || !s.ids[b]
	if s.pods[a].Set == set && goesInTurn {
		return false
	}
	v := s.views[0]
	left := !s.ids[a] && isOutOfService(s.pods[a]) // any ring, for its restart
	for n := range v.Rings {
		r := &v.Rings[n]
		first, has := r.Instance(a)
		second, hasSecond := r.Instance(b)
		sharesRing := hasSecond && (has || left)
		if r.Unused || !sharesRing {
			continue
		}
		sameZone := has && first.Zone != "" && first.Zone == second.Zone
		if !sameZone || (r.Write != nil && !v.RestartsByZone(r)) {
			return false
		}
	}
	return true
}

// publish stores the progress for ringctl status.
func (g *Guard) publish(ctx context.Context, s *scene, stuck *sync.Map) error {
	p := s.plan(stuck)
	return g.heartbeat(ctx, func(stored *model.Guard) {
		left := len(p.Turns)
		if left == 0 || stored.Total+p.open == 0 { // pods that a node drain has evicted start no count
			stored.Total = 0
			left = 0
		}
		stored.Total = max(stored.Total, left)
		stored.Done = stored.Total - left
		stored.Held = p.held
		stored.Waits = p.Waits
		if p.Ends.Sub(stored.Ends).Abs() > IdleInterval/2 { // a write for each poll would gain nothing
			stored.Ends = p.Ends
		}
		stored.Listed = slices.ContainsFunc(s.known(), func(pod kube.PodState) bool {
			return strings.HasPrefix(pod.Name, g.cfg.Name+"-")
		})
	})
}

// heartbeat stores that the guard runs, with its settings and a change.
func (g *Guard) heartbeat(ctx context.Context, change func(*model.Guard)) error {
	return g.cfg.Kubernetes.UpdateGuard(ctx, func(stored *model.Guard) {
		stored.Name = g.cfg.Name
		stored.State = model.GuardReporting
		stored.Enforces = nil
		if g.cfg.Enforce {
			stored.State = model.GuardEnforcing
		}
		for task, mode := range g.cfg.Tasks() {
			if *mode == Enforcing {
				stored.Enforces = append(stored.Enforces, task)
			}
		}
		slices.Sort(stored.Enforces)
		if time.Since(stored.At) > IdleInterval/2 {
			stored.At = time.Now().UTC()
		}
		change(stored)
	})
}
