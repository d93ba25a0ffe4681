package guard

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/kube"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/clock"
)

const (
	// firstLease is the duration of the lease of a yes. If Kubernetes does not evict the pod after all, it expires.
	firstLease = 2 * time.Minute
	// evictedLease is its duration once the pod is evicted. It outlasts that long an outage of all replicas.
	evictedLease = 15 * time.Minute
	// renewInterval is the time between two renewals, which also reach the nodes that have restarted.
	renewInterval = 30 * time.Second
	// earlyRenewals bounds the renewals of a poll among the leases that have more than half of their time left. Each is a
	// call to all nodes of tempod, so hundreds of leases take turns.
	earlyRenewals = 4

	// IdleInterval is the time between two polls, and busyInterval that time while the guard holds leases.
	IdleInterval = 30 * time.Second
	busyInterval = 3 * time.Second
)

var errNoPoll = errors.New("the latest poll has failed")

// holder returns NAME/UID/POD. A lease has no other field for its pod that all stores keep. A holder is cut at 160
// bytes, which leaves the UID whole, and the name of any pod of a StatefulSet.
func (g *Guard) holder(pod kube.PodState) string { return g.cfg.Name + "/" + pod.UID + "/" + pod.Name }

// podOf is the inverse of holder. ours is false for the leases of other callers.
func (g *Guard) podOf(l model.Lease) (name, uid string, ours bool) {
	rest, ours := strings.CutPrefix(l.Holder, g.cfg.Name+"/")
	uid, name, complete := strings.Cut(rest, "/")
	return name, uid, ours && complete
}

// Run polls until ctx ends, and calls polled after each poll.
func (g *Guard) Run(ctx context.Context, polled func()) {
	for {
		if err := g.Poll(ctx); err != nil && ctx.Err() == nil {
			g.cfg.Log.Warn("poll failed", "error", err)
		}
		polled()
		if clock.Sleep(ctx, busyInterval) != nil {
			return
		}
		if len(g.polled) == 0 && !g.rolling && !g.handing {
			select {
			case <-g.woken:
			case <-time.After(IdleInterval - busyInterval):
			case <-ctx.Done():
				return
			}
		}
	}
}

// wake ends the pause before the next poll.
func (g *Guard) wake() {
	select {
	case g.woken <- struct{}{}:
	default:
	}
}

// Poll renews or releases the leases of all replicas, makes the due steps of handovers, replaces outdated pods, and
// forgets dead instances.
func (g *Guard) Poll(ctx context.Context) error {
	pods, r, err := g.read(ctx)
	g.mu.Lock()
	g.last = r
	g.mu.Unlock()
	if err != nil {
		return err
	}
	if unread := r.views[0].Probes().LeaseError; unread != "" {
		return errors.New("the leases cannot be read: " + unread)
	}
	var handovers []model.Handover
	handsOver := g.handsOver() || (g.cfg.Enforce && len(r.views[0].Probes().Handovers) > 0) // to undo them
	if handsOver {
		if handovers, err = g.handovers(ctx); err != nil {
			return err
		}
	}
	var errs []error
	current := map[string]bool{}
	early := earlyRenewals
	for _, l := range r.views[0].Probes().Leases { // sorted by expiry
		if _, _, ours := g.podOf(l); ours {
			current[l.ID] = true
		}
		// A new lease waits for the next poll: its pod may be more recent than the list, and would seem to be gone.
		if !g.polled[l.ID] {
			continue
		}
		evicted, err := g.follow(ctx, r, pods, l, handovers)
		errs = append(errs, err)
		left := time.Until(l.Expires)
		if evicted && (left < evictedLease/2 || (left < evictedLease-renewInterval && early > 0)) {
			early--
			errs = append(errs, r.client.RenewLease(ctx, r.views, l, evictedLease))
		}
	}
	g.polled = current
	g.record.leases.Store(int64(len(current)))
	g.handing = false
	if handsOver {
		g.handing, err = g.handOver(ctx, r, pods, handovers)
		errs = append(errs, err)
	}
	if g.cfg.Rollouts.on() {
		outdated, err := g.rollOut(ctx, r, pods)
		g.rolling, errs = outdated && g.cfg.Rollouts == Enforcing, append(errs, err)
	}
	if g.cfg.ForgetAfter > 0 {
		errs = append(errs, g.forget(ctx, r, pods))
	}
	return errors.Join(errs...)
}

// follow reports whether the pod of a lease is evicted, so that the lease must be renewed. It ends the lease when a
// successor serves or none will come, and queries find what the pod has uploaded. While the pod runs, the lease is left
// to expire: releasing it would race with an eviction that Kubernetes is about to carry out.
func (g *Guard) follow(ctx context.Context, r *rings, pods podList, l model.Lease,
	handovers []model.Handover) (evicted bool, err error) {
	name, uid, _ := g.podOf(l)
	for _, pod := range pods {
		if pod.UID == uid {
			name = pod.Name // the holder may have only a part of it
		}
	}
	holds := func(h model.Handover) bool {
		return h.UID == uid && (h.Stage == model.HandoverExiting || (pods[name].UID != uid && inGap(&h)))
	}
	switch pod, exists := pods[name]; {
	case slices.ContainsFunc(handovers, holds):
	case !exists:
		var returns bool
		if returns, err = g.cfg.Kubernetes.Recreates(ctx, name); err == nil && !returns {
			return false, g.end(ctx, r, l, "the pod is gone and does not return under its name")
		}
	case pod.Terminating:
	case pod.UID == uid:
		return false, nil
	case r.serves(pod, pods):
		return false, g.end(ctx, r, l, "the pod serves again")
	}
	return true, err
}

// end releases the lease of an eviction that is over.
func (g *Guard) end(ctx context.Context, r *rings, l model.Lease, why string) error {
	if err := r.client.ReleaseLease(ctx, r.views, l); err != nil {
		return err
	}
	g.cfg.Log.Info("lease released", "holder", l.Holder, "instances", l.Instances, "reason", why)
	return nil
}

// release ends a lease that is not needed, even if ctx has ended.
func (g *Guard) release(ctx context.Context, r *rings, l model.Lease) {
	if err := r.client.ReleaseLease(context.WithoutCancel(ctx), r.views, l); err != nil {
		g.cfg.Log.Warn("the lease remains until it expires", "holder", l.Holder, "error", err)
	}
}
