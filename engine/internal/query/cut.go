package query

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TraceExceeds reports whether the trace has more than limit bytes, or had before it was cut; 0 is no limit.
func (r *Response) TraceExceeds(limit int) bool {
	return limit > 0 && (len(r.Trace) > limit || slices.Contains(r.Missing, search.TraceLimitGap(limit)))
}

// CutTrace leaves at most limit bytes of the trace, and adds a gap if that drops spans; 0 is no limit. It keeps the
// earliest spans: parents usually start before their children, so few of them lose their parent.
func (r *Response) CutTrace(limit int) error {
	if limit <= 0 || len(r.Trace) <= limit {
		return nil
	}
	var all timedSpans
	if err := trace.Walk(r.Trace, &all); err != nil {
		return err
	}
	slices.SortStableFunc(all.spans, func(a, b timedSpan) int { return cmp.Compare(a.start, b.start) })
	var out trace.Builder
	for _, s := range all.spans {
		out.SetResource(s.resource)
		out.SetScope(s.scope)
		if out.Bytes()+len(s.raw)+8 > limit { // with tag and length
			break
		}
		if _, err := out.Add(s.raw); err != nil {
			return err
		}
	}
	r.Trace = out.Append(nil)
	r.AddGaps(search.TraceLimitGap(limit))
	return nil
}

// timedSpan is an encoded span with its start.
type timedSpan struct {
	start           uint64
	raw             []byte
	resource, scope *trace.Group
}

// timedSpans lists the spans of a trace.
type timedSpans struct {
	spans           []timedSpan
	resource, scope *trace.Group
}

// Resource implements trace.Visitor.
func (t *timedSpans) Resource(g *trace.Group) error {
	t.resource = keepGroup(g)
	return nil
}

// Scope implements trace.Visitor.
func (t *timedSpans) Scope(g *trace.Group) error {
	t.scope = keepGroup(g)
	return nil
}

// Span implements trace.Visitor.
func (t *timedSpans) Span(raw []byte) error {
	var s trace.Summary
	err := trace.ReadSummary(raw, &s)
	t.spans = append(t.spans, timedSpan{s.Start, raw, t.resource, t.scope})
	return err
}

// keepGroup copies what a walk reuses.
func keepGroup(g *trace.Group) *trace.Group {
	return &trace.Group{Raw: g.Raw, SchemaURL: g.SchemaURL, Unknown: slices.Clone(g.Unknown)}
}
