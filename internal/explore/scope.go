package explore

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/tracetree"
)

// Scope selects the spans of a service, and those with one name. An empty field selects all.
type Scope struct{ Service, Operation string }

// Filter returns the query for the spans of the scope that meet all conditions.
func (s Scope) Filter(conditions ...string) string {
	return filter(append([]string{s.condition()}, conditions...)...)
}

func (s Scope) condition() string {
	conditions := []string{hasLabel(serviceAttribute, s.Service), hasLabel("name", s.Operation)}
	return strings.Join(slices.DeleteFunc(conditions, func(c string) bool { return c == "" }), " && ")
}

// hasLabel returns the condition for the spans that a result lists under a label. Results escape what is not printable,
// so a label with a backslash can stand for two values.
func hasLabel(attribute, label string) string {
	if label == "" {
		return ""
	}
	condition := attribute + " = " + strconv.Quote(label)
	raw, err := strconv.Unquote(`"` + strings.ReplaceAll(label, `"`, `\"`) + `"`)
	if err == nil && raw != label && tracetree.Line(raw) == label {
		return "(" + condition + " || " + attribute + " = " + strconv.Quote(raw) + ")"
	}
	return condition
}
