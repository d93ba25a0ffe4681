package command

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
)

// watchOptions are the flags of ringctl watch.
type watchOptions struct {
	*factory
	followOptions
	limit time.Duration
}

func newWatchCommand(f *factory) *cobra.Command {
	o := watchOptions{factory: f}
	c := &cobra.Command{
		Use:   "watch",
		Short: "Print changes as they happen, one line per event",
		Long: `Print one line per change: instances that join, leave or change state or health, partitions and their
owners, gossip nodes, and verdicts. An entry that returns after its removal, without having registered again, is
reported as resurrected.

ringctl joins the cluster as a guest if the nodes can reach this machine, and polls one node otherwise. With -o json
it prints one JSON document per line.`,
		Example: "  ringctl watch\n  ringctl watch --observe --for 10m -o json",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().Var(durationValue(&o.limit, 0), "for", "stop after this time (default: run until interrupted)")
	o.addFlags(c)
	return withRules(c, unused("from kafka-config"))
}

func (o *watchOptions) run(ctx context.Context) error {
	ctx, cancel := withLimit(ctx, o.limit)
	defer cancel()
	cl, err := o.client(ctx, o.cluster, !o.observe)
	if err != nil {
		return err
	}
	var timeline model.Timeline
	first := true
	for s, err := range cl.Watch(ctx) {
		if err != nil {
			o.out.message("no view: %v", err)
			continue
		}
		if first {
			first = false
			o.out.message("watching %s as seen by %s (%s)", model.Plural(len(s.Rings)+len(s.PartitionRings), "ring"), s.From, s.Mode)
		}
		for _, e := range timeline.Add(s) {
			if err := o.out.printNext(document.Event(s, e), true); err != nil {
				return err
			}
		}
	}
	return endOfWatch(ctx)
}
