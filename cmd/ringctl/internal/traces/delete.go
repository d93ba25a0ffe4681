package traces

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// deletePage is the number of traces that one search for a deletion returns.
const deletePage = 5000

// tracesDeleteOptions are the flags of ringctl traces delete.
type tracesDeleteOptions struct {
	Options
	within          coverOptions
	reason, confirm string
	dryRun          bool
}

func newTracesDeleteCommand(f *cli.Factory) *cobra.Command {
	o := tracesDeleteOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "delete QUERY|TRACE_ID...",
		Short: "Delete traces from tempod for good",
		Long: `Delete the traces with the given IDs, or all that match a TraceQL query. Pins do not protect them. A query
covers its time range, or with --all everything that is stored.

ringctl first shows how many traces are selected. To confirm, type that number or pass it with --confirm. Queries
stop returning the traces within one blocklist_poll. Spans that arrive later with the same trace IDs are hidden too.
ringctl traces deletions shows when the data has been removed from the blocks.

--token-file must hold an admin token. The server records the deletion with its reason, but not the query.`,
		Example: `  ringctl traces delete '{ span.user.id = "4711" }' --all --dry-run
  ringctl traces delete 2f3e0cee77ae5dc9c17ade3689eb2e54 --reason "ticket 7" --confirm 1`,
		RunE: o.run,
	}
	o.addFlags(c.Flags())
	o.within.addFlags(c)
	c.Flags().StringVar(&o.reason, "reason", "", "reason for the deletion, for the audit logs")
	c.Flags().StringVar(&o.confirm, "confirm", "", "delete without a prompt if exactly this `number` of traces is selected")
	c.Flags().BoolVar(&o.dryRun, "dry-run", false, "count the traces and delete nothing; -o name lists them")
	return cli.WithRules(c, cli.UnusedWith("confirm", "dry-run"), allRule)
}

func (o *tracesDeleteOptions) run(c *cobra.Command, args []string) error {
	ctx := c.Context()
	if !o.dryRun {
		if strings.TrimSpace(o.reason) == "" {
			return cli.UsageError("a deletion needs --reason")
		}
		if err := o.CheckWritable("delete"); err != nil {
			return err
		}
	}
	ids, query, err := tracesOrQuery(c, args, "since start end all")
	if err != nil {
		return err
	}
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	result, err := o.count(ctx, api, ids, query)
	if err != nil {
		return err
	}
	if !o.dryRun && len(result.TraceIDs) > 0 {
		if err := o.askToDelete(ctx, result); err != nil {
			return err
		}
		deleted, err := api.Delete(ctx, traceapi.DeleteRequest{TraceIDs: result.TraceIDs, Reason: o.reason})
		if err == nil {
			result.Deletion = deleted.Deletion
		}
		o.auditTraces(c, "delete-traces", cmp.Or(result.Deletion, document.Count(len(result.TraceIDs), "trace")), o.reason, err)
		if err != nil {
			return err
		}
	}
	return o.Out.Print(document.Deletion(result))
}

// count selects the traces, and prints how many of them are stored.
func (o *tracesDeleteOptions) count(ctx context.Context, api *traceclient.Client, ids []trace.ID, query string) (document.TraceDeletion, error) {
	result, seen := document.TraceDeletion{TraceIDs: []string{}}, map[string]bool{}
	add := func(id string) {
		if !seen[id] {
			result.TraceIDs, seen[id] = append(result.TraceIDs, id), true
		}
	}
	for _, id := range ids {
		add(id.String())
	}
	if ids == nil {
		if err := o.eachMatch(ctx, api, query, &result, add); err != nil || len(result.TraceIDs) == 0 {
			return result, err
		}
	}
	counted, err := api.Delete(ctx, traceapi.DeleteRequest{TraceIDs: result.TraceIDs, DryRun: true})
	if err != nil {
		return result, err
	}
	result.Stored, result.Pinned, result.Missing = counted.Count.Stored, counted.Count.Pinned, counted.Count.Missing
	o.Out.Message("%s selected: %d stored, %d pinned", document.Count(len(result.TraceIDs), "trace"), result.Stored,
		result.Pinned)
	if len(result.Missing) > 0 {
		o.Out.Message("more may be stored; not searched: %s", strings.Join(result.Missing, "; "))
	}
	return result, nil
}

// eachMatch calls add for every trace that matches a query. It fails if some may be left out.
func (o *tracesDeleteOptions) eachMatch(
	ctx context.Context, api *traceclient.Client, query string, result *document.TraceDeletion, add func(id string),
) error {
	s, err := o.within.search(query, o.Env.Now())
	if err != nil {
		return err
	}
	s.Order, s.Limit, s.IsPage = "oldest", deletePage, true
	s.IsQuick = true
	progress := o.newTransferProgress("")
	defer progress.clear()
	coverage, begin, err := o.within.cover(ctx, api, s, progress)
	if err != nil {
		return err
	}
	if coverage.Missing != "" {
		return cli.UsageError("nothing was deleted, because the search could miss %s", coverage.Missing)
	}
	for i, slice := range coverage.Slices {
		begin(i)
		err := eachPage(ctx, api, slice, func(page *traceclient.Results) error {
			for _, t := range page.Traces {
				add(t.ID)
			}
			progress.show(func() string { return "found " + document.Count(len(result.TraceIDs), "trace") })
			if len(result.TraceIDs) > traceapi.MaxTraces {
				return cli.UsageError("more than %d traces match; delete them in shorter time ranges", traceapi.MaxTraces)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	const layout = "2006-01-02 15:04:05Z"
	searched := "from " + s.Start.UTC().Format(layout) + " to " + s.End.UTC().Format(layout)
	if coverage.Pins {
		searched = "everything that is stored"
		ids, missing, err := api.PinnedMatches(ctx, query)
		if err != nil || len(missing) > 0 {
			return cmp.Or(err, partialSearch(strings.Join(missing, "; ")))
		}
		for _, id := range ids {
			add(id.String())
		}
	}
	progress.clear()
	o.Out.Message("searched %s", searched)
	result.Unsearched = coverage.Unsearched
	noteUnsearched(o.Out, result.Unsearched)
	return nil
}

// eachPage calls visit for every page of a search. It fails if one is partial.
func eachPage(
	ctx context.Context, api *traceclient.Client, s traceclient.Search, visit func(*traceclient.Results) error,
) error {
	for {
		page, err := api.Search(ctx, s)
		switch {
		case traceclient.ExceedsLimit(err) && s.Limit > 1:
			s.Limit /= 2
			continue
		case err != nil:
			return err
		case page.Partial:
			return partialSearch(page.Missing)
		}
		if err := visit(page); err != nil || page.NextCursor == "" {
			return err
		}
		s.Cursor = page.NextCursor
	}
}

func partialSearch(missing string) error {
	return model.Fail(model.CodeNoView, "delete", "retry when all data can be read",
		"nothing was deleted, because the search is partial; missing: %s", missing)
}

// askToDelete requires the number of traces, so that a query that selects more than expected deletes nothing.
func (o *tracesDeleteOptions) askToDelete(ctx context.Context, d document.TraceDeletion) (err error) {
	want, typed := strconv.Itoa(len(d.TraceIDs)), o.confirm
	if typed == "" && o.Env.StdinTerminal {
		if typed, err = o.Prompt(ctx, fmt.Sprintf("This cannot be undone. Type %s to continue: ", want)); err != nil {
			return err
		}
	}
	if typed == want {
		return nil
	}
	return &model.Error{Code: model.CodeConfirm, Op: "delete", Err: errors.New("not confirmed, nothing was deleted"),
		Hint: "check the selection with --dry-run, then confirm it with --confirm=" + want}
}

func newTracesDeletionsCommand(f *cli.Factory) *cobra.Command {
	o := Options{Factory: f}
	c := &cobra.Command{
		Use:   "deletions",
		Short: "List tempod's deletions and their states",
		Long: `List the deletions of a tenant. In each of these states, queries already hide the deleted traces.

  waiting     no backend worker has examined the blocks yet
  rewriting   blocks in the bucket still have deleted traces, or cannot be read
  held        the bucket is clean, but a replica may still have these traces
  removed     neither the bucket nor any replica has these traces`,
		Example: "  ringctl traces deletions --tenant team-a",
		RunE: func(c *cobra.Command, _ []string) error {
			api, err := o.API(c.Context())
			if err != nil {
				return err
			}
			defer api.Close()
			list, err := api.Deletions(c.Context())
			if err != nil {
				return err
			}
			if list.PendingBlocks > 0 {
				defer o.Out.Notes("pending: " + document.Count(list.PendingBlocks, "block"))
			}
			for _, replica := range slices.Backward(list.HeldBy) {
				defer o.Out.Notes("held: " + replica)
			}
			return o.Out.Print(document.Deletions(list))
		},
	}
	o.addFlags(c.Flags())
	return c
}
