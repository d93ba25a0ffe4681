package cli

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

// FollowOptions select how a long-running command reads the cluster.
type FollowOptions struct {
	join, Observe bool
	advertise     string
	interval      time.Duration
}

// AddFlags adds --join, --observe, --advertise and --interval.
func (o *FollowOptions) AddFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&o.join, "join", false, "join the cluster as a guest, to see changes as they spread")
	f.BoolVar(&o.Observe, "observe", false, "poll one node, without joining the cluster")
	f.StringVar(&o.advertise, "advertise", "", "`ip:port` at which nodes reach this machine, with --join")
	f.Var(DurationValue(&o.interval, 0), "interval", "poll interval when observing (default 5s)")
	c.MarkFlagsMutuallyExclusive("join", "observe")
}

// Client returns a client that joins the cluster if join is true.
func (o *FollowOptions) Client(ctx context.Context, cluster *Connection, join bool) (*client.Client, error) {
	cfg, err := cluster.ConfigWithLabel(ctx)
	if err != nil {
		return nil, err
	}
	cfg.Join, cfg.Advertise, cfg.Poll = join, o.advertise, o.interval
	return client.New(cfg)
}

// ShowOptions belong to commands that print one snapshot, or with --watch one after each change.
type ShowOptions struct {
	*Factory
	FollowOptions
	Watch bool
}

// AddFlags adds --watch and the flags of [FollowOptions].
func (o *ShowOptions) AddFlags(c *cobra.Command) {
	c.Flags().BoolVarP(&o.Watch, "watch", "w", false, "print again after each change; JSON takes one line each")
	o.FollowOptions.AddFlags(c)
}

// Show prints the document that build makes of a snapshot.
func (o *ShowOptions) Show(ctx context.Context, build func(*model.Snapshot) (*render.Document, error)) error {
	if o.Watch {
		return o.showChanges(ctx, build)
	}
	s, err := o.Cluster.Snapshot(ctx)
	if err != nil {
		return err
	}
	d, err := build(s)
	if err != nil {
		return err
	}
	o.Out.Source(s)
	return o.Out.Print(d)
}

// showChanges prints a document after each change until the context ends.
func (o *ShowOptions) showChanges(ctx context.Context, build func(*model.Snapshot) (*render.Document, error)) error {
	cl, err := o.Client(ctx, o.Cluster, o.join)
	if err != nil {
		return err
	}
	for s, err := range cl.Watch(ctx) {
		if err != nil {
			o.Out.Message("no view: %v", err)
			continue
		}
		d, err := build(s)
		if err != nil {
			return err
		}
		if o.Out.Format.ForPeople() && o.Env.StdoutTerminal {
			if _, err := io.WriteString(o.Env.Stdout, "\x1b[H\x1b[2J"); err != nil {
				return err
			}
		}
		o.Out.Source(s)
		if err := o.Out.PrintNext(d, false); err != nil {
			return err
		}
	}
	return EndOfWatch(ctx)
}

// EndOfWatch returns the error of a watch that ended: reaching its time limit is none.
func EndOfWatch(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil
	}
	return ctx.Err()
}

// WithLimit returns ctx with a timeout, unless limit is zero.
func WithLimit(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}
