package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/cmd/ringctl/demo"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// demoOptions are the flags of ringctl demo.
type demoOptions struct {
	demo.Options
	env          command.Env
	script, keep bool
}

func demoCommand(env command.Env) *cobra.Command {
	o := demoOptions{env: env, Options: demo.Options{Out: env.Stderr, Terminal: env.StderrTerminal && env.Getenv("TERM") != "dumb"}}
	c := &cobra.Command{
		Use:   "demo",
		Short: "Run a local tempod cluster to try ringctl",
		Long: `Start a tempod cluster on this machine, with three zones, nine ingesters and traffic, and open the
dashboard. On the Ring screen, K kills a node, P pauses it, R restarts it, + adds a node and Z a zone. The key ! or
--noisy starts a tenant that makes three ingesters hot. One of the traced services has become slow, and the Traces
screen leads to the cause. Without a terminal, or with --script, the demo causes and repairs failures and checks the
result of every step. With --keep the cluster runs until you press Ctrl-C, and other terminals can use it. One
tenant uses the replicated write path. The other uses --write-path; for kafka, the demo contains a broker and
block-builders. All processes and files are removed at the end.`,
		Example: "  ringctl demo\n  ringctl demo --keep\n  ringctl demo --script\n  ringctl demo --write-path kafka --keep",
		Args:    cobra.NoArgs,
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().BoolVar(&o.script, "script", false, "run the script also on a terminal")
	c.Flags().BoolVar(&o.keep, "keep", false, "run the cluster until interrupted, and save a context for it")
	c.Flags().BoolVar(&o.Noisy, "noisy", false, "add a tenant that is too large for its shard")
	c.Flags().StringVar(&o.Tempod, "tempod", "", "`path` of the tempod binary (default: beside this program, then on PATH)")
	c.Flags().Uint64Var(&o.Seed, "seed", 0, "seed of the random traffic (default: random)")
	c.Flags().StringVar(&o.WritePath, "write-path", demo.WritePaths[0], "write `path` of the second tenant: "+strings.Join(demo.WritePaths, " or "))
	_ = c.RegisterFlagCompletionFunc("write-path", cobra.FixedCompletions(demo.WritePaths, cobra.ShellCompDirectiveNoFileComp))
	c.MarkFlagsMutuallyExclusive("script", "keep")
	return cli.Standalone(c)
}

func (o *demoOptions) run(ctx context.Context) error {
	if !slices.Contains(demo.WritePaths, o.WritePath) {
		return &model.Error{Code: model.CodeUsage, Err: fmt.Errorf("unknown write path %q; use %s", o.WritePath, strings.Join(demo.WritePaths, " or "))}
	}
	var err error
	switch {
	case o.keep:
		err = demo.Run(ctx, o.Options, o.keepRunning)
	case o.script || !o.env.StdinTerminal || !o.env.StdoutTerminal:
		err = demo.RunScript(ctx, o.Options)
	default:
		err = demo.Run(ctx, o.Options, o.dashboard)
	}
	if err != nil {
		return &model.Error{Code: model.CodeNo, Op: "demo", Err: err}
	}
	return nil
}

func (o *demoOptions) dashboard(ctx context.Context, c *demo.Cluster) error {
	cluster := cli.Cluster{Client: c.Client, Name: "demo", Tenant: demo.Tenant,
		Flags: []string{"--seeds", c.Seeds[0], "--label", demo.Label},
		Audit: func(*client.Result, string, error) error { return nil }}
	cluster.OpenTraces = func(context.Context) (*traceclient.Client, error) {
		return traceclient.New(traceclient.Config{URLs: []string{c.API}}), nil
	}
	return topWith(ctx, command.Top{Cluster: cluster, Color: o.env.Getenv("NO_COLOR") == "",
		ASCII: cli.NeedsASCII(o.env.Getenv), Mouse: true,
		In: o.env.Stdin, Out: o.env.Stdout}, c)
}

// demoContext is the name of the context that --keep saves.
const demoContext = "ringctl-demo"

// keepRunning prints how to use the cluster and waits until the user stops it.
func (o *demoOptions) keepRunning(ctx context.Context, c *demo.Cluster) error {
	dirs := settings.FindDirs(o.env.Getenv)
	if err := saveDemoContext(dirs, c); err != nil {
		return err
	}
	printUsage(o.Out, programName(), c)
	if o.Noisy {
		fmt.Fprintf(o.Out, "\nThe limits of the tenant noisy are in %s\n", c.OverridesFile())
	}
	<-ctx.Done()
	return removeDemoContext(dirs, c)
}

func saveDemoContext(dirs settings.Dirs, c *demo.Cluster) error {
	file, err := dirs.Load()
	if err != nil {
		return err
	}
	zoneAware := true
	file.Contexts[demoContext] = settings.Context{Seeds: c.Seeds, KafkaStatus: c.KafkaStatus, Label: demo.Label, Product: "tempod", HeartbeatTimeout: settings.Duration(c.HeartbeatTimeout),
		Traces: settings.Traces{Tenant: demo.Tenant},
		Rings:  map[string]settings.Ring{"ingester": {ReplicationFactor: demo.ReplicationFactor, ZoneAware: &zoneAware}}}
	return dirs.Save(file)
}

// removeDemoContext removes the context unless another demo has replaced it.
func removeDemoContext(dirs settings.Dirs, c *demo.Cluster) error {
	file, err := dirs.Load()
	if err != nil || !slices.Equal(file.Contexts[demoContext].Seeds, c.Seeds) {
		return err
	}
	delete(file.Contexts, demoContext)
	if file.Current == demoContext {
		file.Current = ""
	}
	return dirs.Save(file)
}

// programName returns what to type to run this program.
func programName() string {
	self, err := os.Executable()
	if err != nil {
		return "ringctl"
	}
	if found, err := exec.LookPath("ringctl"); err == nil && found == self {
		return "ringctl"
	}
	return self
}

func printUsage(w io.Writer, program string, c *demo.Cluster) {
	fmt.Fprintf(w, `The cluster runs until you press Ctrl-C. In another terminal:

  %[1]s --context %[2]s status
  %[1]s --context %[2]s top
  %[1]s --context %[2]s traces services
  %[1]s --context %[2]s traces search '{ status = error }'
  curl -sG -H 'X-Scope-OrgID: replicated' %[3]s/api/search --data-urlencode 'q={ status = error }'

In a browser, the forms of the ring pages take the admin token %[8]s:

  %[3]s/ingester/ring
  %[3]s/partition-ring

Without the saved context:

  %[1]s --seeds %[4]s --label %[5]s --heartbeat-timeout %[6]s --rf %[7]d status
`, program, demoContext, c.API, strings.Join(c.Seeds, ","), demo.Label, c.HeartbeatTimeout, demo.ReplicationFactor,
		demo.AdminToken)
	if len(c.KafkaStatus) > 0 {
		fmt.Fprintf(w, "\nThe consumers of the Kafka topic, and their lag:\n\n  %s --context %s partitions --lag\n", program, demoContext)
	}
}
