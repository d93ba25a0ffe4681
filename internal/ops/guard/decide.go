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

// decide settles what needs no ring first, so that an override works while the rings cannot be read.
func (g *Guard) decide(ctx context.Context, e Eviction) (d Decision) {
	ctx, cancel := context.WithTimeoutCause(ctx, stop.PassLimit, errTimeout)
	defer cancel()
	s := &scene{cfg: &g.cfg, at: time.Now().UTC()}
	var err error
	s.pods, err = g.pods.get(ctx)
	pod, found := s.pods[e.Pod]
	wanted, final := true, false
	drains := g.cfg.ScaleDowns == Enforcing || (e.Deletion && g.cfg.ScaleDowns.on())
	if (e.Deletion || drains) && pod.Set != "" && !pod.Terminating {
		s.sets, err = g.cfg.Kubernetes.StatefulSets(ctx, 0, pod.Set)
		_, exists := s.sets[pod.Set]
		wanted = s.wants(pod)
		final = drains && exists && !wanted
	}
	mode := g.modeOf(e, final || (err != nil && g.cfg.ScaleDowns == Enforcing))
	req := request{pod: pod, binding: mode == Enforcing && g.cfg.Enforce && !e.DryRun,
		uploads: final || (mode == Enforcing && g.cfg.Flushes == Enforcing)}
	switch {
	case err != nil:
		d = undecided(err)
	case !found:
		d = Decision{Cause: NoRing, Text: "it is not a pod of this cluster"}
	case pod.Terminating || (!pod.Running && !pod.Restarting):
		d = Decision{Cause: Dead, Text: "it is terminating or does not run"}
	case e.Deletion && pod.Disrupted:
		d = Decision{Cause: Unwanted, Text: "Kubernetes removes it, as for a preemption or a lost node"}
	case e.Deletion && !wanted && !final: // a refusal would last forever, and block the StatefulSet
		d = Decision{Cause: Unwanted, Text: "its StatefulSet was deleted, or scaled down without --scale-downs"}
	case !mode.on():
		d = Decision{Cause: NoRing, Text: "the guard checks only the deletions that a scale-down causes"}
	case overridden(pod):
		d = Decision{Cause: Overridden, Text: "it has the annotation " + overrideAnnotation + "=" + overrideValue}
	default:
		// A call may outlast ctx, such as the release of a lease. kubectl drain repeats a refused eviction, but gives up
		// after a late response.
		done := make(chan Decision, 1)
		go func() { done <- g.decideByProcedure(ctx, s, e, req, final) }()
		select {
		case d = <-done:
		case <-ctx.Done():
			d = undecided(context.Cause(ctx))
		}
	}
	d.uid, d.binding = pod.UID, req.binding
	return d
}

// decideByProcedure completes the observation, and makes a pass for the requester.
func (g *Guard) decideByProcedure(ctx context.Context, s *scene, e Eviction, req request, final bool) Decision {
	pod, want := req.pod, stop.Restart
	if final {
		want = stop.Leave
	}
	var err error
	s.rings, err = g.rings.get(ctx)
	switch {
	case err != nil && pod.Restarting && !final && (pod.Lasting || pod.Set == ""):
		return Decision{Cause: Dead, Text: "it does not run, and has no data that would be lost with the pod"}
	case err != nil:
		return g.withoutRings(pod, err)
	}
	// A pause holds the rollouts of controllers too. People and node drains are only judged.
	deletion := stop.Deletion{ByController: strings.HasPrefix(e.User, "system:"), Outdated: s.outdated(pod),
		Lagging: s.sets[pod.Set].Lagging}
	rollout := e.Deletion && deletion.Rolls() && s.ownSets()[pod.Set]
	losesDisk := s.views[0].DiskEndsWith(pod.Name, false)
	if rollout || final || losesDisk {
		s.mode, s.stored, err = modeOf(ctx, g.cfg.Kubernetes)
	}
	if !rollout && !final {
		s.mode = stop.Active
	}
	if err == nil && (g.handsOver() || losesDisk) {
		s.handovers, err = handoversOf(ctx, g.cfg.Kubernetes)
	}
	if err != nil {
		return undecided(err)
	}
	u := s.unit(pod, want, req.uploads, e.Grace)
	u.By = stop.Requester
	// Which instances need a drain depends on the product, so without that the judgement decides.
	if final && len(u.State)+len(u.Plan) == 0 && u.Obstacle == "" && u.Process != stop.Down &&
		s.views[0].Probes().Product() != "" {
		return Decision{Cause: Unwanted, Text: "its StatefulSet was scaled down, and it has nothing to hand over"}
	}
	if rollout && req.binding {
		g.asked.Store(pod.UID, true)
		g.wake()
	}
	step, d, err := g.pass(ctx, s, u, req)
	if g.cfg.Flushes == Reporting && len(stop.Plan(s.views, s.instancesOf(pod, s.pods), false)) > 0 {
		d.Text += "; with --flushes=enforce, the guard would upload the pod's data first"
	}
	switch {
	case errors.Is(err, stop.ErrConflict):
		return Decision{Cause: HandingOver, Text: "another replica of the guard is preparing this pod's shutdown"}
	case err != nil:
		return undecided(err)
	case s.mode == stop.Off:
		return Decision{Cause: Overridden, Text: "the guard is off"}
	case !d.allows():
		return d
	case step.Stuck && s.mode == stop.Active:
		return Decision{Cause: Unsafe, Text: step.Waits + "; " + s.overrideText(pod.Name, final)}
	case step.Action != stop.Stop:
		return Decision{Cause: HandingOver, Text: step.Waits}
	case u.Process == stop.Dead:
		return Decision{Cause: Dead, Text: "it does not run, or all views show it as dead"}
	case d.Cause == "":
		d = Decision{Cause: Safe, Text: "it has left its ring with its data uploaded"}
	}
	d.Limits = append(d.Limits, u.Costs()...)
	return d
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
