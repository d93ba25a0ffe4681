package command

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
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/shell"
)

// drainOptions are the flags of ringctl partition drain.
type drainOptions struct {
	changeOptions
	client.DrainRequest
	follow time.Duration
}

func newDrainCommand(f *factory, ring *string) *cobra.Command {
	o := drainOptions{changeOptions: changeOptions{factory: f}}
	c := &cobra.Command{
		Use:   "drain PARTITION",
		Short: "Scale down a partition step by step",
		Long: `Scale down a partition. Each call makes the next step that is due and prints what follows. The progress is stored in the ring, so the
command can be interrupted and repeated at any time.

  1. Deactivate the partition, so that it receives no new data (--lock also locks its state).
  2. Wait until no query needs its owners: --window after the deactivation and, with --ask, until each of these tempod
     processes reports that blocks contain all its data. On the Kafka write path, also wait until block-builders have processed
     all records of the partition; a block-builder or live-store reports that at its address and --http-port.
  3. Wait until its owners have left the ring. Stopping them is up to you.
  4. With --remove, remove the partition.

The exit code is 0 when the drain is finished, and 1 while it is not safe to continue.`,
		Example:           "  ringctl partition drain 3 --lock --yes\n  ringctl partition drain 3 --window 1h --ask http://live-store-zone-a-3:3200\n  ringctl partition drain 3 --follow 3h --remove --confirm=3",
		ValidArgsFunction: f.completePartitions,
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.Ring = *ring
			if o.Partition, err = parsePartition(args[0]); err != nil {
				return err
			}
			return o.run(c.Context())
		},
	}
	c.Flags().DurationVar(&o.Window, "window", client.DefaultDrainWindow, "how long after the deactivation queries may need its owners")
	c.Flags().StringSliceVar(&o.OwnerURLs, "ask", nil, "base `URLs` of its tempod owners, to check whether blocks contain their data")
	c.Flags().BoolVar(&o.Lock, "lock", false, "lock its state when it is deactivated")
	c.Flags().BoolVar(&o.Remove, "remove", false, "remove it when that is safe")
	o.cluster.addHTTPPort(c.Flags())
	c.Flags().DurationVar(&o.follow, "follow", 0, "keep running for at most this long, and make each step when it is due")
	o.addFlags(c)
	return c
}

func (o *drainOptions) run(ctx context.Context) error {
	cl, err := o.cluster.client(ctx)
	if err != nil {
		return err
	}
	apply := func(ctx context.Context, p *client.Plan) error {
		_, err := o.confirmAndApply(ctx, cl, p)
		return err
	}
	if o.follow <= 0 || o.dryRun {
		s, err := cl.DrainStep(ctx, o.DrainRequest, apply)
		if err != nil {
			return err
		}
		return o.printStatus(s)
	}
	ctx, cancel := context.WithTimeout(ctx, o.follow)
	defer cancel()
	var unreachable error // why the latest poll returned no view
	last := ""
	s, err := cl.Drain(ctx, o.DrainRequest, client.DrainOptions{Apply: apply, Report: func(s *client.DrainStatus, err error) {
		next := ""
		if unreachable = err; err != nil {
			next = fmt.Sprintf("no view, retrying: %v", err)
		} else if !s.Finished(o.DrainRequest) {
			next = o.nextStep(s)
		}
		if next != "" && next != last {
			last = next
			o.out.message("%s", next)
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
	if err := o.out.print(drainDocument(&shown)); err != nil {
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
	t.Add(s.Partition, s.State, model.FormatTime(s.Since), document.YesNo(s.Locked), strings.Join(s.Owners, ","), document.YesNo(s.Safe), s.Next)
	return &render.Document{Kind: "DrainStatus", Data: s, Table: t, Names: []string{strconv.Itoa(int(s.Partition))}}
}
