package traces

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/support/shell"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// tracesWhyOptions are the flags of ringctl traces why and ringctl traces map.
type tracesWhyOptions struct {
	exploreOptions
	at    string
	limit int
}

func newTracesWhyCommand(f *cli.Factory) *cobra.Command {
	var o tracesWhyOptions
	c := &cobra.Command{
		Use:   "why",
		Short: "Name the origin of slow or failing requests",
		Long: `Find when requests got slower or began to fail, and name where the added time or the errors arise: in an
operation's own work, on the way to a service, in a queue, in a database or at an outside address, in more calls or
calls that have stopped, in an exception, or in a service that has gone silent. If one pod, a new version, a
connection pool or a shared database explains the change, the result names it.

ringctl compares a sample of whole traces before and after the change, so the range must include some time before
the change. Each origin comes with its evidence, the services that it affects, and a trace from before and after.
The exit code is 0 whether or not an origin is found.`,
		Example: "  ringctl traces why\n  ringctl traces why --at 10:20 --since 3h\n  ringctl traces why --service checkout",
		RunE:    func(c *cobra.Command, _ []string) error { return o.why(c.Context()) },
	}
	o.addFlags(f, c, "consider only the service with this `name` and what it calls")
	return c
}

func newTracesMapCommand(f *cli.Factory) *cobra.Command {
	var o tracesWhyOptions
	c := &cobra.Command{
		Use:   "map",
		Short: "Show the calls between services, and mark the origin of a change",
		Long: `Show the calls between services, databases, queues and outside addresses as a tree, and mark the origins
that ringctl traces why finds. The figures come from a sample of traces, so rare calls may be missing.

If there are more services than --limit, the tree shows the services nearest to --service, to the origin, or to the
busiest service.`,
		Example: "  ringctl traces map\n  ringctl traces map --service checkout --since 15m",
		RunE:    func(c *cobra.Command, _ []string) error { return o.showMap(c.Context()) },
	}
	o.addFlags(f, c, "sample only the traces through the service with this `name`")
	c.Flags().IntVar(&o.limit, "limit", 40, "largest `number` of services")
	return c
}

func (o *tracesWhyOptions) addFlags(f *cli.Factory, c *cobra.Command, serviceUsage string) {
	o.Factory = f
	o.exploreOptions.addFlags(c, serviceUsage)
	c.Flags().StringVar(&o.at, "at", "", "`time` at which the trouble began, such as 10:00 or 20m (default: find it)")
}

func (o *tracesWhyOptions) find(ctx context.Context) (*explore.Origins, error) {
	at, err := cli.ParseTime("at", o.at, o.Env.Now())
	if err != nil {
		return nil, err
	}
	return runExplore(ctx, &o.exploreOptions, func(api explore.API, r explore.Range) (*explore.Origins, error) {
		return explore.Why(ctx, api, explore.WhyRequest{Range: r, At: at, Service: o.service, Now: o.Env.Now()})
	})
}

func (o *tracesWhyOptions) why(ctx context.Context) error {
	found, err := o.find(ctx)
	if err != nil {
		return err
	}
	if err := o.Out.Print(document.TraceOrigins(found, o.traceLayout())); err != nil {
		return err
	}
	if shown := found.Shown(); len(shown) > 0 && shown[0].After.TraceID != "" {
		c := explore.Inside(&shown[0], explore.Range{})
		selection := shell.Quote(c.Query)
		if c.Query == "" {
			selection = "--at " + c.At.Format(time.RFC3339)
		}
		for _, flag := range [][2]string{{"service", c.Service}, {"operation", c.Operation},
			{"environment", o.place.Environment}, {"service-namespace", o.place.Namespace}} {
			if flag[1] != "" {
				selection += " --" + flag[0] + " " + shell.Quote(flag[1])
			}
		}
		o.Out.Notes("to look inside, run with the same range: ringctl traces compare " + selection)
	} else {
		o.Out.Notes("searched " + document.RangeNote(found.Coverage, 0) + "; an earlier change needs a longer --since")
	}
	o.noteMix(found.Coverage)
	return partialError(found.Partial, "result", found.Missing)
}

func (o *tracesWhyOptions) showMap(ctx context.Context) error {
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	found, err := o.find(ctx)
	if err != nil {
		return err
	}
	near := found.Neighbourhood(o.service, o.limit)
	if err := o.Out.Print(document.TraceMap(near, o.traceLayout())); err != nil {
		return err
	}
	if len(found.Items) > 0 {
		o.Out.Notes(found.Items[0].Summary)
	}
	o.Out.Notes("a sample of " + document.Count(found.Traces, "trace") + " " + document.RangeNote(found.Coverage, 0))
	if near.Omitted > 0 {
		o.Out.Message("not shown: %s; name one with --service, or raise --limit", document.Count(near.Omitted, "service"))
	}
	o.noteMix(found.Coverage)
	return partialError(found.Partial, "map", found.Missing)
}
