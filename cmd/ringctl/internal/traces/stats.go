package traces

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tracesStatsOptions are the flags of ringctl traces stats and diff.
type tracesStatsOptions struct{ Options }

func newTracesStatsCommand(f *cli.Factory) *cobra.Command {
	o := tracesStatsOptions{Options{Factory: f}}
	c := &cobra.Command{
		Use:   "stats TRACE_ID",
		Short: "Show where a trace spent its time",
		Long: `Show where a trace spent its time, by service and operation.

CRITICAL is the time for which the trace waited for these spans and for none of their children. TOTAL is the sum of
their durations, which includes children and parallel work.`,
		Example: "  ringctl traces stats 2f3e0cee77ae5dc9c17ade3689eb2e54",
		RunE:    func(c *cobra.Command, args []string) error { return o.stats(c.Context(), args) },
	}
	o.addFlags(c.Flags())
	return c
}

func newTracesDiffCommand(f *cli.Factory) *cobra.Command {
	o := tracesStatsOptions{Options{Factory: f}}
	c := &cobra.Command{
		Use:   "diff TRACE_ID TRACE_ID",
		Short: "Compare where two traces spent their time",
		Long: `Compare two traces by service and operation, such as a normal request and a slow one.

CHANGE is how much longer the second trace waited for an operation; the largest changes come first. The other
columns are the same as in ringctl traces stats, and show the value in the first and in the second trace. Attributes
are not compared.`,
		Example: "  ringctl traces diff 2f3e0cee77ae5dc9c17ade3689eb2e54 5b05b953960c86ad544a180543bfc23b",
		RunE:    func(c *cobra.Command, args []string) error { return o.diff(c.Context(), args) },
	}
	o.addFlags(c.Flags())
	return c
}

func (o *tracesStatsOptions) stats(ctx context.Context, ids []string) error {
	trees, err := o.getTraces(ctx, ids)
	if err != nil {
		return err
	}
	stats := explore.Stats(trees[0])
	if err := o.Out.Print(document.TraceStats(stats, o.traceLayout())); err != nil {
		return err
	}
	return partialError(stats.Partial, "trace", stats.Missing)
}

func (o *tracesStatsOptions) diff(ctx context.Context, ids []string) error {
	trees, err := o.getTraces(ctx, ids)
	if err != nil {
		return err
	}
	diff := explore.Diff(trees[0], trees[1])
	if err := o.Out.Print(document.TraceDiff(diff, o.traceLayout())); err != nil {
		return err
	}
	o.Out.Notes(document.DiffNote(diff))
	return cmp.Or(partialError(diff.A.Partial, "first trace", diff.A.Missing),
		partialError(diff.B.Partial, "second trace", diff.B.Missing))
}
