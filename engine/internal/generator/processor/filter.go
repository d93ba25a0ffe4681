package processor

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// filter selects spans by a list of policies.
type filter struct{ include, includeAny, exclude []match }

// match holds the conditions of one policy; all of them have to be true.
type match []condition

type condition struct {
	scope string   // kind, status, name, resource, span
	key   []string // of the attribute
	want  any      // a string, bool, int or float64
	regex *regexp.Regexp
	found [1]trace.Value
}

func newFilter(policies []tenant.FilterPolicy) filter {
	var f filter
	for _, p := range policies {
		for _, of := range []struct {
			policy *tenant.PolicyMatch
			into   *[]match
		}{{p.Include, &f.include}, {p.IncludeAny, &f.includeAny}, {p.Exclude, &f.exclude}} {
			if of.policy != nil {
				*of.into = append(*of.into, newMatch(of.policy))
			}
		}
	}
	return f
}

func newMatch(p *tenant.PolicyMatch) match {
	m := make(match, len(p.Attributes))
	for i, a := range p.Attributes {
		scope, key, _ := strings.Cut(strings.TrimPrefix(a.Key, "span:"), ".")
		if unquoted, err := strconv.Unquote(key); err == nil && key[0] == '"' {
			key = unquoted
		}
		m[i] = condition{scope: scope, key: []string{key}, want: a.Value}
		if pattern, ok := a.Value.(string); ok && p.MatchType == "regex" {
			m[i].regex = regexp.MustCompile(pattern) // validated with the limits
		}
	}
	return m
}

// accepts reports whether a span counts.
func (f *filter) accepts(r *Resource, s *Span) bool {
	for _, m := range f.exclude {
		if m.matches(r, s) {
			return false
		}
	}
	for _, m := range f.includeAny {
		if m.matches(r, s) {
			return true
		}
	}
	for _, m := range f.include {
		if !m.matches(r, s) {
			return false
		}
	}
	return len(f.include) > 0 || len(f.includeAny) == 0
}

func (m match) matches(r *Resource, s *Span) bool {
	for i := range m {
		if !m[i].holds(r, s) {
			return false
		}
	}
	return true
}

func (c *condition) holds(r *Resource, s *Span) bool {
	v := &c.found[0]
	*v = trace.Value{}
	switch c.scope {
	case "kind":
		*v = trace.StringValue(enumName(kindNames, s.Kind))
	case "status":
		*v = trace.StringValue(enumName(statusNames, s.StatusCode))
	case "name":
		*v = trace.StringValue(s.Name)
	case "resource":
		return trace.FindResourceAttrs(r.Raw, c.key, c.found[:]) > 0 && c.accepts(v)
	default:
		return trace.FindSpanAttrs(s.Raw, c.key, c.found[:]) > 0 && c.accepts(v)
	}
	return c.accepts(v)
}

// accepts compares a value as Tempo does: in the type of the policy's value, of which any other type is the zero. So
// "200" and the regular expression 2.. do not match the number 200.
func (c *condition) accepts(v *trace.Value) bool {
	switch want := c.want.(type) {
	case string:
		if c.regex != nil {
			return c.regex.Match(as(trace.KindString, v).Bytes)
		}
		return want == string(as(trace.KindString, v).Bytes)
	case bool:
		return want == as(trace.KindBool, v).Bool()
	case int:
		return int64(want) == as(trace.KindInt, v).Int
	case int64:
		return want == as(trace.KindInt, v).Int
	case float64:
		return want == as(trace.KindDouble, v).Float()
	}
	return false
}
