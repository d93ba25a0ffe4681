package jobs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// maxMoves bounds the moves of one plan.
const maxMoves = 10_000

// Rebalance evens out the shares of a ring until they differ by Spread, and moves at most Step of the keys at a time.
// Both are in percent.
type Rebalance struct{ Spread, Step float64 }

// Moves returns the moves that a ring still needs.
func (b *Rebalance) Moves(r *ring.Ring) []ring.Move {
	return r.Rebalance(b.Spread/100, b.Step/100, maxMoves)
}

// Poll is the [Job.Poll] of the rebalance.
func (b *Rebalance) Poll(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	v, of, err := r.ViewWith(run.Key)
	if err != nil {
		return nil, err
	}
	current := v.ServingRing(of)
	moves := b.Moves(current)
	s := &Status{Moves: run.changes, MovesLeft: len(moves), Spread: 100 * current.Spread()}
	waiting := unsettled(r, v, run.Key, "")
	if ids := UnhealthyIn(of.Instances, ""); len(ids) > 0 {
		waiting = "paused until these instances serve: " + model.JoinSome(ids)
	}
	if waiting == "" && len(moves) > 0 {
		if err := b.move(ctx, run, r, current, moves[0]); err != nil {
			return nil, err
		}
		s.Moves, s.MovesLeft, s.Spread, waiting = s.Moves+1, s.MovesLeft-1, 100*moves[0].Spread,
			"the change is spreading"
	}
	progress := fmt.Sprintf("%d of %s, spread %.1f%%", s.Moves, model.Plural(s.Moves+s.MovesLeft, "move"), s.Spread)
	s.Steps = []Step{{Stage: StageMove, Done: s.MovesLeft == 0, Text: progress},
		{Stage: StageCopy, Done: waiting == "",
			Text: cmp.Or(waiting, "all ingesters have the recent spans of their keys")}}
	if s.Done, s.Next = waiting == "", progress+": "+waiting; s.Done {
		s.Next = fmt.Sprintf("the spread is %.1f%%", s.Spread)
	}
	return s, nil
}

func (b *Rebalance) move(ctx context.Context, run *Run, r *cluster.Views, current *ring.Ring, m ring.Move) error {
	planned, _ := current.InstanceByID(m.ID)
	change := Change{ID: m.ID, Before: DescribeShare(m.Before), After: DescribeShare(m.After)}
	return run.edit(ctx, r, change, func(i *ring.Instance) (bool, error) {
		switch {
		case slices.Equal(i.Tokens, m.Tokens):
			return false, nil
		case !slices.Equal(i.Tokens, planned.Tokens):
			return false, source.ErrEntryChanged
		}
		i.Tokens, i.Versions = m.Tokens, maps.Clone(i.Versions)
		delete(i.Versions, ring.MarkNew) // so that newer instances do not choose theirs again
		return true, nil
	})
}

// DescribeShare describes the keys that the tokens of an instance cover, which is not its ownership of all copies.
func DescribeShare(keys uint64) string { return fmt.Sprintf("tokens cover %.2f%%", ring.Percent(keys)) }
