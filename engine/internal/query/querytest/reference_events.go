package querytest

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// nestedScope returns the scope of a field of events or links, or of arithmetic with one, and ScopeNone for anything
// else.
func nestedScope(f traceql.Field) traceql.Scope {
	if u, ok := f.(*traceql.Unary); ok && u.Op == traceql.OpSub {
		return nestedScope(u.Expr)
	}
	if b, ok := f.(*traceql.Binary); ok && b.Op.Arithmetic() {
		return cmp.Or(nestedScope(b.Left), nestedScope(b.Right))
	}
	switch a, ok := f.(*traceql.Attr); {
	case !ok || a.Parent:
	case a.Scope == traceql.ScopeEvent, a.Intrinsic == traceql.EventName, a.Intrinsic == traceql.EventTimeSinceStart:
		return traceql.ScopeEvent
	case a.Scope == traceql.ScopeLink, a.Intrinsic == traceql.LinkTraceID, a.Intrinsic == traceql.LinkSpanID:
		return traceql.ScopeLink
	}
	return traceql.ScopeNone
}

// nestedOf returns the events or links in which an expression has its values.
func nestedOf(f traceql.Field, s *span) []nestedModel {
	return map[traceql.Scope][]nestedModel{traceql.ScopeEvent: s.events, traceql.ScopeLink: s.links}[nestedScope(f)]
}

// alone returns a copy of a span that has only one event or link.
func alone(s *span, e nestedModel) *span {
	only := *s
	only.events, only.links = []nestedModel{e}, []nestedModel{e}
	return &only
}

// calculateOn evaluates arithmetic on the only event or link of a span.
func calculateOn(f traceql.Field, scope traceql.Scope, s *span) any {
	switch f := f.(type) {
	case *traceql.Unary:
		return calculate(f.Op, int64(0), calculateOn(f.Expr, scope, s))
	case *traceql.Binary:
		return calculate(f.Op, calculateOn(f.Left, scope, s), calculateOn(f.Right, scope, s))
	}
	v := eval(f, s)
	if list, _ := v.([]any); len(list) == 1 && nestedScope(f) == scope {
		return list[0]
	}
	return v
}

// number returns the value of an expression for aggregates and metrics: of events and links, one element.
func (e *evaluation) number(f traceql.Field, s *span) any {
	if nestedScope(f) != traceql.ScopeNone {
		return e.chosen(f, s)
	}
	return eval(f, s)
}

// chosen returns one value of an expression. Of events or links, it takes the first with the highest rank.
func (e *evaluation) chosen(f traceql.Field, s *span) any {
	best, highest := s, -1
	for _, candidate := range nestedOf(f, s) {
		only := alone(s, candidate)
		if rank := e.rank(f, only); eval(f, only) != nil && rank > highest {
			best, highest = only, rank
		}
	}
	return e.element(f, eval(f, best))
}

// rank counts the fields of the only event or link of a span that the query asks for. f counts more than all others.
func (e *evaluation) rank(f traceql.Field, s *span) (rank int) {
	matched := map[string]bool{}
	for _, field := range e.required {
		if nestedScope(field) == nestedScope(f) && eval(field, s) != nil && !e.compares(field) {
			matched[traceql.FieldString(field)] = true
		}
	}
	for _, c := range e.comparisons {
		for _, field := range []traceql.Field{c.Left, c.Right} {
			values, _ := eval(field, s).([]any)
			isAsked := func(x any) bool { return e.asksFor(field, x) }
			if nestedScope(field) == nestedScope(f) && slices.ContainsFunc(values, isAsked) {
				matched[traceql.FieldString(field)] = true
			}
		}
	}
	if matched[traceql.FieldString(f)] {
		rank = 1000
	}
	return rank + len(matched)
}

// compares reports whether the query compares an expression with a value.
func (e *evaluation) compares(f traceql.Field) bool {
	is := func(x, other traceql.Field) bool {
		_, isLit := other.(*traceql.Lit)
		return isLit && traceql.FieldString(x) == traceql.FieldString(f)
	}
	return slices.ContainsFunc(e.comparisons, func(c *traceql.Binary) bool {
		return is(c.Left, c.Right) || is(c.Right, c.Left)
	})
}
