package show

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// replicasOptions are the flags of ringctl replicas.
type replicasOptions struct {
	*cli.Factory
}

func newReplicasCommand(f *cli.Factory) *cobra.Command {
	o := replicasOptions{Factory: f}
	c := &cobra.Command{
		Use:   "replicas",
		Short: "Show which replicas of recent spans lag, and the spans being repaired",
		Long: `Show how complete the recent spans of each ingester and live-store are. Replicas copy spans that they have missed from others.

  STATE        complete, copying, behind, or waiting for an absent instance before it copies that instance's share
  BEHIND       other replicas that may have spans which this one lacks
  MISSING      spans that it has yet to copy; an estimate during a large copy
  REPAIRED     spans that it has copied since its start
  UNCONFIRMED  queries that it left to other replicas, because it could not confirm that it has every span
  TIME LEFT    how long it will copy, or when it stops waiting

ringctl finds the replicas in their rings and reads the metrics of each replica at its address and --http-port. With
--http, it reads the metrics at the given URLs instead.`,
		Example: "  ringctl replicas\n  ringctl replicas --http http://ingester-0:3200,http://ingester-1:3200",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	return cli.WithRules(c, cli.Unused(cli.QuorumFlags+" kafka-config"))
}

func (o *replicasOptions) run(ctx context.Context) error {
	cl, urls, err := o.Cluster.Servers(ctx, "ingester", "live-store")
	if err != nil {
		return err
	}
	replicas, unreached := cl.Replicas(ctx, urls)
	if len(replicas) == 0 && unreached == nil {
		return model.Fail(model.CodeNotFound, "replicas", "on Tempo, ringctl partitions --lag shows how far each live-store has read",
			"no process reports the state of its replicas; only tempod's ingesters and live-stores do")
	}
	if err := o.Out.Print(document.Replicas(replicas)); err != nil {
		return err
	}
	return unreached
}
