package explore

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/topology"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Scope selects the spans of a service, and the spans of one operation, whose name may be folded.
// An empty field selects all.
type Scope struct{ Service, Operation string }

// Filter returns the query for the spans of the scope that meet all conditions.
func (s Scope) Filter(conditions ...string) string {
	return filter(append([]string{s.condition()}, conditions...)...)
}

func (s Scope) condition() string {
	conditions := []string{hasLabel(serviceAttribute, s.Service), hasLabel("name", s.Operation)}
	return strings.Join(slices.DeleteFunc(conditions, func(c string) bool { return c == "" }), " && ")
}

var escapes = regexp.MustCompile(`\\([abfnrtv]|x[0-9a-f]{2}|u[0-9a-f]{4}|U[0-9a-f]{8})`)

// hasLabel returns the condition for the spans that a result lists under a label. Results escape what is not printable,
// so a label with a backslash can stand for two values. The label "nil" also stands for spans without the attribute.
func hasLabel(attribute, label string) string {
	if label == "" {
		return ""
	}
	if attribute == "name" && topology.IsFolded(label) {
		return "name =~ " + strconv.Quote(topology.Pattern(label))
	}
	condition := attribute + " = " + strconv.Quote(label)
	if label == missingValue.Str && attribute == serviceAttribute { // a span always has a name
		return "(" + condition + " || !(" + attribute + " != nil))" // TraceQL refuses "= nil" for this attribute
	}
	raw := escapes.ReplaceAllStringFunc(label, func(escape string) string {
		character, _ := strconv.Unquote(`"` + escape + `"`) // an invalid one fails the comparison below
		return character
	})
	if raw != label && tracetree.Line(raw) == label {
		return "(" + condition + " || " + attribute + " = " + strconv.Quote(raw) + ")"
	}
	return condition
}

// DurationIs returns a condition on the duration of spans, such as "duration > 1.5s".
func DurationIs(operator string, d time.Duration) string {
	return "duration " + operator + " " + traceql.Static{Type: traceql.TypeDuration, Int: int64(d)}.String()
}
