package traceclient

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
)

var (
	// opaque matches the strings and comments of TraceQL.
	opaque         = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"|` + "`[^`]*`" + `|//[^\n]*|/\*.*?\*/`)
	hintList       = regexp.MustCompile(`\bwith\s*\(([^()]*)\)$`)
	orderHint      = regexp.MustCompile(`(^|,)\s*order\s*=`)
	mostRecentHint = regexp.MustCompile(`(^|,)\s*most_recent\s*=\s*true`)
)

// masked returns a query of the same length whose strings and comments contain no syntax, without the space at its end.
func masked(query string) string {
	return strings.TrimRight(opaque.ReplaceAllStringFunc(query, func(s string) string {
		if s[0] == '/' {
			return strings.Repeat(" ", len(s))
		}
		return strings.Repeat(`"`, len(s))
	}), " \t\r\n")
}

// HasOrder reports whether a query names its order in a hint.
func HasOrder(query string) bool { return hasHint(query, orderHint) }

func hasHint(query string, hint *regexp.Regexp) bool {
	hints := hintList.FindStringSubmatch(masked(query))
	return hints != nil && hint.MatchString(hints[1])
}

// withOrder adds an order to the hints of a query, and reports whether the result has one.
func withOrder(query, order string) (string, bool, error) {
	switch {
	case order == "":
		return query, HasOrder(query), nil
	case !slices.Contains(Orders, order):
		return "", false, model.Fail(model.CodeUsage, "", "", "unknown order %q: use %s", order, strings.Join(Orders, ", "))
	case HasOrder(query):
		return "", false, model.Fail(model.CodeUsage, "", "remove one of the two", "the query already has the hint order")
	}
	mask, hint := masked(query), `order="`+order+`"`
	if hintList.MatchString(mask) {
		return query[:len(mask)-1] + ", " + hint + ")", true, nil
	}
	return cmp.Or(query[:len(mask)], "{}") + " with (" + hint + ")", true, nil
}
