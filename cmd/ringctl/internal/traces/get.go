package traces

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// tracesGetOptions are the flags of ringctl traces get.
type tracesGetOptions struct {
	Options
	linksWithin time.Duration
}

func newTracesGetCommand(f *cli.Factory) *cobra.Command {
	o := tracesGetOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "get TRACE_ID",
		Short: "Show a trace as a waterfall",
		Long: `Show the spans of a trace as a waterfall, with errors and the critical path: the spans that the trace waited
for. Below the waterfall, ringctl lists the links from this trace to other traces, and from other traces to this
one.

One row stands for a run of short or repeated spans. -o wide lists every span with its IDs and times, and -o yaml and
-o json add attributes, events and links. All formats correct clock skew and escape characters that could control a
terminal; ringctl traces export writes a trace unchanged. The exit code is 4 if the trace is not found.

For a trace of the last 24 hours, the short ID of a list or the ID of one of its spans is enough.`,
		Example: "  ringctl traces get 2f3e0cee77ae5dc9c17ade3689eb2e54\n  ringctl traces get 2f3e0cee77ae5dc9c17ade3689eb2e54 --tenant team-a -o yaml",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0]) },
	}
	o.addFlags(c.Flags())
	c.Flags().Var(cli.DurationValue(&o.linksWithin, explore.LinksWithin), "links-within",
		"search this long before and after the trace for links to it; 0 turns the search off")
	return c
}

func (o *tracesGetOptions) run(ctx context.Context, text string) error {
	if _, err := parseListedID(text); err != nil {
		return err
	}
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	tree, err := o.getTrace(ctx, api, text)
	if err != nil {
		return err
	}
	links, d := explore.Links(ctx, api, tree, o.linksWithin), document.Trace(tree, o.traceLayout())
	d.Data = LinkedTrace{*tree, links}
	if err := o.Out.Print(d); err != nil {
		return err
	}
	if o.Out.Format.ForPeople() && len(links.Outgoing)+len(links.Incoming) > 0 {
		fmt.Fprintln(o.Env.Stdout)
		if err := o.Out.Print(linksTable(links)); err != nil {
			return err
		}
	}
	o.Out.Notes(document.TraceNotes(tree, o.traceLayout())...)
	if links.More {
		o.Out.Notes("more spans link to this trace; list them with ringctl traces search '" + links.Query + "'")
	}
	if links.Partial { // the trace itself is complete, so the exit code stays 0
		o.Out.Message("warning: links to this trace may be missing: %s", links.Missing)
	}
	return partialError(tree.Partial, "trace", tree.Missing)
}

// LinkedTrace is the data of ringctl traces get.
type LinkedTrace struct {
	tracetree.Trace
	Links *explore.LinkList `json:"links"`
}

// linksTable lists links with the operation of the span that has them.
func linksTable(links *explore.LinkList) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "LINK"}, {Title: "OTHER-TRACE"}, {Title: "OTHER-SPAN"},
		{Title: "OWN-SPAN", Wide: true}, {Title: "SERVICE"}, {Title: "NAME"}}}
	for _, l := range links.Outgoing {
		t.Add("to", l.OtherTraceID, l.OtherSpanID, l.SpanID, l.Service, l.Name)
	}
	for _, l := range links.Incoming {
		t.Add("from", l.OtherTraceID, l.OtherSpanID, l.SpanID, l.Service, l.Name)
	}
	return &render.Document{Table: t}
}

// getTraces reads the traces that arguments name. It checks all IDs before it connects.
func (o *Options) getTraces(ctx context.Context, args []string) (trees []*tracetree.Trace, _ error) {
	for _, arg := range args {
		if _, err := parseListedID(arg); err != nil {
			return nil, err
		}
	}
	api, err := o.API(ctx)
	if err != nil {
		return nil, err
	}
	defer api.Close()
	for _, arg := range args {
		tree, err := o.getTrace(ctx, api, arg)
		if err != nil {
			return nil, err
		}
		trees = append(trees, tree)
	}
	return trees, nil
}

// shortIDsWithin is the age up to which a short ID finds its trace. No index has such IDs, so they take a search.
const shortIDsWithin = 24 * time.Hour

// parseListedID reads an ID as a list has printed it, with or without the mark of a cut.
func parseListedID(text string) (trace.ID, error) {
	id, err := trace.ParseID(strings.TrimRight(text, "…~"))
	if err != nil {
		return id, cli.UsageError("%w", err)
	}
	return id, nil
}

// getTrace reads the trace with an ID. If there is none, it tries the text as a short ID and as the ID of a span.
func (o *Options) getTrace(ctx context.Context, api *traceclient.Client, text string) (*tracetree.Trace, error) {
	id, err := parseListedID(text)
	if err != nil {
		return nil, err
	}
	tree, notFound := api.Get(ctx, id)
	if model.CodeOf(notFound) != model.CodeNotFound {
		return tree, notFound
	}
	now := o.Env.Now()
	ids, _ := explore.FindID(ctx, api, explore.Range{Start: now.Add(-shortIDsWithin), End: now}, text) // Tempo refuses it
	switch len(ids) {
	case 0:
		return nil, notFound
	case 1:
		return o.getTrace(ctx, api, ids[0])
	}
	return nil, cli.UsageError("%s fits several traces: %s", text, strings.Join(ids, ", "))
}
