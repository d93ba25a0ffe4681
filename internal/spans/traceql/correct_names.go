package traceql

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// isOperand reports whether a word is an attribute, an intrinsic or a value of TraceQL.
func isOperand(text string) bool {
	l := lexer{query: text}
	t, err := l.next()
	if err != nil || l.pos < len(text) {
		return false
	}
	return t.kind == tokLit || t.kind == tokAttr || t.kind == tokIntrinsic || (t.kind == tokWord && keyword(t) != nil)
}

// units maps the words for units of time to those of durations.
var units = map[string]string{"ns": "ns", "us µs": "us", "ms msec millis milliseconds": "ms",
	"s sec secs second seconds": "s", "m min mins minute minutes": "m", "h hr hour hours": "h", "d day days": "d"}

// value rewrites a value, by the field that it is compared with.
func (c *corrector) value() bool {
	if !among(comparisons, c.previous(1)) {
		return c.quotedString() || c.duration()
	}
	field := LookupIntrinsic(c.previous(2))
	return c.typedValue(field) || c.quotedString() || c.duration() || c.bareWord(field)
}

// typedValue rewrites a value that the field has in another notation.
func (c *corrector) typedValue(field Intrinsic) bool {
	text, isString := textOf(c.next(0))
	switch {
	case field == Status:
		return c.enum(statusNames[:], "status_code_")
	case field == Kind:
		return c.enum(kindNames[:], "span_kind_")
	case isString && field != NotIntrinsic && field.Type() == TypeDuration:
		return c.replace(1, text, "a duration has no quotes")
	}
	return false
}

// quotedString rewrites a string that the parser refuses.
func (c *corrector) quotedString() bool {
	raw := c.next(0)
	text, isString := textOf(raw)
	if !isString || isOperand(raw) {
		return false
	}
	if raw[0] == '"' {
		return c.replace(1, strconv.Quote(text), "a backslash is written twice, or the string in backticks")
	}
	return c.replace(1, strconv.Quote(text), `strings have straight double quotes, "…"`)
}

// bareWord rewrites a word that a field is compared with.
func (c *corrector) bareWord(field Intrinsic) bool {
	raw := c.next(0)
	switch {
	case isOperand(raw) || c.next(1) == "(" || !isName(raw):
		return false
	case among("true false", raw):
		return c.replace(1, strings.ToLower(raw), "true and false are in lower case")
	case among("null none nil", raw):
		return c.replace(1, "nil", "a missing attribute is nil")
	case field == Status || field == Kind:
		return false
	}
	return c.replace(1, strconv.Quote(raw), "strings have quotes")
}

// enum rewrites a status or a kind that is written as in OTLP: as a constant, a string or a number.
func (c *corrector) enum(names []string, prefix string) bool {
	text, _ := textOf(c.next(0))
	name := strings.TrimPrefix(strings.ToLower(text), prefix)
	if n, err := strconv.Atoi(name); err == nil && n >= 0 && n < len(names) {
		name = names[n]
	}
	if !slices.Contains(names, name) || name == c.next(0) {
		return false
	}
	return c.replace(1, name, "the values are "+strings.Join(names, ", ")+", without quotes")
}

// enumPattern rewrites a regular expression on a status or a kind, as a Grafana variable with several values gives it.
func (c *corrector) enumPattern() bool {
	field, isNegated := c.next(0), c.next(1) == "!~"
	names := map[Intrinsic][]string{Status: statusNames[:], Kind: kindNames[:]}[LookupIntrinsic(field)]
	text, isString := textOf(c.next(2))
	if names == nil || !isString || (c.next(1) != "=~" && !isNegated) {
		return false
	}
	pattern, err := regexp.Compile("(?i)^(?:" + text + ")$")
	if err != nil {
		return false
	}
	operator, joint := " = ", " || "
	if isNegated {
		operator, joint = " != ", " && "
	}
	var conditions []string
	for _, name := range names {
		if slices.ContainsFunc([]string{name, "status_code_" + name, "span_kind_" + name}, pattern.MatchString) {
			conditions = append(conditions, field+operator+name)
		}
	}
	condition := strings.Join(conditions, joint)
	if len(conditions) > 1 && (c.previous(1) != "{" || c.next(3) != "}") {
		condition = "(" + condition + ")"
	}
	return condition != "" && c.replace(3, condition, field+" is no string, so each value is compared by itself")
}

// duration rewrites a number with a unit that is spelled out, or stands apart.
func (c *corrector) duration() bool {
	unit := strings.TrimLeft(c.next(0), "0123456789.")
	number, n := strings.TrimSuffix(c.next(0), unit), 1
	if unit == "" {
		unit, n = c.next(1), 2
	}
	for words, short := range units {
		if number != "" && among(words, unit) && number+short != c.next(0) && isOperand(number+short) {
			return c.replace(n, number+short, "a duration is one word")
		}
	}
	return false
}

// otherNames maps the names of OTLP, Jaeger and span metrics, in lower case and without separators, to ours.
var otherNames = map[string]string{
	"traceid": "trace:id", "spanid": "span:id", "parentspanid": "span:parentID", "parentid": "span:parentID",
	"service": "resource.service.name", "servicename": "resource.service.name",
	"spanname": "name", "operation": "name", "operationname": "name", "spankind": "kind",
	"statuscode": "status", "otelstatuscode": "status", "statusmessage": "statusMessage",
}

// resourcePrefixes begin the attributes that OpenTelemetry's conventions give to resources.
const resourcePrefixes = "service k8s host deployment cloud container process telemetry os"

// field rewrites a name without a scope.
func (c *corrector) field() bool {
	text := c.next(0)
	key, isString := textOf(c.next(2))
	isIndexed := isString && c.next(1) == "[" && c.next(3) == "]"
	if isIndexed && strings.HasSuffix(text, "attributes") {
		return c.replace(4, attributeOf(strings.TrimSuffix(text, "attributes"), key), "attributes follow a dot")
	}
	isField := isName(text) && !strings.HasSuffix(text, ".") && c.next(1) != "("
	if len(c.open) == 0 || !isField {
		return false
	}
	if text == "error" && c.next(1) == "=" && c.next(2) == "true" {
		return c.replace(3, "status = error", "Jaeger's tag error is the status here")
	}
	for prefix, owner := range map[string]Intrinsic{"SPAN_KIND_": Kind, "STATUS_CODE_": Status} {
		if strings.HasPrefix(c.next(2), prefix) && LookupIntrinsic(text) != owner {
			return c.replace(1, owner.String(), clip(text)+" is "+owner.String()+" here")
		}
	}
	return !isOperand(text) && c.unknownName(text)
}

// unknownName rewrites the name that another tool has for an intrinsic, or gives an attribute its scope.
func (c *corrector) unknownName(text string) bool {
	ours := otherNames[strings.ToLower(strings.NewReplacer(".", "", "_", "").Replace(text))]
	if code, err := strconv.Atoi(c.next(2)); ours == "status" && err == nil && code >= len(statusNames) {
		ours = "" // a status of HTTP
	}
	if ours != "" {
		return c.replace(1, ours, clip(text)+" is "+ours+" here")
	}
	if strings.Contains(text, ":") || (!strings.Contains(text, ".") && nearest(text, bareWords()) != "") {
		return false // a typo, for which the parser has a suggestion
	}
	scope, key := "", strings.TrimPrefix(text, "attributes.")
	if first, _, dotted := strings.Cut(key, "."); dotted && among(resourcePrefixes, first) {
		scope = "resource."
	}
	return c.replace(1, attributeOf(scope, key), "attributes have a scope: span., resource., or a dot for both")
}

// attributeOf returns an attribute in a scope that is "" or ends with a dot.
func attributeOf(scope, key string) string {
	return (&Attr{Scope: lookupScope(strings.TrimSuffix(scope, ".")), Name: key}).String()
}
