package show

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// partitionsOptions are the flags of ringctl partitions.
type partitionsOptions struct {
	cli.ShowOptions
	cli.LoadOptions
	owners, lag, withLoad bool
}

func newPartitionsCommand(f *cli.Factory) *cobra.Command {
	o := partitionsOptions{ShowOptions: cli.ShowOptions{Factory: f}}
	c := &cobra.Command{
		Use:   "partitions [RING]",
		Short: "List partitions with their state, their owners and their next step",
		Long: `List the partitions of a partition ring: state, its age, whether it is locked, the share of new keys, and one column per zone
with the owners. The health of an owner is shown if it is not healthy.

CAN-LOSE is the number of further owners that can fail before a write or a query fails. NEXT is what happens next,
or what the partition waits for, with times in UTC. For an INACTIVE partition, ringctl runs the checks of ringctl
partition drain with the query window that the cluster reports. NEXT therefore shows when the owners can stop, even
if no drain is running.

With --lag, list the partitions of the Kafka topic instead: records per second, end offset, and for each consumer
its offset and lag. BEHIND is the age of the oldest unread record. It excludes the time that tempod's block-builders
wait on purpose to build larger blocks.

tempod reports these values itself. For Tempo, ringctl reads them from the brokers named in Tempo's configuration or
in --kafka-config. If that fails, it uses the metrics of the consumers. Partitions that are not in the ring are
listed only while they have records that are not in a block yet.`,
		Args:              ringOrHint,
		Example:           "  ringctl partitions\n  ringctl partitions livestore-partitions -o wide\n  ringctl partitions --owners\n  ringctl partitions --lag",
		ValidArgsFunction: f.CompletePartitionRings,
		RunE:              func(c *cobra.Command, args []string) error { return o.run(c.Context(), args) },
	}
	c.Flags().BoolVar(&o.owners, "owners", false, "list the owners instead, including orphans")
	c.Flags().BoolVar(&o.lag, "lag", false, "list the consumers of the Kafka topic instead")
	c.Flags().BoolVar(&o.withLoad, "load", false, "measure the load and the nearest limit of each partition")
	o.AddWindowFlag(c, false)
	o.AddFlags(c)
	c.MarkFlagsMutuallyExclusive("owners", "lag")
	c.MarkFlagsMutuallyExclusive("watch", "lag")
	return cli.WithRules(c, cli.Requires("join observe interval", "watch"), cli.Requires("advertise", "join"),
		cli.Requires("window", "load"), cli.UnusedWith("load", "owners lag"), cli.UnusedWith("kafka-config", "owners"))
}

// ringOrHint points to the command "partition" if the arguments start with one of its subcommands.
func ringOrHint(c *cobra.Command, args []string) error {
	meant := append([]string{"partition"}, args...)
	if sub, _, err := c.Root().Find(meant); err == nil && sub.Name() != "partition" {
		return model.Fail(model.CodeUsage, "", "did you mean "+shell.Join(append([]string{"ringctl"}, meant...)...)+"?",
			"partitions only lists partitions, and has no subcommand %q", args[0])
	}
	return cli.MatchUsage(c, args)
}

func (o *partitionsOptions) run(ctx context.Context, args []string) error {
	if o.lag && len(args) > 0 {
		return cli.UsageError("--lag lists the Kafka topic and takes no ring")
	}
	if o.lag {
		return o.printLag(ctx)
	}
	o.Cluster.ShowsLoad = o.withLoad
	return o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		rings, err := cli.FindPartitionRings(s, args)
		if err != nil {
			return nil, err
		}
		if o.owners {
			return document.Owners(s, rings), nil
		}
		d := document.Partitions(s, rings)
		if o.withLoad {
			r, err := o.Measure(ctx, o.Factory, s, (*load.Meter).Measure)
			if err != nil {
				return nil, err
			}
			document.AddLoad(d, r)
		}
		cl, err := o.Cluster.Client(ctx)
		if err != nil {
			return nil, err
		}
		outlooks := cl.Outlooks(ctx, s, client.OutlookRequest{Marks: o.Marks()})
		document.AddOutlooks(d, s, outlooks)
		d.Notes = document.RemovedPartitions(s, rings, outlooks)
		return d, nil
	})
}

func (o *partitionsOptions) printLag(ctx context.Context) error {
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	s, err := o.Cluster.Snapshot(ctx)
	if err != nil {
		return err
	}
	l, err := cl.SpanLog(ctx, s)
	if err != nil {
		return err
	}
	if l == nil {
		return &model.Error{Code: model.CodeNotFound, Op: "partitions --lag", Err: errors.New("found no Kafka topic of tempod or Tempo in this cluster")}
	}
	if l.FromMetrics {
		o.Out.Notes("the brokers cannot be read from here (see --kafka-config); " +
			"these are the lags that the consumers last measured")
	}
	return o.Out.Print(document.SpanLog(l))
}
