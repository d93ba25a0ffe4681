package show

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

func newProcessesCommand(f *cli.Factory) *cobra.Command {
	c := &cobra.Command{
		Use:   "processes",
		Short: "List the processes with their state, release, age, CPU time, memory and disk",
		Long: `List every process once, whatever rings it is in. The figures come from the metrics of each process.

CPU is the CPU time since the start. MEMORY is the resident memory beside GOMEMLIMIT, which tempod derives from its
cgroup. DISK is the fullest file system that tempod writes to. OWNS is the share of the keys of which the process holds
a copy. A process that has left stays in the list for as long as its tombstone, which is some minutes.`,
		Example: "  ringctl processes\n  ringctl processes -o json | jq -r '.items[] | select(.state != \"up\") | .id'",
		RunE:    func(c *cobra.Command, _ []string) error { return listProcesses(c.Context(), f) },
	}
	return cli.WithRules(c, cli.Unused("kafka-config"))
}

func listProcesses(ctx context.Context, f *cli.Factory) error {
	f.Cluster.ShowsHeadline = true
	f.Cluster.ShowsLoad = true // in a large cluster, a quick probe would leave many processes without figures
	cl, err := f.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	s, err := f.Cluster.SnapshotOf(ctx, cl)
	if err != nil {
		return err
	}
	headline := model.HeadlineOf(s)
	d := document.Processes(s, cl.Processes(ctx, s))
	d.Headline = &headline
	d.Text = f.Out.HeadlineText(&headline)
	return f.Out.Print(d)
}
