package show

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/ops/processes"
)

// watchOptions are the flags of ringctl watch.
type watchOptions struct {
	*cli.Factory
	cli.FollowOptions
	limit time.Duration
}

func newWatchCommand(f *cli.Factory) *cobra.Command {
	o := watchOptions{Factory: f}
	c := &cobra.Command{
		Use:   "watch",
		Short: "Print changes as they happen, one line per event",
		Long: `Print one line for each change of a process, a partition or its owners. An entry that returns after its
removal, without having registered again, is reported as resurrected. -o wide and the formats for programs show each
change of a ring, a gossip node or a verdict by itself.

ringctl joins the cluster as a guest if the nodes can reach this machine, and polls one node otherwise. With -o json
it prints one JSON document per line.`,
		Example: "  ringctl watch\n  ringctl watch --observe --for 10m -o json",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().Var(cli.DurationValue(&o.limit, 0), "for", "stop after this time (default: run until interrupted)")
	o.AddFlags(c)
	return cli.WithRules(c, cli.Unused("from kafka-config"))
}

func (o *watchOptions) run(ctx context.Context) error {
	ctx, cancel := cli.WithLimit(ctx, o.limit)
	defer cancel()
	cl, err := o.Client(ctx, o.Cluster, !o.Observe)
	if err != nil {
		return err
	}
	var timeline model.Timeline
	var ofProcesses processes.Timeline
	first := true
	for s, err := range cl.Watch(ctx) {
		if err != nil {
			o.Out.Message("no view: %v", err)
			continue
		}
		if first {
			first = false
			o.Out.Message("watching %s as seen by %s (%s)", model.Plural(len(s.Rings)+len(s.PartitionRings), "ring"), s.From,
				s.Mode)
		}
		events := timeline.Add(s)
		if o.Out.IsBrief() {
			events = slices.DeleteFunc(events, func(e model.Event) bool { return processes.IsDetail(s, e.Kind, e.Key) })
			events = append(ofProcesses.Add(s), events...)
		}
		for _, e := range events {
			if err := o.Out.PrintNext(document.Event(s, e), true); err != nil {
				return err
			}
		}
	}
	return cli.EndOfWatch(ctx)
}
