package forwarders

import (
	"fmt"
	"slices"

	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/ptrace"
)

// filter removes spans and events. A nil filter removes nothing.
type filter struct{ spans, events []condition }

// item is a span, or one of its events, with everything around it.
type item struct {
	resource pcommon.Resource
	scope    pcommon.InstrumentationScope
	span     ptrace.Span
	event    ptrace.SpanEvent // only for conditions on events
}

type condition func(*item) bool

func newFilter(c *FilterConfig) (*filter, error) {
	if len(c.Span)+len(c.SpanEvent) == 0 {
		return nil, nil
	}
	f := new(filter)
	for _, x := range []struct {
		context string
		texts   []string
		into    *[]condition
	}{{"span", c.Span, &f.spans}, {"spanevent", c.SpanEvent, &f.events}} {
		for _, text := range x.texts {
			cond, err := parseCondition(x.context, text)
			if err != nil {
				return nil, fmt.Errorf("filter.traces.%s: %s: %w; tempod supports only comparisons, IsMatch and the operators "+
					"'and', 'or' and 'not': rewrite the condition, or forward to a Collector that filters", x.context, text, err)
			}
			*x.into = append(*x.into, cond)
		}
	}
	return f, nil
}

// apply returns an export without what the filter removes, nil if no span is left.
func (f *filter) apply(otlp []byte) ([]byte, error) {
	if f == nil {
		return otlp, nil
	}
	all, err := new(ptrace.ProtoUnmarshaler).UnmarshalTraces(otlp)
	if err != nil {
		return nil, err
	}
	var at item
	matches := func(c condition) bool { return c(&at) }
	all.ResourceSpans().RemoveIf(func(r ptrace.ResourceSpans) bool {
		r.ScopeSpans().RemoveIf(func(s ptrace.ScopeSpans) bool {
			s.Spans().RemoveIf(func(span ptrace.Span) bool {
				at = item{resource: r.Resource(), scope: s.Scope(), span: span}
				if slices.ContainsFunc(f.spans, matches) {
					return true
				}
				span.Events().RemoveIf(func(e ptrace.SpanEvent) bool {
					at.event = e
					return slices.ContainsFunc(f.events, matches)
				})
				return false
			})
			return s.Spans().Len() == 0
		})
		return r.ScopeSpans().Len() == 0
	})
	return new(ptrace.ProtoMarshaler).MarshalTraces(all)
}
