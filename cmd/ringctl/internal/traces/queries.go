package traces

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// queriesOptions are the flags of ringctl queries.
type queriesOptions struct {
	Options
	recent bool
	limit  int
}

// NewQueriesCommand returns ringctl queries.
func NewQueriesCommand(f *cli.Factory) *cobra.Command {
	o := queriesOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "queries",
		Short: "List, cancel and block the queries of tempod",
		Long: `List the running queries of all query-frontends, the most expensive first. Without --tenant, the list has every
tenant that the token may read.

JOB TIME is the sum of the times that a query's jobs have spent on queriers. JOBS counts the jobs that have ended, of
those that have started, and SPANS what the ended jobs have inspected. CALLER is the address, with Grafana's user and
dashboard if they are sent.

--recent lists the queries that have ended in the last 10 to 15 minutes. Queries that differ only in their values have
one FORM, and are one row. RANGE and CALLER belong to the longest of them. COUNT includes the attempts that were
BLOCKED.`,
		Example: "  ringctl queries\n  ringctl queries --recent --tenant team-a\n  ringctl queries cancel 5f0c81d2a9e4",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context()) },
	}
	o.addFlags(c.Flags())
	c.Flags().BoolVar(&o.recent, "recent", false, "list the finished queries by their form")
	c.Flags().IntVar(&o.limit, "limit", 50, "largest `number` of rows")
	c.AddCommand(newCancelCommand(f), newBlockCommand(f))
	return cli.WithRules(c, cli.Unused(ringFlags), cli.UnusedWith(cli.DiscoveryFlags, "api"))
}

// queriesAPI returns a client for the tenant of --tenant, or else for all tenants. The tenant of a context or of a
// variable selects whose traces to read, but the query that hurts is usually another tenant's.
func (o *Options) queriesAPI(ctx context.Context) (*traceclient.Client, error) {
	api, err := o.API(ctx)
	if err != nil {
		return nil, err
	}
	return api.ForTenant(o.Given.Tenant), nil
}

func (o *queriesOptions) run(ctx context.Context) error {
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	api, err := o.queriesAPI(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	if o.Given.Tenant != "" {
		defer o.Out.Notes("only the queries of " + o.Given.Tenant + " are listed; leave out --tenant to see all")
	}
	if o.recent {
		return o.listRecent(ctx, api)
	}
	list, err := api.RunningQueries(ctx)
	if err != nil {
		return err
	}
	if over := len(list.Queries) - o.limit; over > 0 {
		list.Queries, list.Omitted = list.Queries[:o.limit], list.Omitted+over
	}
	if err := o.Out.Print(document.Queries(list, o.traceLayout())); err != nil {
		return err
	}
	if len(list.Queries) == 0 {
		o.Out.Notes("no query is running; --recent lists the finished ones")
	}
	if list.Omitted > 0 {
		o.Out.Message("cheaper queries that are not listed: %d; raise --limit to see them", list.Omitted)
	}
	return partialError(len(list.Missing) > 0, "list", list.Missing...)
}

func (o *queriesOptions) listRecent(ctx context.Context, api *traceclient.Client) error {
	list, err := api.RecentQueries(ctx)
	if err != nil {
		return err
	}
	if list.Truncated {
		o.Out.Message("there were too many forms to count them all, so cheap ones are missing or counted too low")
	}
	if over := len(list.Forms) - o.limit; over > 0 {
		list.Forms, list.Truncated = list.Forms[:o.limit], true
		o.Out.Message("cheaper forms that are not listed: %d; raise --limit to see them", over)
	}
	if err := o.Out.Print(document.QueryForms(list, o.traceLayout())); err != nil {
		return err
	}
	o.Out.Notes("queries that have ended since " + model.FormatTime(list.Since) +
		"; ringctl queries block ID refuses a form")
	return partialError(len(list.Missing) > 0, "list", list.Missing...)
}

// cancelOptions are the flags of ringctl queries cancel.
type cancelOptions struct {
	Options
	reason string
}

func newCancelCommand(f *cli.Factory) *cobra.Command {
	o := cancelOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "cancel ID...",
		Short: "Cancel running queries",
		Long: `End queries on all queriers and replicas, and list them as they were. The caller of a query gets an
error with the reason. If the cluster has tokens, --token-file must hold one with admin access to the query's tenant.

A dashboard sends its query again. To refuse such a query, use ringctl queries block with the same ID.`,
		Example: `  ringctl queries cancel 5f0c81d2a9e4 --reason "it slows down all other queries"
  ringctl queries cancel $(ringctl queries --tenant team-a -o name)`,
		RunE: func(c *cobra.Command, ids []string) error { return o.run(c, ids) },
	}
	o.addFlags(c.Flags())
	c.Flags().StringVar(&o.reason, "reason", "", "reason for the caller of the query, and for the audit logs")
	return c
}

func (o *cancelOptions) run(c *cobra.Command, ids []string) error {
	const action = "cancel-query"
	if err := o.CheckWritable(action); err != nil {
		return err
	}
	api, err := o.queriesAPI(c.Context())
	if err != nil {
		return err
	}
	defer api.Close()
	var failures []error
	cancelled := new(traceapi.QueryList)
	for _, id := range ids {
		q, err := api.CancelQuery(c.Context(), id, o.reason)
		o.auditTraces(c, action, id, o.reason, err)
		if err != nil {
			failures = append(failures, err)
		} else {
			cancelled.Queries = append(cancelled.Queries, *q)
		}
	}
	if len(cancelled.Queries) > 0 {
		failures = append(failures, o.Out.Print(document.Queries(cancelled, o.traceLayout())))
		o.Out.Message("cancelled %d of %d", len(cancelled.Queries), len(ids))
	}
	return errors.Join(failures...)
}
