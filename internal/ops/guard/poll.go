package guard

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/internal/judge/stop"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// firstLease is the duration of the lease of a yes. If Kubernetes does not evict the pod after all, it expires.
	firstLease = stop.Approval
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
func (c *Config) podOf(l model.Lease) (name, uid string, ours bool) {
	rest, ours := strings.CutPrefix(l.Holder, c.Name+"/")
	uid, name, complete := strings.Cut(rest, "/")
	return name, uid, ours && complete
}

// Run polls until ctx ends, and calls polled after each poll. The steps of stops run beside the polls, so that a slow
// one lets no lease expire.
func (g *Guard) Run(ctx context.Context, polled func()) {
	warn := func(err error) error {
		if err != nil && ctx.Err() == nil {
			g.cfg.Log.Warn("poll failed", "error", err)
		}
		return nil
	}
	var steps errgroup.Group
	steps.SetLimit(1)
	defer steps.Wait() //nolint:errcheck // warn has logged them
	for {
		s, err := g.poll(ctx)
		_ = warn(err)
		if s != nil && !steps.TryGo(func() error { return warn(g.advance(ctx, s)) }) {
			g.wake()
		}
		polled()
		if clock.Sleep(ctx, busyInterval) != nil {
			return
		}
		if len(g.polled) == 0 && !g.busy.Load() {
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

// poll renews or releases the leases of all replicas. It returns its observation, unless that has failed.
func (g *Guard) poll(ctx context.Context) (*scene, error) {
	s, err := g.observe(ctx)
	g.mu.Lock()
	g.last = s.rings
	g.mu.Unlock()
	if err == nil && s.views[0].Probes().LeaseError != "" {
		err = errors.New("the leases cannot be read: " + s.views[0].Probes().LeaseError)
	}
	if err != nil {
		return nil, errors.Join(err, g.heartbeat(ctx, func(stored *model.Guard) {
			stored.Ends = time.Time{}
			stored.Waits = stop.FirstLine(err)
		}))
	}
	var errs []error
	upkeep := map[string]stop.Upkeep{}
	for _, u := range s.units() {
		upkeep[u.pod.UID] = u.Lease()
	}
	for _, memory := range []*sync.Map{&g.told, &g.asked} {
		for uid := range memory.Range {
			if _, needed := upkeep[uid.(string)]; !needed {
				memory.Delete(uid)
			}
		}
	}
	current := map[string]bool{}
	early := earlyRenewals
	for _, l := range s.views[0].Probes().Leases { // sorted by expiry
		_, uid, ours := g.cfg.podOf(l)
		if ours {
			current[l.ID] = true
		}
		left := time.Until(l.Expires)
		mayRenewEarly := left < evictedLease-renewInterval && early > 0
		switch {
		case !g.polled[l.ID]: // its pod may be more recent than the list, and would seem to be gone
		case upkeep[uid] == stop.Release:
			g.release(ctx, s.rings, l)
			g.cfg.Log.Info("lease released", "holder", l.Holder, "instances", l.Instances)
		case upkeep[uid] == stop.Renew && (left < evictedLease/2 || mayRenewEarly):
			early--
			errs = append(errs, s.client.RenewLease(ctx, s.views, l, evictedLease))
		}
	}
	g.polled = current
	g.record.leases.Set(float64(len(current)))
	return s, errors.Join(errs...)
}

// release ends a lease that is not needed, even if ctx has ended.
func (g *Guard) release(ctx context.Context, r *rings, l model.Lease) {
	if err := r.client.ReleaseLease(context.WithoutCancel(ctx), r.views, l); err != nil {
		g.cfg.Log.Warn("the lease remains until it expires", "holder", l.Holder, "error", err)
	}
}
