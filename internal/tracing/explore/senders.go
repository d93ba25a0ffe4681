package explore

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// absentSender returns the query for the senders that a metrics query names, if they have no span in the range.
//
// A rate of errors is 0 for a healthy service, but also for one that is mistyped or down. Conditions on the resource
// say whose spans are meant, so those alone have to match something. Without any, the tenant has to have spans.
func (s *session) absentSender(ctx context.Context, q *traceql.Query) (string, error) {
	var queries []string
	walkFunctions(q.Metric, func(m *traceql.MetricPipe) { queries = append(queries, senders(m.Pipeline)...) })
	slices.Sort(queries)
	for _, query := range slices.Compact(queries) {
		found, err := s.instant(ctx, query+" | count_over_time()")
		if err != nil || !slices.ContainsFunc(found, func(w wireSeries) bool { return w.Value > 0 }) {
			return tracetree.Line(s.shown(query)), err
		}
	}
	return "", nil
}

// senders returns a query for each filter of a stage.
func senders(stage any) (queries []string) {
	switch stage := stage.(type) {
	case *traceql.Filter:
		return []string{filter(senderCondition(stage.Expr))}
	case *traceql.SpansetOp:
		return append(senders(stage.Left), senders(stage.Right)...)
	case *traceql.Pipeline:
		for _, part := range stage.Stages {
			queries = append(queries, senders(part)...)
		}
	}
	return queries
}

// senderCondition keeps the parts of a condition that name a sender; "" stands for all spans.
func senderCondition(f traceql.Field) string {
	b, ok := f.(*traceql.Binary)
	if !ok {
		return ""
	}
	left, right := senderCondition(b.Left), senderCondition(b.Right)
	isSender := func(f traceql.Field) bool {
		a, ok := f.(*traceql.Attr)
		return ok && (a.Scope == traceql.ScopeResource || a.Name == "service.name" || a.Intrinsic == traceql.TraceRootService)
	}
	switch {
	case (b.Op == traceql.OpAnd || b.Op == traceql.OpOr) && left != "" && right != "":
		return "(" + left + " " + b.Op.String() + " " + right + ")"
	case b.Op == traceql.OpAnd:
		return left + right
	case (b.Op == traceql.OpEq || b.Op == traceql.OpMatch) && (isSender(b.Left) || isSender(b.Right)):
		return traceql.FieldString(b)
	}
	return ""
}
