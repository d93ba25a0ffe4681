package explore

import (
	"regexp"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// What OpenTelemetry's semantic conventions say about attributes, as far as a comparison needs it.
var (
	// outcomeKey only says that a span has failed, and not why.
	outcomeKey = regexp.MustCompile(`^(status|span\.(error|.*status[._](code|text)))$`)
	// connectionKey may be the port that the kernel has chosen for one connection.
	connectionKey = regexp.MustCompile(`(^|\.)(peer|client|source|local|remote)[._]port$`)
	// nameKey has numbers that are names, whose order means nothing.
	nameKey = regexp.MustCompile(`(^|[._])(port|pid|thread\.id)$`)
	// counterKey has numbers that grow with time.
	counterKey = regexp.MustCompile(`(^|[._])(id|offset|sequence|timestamp)$`)
)

const firstEphemeralPort = 32768

// isIncidental reports whether a condition can stand out without saying anything, as a range of ephemeral ports does
// for any period.
func (c *comparer) isIncidental(x *candidate) bool {
	key := x.attr.Name
	switch {
	case x.op == traceql.OpGe || x.op == traceql.OpLe:
		return nameKey.MatchString(key) || (!c.at.IsZero() && counterKey.MatchString(key))
	case connectionKey.MatchString(key):
		return !x.value.Type.Numeric() || x.value.AsFloat() >= firstEphemeralPort
	}
	return false
}

// isOutcome reports whether a row only says that the spans have failed.
func isOutcome(d Difference) bool {
	return slices.ContainsFunc(d.Terms, func(t Term) bool {
		return outcomeKey.MatchString(t.Attribute) || (t.Attribute == "span.error.type" && !namesError.MatchString(t.Value))
	})
}

// namesError matches a value of error.type that is more than a status code.
var namesError = regexp.MustCompile(`^"\D`)
