package command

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

	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/internal/ops/guard"
)

// guardTimeout is the guard's default for --timeout. A decision reads all nodes twice within the webhook's timeout.
const guardTimeout = 3 * time.Second

// guardName matches the names that a store of leases keeps unchanged.
var guardName = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,58}$`)

// guardOptions are the flags of ringctl guard.
type guardOptions struct {
	*factory
	guard.Config
	listen, metrics, cert, key string
}

func newGuardCommand(f *factory) *cobra.Command {
	o := guardOptions{factory: f}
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
	flags.StringVar(&o.cert, "webhook-cert", "", "`file` with the certificate of the webhook")
	flags.StringVar(&o.key, "webhook-key", "", "`file` with the key of the webhook")
	flags.StringVar(&o.Name, "name", "ringctl-guard", "`name` in leases and events, the same for all replicas")
	flags.Var(durationValue(&o.ForgetAfter, 0), "forget-after",
		"forget an instance that is dead for this long and whose pod is gone for good (default: never)")
	flags.IntVar(&o.ForgetMax, "forget-max", 3, "forget nothing while more instances than this are dead")
	addStrictFlag(c, &o.Strict)
	c.AddCommand(append(newGuardSwitchCommands(f), newGuardPreviewCommand(f))...)
	return withRules(c, own(unused(formatFlags)), own(unused("from http kube namespace context tls-kube-secret")),
		requires("forget-max", "forget-after"))
}

func (o *guardOptions) check() error {
	for i, mode := range []guard.Mode{o.Deletions, o.Rollouts, o.ScaleDowns, o.Flushes} {
		flag := []string{"--deletions", "--rollouts", "--scale-downs", "--flushes"}[i]
		if mode != guard.Ignoring && mode != guard.Reporting && mode != guard.Enforcing {
			return usageError("invalid %s %q: use ignore, report or enforce", flag, mode)
		}
		if mode == guard.Enforcing && !o.Enforce {
			return usageError("%s=enforce needs --enforce, because the guard takes no leases without it", flag)
		}
	}
	switch {
	case o.cert == "" || o.key == "":
		return usageError("--webhook-cert and --webhook-key are required")
	case !guardName.MatchString(o.Name):
		return usageError("invalid --name %q: use up to 59 lowercase letters, digits, dots and hyphens", o.Name)
	case o.ForgetMax < 1:
		return usageError("invalid --forget-max %d: use a number of instances, at least 1", o.ForgetMax)
	case o.cluster.kube != "" || len(o.cluster.http) > 0 || o.cluster.contextName != "":
		return usageError("the guard covers the namespace of its pod: unset RINGCTL_KUBE, RINGCTL_HTTP and the context")
	case o.env.Getenv("KUBERNETES_SERVICE_HOST") == "":
		return usageError("the guard runs only in a pod; the Helm chart deploy/helm/ringctl installs it")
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
	inside, err := openInside(o.factory)
	if err != nil {
		return err
	}
	o.cluster.timeout = cmp.Or(o.cluster.timeout, guardTimeout)
	if _, err := o.cluster.config(ctx); err != nil { // wrong flags must not look like a cluster that is down
		return err
	}
	o.Kubernetes, o.Connect = inside, o.cluster.client
	o.RingsInStore = len(o.cluster.etcd) > 0 || o.cluster.consul != ""
	o.Log = slog.New(slog.NewJSONHandler(o.env.Stdout, nil))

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
	return g.Serve(ctx, webhook, status, monitor.NewExporter(g, guard.IdleInterval, nil, monitor.Diagnose))
}
