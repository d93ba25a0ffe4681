package guard

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// A pod with this annotation and value is evicted without a check.
const (
	overrideAnnotation = "ringctl/guard"
	overrideValue      = "off"
	override           = "annotate the pod with " + overrideAnnotation + "=" + overrideValue
	overrideCost       = "the recent data that the pod has not uploaded is then deleted with the pod, " +
		"and that data is lost for good if the other replicas have lost it or never had it"
)

// Eviction is a request to evict a pod.
type Eviction struct {
	Pod, User string
	DryRun    bool
	// Deletion is true if the request is to delete the pod, which no disruption budget limits.
	Deletion bool
	// Grace is the grace period of the request; nil if that of the pod applies.
	Grace *time.Duration
}

// Cause classifies a decision. It is a label of the metrics.
type Cause string

// Unsafe, HandingOver and Undecided speak against an eviction, the other causes for it.
const (
	Safe        Cause = "safe"
	NoRing      Cause = "no-ring"
	Dead        Cause = "dead"
	Overridden  Cause = "overridden"
	Unwanted    Cause = "unwanted"
	Unsafe      Cause = "unsafe"
	HandingOver Cause = "handover"
	Undecided   Cause = "undecided"
)

// Outcome is the effect of a decision. It is a label of the metrics.
type Outcome string

// WouldRefuse takes the place of Refused in a dry run, and in a guard that only reports.
const (
	Allowed     Outcome = "allowed"
	Refused     Outcome = "refused"
	WouldRefuse Outcome = "would-refuse"
)

// Decision is the response to an eviction.
type Decision struct {
	Outcome Outcome
	Cause   Cause
	// Text explains the cause.
	Text string
	// Limits are the costs of a yes.
	Limits []string

	uid     string           // of the pod
	ring    string           // that speaks against the eviction, if a single one does
	code    model.ReasonCode // of that reason
	binding bool             // a no is a refusal
}

func (d *Decision) allows() bool {
	return d.Cause != Unsafe && d.Cause != Undecided && d.Cause != HandingOver
}

// Decide judges an eviction and records the decision. It returns when ctx ends, with a no if it has no result by then.
func (g *Guard) Decide(ctx context.Context, e Eviction) Decision {
	d := g.decide(ctx, e)
	switch {
	case d.allows():
		d.Outcome = Allowed
	case d.binding:
		d.Outcome = Refused
	default:
		d.Outcome = WouldRefuse
	}
	g.record.eviction(ctx, e, d)
	return d
}

func undecided(err error) Decision {
	return Decision{Cause: Undecided, Text: "the rings could not be checked: " + stop.FirstLine(err)}
}

func overridden(pod kube.PodState) bool { return pod.Annotations[overrideAnnotation] == overrideValue }

// overrideText names the way past a refusal, with the data that it would cost.
func (r *rings) overrideText(pod string, final bool) string {
	if !r.views[0].DiskEndsWith(pod, final) {
		return "to stop it anyway, " + override + "; no data is lost with the pod"
	}
	return "to stop it anyway, " + override + "; " + overrideCost
}

// subject has what Kubernetes says about the pod of a request.
type subject struct {
	pod   kube.PodState
	found bool
	// isUnwanted says that its StatefulSet was scaled down or deleted. isFinal says that the guard drains it for that.
	isUnwanted, isFinal bool
	mode                Mode // of the task to which the request belongs
}

// decideWithoutRings returns the decision on a request for which the rings do not matter. So an override works while
// the rings cannot be read.
func (p subject) decideWithoutRings(e Eviction) (_ Decision, decided bool) {
	hasEnded := !p.pod.Running && !p.pod.Restarting
	switch {
	case !p.found:
		return Decision{Cause: NoRing, Text: "it is not a pod of this cluster"}, true
	case p.pod.Terminating || hasEnded:
		return Decision{Cause: Dead, Text: "it is terminating or does not run"}, true
	case e.Deletion && p.pod.Disrupted:
		return Decision{Cause: Unwanted, Text: "Kubernetes removes it, as for a preemption or a lost node"}, true
	case e.Deletion && p.isUnwanted && !p.isFinal: // a refusal would last forever, and block the StatefulSet
		return Decision{Cause: Unwanted, Text: "its StatefulSet was deleted, or scaled down without --scale-downs"}, true
	case !p.mode.on():
		return Decision{Cause: NoRing, Text: "the guard checks only the deletions that a scale-down causes"}, true
	case overridden(p.pod):
		return Decision{Cause: Overridden, Text: "it has the annotation " + overrideAnnotation + "=" + overrideValue}, true
	}
	return Decision{}, false
}

// subjectOf reads the pod of a request into a scene, and its StatefulSet if that may matter.
func (g *Guard) subjectOf(ctx context.Context, s *scene, e Eviction) (p subject, err error) {
	s.pods, err = g.pods.get(ctx)
	p.pod, p.found = s.pods[e.Pod]
	drains := g.cfg.ScaleDowns == Enforcing || (e.Deletion && g.cfg.ScaleDowns.on())
	isInSet := p.pod.Set != "" && !p.pod.Terminating
	if isInSet && (e.Deletion || drains) {
		s.sets, err = g.cfg.Kubernetes.StatefulSets(ctx, 0, p.pod.Set)
		_, setExists := s.sets[p.pod.Set]
		p.isUnwanted = !s.wants(p.pod)
		p.isFinal = drains && setExists && p.isUnwanted
	}
	mayBeScaleDown := err != nil && g.cfg.ScaleDowns == Enforcing
	p.mode = g.modeOf(e, p.isFinal || mayBeScaleDown)
	return p, err
}

func (g *Guard) decide(ctx context.Context, e Eviction) Decision {
	ctx, cancel := context.WithTimeoutCause(ctx, stop.PassLimit, errTimeout)
	defer cancel()
	s := &scene{cfg: &g.cfg, at: time.Now().UTC()}
	p, err := g.subjectOf(ctx, s, e)
	req := request{pod: p.pod}
	req.binding = p.mode == Enforcing && g.cfg.Enforce && !e.DryRun
	req.uploads = p.isFinal || (p.mode == Enforcing && g.cfg.Flushes == Enforcing)

	d, decided := p.decideWithoutRings(e)
	if err != nil {
		d = undecided(err)
	} else if !decided {
		d = inTime(ctx, func() Decision { return g.decideByProcedure(ctx, s, e, req, p.isFinal) })
	}
	d.uid = p.pod.UID
	d.binding = req.binding
	return d
}

// inTime returns when ctx ends, although a call of decide may outlast it, such as the release of a lease. kubectl drain
// repeats a refused eviction, but gives up after a late response.
func inTime(ctx context.Context, decide func() Decision) Decision {
	done := make(chan Decision, 1)
	go func() { done <- decide() }()
	select {
	case d := <-done:
		return d
	case <-ctx.Done():
		return undecided(context.Cause(ctx))
	}
}

// decideByProcedure completes the observation, and makes a pass for the requester.
func (g *Guard) decideByProcedure(ctx context.Context, s *scene, e Eviction, req request, final bool) Decision {
	pod := req.pod
	var err error
	s.rings, err = g.rings.get(ctx)
	if err != nil {
		keepsData := !final && (pod.Lasting || pod.Set == "")
		if pod.Restarting && keepsData {
			return Decision{Cause: Dead, Text: "it does not run, and has no data that would be lost with the pod"}
		}
		return g.withoutRings(pod, err)
	}
	isRollout := s.isRollout(e, pod)
	if err := g.readStoredState(ctx, s, pod, isRollout || final); err != nil {
		return undecided(err)
	}
	want := stop.Restart
	if final {
		want = stop.Leave
	}
	u := s.unit(pod, want, req.uploads, e.Grace)
	u.By = stop.Requester
	if final && s.needsNoHandover(u) {
		return Decision{Cause: Unwanted, Text: "its StatefulSet was scaled down, and it has nothing to hand over"}
	}
	if isRollout && req.binding {
		g.asked.Store(pod.UID, true)
		g.wake()
	}
	step, judged, err := g.pass(ctx, s, u, req)
	if errors.Is(err, stop.ErrConflict) {
		return Decision{Cause: HandingOver, Text: "another replica of the guard is preparing this pod's shutdown"}
	}
	if err != nil {
		return undecided(err)
	}
	if g.cfg.Flushes == Reporting && len(stop.Plan(s.views, s.instancesOf(pod, s.pods), false)) > 0 {
		judged.Text += "; with --flushes=enforce, the guard would upload the pod's data first"
	}
	return s.decisionAfter(step, judged, u)
}

// isRollout reports whether a controller deletes a pod of the product in order to update it.
func (s *scene) isRollout(e Eviction, pod kube.PodState) bool {
	deletion := stop.Deletion{ByController: strings.HasPrefix(e.User, "system:"), Outdated: s.outdated(pod),
		Lagging: s.sets[pod.Set].Lagging}
	return e.Deletion && deletion.Rolls() && s.ownSets()[pod.Set]
}

// readStoredState adds to a scene what the guard has stored, as far as the stop of a pod depends on it. A pause holds
// rollouts and scale-downs, also those of controllers. People and node drains are only judged.
func (g *Guard) readStoredState(ctx context.Context, s *scene, pod kube.PodState, mayBePaused bool) (err error) {
	losesDisk := s.views[0].DiskEndsWith(pod.Name, false)
	if mayBePaused || losesDisk {
		s.mode, s.stored, err = modeOf(ctx, g.cfg.Kubernetes)
	}
	if !mayBePaused {
		s.mode = stop.Active
	}
	if err == nil && (g.handsOver() || losesDisk) {
		s.handovers, err = handoversOf(ctx, g.cfg.Kubernetes)
	}
	return err
}

// needsNoHandover reports whether a pod can leave for good as it is. Which instances need a drain depends on the
// product, so while that is unknown, the judgement decides.
func (s *scene) needsNoHandover(u *unit) bool {
	hasWork := len(u.State)+len(u.Plan) > 0 || u.Obstacle != ""
	return !hasWork && u.Process != stop.Down && s.views[0].Probes().Product() != ""
}

// decisionAfter turns a pass into the response. judged is the decision by the rings, if the pass has asked for one.
func (s *scene) decisionAfter(step stop.Step, judged Decision, u *unit) Decision {
	switch {
	case s.mode == stop.Off:
		return Decision{Cause: Overridden, Text: "the guard is off"}
	case !judged.allows(): // the other replicas of its keys are down, say
		return judged
	case step.Stuck && s.mode == stop.Active: // its upload keeps failing, say, so waiting will not help
		return Decision{Cause: Unsafe, Text: step.Waits + "; " + s.overrideText(u.pod.Name, u.Want == stop.Leave)}
	case step.Action != stop.Stop: // it is still being drained, or the guard is paused
		return Decision{Cause: HandingOver, Text: step.Waits}
	case u.Process == stop.Dead:
		return Decision{Cause: Dead, Text: "it does not run, or all views show it as dead"}
	case judged.Cause == "":
		judged = Decision{Cause: Safe, Text: "it has left its ring with its data uploaded"}
	}
	judged.Limits = append(judged.Limits, u.Costs()...)
	return judged
}

// modeOf returns the mode of the task to which a request belongs.
func (g *Guard) modeOf(e Eviction, scaleDown bool) Mode {
	switch {
	case !e.Deletion:
		return Enforcing
	case scaleDown:
		return g.cfg.ScaleDowns
	}
	return g.cfg.Deletions
}
