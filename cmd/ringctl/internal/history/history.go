// Package history has the commands that record the history of rings in a file, and read that file.
package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// NewCommand returns ringctl history.
func NewCommand(f *cli.Factory) *cobra.Command {
	c := &cobra.Command{
		Use: "history", Short: "List, replay and record the history of the rings",
		Example: "  ringctl history show --since 12h\n  ringctl history record rings.history\n" +
			"  ringctl history replay rings.history",
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newRecordCommand(f), newEventsCommand(f), newReplayCommand(f))
	return c
}

// recordOptions are the flags of ringctl history record.
type recordOptions struct {
	*cli.Factory
	cli.FollowOptions
	limit time.Duration
}

func newRecordCommand(f *cli.Factory) *cobra.Command {
	o := recordOptions{Factory: f}
	c := &cobra.Command{
		Use:   "record FILE",
		Short: "Record ring history to a file",
		Long: `Follow the cluster and append every change to a file. Only differences are written: a heartbeat takes a few bytes, and tokens are
written once. docs/formats/history.md describes the format.`,
		Example: "  ringctl history record rings.history\n  ringctl history record rings.history --observe --interval 30s --for 24h",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0]) },
	}
	c.Flags().Var(cli.DurationValue(&o.limit, 0), "for", "stop after this time (default: run until interrupted)")
	o.AddFlags(c)
	return cli.WithRules(c, cli.Unused(cli.FormatFlags), cli.Unused("from kafka-config"))
}

func (o *recordOptions) run(ctx context.Context, path string) (err error) {
	ctx, cancel := cli.WithLimit(ctx, o.limit)
	defer cancel()
	cl, err := o.Client(ctx, o.Cluster, !o.Observe)
	if err != nil {
		return err
	}
	file, err := history.OpenToAppend(path)
	if err != nil {
		return fmt.Errorf("record: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	w, n := history.NewWriter(file), 0
	for s, viewErr := range cl.Watch(ctx) {
		if viewErr != nil {
			o.Out.Message("no view: %v", viewErr)
			continue
		}
		if n == 0 {
			o.Out.Source(s)
		}
		if err := w.Add(s); err != nil {
			return err
		}
		n++
	}
	o.Out.Message("recorded %s in %s", model.Plural(n, "snapshot"), path)
	if n == 0 {
		return &model.Error{Code: model.CodeNoView, Op: "record", Err: errors.New("no member could be reached")}
	}
	return nil
}

// source is an open history, with the ring settings of the context and flags.
type source struct {
	io.ReadCloser
	name    string
	options model.Options
	missing string // of a journal
}

// openHistory opens the file that args name, or else the part of the cluster's journal that covers a time.
func openHistory(ctx context.Context, f *cli.Factory, args []string, since, until time.Time) (*source, error) {
	cfg, err := f.Cluster.Config(ctx)
	if err != nil {
		return nil, err
	}
	s := &source{name: "the journal", options: model.Options{Product: cfg.Product, HeartbeatTimeout: cfg.HeartbeatTimeout,
		Profiles: cfg.Profiles, ReplicationFactor: cfg.ReplicationFactor, ZoneAware: cfg.ZoneAware,
		ExtendWrites: cfg.ExtendWrites}}
	if len(args) > 0 {
		s.name = args[0]
		file, err := os.Open(s.name)
		if err != nil {
			return nil, fmt.Errorf("read history: %w", err)
		}
		context.AfterFunc(ctx, func() { _ = file.Close() }) // so that a signal ends the reading of a large file
		s.ReadCloser = file
		return s, nil
	}
	cl, err := f.Cluster.Client(ctx)
	if err != nil {
		return nil, err
	}
	view, err := f.Cluster.SnapshotOf(ctx, cl)
	if err != nil {
		return nil, err
	}
	s.ReadCloser, s.missing, err = cl.Journal(ctx, view, since, until)
	return s, err
}

// partialError returns the error that follows the result from an incomplete journal.
func (s *source) partialError() error {
	if s.missing == "" {
		return nil
	}
	return &model.Error{Code: model.CodeNo, Err: errors.New("the journal is partial; missing: " + s.missing)}
}

// replayOptions are the flags of ringctl history replay.
type replayOptions struct {
	*cli.Factory
	at        string
	hasFormat bool // the dashboard would ignore it
}

func newReplayCommand(f *cli.Factory) *cobra.Command {
	o := replayOptions{Factory: f}
	c := &cobra.Command{
		Use:   "replay [FILE]",
		Short: "Open recorded history in the dashboard, or print one moment",
		Long: `Open the dashboard on recorded history; [ and ] step through time. With --at or -o, or without a
terminal, print the status of the rings at that time, or at the end. Without a file, read the journal of a tempod
cluster.`,
		Example: "  ringctl history replay rings.history\n  ringctl history replay rings.history --at 2026-05-01T12:00:00Z -o wide",
		RunE: func(c *cobra.Command, args []string) error {
			o.hasFormat = cli.FirstGiven(c, cli.FormatFlags) != ""
			return o.run(c.Context(), args)
		},
	}
	c.Flags().StringVar(&o.at, "at", "", "the `time` to show: RFC 3339, or an age like 2h")
	return cli.WithRules(c, cli.UnusedWithFile(cli.ReachFlags))
}

func (o *replayOptions) run(ctx context.Context, args []string) error {
	at, err := cli.ParseTime("at", o.at, o.Env.Now())
	if err != nil {
		return err
	}
	file, err := openHistory(ctx, o.Factory, args, at, at)
	if err != nil {
		return err
	}
	defer file.Close()
	snapshots, path := history.Read(file, file.options), file.name
	if o.at == "" && !o.hasFormat && o.Env.Top != nil && o.Env.StdoutTerminal && o.Env.StdinTerminal {
		t := o.Dashboard()
		t.Recording, t.Name = snapshots, filepath.Base(path)
		return o.Env.Top(ctx, t)
	}
	var last *model.Snapshot
	for s, err := range snapshots {
		if err != nil {
			return fmt.Errorf("replay %s: %w", path, err)
		}
		if !at.IsZero() && s.At.After(at) {
			break
		}
		last = s
	}
	if last == nil {
		return &model.Error{Code: model.CodeNotFound, Op: "replay " + path, Err: errors.New("no snapshot at or before that time")}
	}
	if last.IsUnrecorded() {
		return &model.Error{Code: model.CodeNotFound, Op: "replay " + path,
			Err: errors.New("the state at that time is unknown: " + last.Problem)}
	}
	o.Out.Notes("as recorded at " + model.FormatTime(last.At))
	o.Out.Source(last)
	status := document.Status(last, o.Out.IsBrief())
	status.Text = o.Out.HeadlineText(new(model.HeadlineOf(last)))
	return cmp.Or(o.Out.Print(status), file.partialError())
}

// eventsOptions are the flags of ringctl history show.
type eventsOptions struct {
	*cli.Factory
	since, until string
	problems     bool
	operations   bool
	processes    []string
}

func newEventsCommand(f *cli.Factory) *cobra.Command {
	o := eventsOptions{Factory: f}
	c := &cobra.Command{
		Use:   "show [FILE]",
		Short: "List the events in recorded history",
		Long: `List what has happened to processes and partitions. The table has one line for each start, stop, restart and
failure of a process. -o wide and the formats for programs have every change of every ring instead. An entry that
returned after its removal, without having registered again, is reported as resurrected.

Without a file, read the journal that a tempod cluster keeps in its bucket. It also has the changes of the headline, and
what people and jobs did and why: forgets, drains, rollouts, leases, limits, and blocked or cancelled queries. For
other products, ringctl serve --journal writes such a journal to a file.`,
		Example: "  ringctl history show --since 12h\n" +
			"  ringctl history show rings.history --since 2026-05-01T12:00:00Z --problems -o json",
		RunE: func(c *cobra.Command, args []string) error { return o.run(c.Context(), args) },
	}
	c.Flags().StringVar(&o.since, "since", "", "only events since this `time`: RFC 3339, or an age like 2h")
	c.Flags().StringVar(&o.until, "until", "", "only events until this `time`: RFC 3339, or an age like 2h")
	c.Flags().BoolVar(&o.problems, "problems", false, "only events that indicate a problem")
	c.Flags().BoolVar(&o.operations, "operations", false, "only what people and jobs did, such as a forget or a drain")
	c.Flags().StringSliceVar(&o.processes, "process", nil, "only events of the processes with these `IDs`")
	return cli.WithRules(c, cli.UnusedWithFile(cli.ReachFlags))
}

func (o *eventsOptions) run(ctx context.Context, args []string) error {
	since, err := cli.ParseTime("since", o.since, o.Env.Now())
	if err != nil {
		return err
	}
	until, err := cli.ParseTime("until", o.until, o.Env.Now())
	if err != nil {
		return err
	}
	until = humanize.EndAfter(since, until, o.until, o.Env.Now())
	if !until.IsZero() && since.After(until) {
		return cli.UsageError("--since is after --until, so no event can match")
	}
	file, err := openHistory(ctx, o.Factory, args, since, until)
	if err != nil {
		return err
	}
	defer file.Close()
	var found []model.Event
	if o.Out.IsBrief() {
		found, err = history.Summary(file, file.options)
	} else {
		found, err = history.Events(file, file.options, nil)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", file.name, err)
	}
	found = slices.DeleteFunc(found, func(e model.Event) bool {
		isInRange := !e.At.Before(since) && (until.IsZero() || !e.At.After(until))
		return !isInRange || !o.selects(&e)
	})
	return cmp.Or(o.Out.Print(document.Events(found)), file.partialError())
}

// selects reports whether an event passes the filters. A gap always does, because it may hide any event.
func (o *eventsOptions) selects(e *model.Event) bool {
	switch {
	case e.Kind == model.GapBegan || e.Kind == model.GapEnded:
		return true
	case o.problems && !e.Bad:
		return false
	case o.operations && e.Kind != model.Operated:
		return false
	}
	isOfProcess := slices.Contains(o.processes, e.ID) || slices.Contains(o.processes, model.TrimNodeSuffix(e.ID))
	return len(o.processes) == 0 || isOfProcess
}
