package explore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// markedFailure is the condition for spans whose status is an error.
const markedFailure = "status = error"

// unmarkedFailure is [tracetree.Span.UnmarkedFailure] in TraceQL. Senders give the code as a number or as text. The
// parentheses are needed, because && and || have the same precedence in TraceQL.
var unmarkedFailure = func() string {
	var codes []string
	for _, key := range tracetree.StatusCodeKeys {
		asNumber := fmt.Sprintf("(span.%[1]s >= 500 && span.%[1]s < 600)", key)
		asText := fmt.Sprintf(`span.%s =~ "5[0-9][0-9]"`, key)
		codes = append(codes, asNumber, asText)
	}
	return "kind = server && status = unset && (" + strings.Join(codes, " || ") + ")"
}()

// anyFailure is the condition for the spans of which [tracetree.Span.Failed] is true.
var anyFailure = "(" + markedFailure + " || (" + unmarkedFailure + "))"

// FailedIn returns the condition for the failed spans of a range. People read and edit that condition, so it names
// status codes only if a server in the range has left a 5xx unmarked.
func FailedIn(ctx context.Context, api API, r Range) string {
	found, err := newSession(api, r).instant(ctx, filter(unmarkedFailure)+" | count_over_time()")
	if err != nil || slices.ContainsFunc(found, func(w wireSeries) bool { return w.Value > 0 }) {
		return anyFailure // which is right in every range
	}
	return markedFailure
}

// unmarkedAmong limits a query that is one pair of braces to the unmarked failures.
func unmarkedAmong(spans string) string {
	condition := strings.TrimSuffix(strings.TrimPrefix(spans, "{ "), " }")
	return filter(unmarkedFailure, "("+condition+")")
}
