package change

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// jobOptions belong to commands that run a job of package client.
type jobOptions struct {
	changeOptions
	holder string
	max    time.Duration
}

func (o *jobOptions) addFlags(c *cobra.Command) {
	o.addPlanFlags(c)
	o.addYesFlag(c)
	cli.AddHolderFlag(c, &o.holder)
	c.Flags().Var(cli.DurationValue(&o.max, 0), "max",
		"stop following the job after this time; repeat the command to resume (default: no limit)")
}

func (o *jobOptions) lease() client.LeaseRequest {
	return client.LeaseRequest{Holder: o.holder, Reason: o.reason}
}

func newDrainInstanceCommand(f *cli.Factory) *cobra.Command {
	o := jobOptions{changeOptions: newChangeOptions(f)}
	var undo, leave bool
	c := &cobra.Command{
		Use:   "drain [RING] INSTANCE",
		Short: "Prepare an instance for its removal",
		Long: `Run the product's scale-down procedure until an instance can be stopped permanently. You can interrupt the
command and repeat it. To cancel a drain, use --undo.

ringctl makes an ingester read-only, and waits until queries read its data from blocks. On Tempo 2, it does so by
removing the ingester's tokens, and then tells the ingester to leave the ring. On Mimir and Cortex, --leave adds that
last step. A Loki ingester uploads its data and leaves at once. For a live-store, ringctl drains the whole partition,
with all its owners.

A Tempo 2, Loki or Cortex ingester that has left the ring serves nothing until it restarts, and --undo cannot change
that. The command waits until the ingester's upload is confirmed, which takes up to 18 minutes on Loki.

The exit code is 0 when the instance can stop, and 1 if it is drained but its process is still needed. On Cortex
without --leave, the exit code is 1 as soon as the ingester is read-only.`,
		Example:           "  ringctl drain ingester-zone-a-3 --dry-run\n  ringctl drain ingester-zone-a-3 --yes --reason 'scale down'\n  ringctl drain ingester-zone-a-3 --undo --yes",
		ValidArgsFunction: f.CompleteInstances,
		RunE: func(c *cobra.Command, args []string) error {
			s, err := o.run(c.Context(), func(cl *client.Client, names cli.Namer) (*client.Plan, error) {
				req, err := drainedInstance(names, args)
				if err != nil {
					return nil, err
				}
				req.Undo, req.Leave, req.Lease = undo, leave, o.lease()
				return cl.PlanInstanceDrain(c.Context(), req)
			})
			if s != nil && !undo && !s.CanStop {
				return &model.Error{Code: model.CodeNo, Op: "drain " + s.ID, Err: errors.New(s.Next)}
			}
			return err
		},
	}
	c.Flags().BoolVar(&undo, "undo", false, "let the instance receive writes again")
	c.Flags().BoolVar(&leave, "leave", false, "also make a Mimir or Cortex ingester upload its data and leave the ring")
	o.addFlags(c)
	return cli.WithRules(c, cli.Unused("from"), cli.UnusedWith("max", "dry-run"), cli.UnusedWith("leave", "undo"))
}

// drainedInstance reads the arguments of ringctl drain.
func drainedInstance(names cli.Namer, args []string) (req client.InstanceDrainRequest, err error) {
	if len(args) == 2 {
		if names.IsInstance(args[0]) && len(resolve.Rings(names.View, args[0])) == 0 {
			return req, cli.UsageError("this command takes one instance, not 2")
		}
		r, err := cli.FindRing(names.View, args[0])
		if err != nil {
			return req, err
		}
		req.Ring = r.Name
	}
	req.ID, err = names.Instance(req.Ring, args[len(args)-1])
	return req, err
}

func newRebalanceCommand(f *cli.Factory) *cobra.Command {
	o := jobOptions{changeOptions: newChangeOptions(f)}
	var req client.RebalanceRequest
	c := &cobra.Command{
		Use:   "rebalance [RING]",
		Short: "Even out the keys that tempod's ingesters own",
		Long: `Move tokens until the largest and the smallest share of each zone differ by at most --spread percent of their mean. Each move changes
one ingester, and the next one waits until the new owners have copied the recent spans of their keys. The rebalance pauses while an
ingester does not serve. It can be interrupted and repeated at any time.

The exit code is 1 if the ingesters have too few tokens to reach the goal.`,
		Example:           "  ringctl rebalance --dry-run\n  ringctl rebalance --yes\n  ringctl rebalance --spread 5 --step 1 --max 10m --yes",
		ValidArgsFunction: f.CompleteRings,
		RunE: func(c *cobra.Command, args []string) error {
			if req.Spread == 0 || req.Step == 0 {
				return cli.UsageError("invalid --spread or --step 0: use 0.1 to 100")
			}
			s, err := o.run(c.Context(), func(cl *client.Client, names cli.Namer) (*client.Plan, error) {
				req.Ring, req.Lease = names.Ring(cli.First(args)), o.lease()
				return cl.PlanRebalance(c.Context(), req)
			})
			if s != nil && s.Spread > req.Spread {
				return model.Fail(model.CodeNo, "rebalance", "raise ingester.lifecycler.num_tokens", "the spread stays at %.1f%%", s.Spread)
			}
			return err
		},
	}
	c.Flags().Float64Var(&req.Spread, "spread", client.DefaultSpread,
		"the allowed difference between the largest and the smallest share, in `percent` of the mean")
	c.Flags().Float64Var(&req.Step, "step", client.DefaultStep, "the `percent` of a zone's keys that one move may give to other instances")
	o.addFlags(c)
	return cli.WithRules(c, cli.Unused("from kafka-config"), cli.UnusedWith("max", "dry-run"))
}

// run plans, confirms and follows a job, and prints its outcome. The status is nil with --dry-run and after an error.
func (o *jobOptions) run(ctx context.Context,
	plan func(*client.Client, cli.Namer) (*client.Plan, error)) (*client.JobStatus, error) {
	cl, names, err := o.ClientAndNames(ctx)
	if err != nil {
		return nil, err
	}
	p, err := plan(cl, names)
	if err != nil {
		return nil, err
	}
	o.showPlan(p)
	if o.dryRun {
		return nil, errors.Join(o.Out.Print(planDocument(p)), p.Allowed(o.force))
	}
	if err := o.CheckWritable(p.Action); err != nil {
		return nil, err
	}
	if err := p.Allowed(o.force); err != nil {
		return nil, err
	}
	if err := o.AskToConfirm(ctx, p); err != nil {
		return nil, err
	}
	s, err := o.follow(ctx, cl, p)
	if err != nil {
		return nil, err
	}
	if err := o.Out.Print(jobDocument(s)); err != nil {
		return nil, err
	}
	return s, nil
}

// follow runs a job, prints its progress, and writes each change to the audit log.
func (o *jobOptions) follow(ctx context.Context, cl *client.Client, p *client.Plan) (*client.JobStatus, error) {
	if o.max > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.max)
		defer cancel()
	}
	last := "it has not started"
	res, err := cl.Apply(ctx, p, client.ApplyOptions{Force: o.force, Reason: o.reason, Progress: func(pr client.Progress) {
		next := last
		switch {
		case pr.Made != nil:
			o.logChange(pr.Made, nil)
			s := pr.Made.Plan.Steps[0]
			o.Out.Message("%s: %s -> %s", s.ID, s.Before, s.After)
		case pr.Err != nil:
			next = fmt.Sprintf("retrying: %v", pr.Err)
		default:
			next = pr.Job.Next
		}
		if next != last {
			last = next
			o.Out.Message("%s", next)
		}
	}})
	switch {
	case err == nil:
		return res.Job, nil
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, model.Fail(model.CodeTimeout, string(p.Action), "repeat the command to resume", "not done after %s: %s", o.max, last)
	}
	return nil, err
}

// jobDocument lists the stages of a job: kind JobStatus.
func jobDocument(s *client.JobStatus) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "STAGE"}, {Title: "RESULT"}}}
	for _, step := range s.Steps {
		t.Add(string(step.Stage), step.Text)
	}
	d := &render.Document{Kind: "JobStatus", Data: s, Table: t}
	if s.CanStop {
		d.Names = []string{s.ID}
	}
	return d
}
