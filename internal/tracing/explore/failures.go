package explore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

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
	s := newSession(api, r)
	found := s.countUnmarked(ctx, filter(unmarkedFailure)+" | count_over_time()", 0)
	if hasCounts(found) || s.coverage().Partial {
		return anyFailure // which is right in every range
	}
	return markedFailure
}

// mostScanned is the number of spans after which no further part of a long range is scanned for unmarked failures.
// Scanning them takes a server a few seconds.
const mostScanned = 100_000_000

// countUnmarked runs a query that counts unmarked failures. The other figures are worth showing without them, so an
// error only makes the result partial. Several series may have the same labels, and then add up.
//
// No summary has status codes, so a server may refuse to scan a long range that it answers otherwise. The range is
// then scanned in parts, the newest first. If it has too many spans, the result names the time that it lacks.
func (s *session) countUnmarked(ctx context.Context, query string, step time.Duration) []Series {
	const subject = "the 5xx of servers that set no status"
	found, err := s.series(ctx, query, step)
	if limit := LongestRange(err); limit > 0 {
		n := int(s.end.Sub(s.start)/(limit/2)) + 1 // half, because a server adds steps at both ends
		var scanned float64
		for _, r := range slices.Backward(Range{s.start, s.end}.cut(n, max(step, time.Second))) {
			if scanned > mostScanned {
				s.miss(subject + ", before " + r.End.UTC().Format(time.RFC3339) + "; use a shorter range")
				break
			}
			part := newSession(s.api, r)
			var some []Series
			if some, err = part.series(ctx, query, step); err != nil {
				break
			}
			found = append(found, some...)
			scanned += part.inspected
			s.miss(part.missing...)
		}
	}
	if err != nil {
		s.miss(subject + " (" + err.Error() + ")")
	}
	return found
}

func hasCounts(all []Series) bool {
	return slices.ContainsFunc(all, func(s Series) bool { return total(s.Points) > 0 })
}

// unmarkedAmong limits a query that is one pair of braces to the unmarked failures.
func unmarkedAmong(spans string) string {
	condition := strings.TrimSuffix(strings.TrimPrefix(spans, "{ "), " }")
	return filter(unmarkedFailure, "("+condition+")")
}
