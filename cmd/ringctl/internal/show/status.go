package show

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// statusOptions are the flags of ringctl status.
type statusOptions struct {
	cli.ShowOptions
	failOn   string
	keys     bool
	allViews bool
	format   string
}

func newStatusCommand(f *cli.Factory) *cobra.Command {
	o := statusOptions{ShowOptions: cli.ShowOptions{Factory: f}}
	c := &cobra.Command{
		Use:   "status",
		Short: "Show whether writes and queries work, and every ring in one line",
		Long: `Show the headline of the cluster: what has failed, whether writes and queries work, and how many more
instances or zones the cluster can lose.

Then show one line per ring: the verdict, instances by state, zones, how many more instances can fail before a key
loses its write or read quorum, how evenly keys are distributed, and the most severe problem. Components without a
ring, such as query-frontends, follow. -o wide also shows the rings that no tenant uses, and whose view was read.

The exit code is 1 if a verdict is CRITICAL (see --fail-on) or no ring is found. Leases, and facts that could not be
read, are listed above the table. With --all-views, ringctl reads every node and checks whether all nodes agree. It
reports the worst view of each ring, ignoring views that are only out of date. --format does the same for monitoring
systems:

  nagios       one line with performance data; exit codes 0 ok, 1 warning, 2 critical, 3 unknown
  prometheus   the text format, for a textfile collector (ringctl serve is the exporter)`,
		Example: "  ringctl status\n  ringctl status -o json | jq '.items[] | select(.verdict != \"OK\")'\n  ringctl status --watch\n" +
			"  ringctl status --all-views --fail-on warning\n  ringctl status --format nagios\n  ringctl status --format prometheus > /var/lib/node_exporter/ringctl.prom",
		RunE: func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().StringVar(&o.failOn, "fail-on", "critical", "exit with 1 at this verdict or worse: warning, critical, never")
	c.Flags().BoolVar(&o.keys, "keys", false, "list all keys in the gossip store instead, including those that are not rings")
	c.Flags().BoolVar(&o.allViews, "all-views", false, "read every node and report the worst view of each ring")
	c.Flags().StringVar(&o.format, "format", "", "output for monitoring systems: nagios or prometheus")
	o.AddFlags(c)
	c.MarkFlagsMutuallyExclusive("keys", "all-views", "format")
	c.MarkFlagsMutuallyExclusive("watch", "all-views", "format")
	return cli.WithRules(c,
		cli.Unused("kafka-config"),
		cli.Requires("join observe interval", "watch"),
		cli.Requires("advertise", "join"),
		cli.UnusedWith("fail-on", "keys format watch"),
		cli.UnusedWith(cli.FormatFlags, "format"))
}

func (o *statusOptions) run(ctx context.Context) error {
	limit, err := cli.ParseFailOn(o.failOn)
	if err != nil {
		return err
	}
	o.Cluster.ShowsHeadline = !o.keys
	switch {
	case o.format != "":
		return o.monitor(ctx)
	case o.allViews:
		return o.worstOfAllViews(ctx, limit)
	case o.keys:
		return o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) { return document.Rings(s), nil })
	}
	var worst model.Verdict
	var problem string
	err = o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		h := model.HeadlineOf(s)
		worst, problem = s.Verdict, s.Problem
		if h.Verdict != worst { // no ring is to blame
			worst, problem = h.Verdict, h.Text
		}
		limit = limitFor(s, limit)
		d := document.Status(s, o.Out.IsBrief())
		if o.Out.HeadlineText(&h) != "" { // other outputs list only rings
			document.AddComponents(d.Table, s.Components)
		}
		if o.Watch { // the screen is cleared first
			d.Text = o.Out.HeadlineText(&h)
			return d, nil
		}
		return d, o.Out.Headline(&h)
	})
	if err != nil {
		return err
	}
	return failOn(worst, limit, problem)
}

// limitFor lowers the limit for a view that lacks rings, because any of them may be CRITICAL.
func limitFor(s *model.Snapshot, limit int) int {
	if s.MissingRings() != "" && limit == model.Critical.Rank() {
		return model.Unknown.Rank()
	}
	return limit
}

func failOn(v model.Verdict, limit int, problem string) error {
	if v.Rank() < limit {
		return nil
	}
	return &model.Error{Code: model.CodeNo, Err: fmt.Errorf("%s: %s", v, problem), Hint: "ringctl doctor explains it"}
}

// worstOfAllViews prints each ring as the worst of all views shows it.
func (o *statusOptions) worstOfAllViews(ctx context.Context, limit int) error {
	views, failed, err := o.Cluster.Views(ctx)
	if err != nil {
		return err
	}
	limit = limitFor(views[0], limit)
	h := model.HeadlineOf(views...)
	if err := o.Out.Headline(&h); err != nil {
		return err
	}
	o.Out.Notes(document.Caveats(views[0])...)
	checks, worst := monitor.Checks(views, failed)
	d := monitor.Document(checks)
	d.Headline = &h
	if err := o.Out.Print(d); err != nil {
		return err
	}
	return failOn(worst, limit, monitor.FirstProblem(checks))
}

// monitor prints the worst of all views for a monitoring system.
func (o *statusOptions) monitor(ctx context.Context) error {
	if o.format != "nagios" && o.format != "prometheus" {
		return cli.UsageError("invalid --format %q: use nagios or prometheus", o.format)
	}
	views, failed, err := o.Cluster.Views(ctx)
	switch {
	case err != nil && o.format == "nagios":
		fmt.Fprintln(o.Env.Stdout, "RINGS UNKNOWN - no member could be reached")
		return monitor.State{Exit: 3}
	case err != nil:
		return err
	case o.format == "nagios":
		checks, worst := monitor.Checks(views, failed)
		return monitor.WriteNagios(o.Env.Stdout, checks, worst, new(model.HeadlineOf(views...)))
	}
	return monitor.WriteMetrics(o.Env.Stdout, views, failed, monitor.Diagnose(views, failed))
}
