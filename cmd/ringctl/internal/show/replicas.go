package show

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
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

  STATE        complete, copying, behind, no response, or waiting for an absent instance before it copies that
               instance's share
  BEHIND       other replicas that may have spans which this one lacks
  MISSING      spans that it has yet to copy; an estimate during a large copy
  REPAIRED     spans that it has copied since its start
  UNCONFIRMED  queries that it left to other replicas, because it could not confirm that it has every span
  TIME LEFT    how long it will copy, or when it stops waiting

ringctl finds the replicas in their rings and reads the metrics of each replica at its address and --http-port. With
--http, it reads the metrics at the given URLs instead. The exit code is 3 if a replica does not respond.`,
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
	if s, err := o.Cluster.SnapshotOf(ctx, cl); err == nil { // without it, the table has the URLs
		replicas = withNames(replicas, s, len(cl.Config().HTTP) == 0)
	}
	if err := o.Out.Print(document.Replicas(replicas)); err != nil || unreached == nil {
		return err
	}
	var silent []string
	for _, r := range replicas {
		if r.Silent {
			silent = append(silent, r.Instance)
		}
	}
	if len(silent) > 0 {
		unreached = errors.New("no response from " + model.JoinSome(silent))
	}
	return &model.Error{Code: model.CodeNoView, Op: "replicas", Err: unreached, Hint: "ringctl doctor says what to do"}
}

// withNames gives the replicas the IDs of their instances. If all were asked, it adds those that have not reported.
func withNames(replicas []client.ReplicaStatus, s *model.Snapshot, allAsked bool) []client.ReplicaStatus {
	for _, ring := range []string{"ingester", "live-store"} {
		r, ok := s.Ring(ring)
		for n := 0; ok && n < len(r.Instances); n++ {
			in := &r.Instances[n]
			at := slices.IndexFunc(replicas, func(x client.ReplicaStatus) bool {
				return x.Component == ring && in.Process() != nil && x.Server == in.Process().URL
			})
			if at >= 0 {
				replicas[at].Instance = in.ID
			} else if allAsked && in.Process() == nil && in.Health != model.Healthy {
				replicas = append(replicas, client.ReplicaStatus{Component: ring, Instance: in.ID, Silent: true})
			}
		}
	}
	slices.SortStableFunc(replicas, func(a, b client.ReplicaStatus) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Instance, b.Instance))
	})
	return replicas
}
