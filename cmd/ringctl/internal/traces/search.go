package traces

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

const (
	defaultSince   = time.Hour
	maxListedSpans = 100 // of one spanset, in tempod and Tempo
)

// searchOptions are the flags that select traces together with a query.
type searchOptions struct {
	since      time.Duration
	start, end string
}

func (o *searchOptions) addFlags(c *cobra.Command) {
	o.since = cmp.Or(o.since, defaultSince)
	c.Flags().Var(sinceValue{o}, "since", "length of the time range, such as 90m or 7d, or its start")
	c.Flags().StringVar(&o.start, "start", "", "start of the range, a `time` such as 2026-01-02T15:04:05Z (default: --since before its end)")
	c.Flags().StringVar(&o.end, "end", "", "end of the range, a `time` (default: now)")
}

// sinceValue is the value of --since: a duration, or a time that stands for --start.
type sinceValue struct{ *searchOptions }

// Type implements pflag.Value.
func (sinceValue) Type() string { return "duration" }

// String implements pflag.Value.
func (v sinceValue) String() string { return v.since.String() }

// Set implements pflag.Value.
func (v sinceValue) Set(text string) error {
	_, notDuration := humanize.ParseDuration(text)
	if _, notTime := humanize.ParseTime(text, time.Now().UTC()); notDuration == nil || notTime != nil {
		return cli.DurationValue(&v.since, v.since).Set(text)
	}
	v.start = text
	return nil
}

// search returns the search of a query in the chosen range.
func (o *searchOptions) search(query string, now time.Time) (s traceclient.Search, err error) {
	parse := func(flag, text string, fallback time.Time) (time.Time, error) {
		if text == "" {
			return fallback, nil
		}
		return cli.ParseTime(flag, text, now)
	}
	if s.Query = query; strings.TrimSpace(query) == "" {
		return s, cli.UsageError("the query is empty; {} selects all traces")
	}
	if s.End, err = parse("end", o.end, now.Truncate(time.Second).Add(time.Second)); err != nil {
		return s, err
	}
	if s.Start, err = parse("start", o.start, s.End.Add(-o.since)); err != nil {
		return s, err
	}
	s.End = humanize.EndAfter(s.Start, s.End, o.end, now)
	if !s.Start.Before(s.End) || s.Start.Unix() < 0 {
		return s, cli.UsageError("invalid range from %s to %s", s.Start.UTC().Format(time.RFC3339),
			s.End.UTC().Format(time.RFC3339))
	}
	return s, nil
}

// addOrderFlag adds --order.
func addOrderFlag(c *cobra.Command, order *string, usage string) {
	c.Flags().StringVar(order, "order", "", "`order` of the traces, on tempod: "+strings.Join(traceclient.Orders, ", ")+usage)
	_ = c.RegisterFlagCompletionFunc("order", cobra.FixedCompletions(traceclient.Orders, cobra.ShellCompDirectiveNoFileComp))
}

// tracesSearchOptions are the flags of ringctl traces search.
type tracesSearchOptions struct {
	Options
	within                 searchOptions
	limit, spans           int
	order, cursor, service string
	place                  explore.Place
	follow                 bool
	followFor              time.Duration
}

func newTracesSearchCommand(f *cli.Factory) *cobra.Command {
	o := tracesSearchOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "search [QUERY|TRACE_ID]",
		Short: "List the traces that match a TraceQL query",
		Long: `List the traces that match a TraceQL query, or any traces if you pass no query. If you pass a trace ID
instead, ringctl shows that trace.

Without --order, the server returns the first matches that it finds. With --order, tempod returns the slowest,
newest or oldest traces of the whole range, and a cursor if more follow. The same command with --cursor lists the
next page of the same range.

Each field of select() becomes a column, with the value of the first matching span. --spans lists matching spans instead
of traces.

--follow lists the newest matches, and then each new match once, even if it arrives up to five minutes late. With -o
json it prints one document per line.`,
		Example: `  ringctl traces search '{ resource.service.name = "checkout" && status = error }'
  ringctl traces search '{ span.http.route = "/cart" }' --since 24h --order slowest
  ringctl traces search '{ status = error } | select(span.user.id)' --service checkout --spans 3
  ringctl traces search '{ duration > 2s }' --follow
  ringctl traces search --api http://localhost:3200 --tenant team-a -o json`,
		RunE: func(c *cobra.Command, args []string) error {
			if id, err := trace.ParseID(cli.First(args)); err == nil {
				const flags = "since start end limit order cursor service environment service-namespace spans follow"
				if flag := cli.FirstGiven(c, flags); flag != "" {
					return cli.UsageError("--%s has no effect with a trace ID", flag)
				}
				o.Out.Message("this is a trace ID, so this runs ringctl traces get %s", id)
				get := tracesGetOptions{Options: o.Options, linksWithin: explore.LinksWithin}
				return get.run(c.Context(), args[0])
			}
			if ids, _ := parseTraceIDs(args); len(ids) > 0 {
				conditions := make([]string, len(ids))
				for i, id := range ids {
					conditions[i] = `trace:id = "` + id.String() + `"`
				}
				args = []string{"{ " + strings.Join(conditions, " || ") + " }"}
			}
			if c.Flags().Changed("spans") && (o.spans < 1 || o.spans > maxListedSpans) {
				return cli.UsageError("invalid --spans %d: use a number from 1 to %d", o.spans, maxListedSpans)
			}
			return o.run(c.Context(), append(args, "{}")[0], c.Flags().Changed("since") && o.within.start == "")
		},
	}
	o.addFlags(c.Flags())
	o.within.addFlags(c)
	c.Flags().IntVar(&o.limit, "limit", 20, "largest `number` of traces")
	c.Flags().IntVar(&o.spans, "spans", 0, "list up to this `number` of matching spans of each trace, one in each row")
	addPlaceFlags(c, &o.place)
	addNameFlag(c, "service", &o.service, "match only the spans of the service with this `name`")
	addOrderFlag(c, &o.order, "")
	c.Flags().StringVar(&o.cursor, "cursor", "", "continue an ordered search after the page that printed this `cursor`")
	c.Flags().BoolVarP(&o.follow, "follow", "f", false,
		"keep listing new traces; --limit applies only to the traces that already exist")
	c.Flags().Var(cli.DurationValue(&o.followFor, 0), "for",
		"stop following after this time (default: run until interrupted)")
	return cli.WithRules(c, cli.UnusedWith("end order cursor", "follow"), cli.Requires("for", "follow"))
}

func (o *tracesSearchOptions) run(ctx context.Context, query string, sinceGiven bool) error {
	if err := checkLimit(o.limit); err != nil {
		return err
	}
	if explore.IsMetrics(query) {
		return model.Fail(model.CodeUsage, "", "run it with ringctl traces metrics", "this is a metrics query, not a search")
	}
	s, err := o.within.search(query, o.Env.Now())
	if err != nil {
		return err
	}
	s.Query, err = explore.WithService(query, o.service)
	if err == nil {
		s.Query, err = explore.WithPlace(s.Query, o.place)
	}
	if err != nil {
		return cli.UsageError("%w", err)
	}
	s.Limit, s.Order, s.Cursor, s.Spans = o.limit, o.order, o.cursor, o.spans
	s.NamesRootless = true
	if o.spans > 0 {
		s.Query = explore.WithSpanNames(s.Query)
	}
	if err := o.checkCursor(s, sinceGiven); err != nil {
		return err
	}
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	if o.follow {
		return o.followSearch(ctx, api, s, explore.SelectedFields(query))
	}
	found, err := api.Search(ctx, s)
	if err == nil {
		err = explore.ResolveFields(ctx, api, s.Query, explore.Range{Start: found.Start, End: found.End}, found.Spans)
	}
	if err != nil {
		return err
	}
	if err := o.Out.Print(o.document(found, explore.SelectedFields(query))); err != nil {
		return err
	}
	switch {
	case found.NextCursor != "":
		o.Out.Message("more traces may follow; continue with --cursor %s", found.NextCursor)
	case found.More:
		o.Out.Message("the result has reached --limit %d; more traces may match", o.limit)
	case len(found.Traces) == 0:
		o.Out.Notes("no trace matches from " + found.Start.Format(time.RFC3339) + " to " + found.End.Format(time.RFC3339))
		o.Out.Notes(explore.TypeHints(ctx, api, query, explore.Range{Start: found.Start, End: found.End})...)
	}
	return partialError(found.Partial, "result", found.Missing)
}

// document lists the traces of a result, or with --spans their spans.
func (o *tracesSearchOptions) document(found *traceclient.Results, fields []string) *render.Document {
	if o.spans > 0 {
		return document.MatchedSpans(found, fields, o.traceLayout())
	}
	return document.MatchedTraces(found, fields, o.traceLayout())
}

// checkCursor refuses flags that name another range than that of the cursor.
func (o *tracesSearchOptions) checkCursor(s traceclient.Search, sinceGiven bool) error {
	if s.Cursor == "" {
		return nil
	}
	start, end, err := traceclient.CursorRange(s.Cursor)
	if err != nil {
		return err
	}
	differs := func(d time.Duration) bool { return d.Abs() > time.Second } // ranges are rounded to seconds
	if o.within.start != "" && differs(s.Start.Sub(start)) || o.within.end != "" && differs(s.End.Sub(end)) ||
		sinceGiven && differs(end.Sub(start)-o.within.since) {
		return cli.UsageError("the cursor continues a search from %s to %s; repeat its range, or pass no range",
			start.UTC().Format(time.RFC3339), end.UTC().Format(time.RFC3339))
	}
	return nil
}
