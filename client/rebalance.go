package client

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ring"
)

// The defaults of a [RebalanceRequest], in percent.
const (
	DefaultSpread = 2.0
	DefaultStep   = 2.0
)

// maxMoves bounds the moves of one plan.
const maxMoves = 10_000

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
	target, err := r.instanceRing(cmp.Or(req.Ring, "ingester"))
	if err != nil {
		return nil, err
	}
	v, _, err := r.viewWith(target.Key)
	if err != nil {
		return nil, err
	}
	b := &rebalance{client: c, RebalanceRequest: req, key: target.Key}
	p := c.newJobPlan(r, Rebalance, target, &job{lease: req.Lease, checks: b.checks, poll: b.poll})
	before := v.ServingRing(target)
	moves := b.moves(before)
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
			steps = append(steps, Step{ID: id, Before: describeShare(old[id]), After: describeShare(now[id])})
		}
	}
	return steps
}

func describeShare(keys uint64) string { return fmt.Sprintf("owns %.2f%%", ring.Percent(keys)) }

// rebalance is the job of a [RebalanceRequest].
type rebalance struct {
	RebalanceRequest
	client *Client
	key    string
}

func (b *rebalance) moves(r *ring.Ring) []ring.Move {
	return r.Rebalance(b.Spread/100, b.Step/100, maxMoves)
}

func (b *rebalance) checks(r *planViews, others []model.Lease) []Check {
	v, of, err := r.viewWith(b.key)
	if err != nil {
		return []Check{{Name: "present", Level: Block, Text: "no view has the ring"}}
	}
	if product := cmp.Or(v.Probes().Product(), of.Product); product != "tempod" && len(v.Probes().Processes) > 0 {
		return []Check{{Name: "product", Level: Block, Text: "only tempod's instances adopt tokens that ringctl moves"}}
	}
	if of.Name != "ingester" {
		return []Check{{Name: "ring", Level: Block, Text: "only ingesters keep their tokens; the instances of this ring choose new ones at each start"}}
	}
	checks := append(r.tempodChecks(), healthCheck(of, ""))
	for _, l := range others {
		if l.Job != "" || slices.ContainsFunc(l.Instances, func(id string) bool { _, ok := of.Instance(id); return ok }) {
			checks = append(checks, Check{Name: "lease", Level: Refuse, Text: describeLease(&l)})
		}
	}
	return checks
}

func (b *rebalance) poll(ctx context.Context, run *jobRun, r *planViews) (*JobStatus, error) {
	v, of, err := r.viewWith(b.key)
	if err != nil {
		return nil, err
	}
	current := v.ServingRing(of)
	moves := b.moves(current)
	s := &JobStatus{Moves: run.changes, MovesLeft: len(moves), Spread: 100 * current.Spread()}
	waiting := r.unsettled(v, b.key, "")
	if ids := unhealthyIn(of, ""); len(ids) > 0 {
		waiting = "paused until these instances serve: " + model.JoinSome(ids)
	}
	if waiting == "" && len(moves) > 0 {
		if err := b.move(ctx, run, r, current, moves[0]); err != nil {
			return nil, err
		}
		s.Moves, s.MovesLeft, s.Spread, waiting = s.Moves+1, s.MovesLeft-1, 100*moves[0].Spread, "the change is spreading"
	}
	progress := fmt.Sprintf("%d of %s, spread %.1f%%", s.Moves, model.Plural(s.Moves+s.MovesLeft, "move"), s.Spread)
	s.Steps = []DrainStep{{Stage: StageMove, Done: s.MovesLeft == 0, Text: progress},
		{Stage: StageCopy, Done: waiting == "", Text: cmp.Or(waiting, "all ingesters have the recent spans of their keys")}}
	if s.Done, s.Next = waiting == "", progress+": "+waiting; s.Done {
		s.Next = fmt.Sprintf("the spread is %.1f%%", s.Spread)
	}
	return s, nil
}

func (b *rebalance) move(ctx context.Context, run *jobRun, r *planViews, current *ring.Ring, m ring.Move) error {
	planned, _ := current.InstanceByID(m.ID)
	step := Step{Before: describeShare(m.Before), After: describeShare(m.After)}
	return b.client.editEntry(ctx, run, r, entryEdit{m.ID, step, func(i *ring.Instance) (bool, error) {
		switch {
		case slices.Equal(i.Tokens, m.Tokens):
			return false, nil
		case !slices.Equal(i.Tokens, planned.Tokens):
			return false, errEntryChanged
		}
		i.Tokens, i.Versions = m.Tokens, maps.Clone(i.Versions)
		delete(i.Versions, ring.MarkNew) // so that newer instances do not choose theirs again
		return true, nil
	}})
}
