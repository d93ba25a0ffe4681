package check

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// stopLoadTimeout bounds the time that limits add to a stop's check.
const stopLoadTimeout = 3 * time.Second

// warnOfLimits adds to an allowed stop the limits that the remaining instances would pass. One reading shows them, so
// it waits for no rates. They never refuse the stop: that follows from quorums alone.
func (o *canStopOptions) warnOfLimits(ctx context.Context, s *model.Snapshot, result *model.StopResult) {
	takesWrites := func(name string) bool { return load.Measures(s, name) }
	if !result.OK || !slices.ContainsFunc(result.Rings, takesWrites) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stopLoadTimeout)
	defer cancel()
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return // the decision has used the same settings
	}
	r, err := cl.LoadMeter().Read(ctx, s)
	if err != nil {
		o.Out.Notes("the limits of the remaining instances are unknown, because their metrics cannot be read")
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
