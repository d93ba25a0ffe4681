package jobs

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// ingesters returns the description of the product's ingesters.
func (d *InstanceDrain) ingesters() *product.Ingesters {
	return product.Named(d.Product).Ring("ring").Ingesters
}

// Native reports whether the instance takes part in the job itself, so that it needs no request to its process.
func (d *InstanceDrain) Native() bool { return product.Named(d.Product).Native }

// pollProduct makes an ingester of another product read-only, and waits until queries read its data from blocks.
func (d *InstanceDrain) pollProduct(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	_, i, err := r.Ingester(d.ID)
	if err != nil {
		return nil, err
	}
	s := &Status{ID: d.ID}
	if i.ReadOnly == d.Undo {
		d.Since = time.Time{}
		if run.changes == 0 {
			if err := d.callProduct(ctx, run, r); err != nil {
				return nil, err
			}
			after := "read-only"
			if d.Undo {
				after = "writable"
			}
			run.made(Change{ID: d.ID, Before: DescribeDrain(i), After: after, Written: r.Now, Sent: []string{d.ID},
				Total: 1})
		}
		s.stage(StageReadOnly, "the change is spreading", "")
		return s, nil
	}
	s.Done = s.stage(StageReadOnly, "", "it is "+DescribeDrain(i))
	switch {
	case d.Undo:
		s.Next = d.ID + " receives writes"
		return s, nil
	case !i.ReadOnlySince.IsZero():
		d.Since = i.ReadOnlySince
	case d.Since.IsZero():
		d.Since = r.Now
	}
	waiting, end := "", d.Since.Add(d.window(r))
	if left := end.Sub(r.Now); left > 0 {
		waiting = "queries read its data only from ingesters until " + model.FormatTime(end)
		s.pause, s.Until = min(left, time.Minute), end
	}
	s.Done = s.stage(StageQuiet, waiting, "queries read its data from blocks")
	return s, nil
}

// PollReadOnly is the [Job.Poll] of a drain that leaves the ingester of another product read-only in its ring. It does
// not start a wait whose beginning the product does not record, because each run would start that again.
func (d *InstanceDrain) PollReadOnly(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	s, err := d.pollProduct(ctx, run, r)
	if err != nil {
		return nil, err
	}
	_, i, err := r.Ingester(d.ID)
	switch {
	case err != nil:
		return nil, err
	case i.ReadOnly && i.ReadOnlySince.IsZero():
		return &Status{ID: d.ID, Steps: s.Steps[:1], Done: true, Next: fmt.Sprintf(
			"%s does not record since when it is read-only: stop it %s after it became read-only, "+
				"when queries read its data from blocks, or let ringctl drain --leave wait and shut it down",
			product.Named(d.Product).Title, humanize.Duration(d.window(r)))}, nil
	case s.Done:
		if run.judgeStop(s, r, model.StopRequest{IDs: []string{d.ID}}); s.CanStop {
			s.Next = "ringctl drain --leave makes it upload the rest and leave the ring; then " + d.ID + " can stop"
		}
	}
	return s, nil
}

// window returns the time in which only the ingester has new data.
func (d *InstanceDrain) window(r *cluster.Views) time.Duration {
	window, _ := d.ingesters().RecentData.In(configsOf(r)...)
	return window
}

func configsOf(r *cluster.Views) (configs []product.Config) {
	for _, p := range r.Probes().Processes {
		configs = append(configs, p.Config)
	}
	return configs
}

func (d *InstanceDrain) callProduct(ctx context.Context, run *Run, r *cluster.Views) error {
	request := d.ingesters().ReadOnly
	if d.Undo {
		request = d.ingesters().Writable
	}
	return call(ctx, run.Cluster.Net, r.ProcessOf(run.Key, d.ID), d.ID, request)
}
