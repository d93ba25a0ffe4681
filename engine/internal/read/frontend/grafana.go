package frontend

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// unifyTypes turns all values of an attribute into text if they are not all strings, all numbers or all booleans.
// Grafana's data source makes one typed column of each attribute in a search result, and fails on a value of another
// type. A status code that is 200 in one service and "200" in another is enough for that. Its requests look like
// those of any other program, so every client gets these types.
func unifyTypes(traces []search.Trace) {
	kinds := map[string]trace.ValueKind{}
	mixed := map[string]bool{}
	eachAttributeList(traces, func(attrs *[]eval.Attribute) {
		*attrs = withPlainValues(*attrs)
		for _, a := range *attrs {
			kind := a.Value.Kind
			if kind == trace.KindInt {
				kind = trace.KindDouble
			}
			if before, seen := kinds[a.Key]; seen && before != kind {
				mixed[a.Key] = true
			}
			kinds[a.Key] = kind
		}
	})
	if len(mixed) == 0 {
		return
	}
	eachAttributeList(traces, func(attrs *[]eval.Attribute) {
		*attrs = slices.Clone(*attrs) // spans may share a list
		for i := range *attrs {
			if a := &(*attrs)[i]; mixed[a.Key] && a.Value.Kind != trace.KindString {
				a.Value = trace.StringValue([]byte(strings.Trim(string(appendAsJSON(nil, &a.Value)), `"`))) // also NaN
			}
		}
	})
}

func eachAttributeList(traces []search.Trace, visit func(*[]eval.Attribute)) {
	for i := range traces {
		for k := range traces[i].Sets {
			set := &traces[i].Sets[k]
			visit(&set.Attrs)
			for n := range set.Spans {
				visit(&set.Spans[n].Attrs)
			}
		}
	}
}
