package client

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// The defaults of a [RebalanceRequest], in percent.
const (
	DefaultSpread = 2.0
	DefaultStep   = 2.0
)

// RebalanceRequest describes a rebalance of tempod's ingesters.
type RebalanceRequest struct {
	// Ring is the key or short name; "" is the ring of the ingesters.
	Ring string
	// Spread is the goal for the difference between the largest and the smallest share of a zone, in percent of their mean.
	Spread float64
	// Step bounds the keys of a zone that one move gives to other instances, in percent.
	Step  float64
	Lease LeaseRequest
}

// PlanRebalance finds the moves of tokens that even out a ring. The plan has a step for each instance whose share changes.
// [Client.Apply] makes one move at a time, each after the new owners have copied the spans of the last one.
func (c *Client) PlanRebalance(ctx context.Context, req RebalanceRequest) (*Plan, error) {
	req.Spread, req.Step = cmp.Or(req.Spread, DefaultSpread), cmp.Or(req.Step, DefaultStep)
	if valid := func(percent float64) bool { return percent >= 0.1 && percent <= 100 }; !valid(req.Spread) || !valid(req.Step) {
		return nil, model.Fail(model.CodeUsage, "rebalance", "", "the spread and the step must be between 0.1 and 100 percent")
	}
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	target, err := r.InstanceRing(cmp.Or(req.Ring, "ingester"))
	if err != nil {
		return nil, err
	}
	v, _, err := r.ViewWith(target.Key)
	if err != nil {
		return nil, err
	}
	b := &rebalance{jobs.Rebalance{Spread: req.Spread, Step: req.Step}, target.Key}
	j := &plannedJob{jobs.Job{Lease: leases.Request(req.Lease), Poll: b.Poll}, b.checks}
	p := c.newJobPlan(r, Rebalance, target, j)
	if slices.ContainsFunc(p.Checks, func(c Check) bool { return c.Name == "product" && c.Level == Block }) {
		p.Steps = []Step{} // no instance would follow the moves
		return p, nil
	}
	before := v.ServingRing(target)
	moves := b.Moves(before)
	after, moved := afterMoves(before, moves), 0.0
	if len(moves) > 0 {
		p.Danger, moved = Moderate, 100*ring.MovedKeys(before.Writable(), after.Writable()).Replicas
	}
	p.Steps = shareSteps(before, after)
	p.Effect = fmt.Sprintf("spread %.1f%% -> %.1f%% in %s; %.1f%% of the replicas get another owner",
		100*before.Spread(), 100*after.Spread(), model.Plural(len(moves), "move"), moved)
	check := Check{Name: "spread", Level: Pass, Text: p.Effect}
	if after.Spread() > req.Spread/100 {
		check.Level, check.Text = Warn, p.Effect+fmt.Sprintf(". The instances have too few tokens for %g%%", req.Spread)
	}
	p.Checks = append(p.Checks, check)
	return p, nil
}

func afterMoves(r *ring.Ring, moves []ring.Move) *ring.Ring {
	changed := make([]ring.Instance, len(moves)) // later ones replace earlier ones
	for n, m := range moves {
		i, _ := r.InstanceByID(m.ID)
		changed[n] = *i
		changed[n].Tokens = m.Tokens
	}
	return r.With(changed...)
}

// shareSteps describes the instances whose share changes.
func shareSteps(before, after *ring.Ring) []Step {
	steps, old, now := []Step{}, before.Shares(), after.Shares()
	for _, id := range slices.Sorted(maps.Keys(old)) {
		if old[id] != now[id] {
			steps = append(steps, Step{ID: id, Before: jobs.DescribeShare(old[id]), After: jobs.DescribeShare(now[id])})
		}
	}
	return steps
}

// rebalance is the job of a [RebalanceRequest].
type rebalance struct {
	jobs.Rebalance
	key string
}

func (b *rebalance) checks(r *planViews, others []model.Lease) []Check {
	v, of, err := r.ViewWith(b.key)
	if err != nil {
		return []Check{{Name: "present", Level: Block, Text: "no view has the ring"}}
	}
	if !product.Named(cmp.Or(v.Probes().Product(), of.Product)).Native && len(v.Probes().Processes) > 0 {
		return []Check{{Name: "product", Level: Block, Text: "only tempod's instances adopt tokens that ringctl moves"}}
	}
	if of.Name != "ingester" {
		return []Check{{Name: "ring", Level: Block, Text: "only ingesters keep their tokens; the instances of this ring choose new ones at each start"}}
	}
	checks := append(r.tempodChecks(), r.healthCheck(b.key, ""))
	for _, l := range others {
		if l.Job != "" || slices.ContainsFunc(l.Instances, func(id string) bool { _, ok := of.Instance(id); return ok }) {
			checks = append(checks, Check{Name: "lease", Level: Refuse, Text: describeLease(&l)})
		}
	}
	return checks
}
