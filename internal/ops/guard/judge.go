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
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Two replicas may see each other's leases and both withdraw. They try up to holdTries times, after a random part of
// holdBackoff.
const (
	holdTries   = 3
	holdBackoff = time.Second
)

// request is the stop of a pod that is to be judged.
type request struct {
	pod kube.PodState
	// ids are its instances, and absent those that count as stopped whatever the rings show.
	ids    []string
	absent []model.Lease
	// binding is true if a no is a refusal, and uploads if the guard sees to the upload of its data.
	binding, uploads bool
}

// decideByRings is the action [stop.Hold].
func (g *Guard) decideByRings(ctx context.Context, s *scene, req request) Decision {
	r := s.rings
	req.ids = r.instancesOf(req.pod, s.pods)
	if missing := r.views[0].MissingRings(); len(req.ids) == 0 && missing != "" {
		return g.withoutRings(req.pod, errors.New(missing))
	}
	if len(req.ids) == 0 {
		return Decision{Cause: NoRing, Text: "it is in no ring"}
	}
	for try := 1; ; try++ {
		d := g.cfg.judge(r, s.pods, req, nil)
		if d.Cause != Safe || !req.binding {
			return d
		}
		if again, settled := g.repeated(ctx, r, req.pod, d); settled {
			return again
		}
		d = g.hold(ctx, r, req, s.pods)
		if d.Cause != Unsafe || try == holdTries || clock.Sleep(ctx, rand.N(holdBackoff)) != nil {
			return d
		}
		var err error
		if r, err = g.rings.get(ctx); err != nil {
			return undecided(err)
		}
	}
}

// withoutRings decides while the rings cannot be read.
func (g *Guard) withoutRings(pod kube.PodState, err error) Decision {
	if !pod.Gossips && !g.cfg.RingsInStore {
		return Decision{Cause: NoRing, Text: "it has no gossip port"}
	}
	return undecided(err)
}

// judge applies the one judgement. The request is not exclusive: Kubernetes repeats an eviction that a disruption
// budget has refused, and a pipeline may drain a node while it holds a lease on the instances there.
func (c *Config) judge(r *rings, pods podList, s request, leases []model.Lease) Decision {
	result, err := model.CanStop(r.views, model.StopRequest{IDs: s.ids, Strict: c.Strict, Uploads: s.uploads,
		NoBatch: true, Leases: slices.Concat(leases, r.views[0].Probes().Leases, s.absent, r.outOfService(pods))})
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
			text += "; waiting will not help: " + lastingRemedy(reason.Code, r.views[0].DiskEndsWith(s.pod.Name, false))
		}
		return Decision{Cause: Unsafe, Text: text, ring: reason.Ring, code: reason.Code}
	}
	return Decision{Cause: Safe, Limits: result.Limits,
		Text: fmt.Sprintf("%s can stop (rings: %s)", model.JoinSome(s.ids), strings.Join(result.Rings, ", "))}
}

// lastingRemedy returns the ways out of a refusal that does not end by itself.
func lastingRemedy(code model.ReasonCode, losesDisk bool) string {
	if code == model.ReasonDataLost {
		return "let the guard upload it first with --flushes=enforce, or " + override + "; " + overrideCost
	}
	remedy := "no replacement pod starts before this one stops, so add replicas, or accept the outage and " + override
	if losesDisk {
		remedy += "; " + overrideCost
	}
	return remedy
}

// hold takes the lease first and decides afterwards, on views that were read after the grant. It therefore sees each
// earlier caller: by its lease, or by the instances that it has stopped.
func (g *Guard) hold(ctx context.Context, before *rings, s request, pods podList) Decision {
	own, all, d := g.take(ctx, before, s, pods)
	if d.Cause != Safe {
		return d
	}
	pods, r, err := g.read(ctx)
	if err != nil {
		d = undecided(err)
	} else {
		d = g.cfg.judge(r, pods, s, all)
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
func (g *Guard) take(ctx context.Context, r *rings, s request,
	pods podList) (own model.Lease, all []model.Lease, d Decision) {
	select {
	case g.granting <- struct{}{}:
		defer func() { <-g.granting }()
	case <-ctx.Done():
		return own, nil, undecided(context.Cause(ctx))
	}
	if r.grants < g.grants.Load() {
		if d = g.cfg.judge(r, pods, s, g.latest); d.Cause != Safe {
			return own, nil, d
		}
	}
	own, all, err := r.client.TakeLease(ctx, r.views, s.ids,
		client.LeaseRequest{Holder: g.holder(s.pod), Reason: model.EvictionReason, Duration: firstLease})
	if err != nil {
		return own, nil, undecided(err)
	}
	if d = g.cfg.judge(r, pods, s, all); d.Cause != Safe {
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
