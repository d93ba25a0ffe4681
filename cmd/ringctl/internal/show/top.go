package show

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/traces"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// topOptions are the flags of ringctl top.
type topOptions struct {
	*cli.Factory
	cli.FollowOptions
	mouse  bool
	traces settings.Traces
}

// NewTopCommand returns ringctl top.
func NewTopCommand(f *cli.Factory) *cobra.Command {
	o := topOptions{Factory: f}
	c := &cobra.Command{
		Use:   "top",
		Short: "Open the dashboard",
		Long: `Open the live dashboard: overview, rings, partitions, views, doctor, events, what-if, traces, tenants and
queries. Press ? for the keys.

ringctl joins the cluster as a guest if the nodes can reach this machine, and polls one node otherwise. :ctx
switches to another saved cluster.

The theme follows the terminal; t switches it, and :theme NAME selects dark, light, 16 or mono. NO_COLOR or --color never
turn colors off. The screen has only ASCII with RINGCTL_ASCII=1, or if the locale does not use UTF-8.`,
		Example: "  ringctl top\n  ringctl --context prod top --observe",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().BoolVar(&o.mouse, "mouse", true, "support the mouse; selecting text then requires shift")
	o.AddFlags(c)
	traces.AddFlags(c.Flags(), &o.traces, "otlp")
	return cli.WithRules(c, cli.Unused(cli.FormatFlags), cli.Unused("from"))
}

func (o *topOptions) run(ctx context.Context) error {
	if !o.Env.StdoutTerminal || !o.Env.StdinTerminal {
		return cli.UsageError("the dashboard needs a terminal; use ringctl status --watch to print lines instead")
	}
	cluster, err := o.open(ctx, o.Factory)
	if err != nil {
		return err
	}
	t := o.Dashboard()
	t.Cluster, t.Mouse, t.Contexts, t.Connect = cluster, o.mouse, o.contexts, o.connect
	return o.Env.Top(ctx, t)
}

// open connects to the cluster that f selects.
func (o *topOptions) open(ctx context.Context, f *cli.Factory) (cli.Cluster, error) {
	cl, err := o.Client(ctx, f.Cluster, !o.Observe)
	if err != nil {
		return cli.Cluster{}, err
	}
	source := &traces.Options{Factory: f}
	if f == o.Factory { // the flags do not apply to the contexts that :ctx opens
		source.Given = o.traces
	}
	saved, err := source.Settings()
	if err != nil {
		return cli.Cluster{}, err
	}
	name := cl.Config().Consul + strings.Join(slices.Concat(cl.Config().Seeds, cl.Config().HTTP, cl.Config().Etcd), ",")
	name = secret.HideInURLs(name)
	if p := cl.Config().Platform; p != nil {
		name = p.Name()
	}
	audit := func(r *client.Result, reason string, err error) error {
		return f.Audit(r, "ringctl top", reason, false, err)
	}
	return cli.Cluster{Client: cl, Name: cmp.Or(f.Cluster.ContextName, name), Flags: f.Cluster.SelectingFlags(),
		OpenTraces: source.API, Tenant: saved.Tenant, Marks: f.Marks(),
		ReadOnly: f.Cluster.Context.ReadOnly, Audit: audit}, nil
}

// contexts returns the names of the saved contexts.
func (o *topOptions) contexts() []string {
	file, err := o.Dirs.Load()
	if err != nil {
		return nil
	}
	return file.Names()
}

// connect opens the cluster of another context.
func (o *topOptions) connect(ctx context.Context, name string) (cli.Cluster, error) {
	f, err := o.ForContext(name)
	if err != nil {
		return cli.Cluster{}, err
	}
	return o.open(ctx, f)
}
