package command

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// loadOptions belong to the commands that measure load.
type loadOptions struct {
	window time.Duration
	meter  *load.Meter
}

// addWindowFlag adds --window. If the command works without load, optional allows 0 for that.
func (o *loadOptions) addWindowFlag(c *cobra.Command, optional bool) {
	usage, run := "measure the load for this long", c.RunE
	if optional {
		usage += "; 0 leaves it out"
	}
	c.Flags().Var(durationValue(&o.window, load.DefaultWindow), "window", usage)
	c.RunE = func(c *cobra.Command, args []string) error {
		if o.window < time.Second && (o.window != 0 || !optional) {
			return usageError("invalid --window %s: rates need at least 1s", o.window)
		}
		return run(c, args)
	}
}

// measurement is [load.Meter.Measure] or [load.Meter.Diagnose].
type measurement = func(*load.Meter, context.Context, *model.Snapshot, time.Duration) (*load.Report, error)

// measure returns the load. A watch continues from its last reading, as often as the size of the cluster allows.
func (o *loadOptions) measure(ctx context.Context, f *factory, s *model.Snapshot,
	how measurement) (*load.Report, error) {
	if o.meter == nil {
		cl, err := f.cluster.client(ctx)
		if err != nil {
			return nil, err
		}
		o.meter = cl.LoadMeter()
	}
	var err error
	r := o.meter.Last()
	if r == nil {
		r, err = how(o.meter, ctx, s, o.window)
	} else if time.Since(r.At) >= max(o.window, o.meter.Interval(s)) {
		r, err = o.meter.Read(ctx, s)
	}
	if errors.Is(err, load.ErrUnknown) && ctx.Err() == nil {
		return nil, &model.Error{Code: model.CodeNoView, Err: err,
			Hint: "ringctl needs the HTTP port of each process; see --http-port and --kube"}
	}
	if err == nil && len(r.Unread) > 0 {
		f.out.once("warning: no metrics from %s; their load is unknown", model.JoinSome(r.Unread))
	}
	return r, err
}

// measureIfPossible is measure for a command that also works without load, for which it returns nil.
func (o *loadOptions) measureIfPossible(ctx context.Context, f *factory, s *model.Snapshot,
	how measurement) (*load.Report, error) {
	if o.window == 0 || s.Probes().Product() == "" { // the headline then says that nothing is confirmed
		return nil, nil
	}
	r, err := o.measure(ctx, f, s, how)
	if errors.Is(err, load.ErrUnknown) {
		f.out.notes(load.ErrUnknown.Error())
		return nil, ctx.Err()
	}
	return r, err
}
