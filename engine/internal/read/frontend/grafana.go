package frontend

import (
	"fmt"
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
	kinds, mixed := map[string]trace.ValueKind{}, map[string]bool{}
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

// acceptsNewFields reports whether a client can read the JSON fields of Tempo 3.1 and later. Older releases of
// Grafana and of Tempo's own tools fail on a field that they do not know, and those tools do not name their release.
func acceptsNewFields(userAgent string) bool {
	var major, minor, patch int
	if _, err := fmt.Sscanf(userAgent, "Grafana/%d.%d.%d", &major, &minor, &patch); err == nil {
		return slices.Compare([]int{major, minor, patch}, []int{13, 2, 2}) >= 0
	}
	isUnnamed := userAgent == "" || strings.HasPrefix(userAgent, "Go-http-client/")
	return !isUnnamed && !strings.HasPrefix(userAgent, "Grafana")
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
