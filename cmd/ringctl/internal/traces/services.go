package traces

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tracesServicesOptions are the flags of ringctl traces services.
type tracesServicesOptions struct {
	exploreOptions
	limit int
}

func newTracesServicesCommand(f *cli.Factory) *cobra.Command {
	var o tracesServicesOptions
	o.Factory = f
	c := &cobra.Command{
		Use:   "services",
		Short: "List services with their rate, errors and duration",
		Long: `List services with the rate, the errors and the duration of their requests. Services that got worse come
first. Requests are server, consumer and root spans, weighted by how they were sampled. JSON and CSV also describe
all spans.

On a terminal, two charts show the errors and the 95th percentile of the duration over time. Operations whose
names only differ in an ID are one row, such as GET /users/<_>.`,
		Example: "  ringctl traces services --since 3h\n  ringctl traces services --service checkout",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	o.addFlags(c, "list the operations of the service with this `name`")
	c.Flags().IntVar(&o.limit, "limit", explore.ListedOperations, "largest `number` of operations")
	return cli.WithRules(c, cli.Requires("limit", "service"))
}

func (o *tracesServicesOptions) run(ctx context.Context) error {
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	list, err := runExplore(ctx, &o.exploreOptions, func(api explore.API, r explore.Range) (*explore.ServiceList, error) {
		return explore.ServicesWithAllSpans(ctx, api, o.service, r)
	})
	if err != nil {
		return err
	}
	title := "SERVICE"
	if o.service != "" {
		title = "OPERATION"
		list.KeepFirst(o.limit)
	}
	if err := o.Out.Print(document.TraceServices(list, title, o.traceLayout(), o.drawsCharts())); err != nil {
		return err
	}
	for _, row := range list.Rows {
		if worse := row.Requests.Worse; worse != nil {
			o.Out.Notes(row.Name + ": " + worse.String() + " since " + worse.Since.Format(time.RFC3339))
		}
	}
	within := document.RangeNote(list.Coverage, 0)
	if len(list.Rows) == 0 {
		o.Out.Notes("no spans " + within)
	} else {
		o.Out.Notes(within + "; ringctl traces why shows which service caused a change")
	}
	if list.Omitted != nil {
		o.Out.Message("not listed: %s; raise --limit to see them", list.Omitted)
	}
	o.noteMix(list.Coverage)
	return partialError(list.Partial, "result", list.Missing)
}
