package command

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// topOptions are the flags of ringctl top.
type topOptions struct {
	*factory
	followOptions
	mouse  bool
	traces settings.Traces
}

func newTopCommand(f *factory) *cobra.Command {
	o := topOptions{factory: f}
	c := &cobra.Command{
		Use:   "top",
		Short: "Open the dashboard",
		Long: `Open the live dashboard: overview, rings, partitions, views, doctor, events, what-if, traces and tenants.
Press ? for the keys.

ringctl joins the cluster as a guest if the nodes can reach this machine, and polls one node otherwise. :ctx
switches to another saved cluster.

The theme follows the terminal; t switches it, and :theme NAME selects dark, light, 16 or mono. NO_COLOR or --color never
turn colors off. RINGCTL_ASCII=1 restricts the screen to ASCII characters.`,
		Example: "  ringctl top\n  ringctl --context prod top --observe",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().BoolVar(&o.mouse, "mouse", true, "support the mouse; selecting text then requires shift")
	o.addFlags(c)
	addTraceFlags(c.Flags(), &o.traces, "otlp")
	return withRules(c, unused(formatFlags), unused("from"))
}

func (o *topOptions) run(ctx context.Context) error {
	if !o.env.StdoutTerminal || !o.env.StdinTerminal {
		return usageError("the dashboard needs a terminal; use ringctl status --watch to print lines instead")
	}
	cluster, err := o.open(ctx, o.factory)
	if err != nil {
		return err
	}
	t := o.dashboard()
	t.Cluster, t.Mouse, t.Contexts, t.Connect = cluster, o.mouse, o.contexts, o.connect
	return o.env.Top(ctx, t)
}

// open connects to the cluster that f selects.
func (o *topOptions) open(ctx context.Context, f *factory) (Cluster, error) {
	cl, err := o.client(ctx, f.cluster, !o.observe)
	if err != nil {
		return Cluster{}, err
	}
	source := &traceOptions{factory: f}
	if f == o.factory { // the flags do not apply to the contexts that :ctx opens
		source.given = o.traces
	}
	saved, err := source.settings()
	if err != nil {
		return Cluster{}, err
	}
	name := cl.Config().Consul + strings.Join(slices.Concat(cl.Config().Seeds, cl.Config().HTTP, cl.Config().Etcd), ",")
	if p := cl.Config().Platform; p != nil {
		name = p.Name()
	}
	audit := func(r *client.Result, err error) error { return f.audit(r, "ringctl top", "", false, err) }
	return Cluster{Client: cl, Name: cmp.Or(f.cluster.contextName, name), Flags: f.cluster.selectingFlags(),
		OpenTraces: source.api, Tenant: saved.Tenant, Marks: f.Marks(),
		ReadOnly: f.cluster.context.ReadOnly, Audit: audit}, nil
}

// contexts returns the names of the saved contexts.
func (o *topOptions) contexts() []string {
	file, err := o.dirs.Load()
	if err != nil {
		return nil
	}
	return file.Names()
}

// connect opens the cluster of another context.
func (o *topOptions) connect(ctx context.Context, name string) (Cluster, error) {
	f, err := o.ForContext(name)
	if err != nil {
		return Cluster{}, err
	}
	return o.open(ctx, f)
}
