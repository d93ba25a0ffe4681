package command

import (
	"cmp"
	"context"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// Top configures the dashboard.
type Top struct {
	// Cluster is the cluster to show. Recording replaces it if it is set.
	Cluster   Cluster
	Recording iter.Seq2[*model.Snapshot, error]
	Name      string // of the recording
	// Contexts returns the names of saved clusters, and Connect opens one. Both can be nil.
	Contexts func() []string
	Connect  func(ctx context.Context, name string) (Cluster, error)
	// Color, ASCII and Mouse describe what the terminal supports.
	Color, ASCII, Mouse bool
	// In and Out are the terminal.
	In  io.Reader
	Out io.Writer
}

// Cluster is a running cluster for the dashboard.
type Cluster struct {
	Client *client.Client
	// Name is the name of the context, or the address.
	Name     string
	ReadOnly bool
	// Flags select the cluster in other commands.
	Flags []string
	// Distributors are the URLs of all distributors, if they do not use the default port.
	Distributors []string
	// OpenTraces finds the query API, and Tenant selects its traces. OpenTraces can be nil.
	OpenTraces func(context.Context) (*traceclient.Client, error)
	Tenant     string
	// Audit writes a change to the audit log.
	Audit func(*client.Result, error) error
	// Marks can be nil.
	Marks client.BuiltMarks
}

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
	traces := &traceOptions{factory: f}
	if f == o.factory { // the flags do not apply to the contexts that :ctx opens
		traces.given = o.traces
	}
	saved, err := traces.settings()
	if err != nil {
		return Cluster{}, err
	}
	changes := changeOptions{factory: f}
	name := cl.Config().Consul + strings.Join(slices.Concat(cl.Config().Seeds, cl.Config().HTTP, cl.Config().Etcd), ",")
	if p := cl.Config().Platform; p != nil {
		name = p.Name()
	}
	return Cluster{Client: cl, Name: cmp.Or(f.cluster.contextName, name), Flags: f.cluster.selectingFlags(),
		OpenTraces: traces.api, Tenant: saved.Tenant, Marks: builtMarks{f},
		ReadOnly: f.cluster.context.ReadOnly, Audit: func(r *client.Result, err error) error { return changes.audit(r, "ringctl top", err) }}, nil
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
	f := newFactory(o.env)
	f.out.quiet = true
	f.cluster.contextName, f.cluster.zoneAware, f.cluster.extendWrites = name, "auto", "auto"
	f.cluster.given = f.cluster.selectingFlags()
	if err := f.cluster.useContext(); err != nil {
		return Cluster{}, err
	}
	return o.open(ctx, f)
}

// dashboard returns the settings that every dashboard shares.
func (f *factory) dashboard() Top {
	return Top{Color: f.out.colorStdout(), ASCII: f.env.Getenv("RINGCTL_ASCII") != "", Mouse: true, In: f.env.Stdin,
		Out: direct(f.env.Stdout)}
}
