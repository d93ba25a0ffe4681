package check

import (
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
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// waitOptions are the flags of ringctl wait.
type waitOptions struct {
	*cli.Factory
	conditions     []string
	ring, allow    string
	stableFor      time.Duration
	max, interval  time.Duration
	reachedOnly    bool
	since          string
	ignoreNotFound bool
	// mistake is a name in a condition that the cluster does not know. It ends the wait.
	mistake error
}

func newWaitCommand(f *cli.Factory) *cobra.Command {
	o := waitOptions{Factory: f}
	c := &cobra.Command{
		Use:   "wait",
		Short: "Wait until a condition holds and stays stable",
		Long: `Wait until a condition holds in the view of every node, for at least --stable-for. If --max passes first,
ringctl prints what is missing and exits with 7.

Conditions (all of several --for must hold):
  healthy                no ring has a problem worse than --allow, and its healthy instances are ready;
                         with tempod, the spans of forgotten ingesters have also been copied
  converged              all nodes see the same rings, and all can be reached
  joined=MEMBER          the instance is ACTIVE, healthy and ready in --ring, or in all rings that get its heartbeats
  restarted=MEMBER       the instance has joined, and its process has started after --since
  release=VERSION        the instances that joined= and restarted= name run this release; without these
                         conditions, all instances of --ring or of all rings do
  gone=MEMBER            the instance is not in --ring, or in no ring; a name that has neither an entry nor a
                         tombstone is an error, unless you add --ignore-not-found
  members=N              --ring has at least N healthy and ready instances
  partition/ID=STATE     the partition is PENDING, ACTIVE, INACTIVE or gone
  partition/ID=STEP      the scale-down of the partition has reached a step, or the partition is gone:
                           quiet      no query reads from its owners
                           in-blocks  in addition, queries find all its data in blocks
                           stoppable  its owners can stop for good
                           removable  it can be removed`,
		Example: "  ringctl wait --for=healthy --stable-for 30s\n  ringctl wait --for=joined=ingester-3 --ring ingester\n  ringctl wait --for=partition/3=INACTIVE --for=converged --max 2m",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	flags := c.Flags()
	flags.StringArrayVar(&o.conditions, "for", nil, "the `condition`; can be repeated")
	flags.StringVar(&o.ring, "ring", "", "the `ring` that the conditions apply to")
	flags.StringVar(&o.allow, "allow", "ok", "the worst verdict that counts as healthy: ok or warning")
	flags.Var(cli.DurationValue(&o.stableFor, 0), "stable-for", "how long the conditions must hold")
	flags.Var(cli.DurationValue(&o.max, 5*time.Minute), "max", "give up after this time")
	flags.StringVar(&o.since, "since", "",
		"the `time` after which a restart counts, such as 10m or a timestamp (default: now)")
	flags.BoolVar(&o.ignoreNotFound, "ignore-not-found", false,
		"count an instance that the cluster does not know as gone")
	flags.BoolVar(&o.reachedOnly, "reached-only", false,
		"ignore nodes that cannot be reached, for example through a tunnel; implies --assume-ready")
	flags.Var(cli.DurationValue(&o.interval, 5*time.Second), "interval", "poll interval")
	_ = c.RegisterFlagCompletionFunc("ring", f.CompleteAnyRing)
	return cli.WithRules(c, cli.Unused("from"))
}

func (o *waitOptions) run(ctx context.Context) error {
	if len(o.conditions) == 0 {
		return cli.UsageError("--for is required; ringctl wait --help lists the conditions")
	}
	if !strings.EqualFold(o.allow, "ok") && !slices.Contains(o.conditions, "healthy") {
		return cli.UsageError("--allow requires --for=healthy")
	}
	if o.since != "" && len(o.argumentsOf("restarted")) == 0 {
		return cli.UsageError("--since requires --for=restarted=MEMBER")
	}
	if o.ignoreNotFound && len(o.argumentsOf("gone")) == 0 {
		return cli.UsageError("--ignore-not-found requires --for=gone=MEMBER")
	}
	if o.stableFor >= o.max {
		return cli.UsageError("--stable-for %s must be shorter than --max %s", o.stableFor, o.max)
	}
	w := Waiter{Out: o.Out, StableFor: o.stableFor, Max: o.max, Interval: o.interval, reachedOnly: o.reachedOnly,
		mistake: func() error { return o.mistake }}
	if o.ring != "" && !slices.ContainsFunc(o.conditions, func(s string) bool { return s != "converged" }) {
		return cli.UsageError("--ring has no effect with --for=converged, which compares all rings")
	}
	for _, s := range o.conditions {
		cond, err := o.parseCondition(ctx, s)
		if err != nil {
			return err
		}
		w.Conditions = append(w.Conditions, cond)
	}
	views, stable, err := w.Wait(ctx, o.Cluster)
	if err != nil {
		return err
	}
	return o.Out.Print(waitDocument(views, stable))
}

// WaitResult is a document of kind WaitResult.
type WaitResult struct {
	Views  int            `json:"views"`
	Stable model.Duration `json:"stableSeconds"`
}

func waitDocument(views []*model.Snapshot, stable time.Duration) *render.Document {
	return &render.Document{Kind: "WaitResult", Data: WaitResult{Views: len(views), Stable: model.Duration(stable)},
		Text: fmt.Sprintf("true in %s\n", model.Plural(len(views), "view")), Names: []string{"true"}}
}

// Waiter polls all members until conditions hold.
type Waiter struct {
	Out         *cli.Printer
	Conditions  []Condition
	StableFor   time.Duration
	Max         time.Duration
	Interval    time.Duration
	reachedOnly bool // ignore members that cannot be reached
	// mistake returns the error that a condition has found in its own arguments, if any. It may be nil.
	mistake func() error

	since   time.Time // start of the current period in which the conditions hold; zero if they do not
	missing string    // what the latest poll missed
	printed string    // the latest message
	reached bool      // whether any poll returned a view

	labelled bool // the label of the cluster is known
}

// Wait returns the latest views and for how long the conditions have held.
func (w *Waiter) Wait(ctx context.Context, cluster *cli.Connection) ([]*model.Snapshot, time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, w.Max)
	defer cancel()
	every := max(w.Interval, 100*time.Millisecond)
	if w.StableFor > 0 {
		every = min(every, max(w.StableFor/2, 100*time.Millisecond))
	}
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	w.missing = "no member could be reached"
	pollCtx, stop := withoutDeadline(ctx) // the first poll always completes: it may be the only one
	defer stop()
	var cl *client.Client
	for ; ; pollCtx = ctx {
		if !w.reached && !w.labelled { // a cluster that is still starting has not shown its label
			if next, err := w.connect(ctx, cluster); err == nil {
				cl = next
			} else if cl == nil {
				return nil, 0, err
			}
		}
		views, err := cl.Views(pollCtx)
		isDone := w.done(pollCtx, views, err)
		if w.mistake != nil && w.mistake() != nil {
			return nil, 0, w.mistake()
		}
		if isDone {
			return views, time.Since(w.since).Truncate(time.Millisecond), nil
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil, 0, w.timeoutError(ctx)
		}
	}
}

func (w *Waiter) connect(ctx context.Context, cluster *cli.Connection) (*client.Client, error) {
	cfg, err := cluster.ConfigWithLabel(ctx)
	if err != nil {
		return nil, err
	}
	cfg.AssumeReady = cfg.AssumeReady || w.reachedOnly
	w.labelled = cfg.Label != "" || cfg.Platform != nil
	return client.New(cfg)
}

// withoutDeadline returns a context that is canceled with ctx but ignores its deadline.
func withoutDeadline(ctx context.Context) (context.Context, func()) {
	out, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) {
			cancel()
		}
	})
	return out, func() {
		stop()
		cancel()
	}
}

// done reports whether the conditions have held long enough after another poll.
func (w *Waiter) done(ctx context.Context, views []*model.Snapshot, err error) bool {
	missing := ""
	if len(views) == 0 {
		missing = fmt.Sprint(err)
	} else {
		w.reached = true
		if w.reachedOnly {
			err = nil
		}
		missing = unmet(w.Conditions, views, err)
	}
	if missing == "" {
		if w.since.IsZero() {
			w.since = time.Now()
		}
		held := time.Since(w.since)
		w.missing = fmt.Sprintf("stable for %s of %s", held.Round(time.Second), w.StableFor)
		return held >= w.StableFor
	}
	w.since = time.Time{}
	if deadline, ok := ctx.Deadline(); ctx.Err() != nil || ok && !time.Now().Before(deadline) {
		return false // views are missing because the time is up, so keep the previous reason
	}
	w.missing = missing
	if missing != w.printed {
		w.printed = missing
		w.Out.Message("waiting: %s", missing)
	}
	return false
}

func (w *Waiter) timeoutError(ctx context.Context) error {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return ctx.Err()
	}
	code := model.CodeTimeout
	if !w.reached {
		code = model.CodeNoView
	}
	return &model.Error{Code: code, Op: "wait", Err: fmt.Errorf("timed out after %s: %s", w.Max, w.missing)}
}

func unmet(conditions []Condition, views []*model.Snapshot, err error) string {
	var missing []string
	for _, cond := range conditions {
		if ok, text := cond(views); !ok {
			missing = append(missing, text)
		}
	}
	if err != nil {
		missing = append(missing, err.Error())
	}
	return strings.Join(slices.Compact(missing), "; ")
}
