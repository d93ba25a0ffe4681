package guard

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/guard"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

func newGuardPreviewCommand(f *cli.Factory) *cobra.Command {
	return cli.WithRules(&cobra.Command{
		Use:   "preview [STATEFULSET[=REPLICAS]...]",
		Short: "Show the order and the duration of an upgrade or a scale-down",
		Long: `Show what the guard would do: the pods in order, their waits with the reasons, the total time, and the
--timeout that helm upgrade --wait needs. Nothing is changed.

Name a StatefulSet to preview its upgrade, or pass STATEFULSET=REPLICAS to preview a scale-down. Without arguments,
ringctl previews the rollout or scale-down in progress. If there is none, it previews an upgrade of all StatefulSets
of the cluster.

The exit code is 1 if a pod would wait forever.`,
		Example: "  ringctl --kube traces guard preview\n" +
			"  ringctl --kube traces guard preview ingester-zone-a=1 ingester-zone-b=1 ingester-zone-c=1",
		RunE: func(c *cobra.Command, args []string) error { return previewGuard(c.Context(), f, args) },
	}, cli.Unused("from"))
}

func previewGuard(ctx context.Context, f *cli.Factory, args []string) error {
	changes := map[string]int{}
	for _, arg := range args {
		name, number, scales := strings.Cut(arg, "=")
		replicas, err := strconv.Atoi(number)
		if !scales {
			replicas = guard.Upgrade
		} else if err != nil || replicas < 0 {
			return cli.UsageError("invalid replicas in %q: use STATEFULSET=NUMBER", arg)
		}
		changes[name[strings.LastIndexByte(name, '/')+1:]] = replicas // also statefulset/NAME, as in kubectl
	}
	namespace, err := guardedNamespace(f)
	if err != nil {
		return err
	}
	views, _, err := f.Cluster.Views(ctx)
	if err != nil {
		return err
	}
	p, err := guard.Preview(ctx, namespace, views, changes)
	if err != nil {
		return err
	}
	for _, text := range p.Warnings {
		f.Out.Message("warning: %s", text)
	}
	switch err := f.Out.Print(guardPlanDocument(p)); {
	case err != nil:
		return err
	case p.Waits != "":
		return model.Fail(model.CodeNo, "", "", "the total time is unknown: %s", p.Waits)
	case len(p.Turns) == 0:
		f.Out.Message("the guard has no pod to stop")
		return nil
	}
	f.Out.Message("%s in about %s, if each starts in %s like the current pods", model.Plural(len(p.Turns), "pod"),
		humanize.Duration(p.Ends.Sub(p.At).Round(time.Second)), p.PodStart)
	f.Out.Message("helm upgrade --wait needs --timeout %.0fm; with a shorter timeout, --rollback-on-failure or --atomic "+
		"may roll back before the change is complete\nto pause, run ringctl guard pause",
		time.Duration(p.HelmTimeout).Minutes())
	return nil
}

func guardPlanDocument(p *guard.Plan) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "POD"}, {Title: "ACTION"}, {Title: "STOPS"}, {Title: "DONE"},
		{Title: "WAITS"}}}
	d := &render.Document{Kind: "GuardPlan", Data: p, Table: t}
	after := func(at time.Time) string {
		if at.IsZero() {
			return "unknown"
		}
		return "+" + humanize.Duration(max(at.Sub(p.At), 0).Round(time.Second))
	}
	for _, turn := range p.Turns {
		action, waits := "restart", []string{turn.Waits}
		if turn.Leaves {
			action = "remove"
		}
		if turn.Drain > 0 {
			waits = []string{turn.Drain.String() + " until queries read its data from blocks", turn.Waits}
		}
		if turn.Upload > 0 {
			waits = append(waits, turn.Upload.String()+" before its stop, until its index is in the bucket")
		}
		if turn.Gap > 0 {
			waits = append(waits, turn.Gap.String()+" after its stop, until queries find its upload")
		}
		d.Names = append(d.Names, turn.Pod)
		t.Add(turn.Pod, action, after(turn.Stops), after(turn.Ends),
			strings.Join(slices.DeleteFunc(waits, func(text string) bool { return text == "" }), "; "))
	}
	return d
}

func newGuardSwitchCommands(f *cli.Factory) []*cobra.Command {
	commands := []*cobra.Command{{
		Use:   "pause",
		Short: "Pause rollouts and scale-downs",
		Long: `Pause the rollouts and scale-downs in the namespace. Pods that are already shutting down complete their
shutdown. The guard still refuses unsafe evictions, and does not let a scale-down delete pods. With
deletions=enforce, it does not let a rolling update delete pods either.`,
		RunE: func(c *cobra.Command, _ []string) error {
			return pauseGuard(c.Context(), f, client.DefaultHolder(),
				"the guard is paused; to continue, run ringctl guard resume")
		},
	}, {
		Use:   "resume",
		Short: "Resume rollouts and scale-downs",
		Long: `Resume the guard after ringctl guard pause, or after it has halted because an upload was not confirmed. The
guard continues where it left off, within half a minute. After a halt, check first that the bucket accepts uploads:
the other replicas may have the last copies of some recent data.`,
		RunE: func(c *cobra.Command, _ []string) error {
			return pauseGuard(c.Context(), f, "", "the guard continues; ringctl status shows its progress")
		},
	}, {
		Use:   "can-uninstall",
		Short: "Check whether the guard can be removed now",
		Long: `Check whether a rollout or a scale-down still needs the guard. If so, print the reason and exit with 1. The
guard's Helm chart runs this check before helm uninstall.`,
		RunE: func(c *cobra.Command, _ []string) error { return checkGuardRemoval(c.Context(), f) },
	}}
	for _, c := range commands {
		c.Example = "  ringctl --kube traces guard " + c.Use
		cli.WithRules(c, cli.Unused(cli.FormatFlags), cli.Unused(cli.QuorumFlags), cli.Unused("from"))
	}
	return commands
}

func pauseGuard(ctx context.Context, f *cli.Factory, by, done string) error {
	namespace, err := guardedNamespace(f)
	if err = cmp.Or(err, f.CheckWritable("guard")); err != nil {
		return err
	}
	if err := guard.Pause(ctx, namespace, by); err != nil {
		return err
	}
	if g, _ := namespace.Guard(ctx); g != nil && (g.State == model.GuardOff || g.State == model.GuardGone) {
		done = "warning: the guard is " + string(g.State) + ", so this takes effect only when the guard works again"
	}
	f.Out.Message("%s", done)
	return nil
}

func checkGuardRemoval(ctx context.Context, f *cli.Factory) error {
	namespace, err := guardedNamespace(f)
	if err != nil {
		return err
	}
	switch reason, err := guard.CanRemove(ctx, namespace); {
	case err != nil:
		return model.Fail(model.CodeNoView, "", "", "%w", err)
	case reason != "":
		return model.Fail(model.CodeNo, "", "wait until the rollout or scale-down is complete, or roll it back, and "+
			"uninstall again; helm uninstall --no-hooks removes the guard anyway, and ingesters without a persistent volume "+
			"can then lose the recent data that they have not uploaded", "the guard is still needed: %s", reason)
	}
	f.Out.Message("the guard can be uninstalled")
	return nil
}

// guardedNamespace returns the namespace that is selected, or else that of this pod.
func guardedNamespace(f *cli.Factory) (*kube.Cluster, error) {
	platform, err := f.Cluster.Platform()
	if cluster, ok := platform.(*kube.Cluster); ok || err != nil {
		return cluster, err
	}
	if f.Env.Getenv("KUBERNETES_SERVICE_HOST") == "" {
		return nil, cli.UsageError("this command needs --kube with the guard's namespace")
	}
	inside, err := openInside(f)
	if err != nil {
		return nil, err
	}
	return inside.Cluster, nil
}

// openInside selects the namespace of this pod.
func openInside(f *cli.Factory) (*kube.Inside, error) {
	server := net.JoinHostPort(f.Env.Getenv("KUBERNETES_SERVICE_HOST"), f.Env.Getenv("KUBERNETES_SERVICE_PORT"))
	inside, err := kube.OpenInside(server, kube.ServiceAccount, f.Cluster.KubeSelector)
	if err == nil {
		f.Cluster.Inside = inside
	}
	return inside, err
}
