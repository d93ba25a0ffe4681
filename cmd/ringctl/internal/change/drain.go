package change

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// drainOptions are the flags of ringctl partition drain.
type drainOptions struct {
	changeOptions
	client.DrainRequest
	follow time.Duration
	holder string
}

func newDrainCommand(f *cli.Factory, ring *string) *cobra.Command {
	o := drainOptions{changeOptions: newChangeOptions(f)}
	c := &cobra.Command{
		Use:   "drain PARTITION",
		Short: "Scale down a partition step by step",
		Long: `Scale down a partition. Each call runs the next step that is due and prints the remaining steps. The
progress is stored in the ring, so the command can be interrupted and repeated at any time.

  1. Deactivate the partition, so that it receives no new data (--lock also locks its state).
  2. Wait until no query needs its owners: for --window, or longer if the configuration of the cluster requires it.
  3. Wait until blocks contain its data, according to the offsets in Kafka and tempod's owners, and queriers have seen them.
  4. With --remove, remove the partition. On Tempo, stop its owners after that: every query fails while a partition has none.
     On other products, the drain tells you when to stop them, and forgets them before it removes the partition.

While it runs, the drain holds a lease on the owners. With --force, step 2 waits only for --window, and step 3
accepts the block-builder's lag metric if the Kafka offsets cannot be read. --force also ignores owners that cannot
be reached, does not wait until queriers have seen the last block, and skips the check of ringctl can-stop.

The exit code is 0 when the drain is finished, and 1 while it is not safe to continue.`,
		Example:           "  ringctl partition drain 3 --lock --yes\n  ringctl partition drain 3 --window 1h --ask http://live-store-zone-a-3:3200\n  ringctl partition drain 3 --follow 3h --remove --confirm=3",
		ValidArgsFunction: f.CompletePartitions,
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.Ring = *ring
			o.Partition, err = cli.ParsePartition(args[0])
			if err != nil {
				return err
			}
			return o.run(c.Context())
		},
	}
	c.Flags().Var(cli.DurationValue(&o.Window, client.DefaultDrainWindow), "window",
		"how long the owners must keep running after the partition is deactivated, at least")
	c.Flags().StringSliceVar(&o.OwnerURLs, "ask", nil,
		"base `URLs` of the partition's tempod owners, if ringctl cannot find them")
	c.Flags().BoolVar(&o.Lock, "lock", false, "lock the partition's state when it is deactivated")
	c.Flags().BoolVar(&o.Remove, "remove", false, "remove the partition when that is safe")
	c.Flags().Var(cli.DurationValue(&o.follow, 0), "follow",
		"keep running for at most this long, and run each step when it is due")
	cli.AddHolderFlag(c, &o.holder)
	o.addFlags(c)
	return c
}

func (o *drainOptions) run(ctx context.Context) error {
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	if o.Ring != "" {
		if s, err := cl.Snapshot(ctx); err == nil { // --follow outlasts a cluster that cannot be read
			o.Ring = o.NamesIn(s).Ring(o.Ring)
		}
	}
	o.Force, o.BuiltAt = o.force, o.Dirs.Mark(o.DrainMark(o.Ring, o.Partition))
	if o.follow > 0 && !o.dryRun {
		return o.followDrain(ctx, cl)
	}
	s, err := cl.DrainStep(ctx, o.DrainRequest, func(ctx context.Context, p *client.Plan) error {
		release, err := o.takeLease(ctx, cl)
		if err != nil {
			return err
		}
		defer release()
		_, err = o.confirmAndApply(ctx, cl, p)
		return err
	})
	if err != nil {
		return err
	}
	o.remember(s)
	return o.printStatus(s)
}

// takeLease takes the lease of the drain, unless the command changes nothing.
func (o *drainOptions) takeLease(ctx context.Context, cl *client.Client) (release func(), err error) {
	if o.dryRun || o.Cluster.Context.ReadOnly {
		return func() {}, nil
	}
	h, err := cl.HoldDrain(ctx, o.DrainRequest, client.LeaseRequest{Holder: o.holder, Reason: o.reason})
	return o.keepLease(ctx, h, err)
}

// remember saves since when blocks contain the data, which the cluster does not record.
func (o *drainOptions) remember(s *client.DrainStatus) {
	if s == nil || o.dryRun || s.BuiltAt.Equal(o.BuiltAt) {
		return
	}
	o.BuiltAt = s.BuiltAt
	if err := o.Dirs.SetMark(o.DrainMark(o.Ring, o.Partition), s.BuiltAt); err != nil {
		o.Out.Message("warning: the next call waits for the queriers again, so use --follow: %v", err)
	}
}

// followDrain makes each step when it is due.
func (o *drainOptions) followDrain(ctx context.Context, cl *client.Client) error {
	release, err := o.takeLease(ctx, cl)
	if err != nil {
		return err
	}
	defer release()
	apply := func(ctx context.Context, p *client.Plan) error {
		if o.Remove { // one confirmation covers all steps, so that none waits at a prompt hours later
			p.Danger, p.Confirm = client.Severe, strconv.Itoa(int(o.Partition))
		}
		_, err := o.confirmAndApply(ctx, cl, p)
		if err == nil && o.Remove {
			o.Confirm = p.Confirm
		}
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, o.follow)
	defer cancel()
	var unreachable error // why the latest poll returned no view
	last := ""
	s, err := cl.Drain(ctx, o.DrainRequest, client.DrainOptions{Apply: apply, Report: func(s *client.DrainStatus, err error) {
		o.remember(s)
		next := ""
		if unreachable = err; err != nil {
			next = fmt.Sprintf("no view, retrying: %v", err)
		} else if !s.Finished(o.DrainRequest) {
			next = o.nextStep(s)
		}
		if next != "" && next != last {
			last = next
			o.Out.Message("%s", next)
		}
	}})
	switch {
	case err == nil || s != nil && errors.Is(err, context.DeadlineExceeded):
		return o.printStatus(s)
	case unreachable != nil && errors.Is(err, context.DeadlineExceeded):
		return unreachable
	}
	return err
}

// printStatus prints the progress and the next step.
func (o *drainOptions) printStatus(s *client.DrainStatus) error {
	shown := *s
	shown.Next = o.nextStep(s)
	if err := o.Out.Print(drainDocument(&shown)); err != nil {
		return err
	}
	if s.Finished(o.DrainRequest) {
		return nil
	}
	return &model.Error{Code: model.CodeNo, Op: fmt.Sprintf("drain partition %d", s.Partition), Err: errors.New("not finished: " + shown.Next)}
}

// nextStep returns the next step with the command that makes it.
func (o *drainOptions) nextStep(s *client.DrainStatus) string {
	words := []string{"ringctl", "partition", "drain", strconv.Itoa(int(o.Partition))}
	if o.Ring != "" {
		words = append(words, "--ring", o.Ring)
	}
	if o.Window != client.DefaultDrainWindow {
		words = append(words, "--window", o.Window.String())
	}
	command := shell.Join(words...)
	switch {
	case s.State == client.StateGone:
		return s.Next
	case s.Safe:
		return fmt.Sprintf("%s: %s --remove --confirm=%d", s.Next, command, s.Partition)
	case s.State != "INACTIVE":
		return fmt.Sprintf("%s: %s --yes", s.Next, command)
	}
	return s.Next
}

func drainDocument(s *client.DrainStatus) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "PARTITION", Right: true}, {Title: "STATE"}, {Title: "SINCE"}, {Title: "LOCKED"}, {Title: "OWNERS"}, {Title: "SAFE"}, {Title: "NEXT"}}}
	safeToRemove := document.YesNo(s.Safe)
	if s.State == client.StateGone {
		safeToRemove = "" // nothing is left to remove
	}
	t.Add(s.Partition, s.State, model.FormatTime(s.Since), document.YesNo(s.Locked), strings.Join(s.Owners, ","),
		safeToRemove, s.Next)
	return &render.Document{Kind: "DrainStatus", Data: s, Table: t, Names: []string{strconv.Itoa(int(s.Partition))}}
}

// keepLease renews a lease until release is called. It takes the results of the request for the lease: if the cluster
// has no store for it, the command continues with a warning.
func (o *drainOptions) keepLease(ctx context.Context, h *client.Hold, err error) (release func(), _ error) {
	switch {
	case errors.Is(err, client.ErrNoLeaseStore):
		o.Out.Message("warning: %v; other callers do not see this step\nhint: %s", err, model.HintOf(err))
		return func() {}, nil
	case err != nil:
		return nil, err
	}
	end := h.Keep(ctx)
	return func() {
		if err := end(); err != nil {
			o.Out.Message("warning: the lease remains until it expires: %v", err)
		}
	}, nil
}
