package change

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/check"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/ops/rollout"
)

// rolloutOptions are the flags of ringctl rollout.
type rolloutOptions struct {
	*cli.Factory
	by, zone, command string
	stableFor, max    time.Duration
	lease             client.LeaseRequest
	strict, fromStart bool
	accepted          []string
}

func newRolloutCommand(f *cli.Factory) *cobra.Command {
	o := rolloutOptions{Factory: f}
	c := &cobra.Command{
		Use:   "rollout [RING]",
		Short: "Restart a ring zone by zone, each step only when it is safe",
		Long: `Restart the instances of a ring in batches: one zone at a time, or one instance at a time in rings that do not tolerate that. For each
batch, ringctl

  1. waits until all nodes agree and the batch can stop (as in ringctl can-stop), for --stable-for;
  2. takes a lease, checks again and runs the --run command in a shell, with the zone or instance in RINGCTL_BATCH and the instances in
     RINGCTL_MEMBERS; the command should return when the restart is complete (as kubectl rollout status does);
  3. waits until every instance of the batch has a new process, and is ACTIVE, healthy and ready in every view, for
     --stable-for, and releases the lease.

On Kubernetes, an instance that would return without its disk first uploads its recent data. The next batch waits until
that upload is confirmed, and until queries find it. If an upload fails or cannot be confirmed, the rollout halts with
exit code 5. Check the bucket, and repeat the command with --accept-unconfirmed and the name of that batch.
A Tempo 2, Loki or Cortex ingester stays unready after such an upload, so the --run command must delete its pod.

With --zone, ringctl restarts only the instances of that zone, so that a pipeline can have one stage for each zone.

After Ctrl-C or a crash, repeat the command within an hour to continue where the rollout left off. After a
failure, the command starts again with the first batch.

The rollout stops at the first batch that does not become healthy within --max. Without --run, ringctl only prints
the batches and the progress of a running or paused rollout. The exit code is then 1 if the first batch cannot stop
now.`,
		Example:           "  ringctl rollout ingester\n  ringctl rollout ingester --run 'kubectl rollout restart sts/ingester-$RINGCTL_BATCH && kubectl rollout status sts/ingester-$RINGCTL_BATCH'",
		ValidArgsFunction: f.CompleteRings,
		RunE:              func(c *cobra.Command, args []string) error { return o.run(c.Context(), cli.First(args)) },
	}
	c.Args = func(c *cobra.Command, args []string) error {
		meant := map[string]string{"restart": "rollout RING --run COMMAND", "status": "wait --for=healthy"}[cli.First(args)]
		if meant != "" && len(args) > 1 { // the subcommands of kubectl rollout
			return model.Fail(model.CodeUsage, "", "did you mean ringctl "+meant+"?", "unknown command %q", args[0])
		}
		return cli.MatchUsage(c, args)
	}
	flags := c.Flags()
	flags.StringVar(&o.by, "by", "auto", "batch size: zone, member, or auto (a zone if the ring tolerates that)")
	flags.StringVar(&o.zone, "zone", "", "restart only the instances in this `zone`")
	flags.StringVar(&o.command, "run", "", "the shell `command` that restarts a batch")
	flags.Var(cli.DurationValue(&o.stableFor, 30*time.Second), "stable-for",
		"how long the ring must be stable before and after each step")
	flags.Var(cli.DurationValue(&o.max, 15*time.Minute), "max", "how long a batch can take to become healthy")
	flags.StringVar(&o.lease.Reason, "reason", "", "reason for the leases, which other callers see")
	flags.BoolVar(&o.fromStart, "from-start", false, "also restart the batches that an interrupted run has finished")
	flags.StringSliceVar(&o.accepted, "accept-unconfirmed", nil,
		"continue after these `batches` although their upload is not confirmed; "+
			"data can be lost if the next upload fails too")
	cli.AddStrictFlag(c, &o.strict)
	cli.AddHolderFlag(c, &o.lease.Holder)
	return cli.WithRules(c, cli.Requires("from-start accept-unconfirmed", "run"),
		cli.Requires("stable-for max reason holder", "run"), cli.Unused("kafka-config"))
}

func (o *rolloutOptions) run(ctx context.Context, name string) error {
	s, err := o.Cluster.Snapshot(ctx)
	if err != nil {
		return err
	}
	ring, err := o.NamesIn(s).OptionalRing(cli.OnlyRing, name)
	if err != nil {
		return err
	}
	name = ring.Name
	steps, err := rolloutBatches(s, ring, o.by)
	if err != nil {
		return err
	}
	work := o.command
	if o.zone != "" {
		zone, known := resolve.Zone(s, ring.Key, o.zone)
		if !known {
			return s.NotFound("zone", o.zone, resolve.ZoneNames(s, ring.Key))
		}
		steps = slices.DeleteFunc(steps, func(b rollout.Batch) bool {
			first, _ := ring.Instance(b.Members[0]) // a batch never spans zones
			return first.Zone != zone
		})
		work += "\x00" + zone
	}
	if len(steps) == 0 {
		return &model.Error{Code: model.CodeNotFound, Op: "rollout " + name, Err: errors.New("the ring has no instances")}
	}
	if err := checkBatchNames(steps, o.accepted); err != nil {
		return err
	}
	for _, limit := range ring.StopLimits() {
		o.Out.Message("warning: %s", limit)
	}
	for _, h := range s.PlanHandovers(steps[0].Members[0], false) {
		if h.Upload.Evidence == model.EvidenceNone {
			o.Out.Message("warning: uploads cannot be confirmed (%s), so the rollout halts after each batch that "+
				"--accept-unconfirmed does not name", h.Upload.Reason)
		}
	}
	if o.command == "" {
		if state := rollout.Describe(o.stored(ctx, ring.Key), steps); state != "" {
			o.Out.Message("%s", state)
		}
		return errors.Join(o.Out.Print(rolloutDocument(steps)), o.checkFirst(ctx, name, steps[0]))
	}
	if o.stableFor >= o.max {
		return cli.UsageError("--stable-for %s must be shorter than --max %s", o.stableFor, o.max)
	}
	if err := o.CheckWritable("rollout"); err != nil {
		return err
	}
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	operation := client.Operation{Action: "rollout", Ring: name, Actor: o.lease.Holder, Reason: o.lease.Reason}
	o.lease.Reason = cmp.Or(o.lease.Reason, "rollout of "+name)
	r := rollout.Rollout{Client: cl, Key: fmt.Sprintf("%x", sha256.Sum256([]byte(work))), FromStart: o.fromStart,
		Lease: o.lease, Strict: o.strict, Max: o.max, Restart: o.restart, Say: o.Out.Message, Accepted: o.accepted,
		Store:  o.store(ctx, cl.Config(), ring.Key),
		Judged: func(result *model.StopResult) { o.Out.Facts(result.Facts) },
		AwaitTurn: func(ctx context.Context, req model.StopRequest) error {
			return o.waitFor(ctx, check.Converged, canStop(req))
		}}
	r.AwaitHealthy = func(ctx context.Context, b rollout.Batch) error {
		healthy := []check.Condition{check.Converged}
		for _, id := range b.Members {
			healthy = append(healthy, check.InEveryView(func(v *model.Snapshot) (bool, string) {
				return check.Joined(v, name, id)
			}))
		}
		return o.waitFor(ctx, append(healthy, r.Restarted(ctx, b))...)
	}
	o.Record(ctx, cl, operation)
	err = r.Run(ctx, steps)
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		o.Out.Message("paused; to continue, repeat the command within an hour")
		operation.Action = "rollout-paused"
	case err != nil:
		operation.Action = "rollout-failed"
		operation.Reason, _, _ = strings.Cut(err.Error(), "\n")
	default:
		operation.Action = "rollout-done"
	}
	o.Record(ctx, cl, operation)
	return errors.Join(err, o.Out.Print(rolloutDocument(steps)))
}

func checkBatchNames(steps []rollout.Batch, names []string) error {
	var known []string
	for _, step := range steps {
		known = append(known, step.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return model.NotFound("batch", name, known)
		}
	}
	return nil
}

// store returns the first place for the progress that can be written: the namespace, this machine, or none.
func (o *rolloutOptions) store(ctx context.Context, cfg client.Config, key string) rollout.Store {
	type update = func([]byte) ([]byte, error)
	rewrite := func(value []byte) ([]byte, error) { return append([]byte{}, value...), nil }
	cluster, name := progressPlaces(cfg, key)
	if cluster != nil && cluster.UpdateRollout(ctx, key, rewrite) == nil {
		return func(ctx context.Context, u update) error { return cluster.UpdateRollout(ctx, key, u) }
	}
	if err := o.Dirs.UpdateMark(ctx, name, rewrite); err != nil {
		o.Out.Message("warning: an interrupted rollout will start over: %v", err)
		return func(_ context.Context, u update) error { _, err := u(nil); return err }
	}
	return func(ctx context.Context, u update) error { return o.Dirs.UpdateMark(ctx, name, u) }
}

// stored reads the progress without writing anything; nil if there is none or it cannot be read.
func (o *rolloutOptions) stored(ctx context.Context, key string) (value []byte) {
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return nil
	}
	cluster, name := progressPlaces(cl.Config(), key)
	read := func(stored []byte) ([]byte, error) { value = stored; return nil, nil }
	if cluster != nil && cluster.UpdateRollout(ctx, key, read) == nil && len(value) > 0 {
		return value
	}
	return o.Dirs.MarkValue(name)
}

// progressPlaces returns the namespace, if there is one, and the name of the mark on this machine.
func progressPlaces(cfg client.Config, key string) (*kube.Cluster, string) {
	name := fmt.Sprint("rollout ", key, cfg.Seeds, cfg.HTTP, cfg.Etcd, cfg.Consul, cfg.Label)
	cluster, ok := cmp.Or(cfg.Platform, cfg.Pods).(*kube.Cluster)
	if ok {
		name += cluster.Name()
	}
	return cluster, name
}

// rolloutBatches divides a ring into batches that restart together.
func rolloutBatches(s *model.Snapshot, r *model.Ring, by string) ([]rollout.Batch, error) {
	if by != "zone" && by != "member" && by != "auto" {
		return nil, cli.UsageError("invalid --by %q: use zone, member or auto", by)
	}
	var out []rollout.Batch
	if by == "member" || by == "auto" && !s.RestartsByZone(r) {
		for _, i := range r.Instances {
			out = append(out, rollout.Batch{Name: i.ID, Members: []string{i.ID}})
		}
		return out, nil
	}
	for _, z := range r.Zones {
		if z.Name == "" {
			return nil, cli.UsageError("some instances have no zone; use --by member")
		}
		step := rollout.Batch{Name: z.Name}
		for _, i := range r.Instances {
			if i.Zone == z.Name {
				step.Members = append(step.Members, i.ID)
			}
		}
		out = append(out, step)
	}
	return out, nil
}

func (o *rolloutOptions) checkFirst(ctx context.Context, ring string, first rollout.Batch) error {
	views, _, err := o.Cluster.Views(ctx)
	if err != nil {
		return err
	}
	req := model.StopRequest{IDs: first.Members, Exclusive: true, Strict: o.strict, Uploads: true}
	if ok, why := canStop(req)(views); !ok {
		return &model.Error{Code: model.CodeNo, Op: "rollout " + ring, Err: errors.New(why)}
	}
	return nil
}

// restart runs the command for one batch.
func (o *rolloutOptions) restart(ctx context.Context, s rollout.Batch) error {
	o.Out.Message("%s: restarting %s", s.Name, strings.Join(s.Members, " "))
	cmd := exec.CommandContext(ctx, "sh", "-c", o.command)
	cmd.Env = append(cmd.Environ(), "RINGCTL_BATCH="+s.Name, "RINGCTL_MEMBERS="+strings.Join(s.Members, " "))
	cmd.Stdout, cmd.Stderr = cli.Direct(o.Env.Stderr), cli.Direct(o.Env.Stderr)
	if err := cmd.Run(); err != nil {
		return &model.Error{Code: model.CodeNo, Op: "rollout " + s.Name, Err: fmt.Errorf("the command failed: %w", err)}
	}
	return nil
}

func (o *rolloutOptions) waitFor(ctx context.Context, conditions ...check.Condition) error {
	w := check.Waiter{Out: o.Out, Conditions: conditions, StableFor: o.stableFor, Max: o.max, Interval: 5 * time.Second}
	_, _, err := w.Wait(ctx, o.Cluster)
	return err
}

// canStop returns the condition that instances can stop together now. A restart takes them out of all their rings.
func canStop(req model.StopRequest) check.Condition {
	return func(views []*model.Snapshot) (bool, string) {
		result, err := model.CanStop(views, req)
		switch {
		case err != nil:
			return false, err.Error()
		case !result.OK:
			return false, result.Reasons[0].String()
		}
		return true, ""
	}
}

func rolloutDocument(steps []rollout.Batch) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "BATCH"}, {Title: "MEMBERS"}, {Title: "DONE"}}}
	d := &render.Document{Kind: "RolloutPlan", Data: steps, Table: t}
	for _, s := range steps {
		d.Names = append(d.Names, s.Name)
		t.Add(s.Name, strings.Join(s.Members, " "), document.YesNo(s.Done))
	}
	return d
}
