package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/clock"
)

// rolloutStep is one batch of a rollout: a document of kind RolloutPlan.
type rolloutStep struct {
	Name    string   `json:"name"`
	Members []string `json:"members"`
	// Done is true when the batch has restarted and is healthy.
	Done bool `json:"done"`
}

// rolloutOptions are the flags of ringctl rollout.
type rolloutOptions struct {
	*factory
	by, command    string
	stableFor, max time.Duration
	lease          client.LeaseRequest
	strict         bool
}

func newRolloutCommand(f *factory) *cobra.Command {
	o := rolloutOptions{factory: f}
	c := &cobra.Command{
		Use:   "rollout [RING]",
		Short: "Restart a ring zone by zone, each step only when it is safe",
		Long: `Restart the instances of a ring in batches: one zone at a time, or one instance at a time in rings that do not tolerate that. For each
batch, ringctl

  1. waits until all members agree and the batch can stop (as in ringctl can-stop), for --stable-for;
  2. takes a lease, checks again and runs the --run command in a shell, with the zone or instance in RINGCTL_BATCH and the instances in
     RINGCTL_MEMBERS; the command should return when the restart is complete (as kubectl rollout status does);
  3. waits until every instance of the batch is ACTIVE, healthy and ready in every view, for --stable-for, and releases the lease.

On Kubernetes, an instance that would return without its disk first uploads its recent data, and the next batch waits
until queries find that.

It stops at the first batch that does not become healthy within --max. Without --run, it prints the batches and whether the
first one can stop; the exit code is 1 if it cannot.`,
		Example:           "  ringctl rollout ingester\n  ringctl rollout ingester --run 'kubectl rollout restart sts/ingester-$RINGCTL_BATCH && kubectl rollout status sts/ingester-$RINGCTL_BATCH'",
		ValidArgsFunction: f.completeRings,
		RunE:              func(c *cobra.Command, args []string) error { return o.run(c.Context(), first(args)) },
	}
	c.Args = func(c *cobra.Command, args []string) error {
		meant := map[string]string{"restart": "rollout RING --run COMMAND", "status": "wait --for=healthy"}[first(args)]
		if meant != "" && len(args) > 1 { // the subcommands of kubectl rollout
			return model.Fail(model.CodeUsage, "", "did you mean ringctl "+meant+"?", "unknown command %q", args[0])
		}
		return matchUsage(c, args)
	}
	flags := c.Flags()
	flags.StringVar(&o.by, "by", "auto", "batch size: zone, member, or auto (a zone if the ring tolerates that)")
	flags.StringVar(&o.command, "run", "", "the shell `command` that restarts a batch")
	flags.DurationVar(&o.stableFor, "stable-for", 30*time.Second, "how long the ring must be stable before and after each step")
	flags.DurationVar(&o.max, "max", 15*time.Minute, "how long a batch can take to become healthy")
	flags.StringVar(&o.lease.Reason, "reason", "", "reason for the leases, which other callers see")
	addStrictFlag(c, &o.strict)
	addHolderFlag(c, &o.lease.Holder)
	return withRules(c, warn(requires("stable-for max reason holder", "run")), warn(unused("kafka-config")))
}

func (o *rolloutOptions) run(ctx context.Context, name string) error {
	s, err := o.cluster.snapshot(ctx)
	if err != nil {
		return err
	}
	ring, err := o.namesIn(s).optionalRing(onlyRing, name)
	if err != nil {
		return err
	}
	name = ring.Name
	steps, err := rolloutSteps(s, ring, o.by)
	if err != nil {
		return err
	}
	if len(steps) == 0 {
		return &model.Error{Code: model.CodeNotFound, Op: "rollout " + name, Err: errors.New("the ring has no instances")}
	}
	for _, limit := range ring.StopLimits() {
		o.out.message("warning: %s", limit)
	}
	if o.command == "" {
		return errors.Join(o.out.print(rolloutDocument(steps)), o.checkFirst(ctx, name, steps[0]))
	}
	if o.stableFor >= o.max {
		return usageError("--stable-for %s must be shorter than --max %s", o.stableFor, o.max)
	}
	if err := o.checkWritable("rollout"); err != nil {
		return err
	}
	for i := range steps {
		if err := o.restart(ctx, name, &steps[i]); err != nil {
			return errors.Join(err, o.out.print(rolloutDocument(steps)))
		}
	}
	return o.out.print(rolloutDocument(steps))
}

// rolloutSteps divides a ring into batches that restart together.
func rolloutSteps(s *model.Snapshot, r *model.Ring, by string) ([]rolloutStep, error) {
	if by != "zone" && by != "member" && by != "auto" {
		return nil, usageError("invalid --by %q: use zone, member or auto", by)
	}
	var out []rolloutStep
	if by == "member" || by == "auto" && !s.RestartsByZone(r) {
		for _, i := range r.Instances {
			out = append(out, rolloutStep{Name: i.ID, Members: []string{i.ID}})
		}
		return out, nil
	}
	for _, z := range r.Zones {
		if z.Name == "" {
			return nil, usageError("some instances have no zone; use --by member")
		}
		step := rolloutStep{Name: z.Name}
		for _, i := range r.Instances {
			if i.Zone == z.Name {
				step.Members = append(step.Members, i.ID)
			}
		}
		out = append(out, step)
	}
	return out, nil
}

func (o *rolloutOptions) checkFirst(ctx context.Context, ring string, first rolloutStep) error {
	views, _, err := o.cluster.views(ctx)
	if err != nil {
		return err
	}
	if ok, why := o.canStop(first.Members)(views); !ok {
		return &model.Error{Code: model.CodeNo, Op: "rollout " + ring, Err: errors.New(why)}
	}
	return nil
}

// restart restarts one batch.
func (o *rolloutOptions) restart(ctx context.Context, ring string, s *rolloutStep) error {
	o.out.message("%s: waiting until %s can stop", s.Name, model.Plural(len(s.Members), "instance"))
	release, err := o.awaitTurn(ctx, ring, s)
	if err != nil {
		return fmt.Errorf("%s cannot stop: %w", s.Name, err)
	}
	defer release()
	gap, err := o.upload(ctx, s)
	if err != nil {
		return fmt.Errorf("%s cannot upload its data: %w", s.Name, err)
	}
	o.out.message("%s: restarting %s", s.Name, strings.Join(s.Members, " "))
	cmd := exec.CommandContext(ctx, "sh", "-c", o.command)
	cmd.Env = append(cmd.Environ(), "RINGCTL_BATCH="+s.Name, "RINGCTL_MEMBERS="+strings.Join(s.Members, " "))
	cmd.Stdout, cmd.Stderr = direct(o.env.Stderr), direct(o.env.Stderr)
	if err := cmd.Run(); err != nil {
		return &model.Error{Code: model.CodeNo, Op: "rollout " + s.Name, Err: fmt.Errorf("the command failed: %w", err)}
	}
	visible := time.Now().Add(gap)
	restarted := []condition{converged}
	for _, id := range s.Members {
		restarted = append(restarted, inEveryView(func(v *model.Snapshot) (bool, string) { return joined(v, ring, id) }))
	}
	if err := o.waitFor(ctx, restarted...); err != nil {
		return fmt.Errorf("%s did not become healthy: %w", s.Name, err)
	}
	s.Done = true
	o.out.message("%s: healthy", s.Name)
	if time.Now().Before(visible) { // the next batch has the only copies that queries find
		o.out.message("%s: waiting until queries find its upload at %s", s.Name, model.FormatTime(visible))
	}
	return clock.Sleep(ctx, time.Until(visible))
}

// upload makes those instances of a batch upload their recent data that would return without it. It returns the time
// after their stop in which queries may not find that data.
func (o *rolloutOptions) upload(ctx context.Context, s *rolloutStep) (gap time.Duration, _ error) {
	cl, err := o.cluster.client(ctx)
	if err != nil {
		return 0, err
	}
	views, _, err := o.cluster.views(ctx)
	if err != nil {
		return 0, err
	}
	var uploads []condition
	for _, id := range s.Members {
		for _, h := range model.Representative(views).PlanHandovers(id, false) {
			gap = max(gap, time.Duration(h.Gap))
			o.out.message("%s", strings.TrimSuffix(id+" returns without its disk, so it uploads its data; "+h.GapText(), "; "))
			uploads = append(uploads, func(views []*model.Snapshot) (bool, string) {
				ready, err := cl.ExitHandover(ctx, views, &h)
				if err != nil {
					return false, err.Error()
				}
				return ready, id + " is uploading its data"
			})
		}
	}
	if len(uploads) > 0 {
		w := waiter{out: o.out, conditions: uploads, max: o.max, interval: time.Second}
		_, _, err = w.wait(ctx, o.cluster)
	}
	return gap, err
}

// awaitTurn waits until a batch can stop and takes its lease. If another caller is faster, it waits again.
func (o *rolloutOptions) awaitTurn(ctx context.Context, ring string, s *rolloutStep) (release func(), err error) {
	cl, err := o.cluster.client(ctx)
	if err != nil {
		return nil, err
	}
	lease, stop := o.lease, model.StopRequest{IDs: s.Members, Strict: o.strict, Uploads: true}
	// If ringctl is killed, the lease must outlast the restart that it has started.
	lease.Reason, lease.Duration = cmp.Or(lease.Reason, "rollout of "+ring), min(o.max+time.Minute, client.MaxLease)
	for end := time.Now().Add(o.max); ; {
		if err := o.waitFor(ctx, converged, o.canStop(s.Members)); err != nil {
			return nil, err
		}
		result, h, err := cl.HoldStop(ctx, stop, lease) // it checks again before it finds that there is no store
		if err != nil {
			return o.keepLease(ctx, nil, err)
		}
		if result.OK {
			o.out.notes(document.FactLines(result.Facts)...)
			return o.keepLease(ctx, h, nil)
		}
		if time.Now().After(end) {
			return nil, model.Fail(model.CodeRefused, "rollout", "", "the ring has just changed: %s", result.Reasons[0])
		}
	}
}

func (o *rolloutOptions) waitFor(ctx context.Context, conditions ...condition) error {
	w := waiter{out: o.out, conditions: conditions, stableFor: o.stableFor, max: o.max, interval: 5 * time.Second}
	_, _, err := w.wait(ctx, o.cluster)
	return err
}

// canStop returns the condition that instances can stop together now. A restart takes them out of all their rings.
func (o *rolloutOptions) canStop(ids []string) condition {
	return func(views []*model.Snapshot) (bool, string) {
		result, err := model.CanStop(views, model.StopRequest{IDs: ids, Exclusive: true, Strict: o.strict, Uploads: true})
		switch {
		case err != nil:
			return false, err.Error()
		case !result.OK:
			return false, result.Reasons[0].String()
		}
		return true, ""
	}
}

func rolloutDocument(steps []rolloutStep) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "BATCH"}, {Title: "MEMBERS"}, {Title: "DONE"}}}
	d := &render.Document{Kind: "RolloutPlan", Data: steps, Table: t}
	for _, s := range steps {
		d.Names = append(d.Names, s.Name)
		t.Add(s.Name, strings.Join(s.Members, " "), document.YesNo(s.Done))
	}
	return d
}
