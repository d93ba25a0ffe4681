package command

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// followOptions select how a long-running command reads the cluster.
type followOptions struct {
	join, observe bool
	advertise     string
	interval      time.Duration
}

func (o *followOptions) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&o.join, "join", false, "join the cluster as a guest, to see changes as they spread")
	f.BoolVar(&o.observe, "observe", false, "poll one node, without joining the cluster")
	f.StringVar(&o.advertise, "advertise", "", "`ip:port` at which nodes reach this machine, with --join")
	f.Var(durationValue(&o.interval, 0), "interval", "poll interval when observing (default 5s)")
	c.MarkFlagsMutuallyExclusive("join", "observe")
}

// client returns a client that joins the cluster if join is true.
func (o *followOptions) client(ctx context.Context, cluster *connection, join bool) (*client.Client, error) {
	cfg, err := cluster.configWithLabel(ctx)
	if err != nil {
		return nil, err
	}
	cfg.Join, cfg.Advertise, cfg.Poll = join, o.advertise, o.interval
	return client.New(cfg)
}

// showOptions belong to commands that print one snapshot, or with --watch one after each change.
type showOptions struct {
	*factory
	followOptions
	watch bool
}

func (o *showOptions) addFlags(c *cobra.Command) {
	c.Flags().BoolVarP(&o.watch, "watch", "w", false, "print again after each change; JSON takes one line each")
	o.followOptions.addFlags(c)
}

// show prints the document that build makes of a snapshot.
func (o *showOptions) show(ctx context.Context, build func(*model.Snapshot) (*render.Document, error)) error {
	if o.watch {
		return o.showChanges(ctx, build)
	}
	s, err := o.cluster.snapshot(ctx)
	if err != nil {
		return err
	}
	d, err := build(s)
	if err != nil {
		return err
	}
	o.out.source(s)
	return o.out.print(d)
}

// showChanges prints a document after each change until the context ends.
func (o *showOptions) showChanges(ctx context.Context, build func(*model.Snapshot) (*render.Document, error)) error {
	cl, err := o.client(ctx, o.cluster, o.join)
	if err != nil {
		return err
	}
	for s, err := range cl.Watch(ctx) {
		if err != nil {
			o.out.message("no view: %v", err)
			continue
		}
		d, err := build(s)
		if err != nil {
			return err
		}
		if o.out.format.ForPeople() && o.env.StdoutTerminal {
			if _, err := io.WriteString(o.env.Stdout, "\x1b[H\x1b[2J"); err != nil {
				return err
			}
		}
		o.out.source(s)
		if err := o.out.printNext(d, false); err != nil {
			return err
		}
	}
	return endOfWatch(ctx)
}

// endOfWatch returns the error of a watch that ended: reaching its time limit is none.
func endOfWatch(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil
	}
	return ctx.Err()
}

// withLimit returns ctx with a timeout, unless limit is zero.
func withLimit(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}
