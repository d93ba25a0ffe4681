package command

import (
	"context"
	"errors"
	"slices"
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

// stopLoadTimeout bounds the time that limits add to a stop's check.
const stopLoadTimeout = 3 * time.Second

// warnOfLimits adds to an allowed stop the limits that the remaining instances would pass. One reading shows them, so
// it waits for no rates. They never refuse the stop: that follows from quorums alone.
func (f *factory) warnOfLimits(ctx context.Context, s *model.Snapshot, result *model.StopResult) {
	takesWrites := func(name string) bool { return load.Measures(s, name) }
	if !result.OK || !slices.ContainsFunc(result.Rings, takesWrites) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stopLoadTimeout)
	defer cancel()
	cl, err := f.cluster.client(ctx)
	if err != nil {
		return // the decision has used the same settings
	}
	r, err := cl.LoadMeter().Read(ctx, s)
	if err != nil {
		f.out.notes("the limits of the remaining instances are unknown, because their metrics cannot be read")
		return
	}
	stopped := slices.Clone(result.Asked)
	for _, l := range result.Leases {
		stopped = append(stopped, l.Instances...)
	}
	for _, ring := range r.Rings {
		for _, text := range r.Predict(model.WhatIf{Ring: ring.Key, Lose: stopped}).Warnings {
			result.Costs = append(result.Costs, model.Reason{Code: model.LimitExceeded, Ring: ring.Name, Text: text})
			result.Limits = append(result.Limits, text)
		}
	}
}
