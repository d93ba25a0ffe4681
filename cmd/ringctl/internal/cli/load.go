package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// LoadOptions belong to the commands that measure load.
type LoadOptions struct {
	Window time.Duration
	meter  *load.Meter
}

// AddWindowFlag adds --window. If the command works without load, optional allows 0 for that.
func (o *LoadOptions) AddWindowFlag(c *cobra.Command, optional bool) {
	usage, run := "measure the load for this long", c.RunE
	if optional {
		usage += "; 0 leaves it out"
	}
	c.Flags().Var(DurationValue(&o.Window, load.DefaultWindow), "window", usage)
	c.RunE = func(c *cobra.Command, args []string) error {
		if o.Window < time.Second && (o.Window != 0 || !optional) {
			return UsageError("invalid --window %s: rates need at least 1s", o.Window)
		}
		return run(c, args)
	}
}

// measurement is [load.Meter.Measure] or [load.Meter.Diagnose].
type measurement = func(*load.Meter, context.Context, *model.Snapshot, time.Duration) (*load.Report, error)

// Measure returns the load. A watch continues from its last reading, as often as the size of the cluster allows.
func (o *LoadOptions) Measure(ctx context.Context, f *Factory, s *model.Snapshot,
	how measurement) (*load.Report, error) {
	if o.meter == nil {
		cl, err := f.Cluster.Client(ctx)
		if err != nil {
			return nil, err
		}
		o.meter = cl.LoadMeter()
	}
	var err error
	r := o.meter.Last()
	if r == nil {
		r, err = how(o.meter, ctx, s, o.Window)
	} else if time.Since(r.At) >= max(o.Window, o.meter.Interval(s)) {
		r, err = o.meter.Read(ctx, s)
	}
	if errors.Is(err, load.ErrUnknown) && ctx.Err() == nil {
		return nil, &model.Error{Code: model.CodeNoView, Err: err,
			Hint: "ringctl needs the HTTP port of each process; see --http-port and --kube"}
	}
	if err == nil && len(r.Unread) > 0 {
		f.Out.Once("warning: no metrics from %s; their load is unknown", model.JoinSome(r.Unread))
	}
	return r, err
}

// MeasureIfPossible is [LoadOptions.Measure] for a command that also works without load, for which it returns nil.
func (o *LoadOptions) MeasureIfPossible(ctx context.Context, f *Factory, s *model.Snapshot,
	how measurement) (*load.Report, error) {
	if o.Window == 0 || s.Probes().Product() == "" { // the headline then says that nothing is confirmed
		return nil, nil
	}
	r, err := o.Measure(ctx, f, s, how)
	if errors.Is(err, load.ErrUnknown) {
		f.Out.Notes(load.ErrUnknown.Error())
		return nil, ctx.Err()
	}
	return r, err
}
