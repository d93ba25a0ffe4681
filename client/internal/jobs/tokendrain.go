package jobs

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// This file drains an ingester that has no read-only mode, by removing the tokens from its entry in the ring.
//
// What must stay true: every acknowledged write is on two ingesters that queries call, or in a block that queries read.
// A query does not wait for its slowest ingester, so one copy is not enough. The steps keep that true in this order:
//
//  1. Without tokens, the ingester gets no more writes. Queries still call it, because they call the whole ring.
//  2. It uploads all that it has.
//  3. It stays in the ring until queries read these blocks. Only then may it leave.

// uploadPollPause is the pause between two checks for new uploads. A late check only makes the drain longer.
const uploadPollPause = 10 * time.Second

// pollTokens is the [Job.Poll] of such a drain.
func (d *InstanceDrain) pollTokens(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	of, _, err := r.Ingester(d.ID)
	if err != nil {
		return nil, err
	}
	s := &Status{ID: d.ID}
	if r.InAnyView(run.Key, d.ID, func(i *model.Instance) bool { return i.ReadOnly == d.Undo }) {
		d.Since = time.Time{}
		s.stage(StageReadOnly, "the change is spreading", "")
		return s, d.setWritable(ctx, run, r, of, d.Undo)
	}
	if d.Undo {
		s.Done = s.stage(StageReadOnly, "", "it is writable")
		s.Next = d.ID + " receives writes"
		return s, nil
	}
	// Without a store for leases, several drains can pass their checks at the same moment.
	hasJustBegun := d.Since.IsZero() && run.changes > 0
	if hasJustBegun && of.Write != nil && !of.Write.OK {
		if err := d.setWritable(ctx, run, r, of, true); err != nil {
			return nil, err
		}
		return nil, model.Fail(model.CodeRefused, "drain "+d.ID, "check whether another drain runs",
			"the other ingesters had no write quorum, so it has got tokens again")
	}
	s.stage(StageReadOnly, "", "it has no tokens, so it receives no writes")
	if err := d.flush(ctx, run, r); err != nil {
		return nil, err
	}
	s.Done = s.stage(StageVisible, d.awaitBlocks(s, run, r), "queries read its data from blocks")
	return s, nil
}

// setWritable removes the tokens of the instance, or gives it new random ones, as a restart would.
func (d *InstanceDrain) setWritable(ctx context.Context, run *Run, r *cluster.Views, of *model.Ring, on bool) error {
	change := Change{ID: d.ID, Before: "writable", After: "read-only"}
	var tokens []uint32
	if on {
		change.Before, change.After = change.After, change.Before
		tokens = newTokens(of)
	}
	return run.edit(ctx, r, change, func(i *ring.Instance) (bool, error) {
		if hasTokens := len(i.Tokens) > 0; hasTokens == on {
			return false, nil
		}
		i.Tokens = tokens
		return true, nil
	})
}

// newTokens returns as many free tokens as the largest instance of a ring has.
func newTokens(of *model.Ring) []uint32 {
	var taken []uint32
	count := 1
	for n := range of.Instances {
		taken = append(taken, of.Instances[n].TokenValues...)
		count = max(count, of.Instances[n].Tokens)
	}
	return ring.RandomTokens(count, taken, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
}

// flush makes the ingester upload what it has, and sets Since to the time from which it has attempted no upload.
//
// Each poll repeats the request, which does nothing on an empty ingester. So a write from a distributor that has seen
// the ring late leads to another upload. That upload starts the wait again, as does each failed attempt.
func (d *InstanceDrain) flush(ctx context.Context, run *Run, r *cluster.Views) error {
	rules := d.ingesters().TokenDrain
	process := r.ProcessOf(run.Key, d.ID)
	if err := call(ctx, run.Cluster.Net, process, d.ID, rules.Flush); err != nil {
		return err
	}
	c, err := readCounters(ctx, run.Cluster.Net, process, &model.Handover{ID: d.ID, Product: d.Product, Ring: run.Key})
	if err != nil {
		return err
	}
	for _, counter := range rules.Attempts {
		if len(c.byStore(counter)) == 0 {
			return model.Fail(model.CodeRefused, "drain "+d.ID, "cancel the drain with --undo",
				"its uploads cannot be confirmed, because it does not export %s", counter.Metric)
		}
	}
	attempts := c.sum(rules.Attempts...)
	if d.Since.IsZero() || attempts != d.Attempts || c.sum(rules.Queue) > 0 {
		d.Since = r.Now
		d.Attempts = attempts
	}
	return nil
}

// awaitBlocks returns the reason why queries may not read the last upload yet; "" if they do.
func (d *InstanceDrain) awaitBlocks(s *Status, run *Run, r *cluster.Views) string {
	s.pause = uploadPollPause
	if stalled := r.ProcessOf(run.Key, d.ID).StalledUploads(); stalled != "" {
		d.Since = r.Now
		return stalled
	}
	if stale, isStale := r.Probes().StaleIndex(); isStale {
		return stale.String()
	}
	visible, _ := product.Named(d.Product).Ring(run.Key).Exit.Visible.In(configsOf(r)...)
	end := d.Since.Add(max(visible, r.Probes().IndexLag()))
	if !end.After(r.Now) {
		s.pause = 0
		return ""
	}
	s.Until = end
	return "queries read its last blocks from " + model.FormatTime(end)
}
