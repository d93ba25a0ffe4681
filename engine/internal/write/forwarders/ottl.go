package forwarders

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.opentelemetry.io/collector/pdata/pcommon"
)

// operand returns a string, an int64, a float64, a bool, nil, or a pcommon.Value of another type.
type operand func(*item) any

var constants = map[string]any{
	"true": true, "false": false, "nil": nil,
	"SPAN_KIND_UNSPECIFIED": int64(0), "SPAN_KIND_INTERNAL": int64(1), "SPAN_KIND_SERVER": int64(2),
	"SPAN_KIND_CLIENT": int64(3), "SPAN_KIND_PRODUCER": int64(4), "SPAN_KIND_CONSUMER": int64(5),
	"STATUS_CODE_UNSET": int64(0), "STATUS_CODE_OK": int64(1), "STATUS_CODE_ERROR": int64(2),
}

var fields = map[string]operand{
	"span.name":           func(i *item) any { return i.span.Name() },
	"span.kind":           func(i *item) any { return int64(i.span.Kind()) },
	"span.kind.string":    func(i *item) any { return i.span.Kind().String() },
	"span.status.code":    func(i *item) any { return int64(i.span.Status().Code()) },
	"span.status.message": func(i *item) any { return i.span.Status().Message() },
	"spanevent.name":      func(i *item) any { return i.event.Name() },
	"scope.name":          func(i *item) any { return i.scope.Name() },
	"scope.version":       func(i *item) any { return i.scope.Version() },
}

var attributeMaps = map[string]func(*item) pcommon.Map{
	"resource.attributes":  func(i *item) pcommon.Map { return i.resource.Attributes() },
	"scope.attributes":     func(i *item) pcommon.Map { return i.scope.Attributes() },
	"span.attributes":      func(i *item) pcommon.Map { return i.span.Attributes() },
	"spanevent.attributes": func(i *item) pcommon.Map { return i.event.Attributes() },
}

var tokenPattern = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?|[A-Za-z_][\w.]*|[=!<>]=|\S`)

// parser reads the part of the OpenTelemetry Transformation Language that most filters use.
type parser struct {
	context string // of paths without one: span or spanevent
	tokens  []string
	err     error // the first one
}

func parseCondition(context, text string) (condition, error) {
	p := parser{context: context, tokens: tokenPattern.FindAllString(text, -1)}
	c := p.or()
	if len(p.tokens) > 0 {
		p.unexpected(p.next())
	}
	return c, p.err
}

func (p *parser) next() (token string) {
	if len(p.tokens) > 0 {
		token, p.tokens = p.tokens[0], p.tokens[1:]
	}
	return token
}

func (p *parser) accept(token string) bool {
	return len(p.tokens) > 0 && p.tokens[0] == token && p.next() != ""
}

func (p *parser) expect(token string) {
	if got := p.next(); got != token {
		p.unexpected(got)
	}
}

func (p *parser) unexpected(token string) {
	if token == "" {
		p.fail(errors.New("unexpected end"))
	}
	p.fail(fmt.Errorf("%s is not supported here", token))
}

func (p *parser) fail(err error) { p.err, p.tokens = cmp.Or(p.err, err), nil }

func (p *parser) or() condition {
	left := p.and()
	if !p.accept("or") {
		return left
	}
	right := p.or()
	return func(i *item) bool { return left(i) || right(i) }
}

func (p *parser) and() condition {
	left := p.term()
	if !p.accept("and") {
		return left
	}
	right := p.and()
	return func(i *item) bool { return left(i) && right(i) }
}

func (p *parser) term() condition {
	if p.accept("not") {
		inner := p.term()
		return func(i *item) bool { return !inner(i) }
	}
	if p.accept("(") {
		defer p.expect(")")
		return p.or()
	}
	isBool := len(p.tokens) > 0 && slices.Contains([]string{"IsMatch", "true", "false"}, p.tokens[0])
	left := p.operand()
	for _, op := range []string{"==", "!=", "<", "<=", ">", ">="} {
		if p.accept(op) {
			right := p.operand()
			return func(i *item) bool { return compare(op, left(i), right(i)) }
		}
	}
	if !isBool {
		p.unexpected(p.next())
	}
	return func(i *item) bool { return left(i) == true }
}

func (p *parser) text() string {
	token := p.next()
	text, err := strconv.Unquote(token)
	if err != nil {
		p.unexpected(token)
	}
	return text
}

func (p *parser) operand() operand {
	constant := func(v any) operand { return func(*item) any { return v } }
	if len(p.tokens) > 0 && p.tokens[0][0] == '"' {
		return constant(p.text())
	}
	token := p.next()
	if v, ok := constants[token]; ok {
		return constant(v)
	}
	if n, err := strconv.ParseInt(token, 10, 64); err == nil {
		return constant(n)
	}
	if f, err := strconv.ParseFloat(token, 64); err == nil && strings.Contains(token, ".") {
		return constant(f)
	}
	if token == "IsMatch" {
		return p.isMatch()
	}
	for _, path := range []string{p.context + "." + token, strings.TrimPrefix(token, "instrumentation_")} {
		switch {
		case p.context == "span" && strings.HasPrefix(path, "spanevent."):
		case fields[path] != nil:
			return fields[path]
		case attributeMaps[path] != nil:
			return p.attribute(attributeMaps[path])
		}
	}
	p.unexpected(token)
	return nil
}

func (p *parser) attribute(of func(*item) pcommon.Map) operand {
	p.expect("[")
	key := p.text()
	p.expect("]")
	return func(i *item) any {
		v, ok := of(i).Get(key)
		switch {
		case !ok:
			return nil
		case v.Type() == pcommon.ValueTypeMap || v.Type() == pcommon.ValueTypeSlice || v.Type() == pcommon.ValueTypeBytes:
			return v
		}
		return v.AsRaw()
	}
}

// isMatch matches the text of any value but nil, anywhere in it.
func (p *parser) isMatch() operand {
	p.expect("(")
	target := p.operand()
	p.expect(",")
	pattern, err := regexp.Compile(p.text())
	if p.expect(")"); err != nil {
		p.fail(err)
	}
	return func(i *item) any {
		switch v := target(i).(type) {
		case nil:
			return false
		case pcommon.Value:
			return pattern.MatchString(v.AsString())
		case float64:
			return pattern.MatchString(pcommon.NewValueDouble(v).AsString())
		default:
			return pattern.MatchString(fmt.Sprint(v))
		}
	}
}

func compare(op string, a, b any) bool {
	order, ordered := orderOf(a, b)
	switch {
	case !ordered:
		return op == "!="
	case order == 0:
		return op == "==" || op == "<=" || op == ">="
	case order < 0:
		return op == "!=" || op[0] == '<'
	}
	return op == "!=" || op[0] == '>'
}

// orderOf compares values of one type, or two numbers.
func orderOf(a, b any) (order int, ordered bool) {
	switch x := a.(type) {
	case nil:
		return 0, b == nil
	case string:
		y, ok := b.(string)
		return cmp.Compare(x, y), ok
	case bool:
		y, ok := b.(bool)
		return cmp.Compare(strconv.FormatBool(x), strconv.FormatBool(y)), ok // false comes first
	case pcommon.Value:
		y, ok := b.(pcommon.Value)
		return 0, ok && x.Equal(y)
	case int64:
		if y, ok := b.(int64); ok {
			return cmp.Compare(x, y), true
		}
	}
	x, y := asFloat(a), asFloat(b)
	return cmp.Compare(x, y), !math.IsNaN(x) && !math.IsNaN(y)
}

func asFloat(v any) float64 {
	switch n := v.(type) {
	case int64:
		return float64(n)
	case float64:
		return n
	}
	return math.NaN()
}
