package tags

import (
	"context"
	"fmt"
	"math"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// valueOf converts a single value; ok is false if queries cannot compare it.
func valueOf(v eval.Value) (out Value, ok bool) {
	switch v.Type {
	case traceql.TypeString:
		return Value{Type: String, Str: string(v.Text)}, true
	case traceql.TypeInt:
		return Value{Type: Int, Num: v.Int}, true
	case traceql.TypeFloat:
		return Value{Type: Float, Num: int64(math.Float64bits(v.Float))}, true
	case traceql.TypeBool:
		return Value{Type: Bool, Num: v.Int}, true
	case traceql.TypeDuration:
		return Value{Type: Duration, Num: v.Int}, true
	case traceql.TypeStatus:
		return Value{Type: Keyword, Str: traceql.StatusName(v.Int)}, true
	case traceql.TypeKind:
		return Value{Type: Keyword, Str: traceql.KindName(v.Int)}, true
	}
	return Value{}, false
}

// Values lists the values of a tag on the calling goroutine. Without a filter it reads dictionaries instead of data
// pages where possible. The values of .x are those of the span and of the resource attribute. Ids and nested-set
// numbers have no values. A source that fails makes the result partial. A malformed tag returns a *traceql.Error or an
// *eval.UnsupportedError.
func Values(ctx context.Context, sources []columnar.Source, req ValuesRequest) (*ValuesResult, error) {
	attr, f, err := req.compile(ctx)
	if err != nil {
		return nil, err
	}
	res := &ValuesResult{Limit: req.Limit, MaxBytes: req.MaxBytes}
	c := valueCollector{
		attr: attr, maxStale: req.MaxStale, seen: valueSet{limit: req.Limit, maxBytes: req.MaxBytes},
		tables: make(tableSet), dicts: make(map[weak.Pointer[columnar.Dict]]bool),
		ctx: ctx, mem: budget.FromContext(ctx).Part(),
	}
	if !f.needsTraces() {
		c.recallKey = fmt.Sprintf("values %q %q ", req.Tag, req.Query)
	}
	for _, name := range keywords(attr) {
		if _, err := c.seen.add(ctx, Value{Type: Keyword, Str: name}); err != nil {
			return nil, err
		}
	}
	if !identifies(attr.Intrinsic) && keywords(attr) == nil {
		gaps, err := f.each(ctx, sources, &res.Stats, &c)
		if err != nil {
			return nil, err
		}
		if c.hasEnoughText() {
			gaps = append(gaps, gap.New(gap.Rare, "further long values, because those that were read already fill the result"))
		}
		res.AddGaps(gaps...)
	}
	if err := c.seen.trim(ctx); err != nil {
		return nil, err
	}
	if err := c.mem.Set(c.seen.size()); err != nil {
		return nil, err
	}
	res.Values, res.Next, res.Cut = c.seen.list, c.seen.over, c.seen.cutByBytes()
	return res, nil
}

// parseTag parses an attribute or intrinsic of the span itself.
func parseTag(tag string) (*traceql.Attr, error) {
	a, err := traceql.ParseAttr(tag)
	if err != nil {
		return nil, fmt.Errorf("tag %q: %w", tag, err)
	}
	if a.Parent || a.Intrinsic == traceql.ParentSpan {
		return nil, &eval.UnsupportedError{What: "values of the parent span alone; leave out parent to get those of any span"}
	}
	return a, nil
}

// keywords returns the values of status and kind. They do not depend on the data, as in Tempo.
func keywords(a *traceql.Attr) []string {
	switch a.Intrinsic {
	case traceql.Status:
		return []string{"error", "ok", "unset"}
	case traceql.Kind:
		return []string{"client", "consumer", "internal", "producer", "server", "unspecified"}
	}
	return nil
}

// identifies reports intrinsics that differ for every span.
func identifies(i traceql.Intrinsic) bool {
	switch i {
	case traceql.SpanID, traceql.ParentID, traceql.TraceID, traceql.LinkTraceID, traceql.LinkSpanID,
		traceql.NestedSetLeft, traceql.NestedSetRight, traceql.NestedSetParent:
		return true
	}
	return false
}

func (r *ValuesRequest) compile(ctx context.Context) (*traceql.Attr, *filter, error) {
	attr, err := parseTag(r.Tag)
	if err != nil {
		return nil, nil, err
	}
	f, err := newFilter(ctx, r.Query, r.Start, r.End)
	if err != nil {
		return nil, nil, err
	}
	if !identifies(attr.Intrinsic) {
		f.use.AddField(attr)
	}
	f.share = r.Traces
	return attr, f, nil
}
