package explorepage

import (
	"context"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// shownRows bounds the tables about one trace. The waterfall has all spans.
const shownRows = 200

// traceView is the data of the views of one trace. Each of them sets one of the later fields.
type traceView struct {
	*tracetree.Trace
	colors map[string]int

	Waterfall template.JS
	Stats     *explore.TraceStats
	Links     *explore.LinkList
	Diff      *explore.TraceDiff
}

// Color returns the class of a service.
func (t *traceView) Color(service string) string {
	if n, ok := t.colors[service]; ok {
		return fmt.Sprint("c", n%colors)
	}
	return "other"
}

func (v *view) getTrace(ctx context.Context, text string) (*tracetree.Trace, error) {
	id, err := trace.ParseID(strings.TrimSpace(text))
	if err != nil {
		return nil, invalid("%q is not a trace ID, which has up to 32 hexadecimal digits.", text)
	}
	return v.api.Get(ctx, id)
}

func (v *view) loadTrace(ctx context.Context) (*traceView, error) {
	v.Title = "Trace"
	tree, err := v.getTrace(ctx, v.Get("id"))
	if err != nil {
		return nil, err
	}
	t := &traceView{Trace: tree, colors: map[string]int{}}
	for n, service := range tree.Services {
		t.colors[service] = n
	}
	v.Title, v.Data, v.Missing = tree.Spans[0].Service+": "+tree.Spans[0].Name, t, tree.Missing
	v.Queries = []string{fmt.Sprintf("{ trace:id = %q }", tree.ID)}
	return t, nil
}

func (v *view) loadWaterfall(ctx context.Context) error {
	t, err := v.loadTrace(ctx)
	if err == nil {
		t.Waterfall, err = encodeWaterfall(t, v.LogsURL)
	}
	return err
}

func (v *view) loadStats(ctx context.Context) error {
	t, err := v.loadTrace(ctx)
	if err == nil {
		t.Stats = explore.Stats(t.Trace)
	}
	return err
}

func (v *view) loadLinks(ctx context.Context) error {
	t, err := v.loadTrace(ctx)
	if err == nil {
		t.Links = explore.Links(ctx, v.api, t.Trace, explore.LinksWithin)
		v.Queries = []string{t.Links.Query}
		v.alsoMissing(t.Links.Missing)
	}
	return err
}

func (v *view) alsoMissing(text string) {
	if text != "" && text != v.Missing {
		v.Missing = strings.TrimPrefix(v.Missing+"; "+text, "; ")
	}
}

// loadDiff compares the trace with another one, by default a typical one.
func (v *view) loadDiff(ctx context.Context) error {
	t, err := v.loadTrace(ctx)
	if err == nil && v.Get("other") == "" {
		err = v.chooseTypical(ctx, t.Trace)
	}
	if err != nil || v.Get("other") == "" {
		return err
	}
	other, err := v.getTrace(ctx, v.Get("other"))
	if err == nil {
		t.Diff = explore.Diff(other, t.Trace)
		v.alsoMissing(other.Missing)
	}
	return err
}

// chooseTypical puts a trace into the address that has the same root as t, and about the median duration of such
// spans in the hour around t.
func (v *view) chooseTypical(ctx context.Context, t *tracetree.Trace) error {
	root := explore.Scope{Service: t.Spans[0].Service, Operation: t.Spans[0].Name}
	around := explore.Range{Start: t.Start.Add(-30 * time.Minute), End: t.Start.Add(30 * time.Minute)}
	if around.Start.Unix() <= 0 { // its spans have no times
		return nil
	}
	median, err := explore.Quantile(ctx, v.placed(), root, 0.5, around)
	if err != nil {
		return err
	}
	limit := (median * 11 / 10).Round(time.Microsecond) // the median is an estimate, and may be below all spans
	query, err := explore.WithPlace(root.Filter("nestedSetParent < 0", "trace:"+explore.DurationIs("<=", limit),
		"status != error", fmt.Sprintf("trace:id != %q", t.ID)), v.Place())
	if err != nil {
		return err
	}
	v.Queries = append(v.Queries, query)
	found, err := v.api.Search(ctx, traceclient.Search{Query: query, Start: around.Start, End: around.End, Limit: 1,
		Order: "slowest"})
	if err != nil {
		return err
	}
	v.alsoMissing(found.Missing)
	if len(found.Traces) > 0 {
		v.set("other", found.Traces[0].ID)
	}
	return nil
}
