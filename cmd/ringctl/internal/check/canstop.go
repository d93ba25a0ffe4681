package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// canStopOptions are the flags of ringctl can-stop.
type canStopOptions struct {
	*cli.Factory
	model.StopRequest
	lease         client.LeaseRequest
	hold, release bool
	renew         bool
	restart       bool
	wait          time.Duration
	view          *model.Snapshot // in which the names were found
}

func newCanStopCommand(f *cli.Factory) *cobra.Command {
	o := canStopOptions{Factory: f}
	c := &cobra.Command{
		Use:   "can-stop [RING] [MEMBER...]",
		Short: "Check whether instances can stop together now",
		Long: `Check whether these instances can stop at the same time without any key losing its write or read quorum, and
without any partition losing the owners it needs. ringctl reads all nodes, and checks every ring that contains one
of the instances. If the stop is not safe, ringctl prints the reasons and the largest group of instances that can
stop, and exits with 1.

ringctl reads settings and readiness from the processes. If it cannot read a value, it assumes the worst case and
says so. -o wide lists all values.

Some product settings let queries miss data during any stop. ringctl then allows the stop, and prints a warning that
says what to change. With --strict, it refuses such a stop. If the remaining instances would exceed a limit, ringctl
only warns, even with --strict.

With default settings, Tempo 2 misses traces for up to 40 minutes after an ingester has left for good. So ringctl
allows that stop only for a restart: add --restart or --hold. To remove the ingester, use ringctl drain.

With --wait, ringctl checks again until the stop is allowed. If that time passes first, it exits with 7.

The result is valid at this moment only. With --hold, an allowed stop takes a lease: other callers count the
instances as stopped until the lease expires or is released, so two pipelines cannot break a quorum together. If no
lease can be taken, the exit code is 5.

Your own lease also blocks your next call for the same instances. To extend the lease instead, add --renew. The
lease then gets the new duration, and remains even if the stop is refused.`,
		Example: "  ringctl can-stop ingester-0\n  ringctl can-stop --zone zone-a\n" +
			"  ringctl can-stop --ring ingester --zone zone-a --max 5 -o json\n" +
			"  ringctl can-stop ingester-0 --hold 10m --reason upgrade\n" +
			"  ringctl can-stop --zone zone-a --wait 15m --hold 10m\n" +
			"  ringctl can-stop ingester-0 --hold 10m --renew --holder job-17\n  ringctl can-stop ingester-0 --release",
		ValidArgsFunction: f.CompleteMembers,
		RunE: func(c *cobra.Command, args []string) error {
			o.hold = c.Flags().Changed("hold")
			o.MayNotReturn = !o.restart && !o.hold
			return o.run(c.Context(), args)
		},
	}
	c.Flags().StringVar(&o.Ring, "ring", "", "check only this `ring` (default: every ring with one of the instances)")
	c.Flags().StringSliceVar(&o.Zones, "zone", nil, "all instances in these `zones`, of every ring unless one is named")
	c.Flags().IntVar(&o.Max, "max", 0, "stop at most this many instances together")
	cli.AddStrictFlag(c, &o.Strict)
	c.Flags().BoolVar(&o.restart, "restart", false, "the instances will return, so they need no drain (implied by --hold)")
	c.Flags().Var(cli.DurationValue(&o.lease.Duration, 0), "hold", "if the stop is allowed, hold a lease for this long")
	c.Flags().Var(cli.DurationValue(&o.wait, 0), "wait", "if the stop is refused, keep checking for this long")
	c.Flags().StringVar(&o.lease.Reason, "reason", "", "reason for the lease, which other callers see")
	c.Flags().BoolVar(&o.release, "release", false,
		"release the holder's leases on the instances, instead of checking a stop")
	c.Flags().BoolVar(&o.renew, "renew", false, "with --hold, renew the holder's lease on the instances if it has one")
	cli.AddHolderFlag(c, &o.lease.Holder)
	_ = c.RegisterFlagCompletionFunc("ring", f.CompleteAnyRing)
	return cli.WithRules(c,
		cli.Unused("from"),
		cli.Requires("reason renew", "hold"),
		cli.Requires("holder", "hold release"),
		cli.UnusedWith("hold max", "release"),
		cli.UnusedWith("strict wait restart", "release"),
		cli.Unused("kafka-config"))
}

func (o *canStopOptions) run(ctx context.Context, args []string) error {
	switch {
	case len(args) == 0 && len(o.Zones) == 0:
		return cli.UsageError("missing instances: name them, or use --zone")
	case o.Max < 0:
		return cli.UsageError("invalid --max %d: use a number of instances", o.Max)
	}
	if err := o.resolveNames(ctx, args); err != nil {
		return err
	}
	if o.release {
		return o.releaseLeases(ctx)
	}
	result, err := o.awaitYes(ctx)
	if err != nil {
		return err
	}
	if err := o.Out.Print(document.StopAnswer(result)); err != nil {
		return err
	}
	for _, limit := range result.Limits {
		o.Out.Message("warning: %s", limit)
	}
	o.warnOfLimits(ctx, o.view, result)
	o.Out.Facts(result.Facts)
	for _, l := range model.MergeEvictions(result.Leases) {
		o.Out.Notes(document.LeaseLine(l))
	}
	if result.Held != nil {
		o.Out.Notes("took a " + document.LeaseLine(*result.Held))
		o.recordLease(ctx, "lease", result.Held)
	}
	if result.OK {
		return nil
	}
	refusal := &model.Error{Code: model.CodeNo, Err: errors.New(document.StopSummary(result)),
		Hint: cmp.Or(uploadHint(result), o.renewHint(result))}
	if o.wait > 0 && !needsDrain(result) {
		refusal.Code = model.CodeTimeout
		refusal.Err = fmt.Errorf("timed out after %s: %w", humanize.Duration(o.wait), refusal.Err)
	}
	return refusal
}

// stopPollInterval is the pause between two checks of --wait.
const stopPollInterval = 5 * time.Second

// awaitYes checks the request until it is allowed or --wait has passed, and returns the last result. All checks use
// one client, which remembers since when it has missed an ingester.
func (o *canStopOptions) awaitYes(ctx context.Context) (*model.StopResult, error) {
	connect := o.Cluster.Client
	if o.hold {
		connect = o.leaseClient
	}
	cl, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	deadline := time.Now().Add(o.wait)
	var shown model.ReasonCode
	for {
		result, err := o.decide(ctx, cl)
		isRefused := err == nil && !result.OK
		if isRefused && needsDrain(result) {
			return result, nil
		}
		left := time.Until(deadline)
		if left <= 0 || (!isRefused && model.CodeOf(err) != model.CodeNoView) {
			return result, err
		}
		if isRefused && result.Reasons[0].Code != shown { // its text has ages, which change with each check
			shown = result.Reasons[0].Code
			o.Out.Message("waiting: %s", result.Reasons[0])
		}
		if err := clock.Sleep(ctx, min(left, stopPollInterval)); err != nil {
			return nil, err
		}
	}
}

// needsDrain reports whether a refusal is one that no wait ends.
func needsDrain(refusal *model.StopResult) bool {
	return slices.ContainsFunc(refusal.Reasons, func(r model.StopReason) bool { return r.Code == model.ReasonNotDrained })
}

// renewHint names --renew to a holder whose own lease is on the same instances.
func (o *canStopOptions) renewHint(result *model.StopResult) string {
	own := func(l model.Lease) bool {
		return l.Holder == cmp.Or(o.lease.Holder, client.DefaultHolder()) && slices.Equal(l.Instances, result.Asked)
	}
	if o.hold && !o.renew && slices.ContainsFunc(result.Leases, own) {
		return "this holder has the lease already; add --renew to extend it"
	}
	return ""
}

// uploadHint names the callers that allow a stop which a mere signal would make unsafe.
func uploadHint(result *model.StopResult) string {
	if result.Reasons[0].Code != model.ReasonDataLost {
		return ""
	}
	return "ringctl rollout, and a guard with flushes=enforce, upload that data first, so they may allow this stop"
}

// resolveNames fills the request with exact names. A ring before the instances only limits the search, so that
// their other rings are still checked.
func (o *canStopOptions) resolveNames(ctx context.Context, args []string) error {
	_, names, err := o.ClientAndNames(ctx)
	if err != nil {
		return err
	}
	o.view = names.View
	named, words := names.CutRing(args)
	o.Ring = names.Ring(o.Ring)
	ring := cmp.Or(o.Ring, named)
	switch {
	case named != "" && named != ring:
		return cli.UsageError("two rings are named: %s and %s", named, ring)
	case len(words) == 0 && len(o.Zones) == 0:
		return cli.UsageError("%s is a ring; name instances after it, or use --zone", ring)
	case len(o.Zones) > 0 && ring == "" && len(names.View.Rings) != 1:
		if words, err = o.withZones(names, words); err != nil {
			return err
		}
	case len(o.Zones) > 0:
		o.Ring = ring
	}
	if ring != "" && len(resolve.Rings(names.View, ring)) == 0 {
		names.WarnUnknown("instance ring", ring, cli.RingNames(names.View))
	}
	o.Zones = names.Zones(ring, o.Zones)
	o.IDs, err = names.Instances(ring, words...)
	if err != nil {
		return err
	}
	for _, id := range o.IDs {
		if o.release && len(resolve.Find(names.View, "", id)) == 0 { // it may have left since it was leased
			names.WarnUnknown("instance", id, resolve.IDs(names.View, ring))
		}
	}
	return nil
}

// withZones replaces the zones of the request by their instances in all rings, as when a whole zone is stopped.
func (o *canStopOptions) withZones(names cli.Namer, words []string) ([]string, error) {
	for _, name := range o.Zones {
		zone, known := resolve.Zone(names.View, "", name)
		if !known {
			return nil, names.View.NotFound("zone", name, resolve.ZoneNames(names.View, ""))
		}
		for _, r := range names.View.Rings {
			for _, i := range r.Instances {
				if i.Zone == zone {
					words = append(words, i.ID)
				}
			}
		}
	}
	o.Zones = nil
	return words, nil
}

// decide checks the request, and takes a lease with --hold.
func (o *canStopOptions) decide(ctx context.Context, cl *client.Client) (*model.StopResult, error) {
	if !o.hold {
		result, unreachable, err := cl.CanStop(ctx, o.StopRequest)
		if unreachable != nil {
			o.Cluster.ReportUnreachable(unreachable)
		}
		return result, err
	}
	if o.renew {
		return cl.RenewStop(ctx, o.StopRequest, o.lease)
	}
	result, _, err := cl.HoldStop(ctx, o.StopRequest, o.lease)
	return result, err
}

func (o *canStopOptions) releaseLeases(ctx context.Context) error {
	cl, err := o.leaseClient(ctx)
	if err != nil {
		return err
	}
	released, err := cl.ReleaseStop(ctx, o.StopRequest, o.lease.Holder)
	if err != nil {
		return err
	}
	for i := range released {
		o.recordLease(ctx, "release-lease", &released[i])
	}
	o.Out.Notes("released " + model.Plural(len(released), "lease"))
	return o.Out.Print(document.Leases(released))
}

// recordLease adds a lease to the journal. A renewal is left out, because a job may make one every minute.
func (o *canStopOptions) recordLease(ctx context.Context, action string, l *model.Lease) {
	cl, err := o.Cluster.Client(ctx)
	if err != nil { // it has just served for the lease
		return
	}
	isEarlier := func(earlier model.Lease) bool { return earlier.ID == l.ID }
	if o.renew && slices.ContainsFunc(o.view.Probes().Leases, isEarlier) {
		return
	}
	o.Record(ctx, cl, client.Operation{Action: action, IDs: l.Instances, Actor: o.lease.Holder, Reason: l.Reason})
}

func (o *canStopOptions) leaseClient(ctx context.Context) (*client.Client, error) {
	if err := o.CheckWritable("lease"); err != nil {
		return nil, err
	}
	return o.Cluster.Client(ctx)
}
