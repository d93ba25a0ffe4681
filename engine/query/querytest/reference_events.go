package querytest

import (
	"slices"

	"github.com/ringctl/ringctl/engine/traceql"
)

// nestedScope returns the scope of a field of events or links, and ScopeNone for anything else.
func nestedScope(f traceql.Field) traceql.Scope {
	switch a, ok := f.(*traceql.Attr); {
	case !ok || a.Parent:
	case a.Scope == traceql.ScopeEvent, a.Intrinsic == traceql.EventName, a.Intrinsic == traceql.EventTimeSinceStart:
		return traceql.ScopeEvent
	case a.Scope == traceql.ScopeLink, a.Intrinsic == traceql.LinkTraceID, a.Intrinsic == traceql.LinkSpanID:
		return traceql.ScopeLink
	}
	return traceql.ScopeNone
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
	var candidates []nestedModel
	switch nestedScope(f) {
	case traceql.ScopeEvent:
		candidates = s.events
	case traceql.ScopeLink:
		candidates = s.links
	}
	best, highest := s, -1
	for i := range candidates {
		only := *s
		only.events, only.links = candidates[i:i+1], candidates[i:i+1]
		if rank := e.rank(f, &only); eval(f, &only) != nil && rank > highest {
			best, highest = &only, rank
		}
	}
	return e.element(f, eval(f, best))
}

// rank counts the fields of the only event or link of a span that the query asks for. f counts more than all others.
func (e *evaluation) rank(f traceql.Field, s *span) (rank int) {
	matched := map[string]bool{}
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
