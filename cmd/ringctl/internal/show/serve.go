package show

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// serveOptions are the flags of ringctl serve.
type serveOptions struct {
	*cli.Factory
	listen   string
	hosts    []string
	interval time.Duration
	journal  string
}

// NewServeCommand returns ringctl serve.
func NewServeCommand(f *cli.Factory) *cobra.Command {
	o := serveOptions{Factory: f}
	c := &cobra.Command{
		Use:   "serve",
		Short: "Run a Prometheus exporter for all rings",
		Long: `Read all nodes every --interval and serve the result at /metrics: the headline of ringctl status, health,
quorum margins, ranges without quorum, duplicate tokens, tombstones, partitions without owners, findings of ringctl
doctor, and disagreement between nodes. If nodes see a ring differently, its gauges show the worst view. Views that
are only out of date are ignored.

/ready returns 200 while the latest view is at most three intervals old. Without a view, ring metrics are absent and
ringctl_up is 0. contrib/prometheus contains alerting rules, contrib/grafana a dashboard.

--journal keeps the events of the last 14 days in a file, for ringctl history show FILE.`,
		Example: "  ringctl serve --listen 127.0.0.1:9946 --interval 30s",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	c.Flags().StringVar(&o.listen, "listen", "127.0.0.1:9946", "`address` to listen on")
	c.Flags().StringSliceVar(&o.hosts, "allowed-hosts", nil,
		"host `names` to accept besides localhost and IP addresses; beyond loopback, the default is all")
	c.Flags().Var(cli.DurationValue(&o.interval, 30*time.Second), "interval", "poll interval")
	c.Flags().StringVar(&o.journal, "journal", "", "`file` to which each poll with an event is added")
	return cli.WithRules(c, cli.Unused(cli.FormatFlags), cli.Unused("from kafka-config"))
}

func (o *serveOptions) run(ctx context.Context) error {
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	var cluster monitor.Cluster = cl
	if o.journal != "" {
		file := &history.JournalFile{Path: o.journal}
		if err := file.Check(); err != nil {
			return err
		}
		cluster = journaled{cl, file, o.Out}
	}
	every := max(o.interval, time.Second)
	l, err := net.Listen("tcp", o.listen)
	if err != nil {
		return fmt.Errorf("serve: %w", err)
	}
	o.Out.Message("serving http://%s/metrics, polling every %s", l.Addr(), humanize.Duration(every))
	logError := func(err error) { o.Out.Message("no view: %v", err) }
	return monitor.NewExporter(cluster, every, logError, monitor.Diagnose).Serve(ctx, l, o.hosts...)
}

// journaled adds each poll of a cluster to a journal.
type journaled struct {
	monitor.Cluster
	file *history.JournalFile
	out  *cli.Printer
}

// Views implements monitor.Cluster.
func (j journaled) Views(ctx context.Context) ([]*model.Snapshot, error) {
	views, err := j.Cluster.Views(ctx)
	if len(views) == 0 {
		j.file.Interrupt()
	} else if ctx.Err() == nil {
		if err := j.file.Add(model.Representative(views)); err != nil {
			j.out.Message("%v", err)
		}
	}
	return views, err
}
