package change

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// forgetOptions are the flags of ringctl forget.
type forgetOptions struct {
	changeOptions
	cli.Selector
	maxChanges int
	guard      time.Duration
	everywhere bool
}

func newForgetCommand(f *cli.Factory) *cobra.Command {
	o := forgetOptions{changeOptions: newChangeOptions(f)}
	c := &cobra.Command{
		Use:   "forget [RING] [MEMBER...]",
		Short: "Remove dead instances from a ring and verify that they are gone",
		Long: `Remove instances that are gone for good. Name them, or select them with --state, --zone, --older-than and --match.
The ring can be left out if only one ring has the instances.

A process may be in several rings, and may own partitions. --everywhere removes all these entries, with the checks
of each ring and one confirmation. Without --everywhere, ringctl names the entries that remain.

ringctl reads the entry from several nodes and uses the newest one. It refuses to remove an instance that is alive,
the last owner of an ACTIVE partition, or an instance without which a key would lose its quorum. It also refuses if
clocks disagree, if more than --max-changes instances are selected, or if most of the cluster looks dead from here
and the instances may hold data.

For a replica of tempod, ringctl says whether its spans are safe. If some would be lost, it names their time and their
share of the keys, and gives them up only with --force. You can also name an absent replica that 'ringctl status' lists.

ringctl then sends the removal to every reachable node and polls the nodes until they agree. If some nodes still
have the entry, ringctl names them and exits with 8. With --guard, ringctl keeps watching and removes the entry
again if a node brings it back.

To confirm the removal of one dead instance, pass --yes. For a live instance or for several instances, pass
--confirm with the name that the error message shows. --yes is also enough for dead instances that hold no data, such
as distributors, if you select them with --older-than.`,
		Example: `  ringctl forget ingester ingester-3 --dry-run
  ringctl forget ingester ingester-3 --yes --reason 'node lost, INC-42'
  ringctl forget tempod-3 --everywhere --yes
  ringctl forget distributor --state unhealthy --older-than 15m --confirm=distributor:4
  ringctl forget distributor --state unhealthy --older-than 1h --max-changes 5000 --ignore-not-found --yes
  ringctl forget ingester ingester-3 --yes --guard 10m`,
		ValidArgsFunction: f.CompleteRingMembers,
		RunE:              func(c *cobra.Command, args []string) error { return o.run(c.Context(), args) },
	}
	o.Selector.AddFlags(c)
	o.changeOptions.addFlags(c)
	o.addIgnoreFlag(c)
	c.Flags().BoolVar(&o.everywhere, "everywhere", false, "remove the processes from all rings and as partition owners")
	c.Flags().IntVar(&o.maxChanges, "max-changes", 10, "refuse to remove more instances than this")
	c.Flags().Var(cli.DurationValue(&o.guard, 0), "guard", "keep watching for this long, and remove entries that return")
	return cli.WithRules(c, cli.Unused("from kafka-config"))
}

func (o *forgetOptions) run(ctx context.Context, args []string) error {
	if err := o.Validate(); err != nil {
		return err
	}
	if (o.Empty() && len(args) == 0) || (!o.Empty() && len(args) > 1) {
		return cli.UsageError("name instances, or select them with --state, --zone, --older-than or --match")
	}
	cl, names, err := o.ClientAndNames(ctx)
	if err != nil {
		return err
	}
	absent, args := names.CutAbsent(args, o.Empty())
	if o.ignoreNotFound && o.Empty() && !o.everywhere && len(absent) == 0 {
		if args = names.WithoutMissing(args); len(args) == 0 {
			return o.nothingToDo(ctx, cl, client.Forget)
		}
	}
	req, err := o.requestWithAbsent(names, args, absent)
	if err != nil {
		return err
	}
	p, err := cl.PlanForget(ctx, req)
	if err != nil {
		return err
	}
	o.ByAge = o.OlderThan > 0
	res, err := o.carryOut(ctx, cl, p)
	if err != nil || res == nil || o.guard <= 0 || p.Pending() == 0 {
		return err
	}
	return o.watchForReturn(ctx, cl, res.Plan)
}

// requestWithAbsent is request for arguments from which the names of absent replicas were cut.
func (o *forgetOptions) requestWithAbsent(
	names cli.Namer, args []string, absent []ringapi.Absence,
) (req client.ForgetRequest, err error) {
	ring, others := names.CutRing(args)
	if len(absent) == 0 || len(others) > 0 || (ring != "" && o.everywhere) {
		req, err = o.request(names, args)
	} else if o.everywhere {
		req = client.ForgetRequest{MaxChanges: o.maxChanges, Everywhere: true}
	} else {
		req = client.ForgetRequest{MaxChanges: o.maxChanges, Ring: cmp.Or(ring, absent[0].Ring)}
	}
	for i := range absent {
		req.IDs = append(req.IDs, absent[i].Name)
	}
	return req, err
}

func (o *forgetOptions) request(names cli.Namer, args []string) (req client.ForgetRequest, err error) {
	req.MaxChanges, req.Everywhere, req.IgnoreMissing = o.maxChanges, o.everywhere, o.ignoreNotFound
	if o.everywhere {
		return o.requestEverywhere(req, names, args)
	}
	if o.Empty() {
		req.Ring, req.IDs, err = names.RingAndInstances(cli.OnlyRing, args)
		if e, ok := errors.AsType[*model.Error](err); ok && errors.Is(err, cli.ErrSeveralRings) {
			e.Hint += ", or add --everywhere to remove all entries"
		}
		return req, err
	}
	req.Ring, req.Select = names.Ring(cli.First(args)), o.Selects
	if len(args) == 0 {
		r, err := names.RingOf(cli.OnlyRing)
		if err != nil {
			return req, err
		}
		req.Ring = r.Name
	}
	o.ResolveNames(names, req.Ring)
	return req, nil
}

func (o *forgetOptions) requestEverywhere(req client.ForgetRequest, names cli.Namer,
	args []string) (_ client.ForgetRequest, err error) {
	switch ring, _ := names.CutRing(args); {
	case ring != "":
		return req, cli.UsageError("--everywhere applies to all rings; leave out the ring %s", ring)
	case o.Empty():
		req.IDs, err = names.Instances("", args...)
		return req, err
	case len(args) > 0:
		return req, cli.UsageError("name instances or select them, but not both")
	}
	req.Select = o.Selects
	o.ResolveNames(names, "")
	return req, nil
}

// watchForReturn removes entries that members bring back, and reports which member did.
func (o *forgetOptions) watchForReturn(ctx context.Context, cl *client.Client, p *client.Plan) error {
	o.Out.Message("watching for %s whether the entry returns", humanize.Duration(o.guard))
	returned := map[string]client.Resurrection{}
	err := cl.Guard(ctx, p, o.guard, func(r client.Resurrection) {
		if _, known := returned[r.ID+r.Member]; !known {
			o.Out.Message("%s", describeReturn(&r))
		}
		returned[r.ID+r.Member] = r
	})
	for _, r := range returned {
		if r.Alive {
			return &model.Error{Code: model.CodeNotConverged, Op: "forget " + r.ID, Err: errors.New("the instance is running and registered again"), Hint: "stop the instance first"}
		}
	}
	switch {
	case err != nil:
		return err
	case len(returned) == 0:
		o.Out.Message("no entry returned within %s", humanize.Duration(o.guard.Round(time.Second)))
	default:
		o.Out.Message("the entry is gone from all views again")
	}
	return nil
}

func describeReturn(r *client.Resurrection) string {
	if r.Alive {
		return fmt.Sprintf("%s returned on %s with a new heartbeat: the instance is running", r.ID, r.Member)
	}
	text := fmt.Sprintf("%s returned on %s", r.ID, r.Member)
	if r.Missed {
		text += ", which had missed the removal"
	}
	text += " (" + r.Has + ")"
	if others := slices.DeleteFunc(slices.Clone(r.Holders), func(n string) bool { return n == r.Member }); len(others) > 0 {
		text += "; it spread to " + strings.Join(others, ", ")
	}
	return text + "; removed again"
}
