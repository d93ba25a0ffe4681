package show

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// viewsOptions are the flags of ringctl views.
type viewsOptions struct {
	*cli.Factory
	heartbeats bool
	tolerance  time.Duration
}

func newViewsCommand(f *cli.Factory) *cobra.Command {
	o := viewsOptions{Factory: f}
	c := &cobra.Command{
		Use:   "views [MEMBER MEMBER]",
		Short: "Compare the rings as each node sees them",
		Long: `Read every node and compare their views: one line per node, one column per ring. Nodes with the same letter
see the same ring. The comparison covers ids, addresses, states, zones and tokens, not heartbeats.

To compare two nodes, pass their addresses or gossip names (the random suffix can be omitted). ringctl then lists
every field that differs and which node has the older entry.

The exit code is 1 if nodes disagree, cannot be reached, or do not know each other.`,
		Example: "  ringctl views\n  ringctl views -o json | jq .data.islands\n  ringctl views ingester-0-1a2b3c4d ingester-1-5e6f7a8b\n" +
			"  ringctl views 10.0.0.5:7946 10.0.0.6:7946 --heartbeats --tolerance 30s",
		ValidArgsFunction: f.CompleteGossip,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 1 {
				return cli.UsageError("two members are required; without any, ringctl views compares all of them")
			}
			return cli.MatchUsage(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 2 {
				return o.compare(c.Context(), args[0], args[1])
			}
			if o.heartbeats {
				return cli.UsageError("--heartbeats requires two members")
			}
			return o.all(c.Context())
		},
	}
	c.Flags().BoolVar(&o.heartbeats, "heartbeats", false, "with two nodes: compare heartbeats too")
	c.Flags().Var(cli.DurationValue(&o.tolerance, 30*time.Second), "tolerance",
		"ignore smaller differences between heartbeats")
	return cli.WithRules(c, cli.Unused("from"), cli.Requires("tolerance", "heartbeats"),
		cli.Unused(cli.QuorumFlags+" kafka-config"))
}

// all compares the views of all members.
func (o *viewsOptions) all(ctx context.Context) error {
	views, failed, err := o.Cluster.Views(ctx)
	if err != nil {
		return err
	}
	r := document.ReportViews(views, failed)
	if err := o.Out.Print(document.Views(r)); err != nil {
		return err
	}
	if why := r.Disagreement(); why != "" {
		return &model.Error{Code: model.CodeNo, Err: errors.New(why), Hint: "ringctl views MEMBER MEMBER lists the differences"}
	}
	return nil
}

// compare lists the differences between two views.
func (o *viewsOptions) compare(ctx context.Context, a, b string) error {
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	first, err := cli.SnapshotFrom(ctx, cl, a)
	if err != nil {
		return err
	}
	second, err := cli.SnapshotFrom(ctx, cl, b)
	if err != nil {
		return err
	}
	found := model.Compare(first, second, o.heartbeats, o.tolerance)
	if err := o.Out.Print(document.Differences(first.From, second.From, found)); err != nil {
		return err
	}
	if len(found) > 0 {
		return &model.Error{Code: model.CodeNo, Err: errors.New(model.Plural(len(found), "difference"))}
	}
	o.Out.Message("no differences")
	return nil
}
