package tui

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

func sampleJobPlan(c screen.Change) *client.Plan {
	step := client.Step{ID: "ingester-zone-a-0", Before: "tokens cover 41.20%", After: "tokens cover 33.60%"}
	if c.Action != client.Rebalance {
		step = client.Step{ID: c.IDs[0], Before: "writable", After: "drained", Undo: client.UndoDrain}
	}
	return &client.Plan{Action: c.Action, Key: c.Ring, Ring: "ingester", Danger: client.Moderate, Steps: []client.Step{step}}
}

// job makes one change, and is done ten seconds later.
func (f *fake) job(ctx context.Context, p *client.Plan, report func(client.Progress)) (*client.Result, error) {
	s := client.JobStatus{Action: p.Action, Moves: 1, MovesLeft: 2, Spread: 12, Steps: []client.DrainStep{
		{Stage: client.StageReadOnly, Done: true, Text: "in all views"}, {Stage: client.DrainBlocks, Text: "3 MB are in no block"}}}
	report(client.Progress{Phase: "made", Made: &client.Result{Plan: p}})
	report(client.Progress{Phase: "waiting", Job: &s})
	if err := clock.Sleep(ctx, 10*time.Second); err != nil {
		return nil, err
	}
	return &client.Result{Plan: p, Job: &client.JobStatus{Action: p.Action, Done: true, Next: "it can stop"}}, nil
}

// TestReadOnlyOwnsNothing checks that the drawing gives the keys of a read-only instance to others, also with the same tokens.
func TestReadOnlyOwnsNothing(t *testing.T) {
	before := viewmodel.Build(calm().snapshot(), nil)
	snap := calm().snapshot()
	at := slices.IndexFunc(snap.Rings, func(r model.Ring) bool { return r.Name == "ingester" })
	snap.Rings[at].Instances[0].ReadOnly = true
	m := viewmodel.Build(snap, before).Maps[at]
	for slot := range viewmodel.Slots {
		if arc := m.Explain(slot); slices.Contains(arc.Replicas, 0) || len(arc.Replicas) != 3 {
			t.Fatalf("key %x: got the replicas %v, want three without 0", arc.Key, arc.Replicas)
		}
	}
}
