package check

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// simulateOptions are the flags of ringctl simulate.
type simulateOptions struct {
	cli.ShowOptions
	model.WhatIf
	cli.LoadOptions
	loads bool
}

func newSimulateCommand(f *cli.Factory) *cobra.Command {
	o := simulateOptions{ShowOptions: cli.ShowOptions{Factory: f}}
	c := &cobra.Command{
		Use:   "simulate [RING]",
		Short: "Simulate losing or adding instances, or other settings",
		Long: `Compute what would happen to a ring: which quorum is lost, which partitions lose their last healthy owner,
how much data moves, and how evenly keys are distributed afterwards. Nothing is changed. The exit code is 1 if
requests would fail. For lost instances, ringctl applies the checks of ringctl can-stop to the view of one node.

For ingesters, ringctl measures the current load. It predicts the load of the busiest instance, and how close
instances come to their limits. With shuffle sharding it also names the tenants whose shards lose instances.
--shard-size simulates another shard size for the tenants in --tenant, or another default size without --tenant.
ringctl warns if a smaller shard would hide recent data from queries.`,
		Example:           "  ringctl simulate ingester --lose ingester-0,ingester-1\n  ringctl simulate ingester --lose-zone zone-a\n  ringctl simulate ingester --add 3\n  ringctl simulate ingester --replication-factor 2\n  ringctl simulate ingester --tokens 512 --loads",
		ValidArgsFunction: f.CompleteRings,
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.ShardSize, err = cli.GivenShardSize(c)
			if err != nil {
				return err
			}
			for flag, limit := range map[string]int{"add": 10000, "replication-factor": 100, "tokens": 1 << 16} {
				if n, _ := c.Flags().GetInt(flag); c.Flags().Changed(flag) && (n < 1 || n > limit) {
					return cli.UsageError("invalid --%s %d: use a number from 1 to %d", flag, n, limit)
				}
			}
			o.Ring = cli.First(args)
			return o.run(c.Context())
		},
	}
	flags := c.Flags()
	flags.StringSliceVar(&o.Lose, "lose", nil, "these `instances` stop")
	flags.StringSliceVar(&o.LoseZones, "lose-zone", nil, "all instances in these `zones` stop")
	flags.StringSliceVar(&o.Remove, "remove", nil, "these `instances` are removed for good")
	flags.IntVar(&o.Add, "add", 0, "number of instances to add")
	flags.IntVar(&o.ReplicationFactor, "replication-factor", 0, "replication factor to simulate")
	flags.IntVar(&o.Tokens, "tokens", 0, "number of tokens of every instance")
	flags.StringSliceVar(&o.Tenants, "tenant", nil, "check the shards of these `tenants`")
	cli.AddShardSizeFlag(c)
	flags.BoolVar(&o.loads, "loads", false,
		"show the share of each instance before and after, of all keys or of one --tenant")
	o.AddWindowFlag(c, true)
	c.Example += "\n  ringctl simulate ingester --tenant team-a --shard-size 6"
	return cli.WithRules(c, cli.Unused("kafka-config"),
		cli.Requires("loads", "remove add replication-factor tokens shard-size"))
}

func (o *simulateOptions) resolveNames(names cli.Namer) (err error) {
	o.Ring = names.Ring(o.Ring)
	o.Lose, err = names.Instances(o.Ring, o.Lose...)
	if err != nil {
		return err
	}
	o.Remove, err = names.Instances(o.Ring, o.Remove...)
	if err != nil {
		return err
	}
	r, err := names.OptionalRing(cli.MainRing, o.Ring, slices.Concat(o.Lose, o.Remove)...)
	if err != nil {
		return err
	}
	o.Ring = r.Name
	for i, zone := range o.LoseZones {
		o.LoseZones[i], _ = resolve.Zone(names.View, o.Ring, zone) // the simulation refuses an unknown one
	}
	return nil
}

func (o *simulateOptions) run(ctx context.Context) error {
	if len(o.Lose)+len(o.LoseZones)+len(o.Remove)+o.Add+o.ReplicationFactor+o.Tokens == 0 && o.ShardSize == nil {
		return cli.UsageError("nothing to simulate: " +
			"use --lose, --lose-zone, --remove, --add, --shard-size, --replication-factor or --tokens")
	}
	if o.loads && len(o.Tenants) > 1 {
		o.Out.Message("warning: with several tenants, --loads shows the shares of all keys")
	}
	o.Cluster.ShowsLoad = o.Window > 0
	var sim *model.Simulation
	err := o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		err := o.resolveNames(o.NamesIn(s))
		if err != nil {
			return nil, err
		}
		if sim, err = s.Simulate(o.WhatIf); err != nil {
			return nil, err
		}
		for _, limit := range sim.Limits {
			o.Out.Message("warning: %s", limit)
		}
		return o.withPrediction(ctx, s, sim)
	})
	if err == nil && !sim.OK {
		return &model.Error{Code: model.CodeNo, Err: errors.New(document.SimulationSummary(sim))}
	}
	return err
}

// withPrediction returns the document of a simulation, with its effect on the load if that can be measured.
func (o *simulateOptions) withPrediction(ctx context.Context, s *model.Snapshot,
	sim *model.Simulation) (*render.Document, error) {
	d := document.Simulation(s, sim, o.loads)
	if !load.Measures(s, sim.Ring) {
		return d, nil
	}
	r, err := o.MeasureIfPossible(ctx, o.Factory, s, (*load.Meter).Measure)
	p := r.Predict(o.WhatIf)
	if p == nil {
		return d, err
	}
	for _, tenant := range o.Tenants {
		if r.Tenant(tenant) == nil {
			o.Out.Message("warning: no process has metrics of tenant %s, so it adds no load", tenant)
		}
	}
	for _, warning := range p.Warnings {
		o.Out.Message("warning: %s", warning)
	}
	document.AddPrediction(d, sim, p, o.loads, o.Tenants)
	return d, nil
}
