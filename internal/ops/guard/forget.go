package guard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// deadInstance is an instance that is silent in all views.
type deadInstance struct {
	// rings are the keys of its rings, and age is that of its latest heartbeat.
	rings map[string]bool
	age   time.Duration
}

// deadInstances returns the instances that are silent in all their rings and in all views, by ID.
func (r *rings) deadInstances() map[string]*deadInstance {
	dead := map[string]*deadInstance{}
	alive := map[string]bool{}
	for ring, i := range entries(r.views...) {
		if !silent(ring, i) {
			alive[i.ID] = true
			continue
		}
		age := time.Duration(i.HeartbeatAge)
		if dead[i.ID] == nil {
			dead[i.ID] = &deadInstance{rings: map[string]bool{}, age: age}
		}
		d := dead[i.ID]
		d.rings[ring.Key] = true
		d.age = min(d.age, age)
	}
	maps.DeleteFunc(dead, func(id string, _ *deadInstance) bool { return alive[id] })
	return dead
}

// forget removes the instances that have been dead for long, and whose pods are gone for good. The cap counts all dead
// instances, however recent: many at once point to a split of the network, which must not be made permanent.
func (g *Guard) forget(ctx context.Context, r *rings, pods podList) error {
	dead := r.deadInstances()
	var errs []error
	for _, id := range slices.Sorted(maps.Keys(dead)) {
		if _, exists := pods[id]; exists || dead[id].age < g.cfg.ForgetAfter {
			continue
		}
		returns, err := g.cfg.Kubernetes.Recreates(ctx, id)
		switch {
		case err != nil || returns:
			errs = append(errs, err)
		case len(dead) > g.cfg.ForgetMax:
			g.record.forgetting(ctx, id, forgetSkipped,
				fmt.Sprintf("%d instances look dead at once; the limit is %d", len(dead), g.cfg.ForgetMax))
		case len(r.views[0].Unreachable) > 0:
			g.record.forgetting(ctx, id, forgetSkipped, "no view from "+model.JoinSome(r.views[0].Unreachable))
		default:
			for _, key := range slices.Sorted(maps.Keys(dead[id].rings)) {
				g.forgetIn(ctx, r.client, key, id)
			}
		}
	}
	return errors.Join(errs...)
}

// forgetIn removes an instance from one ring with all checks of ringctl forget, and never by force.
func (g *Guard) forgetIn(ctx context.Context, c *client.Client, key, id string) {
	plan, err := c.PlanForget(ctx, client.ForgetRequest{Ring: key, IDs: []string{id}})
	if err == nil && plan.Pending() == 0 { // another replica was faster
		return
	}
	if err == nil {
		err = plan.Allowed(false)
	}
	if err == nil && g.cfg.Enforce {
		_, err = c.Apply(ctx, plan, client.ApplyOptions{Actor: "ringctl guard", Reason: "its pod is gone for good"})
	}
	switch {
	case err != nil:
		g.record.forgetting(ctx, id, forgetSkipped, "ring "+key+": "+err.Error())
	case g.cfg.Enforce:
		g.record.forgetting(ctx, id, forgotten, "ring "+plan.Ring+": "+plan.Steps[0].Before)
	default:
		g.record.forgetting(ctx, id, wouldForget, "ring "+plan.Ring+": "+plan.Steps[0].Before)
	}
}
