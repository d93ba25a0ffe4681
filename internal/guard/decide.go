package guard

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/kube"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/naming"
	"github.com/ringctl/ringctl/internal/clock"
)

// A pod with this annotation and value is evicted without a check.
const (
	overrideAnnotation = "ringctl/guard"
	overrideValue      = "off"
)

// Two replicas may see each other's leases and both withdraw. They try up to holdTries times, after a random part of
// holdBackoff.
const (
	holdTries   = 3
	holdBackoff = time.Second
)

// Eviction is a request to evict a pod.
type Eviction struct {
	Pod, User string
	DryRun    bool
	// Deletion is true if the request is to delete the pod, which no disruption budget limits.
	Deletion bool

	own bool // the guard wants to finish a handover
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

// Decide judges an eviction and records the decision. It returns when ctx ends, with a no if it has no result by then.
func (g *Guard) Decide(ctx context.Context, e Eviction) Decision {
	d := g.decide(ctx, e)
	switch {
	case d.Cause != Unsafe && d.Cause != Undecided && d.Cause != HandingOver:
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
	return Decision{Cause: Undecided, Text: "the rings could not be checked: " + firstLine(err)}
}

// firstLine shortens an error, which may have a line for each node.
func firstLine(err error) string {
	first, _, _ := strings.Cut(err.Error(), "\n")
	return naming.Printable(first)
}

func overridden(pod kube.PodState) bool { return pod.Annotations[overrideAnnotation] == overrideValue }

// decide settles what needs no ring first, so that an override works while the rings cannot be read.
func (g *Guard) decide(ctx context.Context, e Eviction) (d Decision) {
	pods, err := g.pods.get(ctx)
	pod, found := pods[e.Pod]
	s, wanted := stop{pod: pod}, true
	drains := g.cfg.ScaleDowns == Enforcing || (e.Deletion && g.cfg.ScaleDowns.on())
	if (e.Deletion || drains) && pod.Set != "" && !pod.Terminating {
		var ordinals *kube.Ordinals
		ordinals, err = g.cfg.Kubernetes.Wanted(ctx, pod.Set)
		wanted = ordinals != nil && ordinals.Has(pod.Name)
		s.final = drains && ordinals != nil && !wanted
	}
	mode := g.modeOf(e, s.final || (err != nil && g.cfg.ScaleDowns == Enforcing))
	s.binding = mode == Enforcing && g.cfg.Enforce && !e.DryRun
	s.uploads = s.final || (mode == Enforcing && g.cfg.Flushes == Enforcing)
	switch {
	case err != nil:
		d = undecided(err)
	case !found:
		d = Decision{Cause: NoRing, Text: "it is not a pod of this cluster"}
	case pod.Terminating || !pod.Running:
		d = Decision{Cause: Dead, Text: "it is terminating or does not run"}
	case e.Deletion && pod.Disrupted && !e.own:
		d = Decision{Cause: Unwanted, Text: "Kubernetes removes it, as for a preemption or a lost node"}
	case e.Deletion && !wanted && !s.final && !e.own: // a refusal would last forever, and block the StatefulSet
		d = Decision{Cause: Unwanted, Text: "its StatefulSet was deleted, or scaled down without --scale-downs"}
	case !mode.on():
		d = Decision{Cause: NoRing, Text: "the guard judges no deletions except those of a scale-down"}
	case overridden(pod):
		d = Decision{Cause: Overridden, Text: "it has the annotation " + overrideAnnotation + "=" + overrideValue}
	default:
		d = g.decideInTime(ctx, s, pods)
	}
	d.uid, d.binding = pod.UID, s.binding
	return d
}

// decideInTime is decideByHandovers, but returns when ctx ends although a call outlasts it, such as the release of a
// lease. kubectl drain repeats a refused eviction, but gives up after a late response.
func (g *Guard) decideInTime(ctx context.Context, s stop, pods podList) Decision {
	done := make(chan Decision, 1)
	go func() { done <- g.decideByHandovers(ctx, s, pods) }()
	select {
	case d := <-done:
		return d
	case <-ctx.Done():
		return undecided(context.Cause(ctx))
	}
}

// modeOf returns the mode of the task to which a request belongs.
func (g *Guard) modeOf(e Eviction, scaleDown bool) Mode {
	switch {
	case !e.Deletion || e.own:
		return Enforcing
	case scaleDown:
		return g.cfg.ScaleDowns
	}
	return g.cfg.Deletions
}

// decideByRings also returns the views that it has judged, if it has come so far.
func (g *Guard) decideByRings(ctx context.Context, s stop, pods podList) (Decision, *rings) {
	pod := s.pod
	for try := 1; ; try++ {
		r, err := g.rings.get(ctx)
		if err == nil {
			s.ids = r.instancesOf(pod, pods)
			if missing := r.views[0].MissingRings(); len(s.ids) == 0 && missing != "" {
				err = errors.New(missing)
			}
		}
		switch {
		case err != nil && !pod.Gossips && !g.cfg.RingsInStore:
			return Decision{Cause: NoRing, Text: "it has no gossip port"}, r
		case err != nil:
			return undecided(err), r
		case len(s.ids) == 0:
			return Decision{Cause: NoRing, Text: "it is in no ring"}, r
		case r.dead(s.ids):
			return Decision{Cause: Dead, Text: "all views show it as dead"}, r
		}
		d := g.judge(r, pods, s, nil)
		if d.Cause != Safe || !s.binding {
			return d, r
		}
		if again, settled := g.repeated(ctx, r, pod, d); settled {
			return again, r
		}
		d = g.hold(ctx, r, s, pods)
		if d.Cause != Unsafe || try == holdTries || clock.Sleep(ctx, rand.N(holdBackoff)) != nil {
			return d, r
		}
	}
}

// judge applies the one judgement. The request is not exclusive: Kubernetes repeats an eviction that a disruption
// budget has refused, and a pipeline may drain a node while it holds a lease on the instances there.
func (g *Guard) judge(r *rings, pods podList, s stop, leases []model.Lease) Decision {
	result, err := model.CanStop(r.views, model.StopRequest{IDs: s.ids, Strict: g.cfg.Strict, Uploads: s.uploads,
		NoBatch: true, Leases: slices.Concat(leases, r.views[0].Probes().Leases, r.outOfService(pods))})
	switch {
	case err != nil:
		return undecided(err)
	case !result.OK:
		reason := result.Reasons[0]
		text := reason.String()
		if reason.Ring != "" {
			text = "ring " + reason.Ring + ": " + text
		}
		if r.lasts(reason, pods) {
			text += "; waiting will not help: " + lastingRemedy(reason.Code)
		}
		return Decision{Cause: Unsafe, Text: text, ring: reason.Ring, code: reason.Code}
	}
	return Decision{Cause: Safe, Limits: result.Limits,
		Text: fmt.Sprintf("%s can stop (rings: %s)", model.JoinSome(s.ids), strings.Join(result.Rings, ", "))}
}

// lastingRemedy returns the ways out of a refusal that does not end by itself.
func lastingRemedy(code model.ReasonCode) string {
	override := "annotate the pod with " + overrideAnnotation + "=" + overrideValue
	if code == model.ReasonDataLost {
		return "let the guard upload it first with --flushes=enforce; to accept the loss, " + override
	}
	return "no second pod starts first, so add replicas, or accept the outage and " + override
}

// hold takes the lease first and decides afterwards, on views that were read after the grant. It therefore sees each
// earlier caller: by its lease, or by the instances that it has stopped.
func (g *Guard) hold(ctx context.Context, before *rings, s stop, pods podList) Decision {
	own, all, d := g.take(ctx, before, s, pods)
	if d.Cause != Safe {
		return d
	}
	pods, r, err := g.read(ctx)
	if err != nil {
		d = undecided(err)
	} else {
		d = g.judge(r, pods, s, all)
	}
	if d.Cause != Safe {
		g.release(ctx, before, own)
		return d
	}
	// The new lease replaces those of earlier requests for this pod. Only leases from before the grant are released,
	// so that two concurrent requests cannot release each other's.
	for _, l := range before.views[0].Probes().Leases {
		if l.Holder == own.Holder {
			g.release(ctx, r, l)
		}
	}
	g.wake()
	return d
}

// take takes a lease, and keeps it if it is compatible with the others. The evictions of one replica take turns here,
// so that the first one wins where all would otherwise see each other and withdraw. The later ones lose before they
// take a lease, because even a brief one could turn the winner's last check into a no.
func (g *Guard) take(ctx context.Context, r *rings, s stop,
	pods podList) (own model.Lease, all []model.Lease, d Decision) {
	select {
	case g.granting <- struct{}{}:
		defer func() { <-g.granting }()
	case <-ctx.Done():
		return own, nil, undecided(context.Cause(ctx))
	}
	if r.grants < g.grants.Load() {
		if d = g.judge(r, pods, s, g.latest); d.Cause != Safe {
			return own, nil, d
		}
	}
	own, all, err := r.client.TakeLease(ctx, r.views, s.ids,
		client.LeaseRequest{Holder: g.holder(s.pod), Reason: model.EvictionReason, Duration: firstLease})
	if err != nil {
		return own, nil, undecided(err)
	}
	if d = g.judge(r, pods, s, all); d.Cause != Safe {
		g.release(ctx, r, own)
		return own, nil, d
	}
	g.latest = all
	g.grants.Add(1)
	return own, all, d
}

// read returns the pods, and views that are at least as recent.
func (g *Guard) read(ctx context.Context) (podList, *rings, error) {
	pods, err := g.pods.get(ctx)
	if err != nil {
		return nil, nil, err
	}
	r, err := g.rings.get(ctx)
	return pods, r, err
}
