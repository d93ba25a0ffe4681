// Package guard has the command that runs the guard in a pod, and its subcommands that preview and pause it. The guard
// itself is in internal/ops/guard.
package guard

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/internal/ops/guard"
)

// guardTimeout is the guard's default for --timeout. A decision reads all nodes twice within the webhook's timeout.
const guardTimeout = 3 * time.Second

// guardName matches the names that a store of leases keeps unchanged.
var guardName = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,58}$`)

// guardOptions are the flags of ringctl guard.
type guardOptions struct {
	*cli.Factory
	guard.Config
	listen, metrics, cert, key string
	hosts                      []string
}

// NewCommand returns ringctl guard.
func NewCommand(f *cli.Factory) *cobra.Command {
	o := guardOptions{Factory: f}
	c := &cobra.Command{
		Use:   "guard",
		Short: "Guard, preview and pause the stops of pods on Kubernetes",
		Long: `Run in a pod as an admission webhook for the evictions in its namespace. An eviction is allowed if the pod's
instances can stop, as in ringctl can-stop. The guard then holds a lease on these instances until they serve again.
If they cannot stop, the response is 429 with the reason, which kubectl drain prints before it retries.

Without --enforce, the guard refuses nothing and changes nothing in the rings: it reports what it would do.
Each decision is a line of JSON on stdout. /metrics also has the metrics of ringctl serve.

The guard finds the cluster among the pods of its namespace, unless --seeds, --etcd or --consul is given. The
guard's default for --timeout is 3s. The Helm chart deploy/helm/ringctl installs the guard. The subcommands run on
your machine, with --kube.`,
		Example: "  ringctl guard --webhook-cert tls.crt --webhook-key tls.key\n" +
			"  ringctl guard --webhook-cert tls.crt --webhook-key tls.key --enforce --forget-after 1h",
		RunE: func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	flags := c.Flags()
	flags.BoolVar(&o.Enforce, "enforce", false, "refuse evictions and take leases, instead of only reporting")
	flags.StringVar((*string)(&o.Deletions), "deletions", string(guard.Ignoring),
		"`mode` for deletions of pods, as in rolling updates: ignore, report or enforce")
	flags.StringVar((*string)(&o.Rollouts), "rollouts", string(guard.Ignoring),
		"`mode` for replacing outdated pods of StatefulSets with OnDelete: ignore, report or enforce")
	flags.StringVar((*string)(&o.ScaleDowns), "scale-downs", string(guard.Ignoring),
		"`mode` for draining the pods that a StatefulSet scale-down removes: ignore, report or enforce")
	flags.StringVar((*string)(&o.Flushes), "flushes", string(guard.Ignoring),
		"`mode` for uploading the data of a pod without a persistent volume before it stops: ignore, report or enforce")
	flags.StringVar(&o.listen, "listen", ":9443", "`address` of the webhook, whose path is /evictions")
	flags.StringVar(&o.metrics, "metrics-listen", ":9946", "`address` of /metrics and /ready")
	flags.StringSliceVar(&o.hosts, "allowed-hosts", nil,
		"host `names` to accept besides localhost and IP addresses; beyond loopback, the default is all")
	flags.StringVar(&o.cert, "webhook-cert", "", "`file` with the certificate of the webhook")
	flags.StringVar(&o.key, "webhook-key", "", "`file` with the key of the webhook")
	flags.StringVar(&o.Name, "name", "ringctl-guard", "`name` in leases and events, the same for all replicas")
	flags.Var(cli.DurationValue(&o.ForgetAfter, 0), "forget-after",
		"forget an instance that is dead for this long and whose pod is gone for good (default: never)")
	flags.IntVar(&o.ForgetMax, "forget-max", 3, "forget nothing while more instances than this are dead")
	cli.AddStrictFlag(c, &o.Strict)
	c.AddCommand(append(newGuardSwitchCommands(f), newGuardPreviewCommand(f))...)
	return cli.WithRules(c, cli.Own(cli.Unused(cli.FormatFlags)),
		cli.Own(cli.Unused("from http kube namespace context tls-kube-secret")),
		cli.Requires("forget-max", "forget-after"))
}

func (o *guardOptions) check() error {
	for i, mode := range []guard.Mode{o.Deletions, o.Rollouts, o.ScaleDowns, o.Flushes} {
		flag := []string{"--deletions", "--rollouts", "--scale-downs", "--flushes"}[i]
		if mode != guard.Ignoring && mode != guard.Reporting && mode != guard.Enforcing {
			return cli.UsageError("invalid %s %q: use ignore, report or enforce", flag, mode)
		}
		if mode == guard.Enforcing && !o.Enforce {
			return cli.UsageError("%s=enforce needs --enforce, because the guard takes no leases without it", flag)
		}
	}
	switch {
	case o.cert == "" || o.key == "":
		return cli.UsageError("--webhook-cert and --webhook-key are required")
	case !guardName.MatchString(o.Name):
		return cli.UsageError("invalid --name %q: use up to 59 lowercase letters, digits, dots and hyphens", o.Name)
	case o.ForgetMax < 1:
		return cli.UsageError("invalid --forget-max %d: use a number of instances, at least 1", o.ForgetMax)
	case o.Cluster.Kube != "" || len(o.Cluster.HTTP) > 0 || o.Cluster.ContextName != "":
		return cli.UsageError("the guard covers the namespace of its pod: unset RINGCTL_KUBE, RINGCTL_HTTP and the context")
	case o.Env.Getenv("KUBERNETES_SERVICE_HOST") == "":
		return cli.UsageError("the guard runs only in a pod; the Helm chart deploy/helm/ringctl installs it")
	}
	return nil
}

func (o *guardOptions) run(ctx context.Context) error {
	if err := o.check(); err != nil {
		return err
	}
	serverTLS, err := guard.ServerTLS(o.cert, o.key)
	if err != nil {
		return err
	}
	inside, err := openInside(o.Factory)
	if err != nil {
		return err
	}
	o.Cluster.Timeout = cmp.Or(o.Cluster.Timeout, guardTimeout)
	if _, err := o.Cluster.Config(ctx); err != nil { // wrong flags must not look like a cluster that is down
		return err
	}
	o.Kubernetes, o.Connect = inside, o.Cluster.Client
	o.RingsInStore = len(o.Cluster.Etcd) > 0 || o.Cluster.Consul != ""
	o.Log = slog.New(slog.NewJSONHandler(o.Env.Stdout, nil))

	webhook, err := tls.Listen("tcp", o.listen, serverTLS)
	if err != nil {
		return fmt.Errorf("guard: %w", err)
	}
	defer webhook.Close()
	status, err := net.Listen("tcp", o.metrics)
	if err != nil {
		return fmt.Errorf("guard: %w", err)
	}
	o.Log.Info("started", "namespace", inside.Name(), "enforce", o.Enforce,
		"webhook", webhook.Addr().String(), "metrics", status.Addr().String())
	g := guard.New(o.Config)
	exporter := monitor.NewExporter(g, guard.IdleInterval, nil, monitor.Diagnose)
	return g.Serve(ctx, webhook, status, exporter, o.hosts...)
}
