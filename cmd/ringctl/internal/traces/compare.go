package traces

import (
	"context"
	"math"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tracesCompareOptions are the flags of ringctl traces compare.
type tracesCompareOptions struct {
	exploreOptions
	at, operation string
	limit         int
	exact         bool
}

func newTracesCompareCommand(f *cli.Factory) *cobra.Command {
	var o tracesCompareOptions
	o.Factory = f
	c := &cobra.Command{
		Use:   "compare [QUERY]",
		Short: "Rank what sets some spans apart from the others",
		Long: `Rank what sets the spans that match a query apart from all others, such as a version, a node or a customer.

Each row is a condition, with the share of the selected spans and of the other spans that meet it. Differences that
chance could explain are left out, so the result may be that nothing stands out.

With --at, ringctl compares the spans after that time with the spans before it. A query then filters both groups.`,
		Example: `  ringctl traces compare '{ duration > 800ms }' --service checkout
  ringctl traces compare '{ status = error }' --since 15m
  ringctl traces compare --service checkout --at 20m`,
		RunE: func(c *cobra.Command, args []string) error { return o.run(c.Context(), cli.First(args)) },
	}
	o.addFlags(c, "compare only the spans of the service with this `name`")
	c.Flags().StringVar(&o.at, "at", "", "compare the spans after this `time` with those before, such as 10:00 or 20m")
	c.Flags().StringVar(&o.operation, "operation", "", "compare only the spans with this `name`")
	c.Flags().IntVar(&o.limit, "limit", 10, "largest `number` of rows")
	c.Flags().BoolVar(&o.exact, "exact", false, "compare all spans of a long range instead of a sample")
	return c
}

func (o *tracesCompareOptions) run(ctx context.Context, query string) error {
	if query == "" && o.at == "" {
		return cli.UsageError("a query such as '{ status = error }' or --at is required")
	}
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	at, err := cli.ParseTime("at", o.at, o.Env.Now())
	if err != nil {
		return err
	}
	found, err := runExplore(ctx, &o.exploreOptions, func(api explore.API, r explore.Range) (*explore.Comparison, error) {
		request := explore.CompareRequest{Query: query, Service: o.service, At: at, Range: r, Limit: o.limit}
		request.Operation = o.operation
		if o.exact {
			request.MaxSpans = math.MaxInt64
		}
		return explore.Compare(ctx, api, request)
	})
	if err != nil {
		return err
	}
	if err := o.Out.Print(document.TraceComparison(found, o.traceLayout())); err != nil {
		return err
	}
	o.Out.Notes(document.ComparisonNotes(found)...)
	if found.Parts != nil {
		o.Out.Notes("compared only " + found.Extent() + "; --exact compares all of it")
	}
	if found.More {
		o.Out.Notes("more may stand out; raise --limit to see it")
	}
	return partialError(found.Partial, "comparison", found.Missing)
}
