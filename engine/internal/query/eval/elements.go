package eval

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// ElementChooser chooses the element of a list that a result shows, because Tempo's clients expect one value per
// attribute: the first that matches a condition of the query, else the first. Safe for concurrent use.
type ElementChooser map[traceql.Attr][]*matcher // conditions by attribute

func NewElementChooser(p *traceql.Pipeline) (ElementChooser, error) {
	e := ElementChooser{}
	var failed error
	walkComparisons(p, func(x traceql.Field, op traceql.Op, lit traceql.Static) {
		a, ok := x.(*traceql.Attr)
		if !ok || lit.Type == traceql.TypeNil {
			return
		}
		m, err := newAttrMatcher(a, op, lit)
		if err != nil {
			failed = err
			return
		}
		e[a.WithoutPos()] = append(e[a.WithoutPos()], m)
	})
	return e, failed
}

// Choose returns a getter of the attribute that returns one element of each list.
func (e ElementChooser) Choose(ctx context.Context, a *traceql.Attr, get Getter) Getter {
	conditions := e[a.WithoutPos()]
	for _, m := range conditions {
		m.re.bind(ctx)
	}
	return func(row uint32) Value { return chooseElement(get(row), conditions) }
}

// needed returns how many elements of an array Choose looks at. An embedding has a thousand.
func (e ElementChooser) needed(a *traceql.Attr) uint32 {
	if len(e[a.WithoutPos()]) == 0 {
		return 1
	}
	return allElements
}

// ElementGetter is AttributeGetter with one element of each list. A field of events or links comes from the one that
// the query asks for, so `{ event:name = "retry" } | select(event.delay)` shows the delay of a retry.
func (s *Scan) ElementGetter(a *traceql.Attr, within columnar.Bitmap) (get Getter, err error) {
	if perEventKey(a) != "" {
		get, err = s.eventGetter(a, within, s.asked)
	} else {
		get, err = s.attributeGetter(a, within, s.Elements.needed(a))
	}
	return s.Elements.Choose(s.Context, a, get), err
}

// elementGetter is ElementGetter for any expression.
func (s *Scan) elementGetter(f traceql.Field, within columnar.Bitmap) (Getter, error) {
	if a, ok := f.(*traceql.Attr); ok {
		return s.ElementGetter(a, within)
	}
	if perEventKey(f) == "" {
		return s.getter(f, within)
	}
	get, err := s.eventGetter(f, within, s.asked)
	return func(row uint32) Value { return chooseElement(get(row), nil) }, err
}

// firstMatch returns the first value that meets one of the conditions.
func firstMatch(values []Value, conditions []*matcher) (Value, bool) {
	for _, x := range values {
		for _, m := range conditions {
			if m.value(x) {
				return x, true
			}
		}
	}
	return Value{}, false
}

func chooseElement(v Value, conditions []*matcher) Value {
	if !v.List {
		return v
	}
	if x, ok := firstMatch(v.Elements, conditions); ok {
		return x
	}
	if len(v.Elements) == 0 {
		return Value{}
	}
	return v.Elements[0]
}

// walkComparisons calls f for every comparison with a literal, which it moves to the right.
func walkComparisons(p *traceql.Pipeline, f func(x traceql.Field, op traceql.Op, lit traceql.Static)) {
	traceql.WalkFields(p, func(x traceql.Field) {
		b, ok := x.(*traceql.Binary)
		if !ok || !b.Op.Comparison() && !b.Op.Regex() {
			return
		}
		if value, ok := literal(b.Right); ok {
			f(b.Left, b.Op, value)
		} else if value, ok := literal(b.Left); ok {
			f(b.Right, flip(b.Op), value)
		}
	})
}

// literal returns the value of a literal or of a negated one, such as !true.
func literal(x traceql.Field) (traceql.Static, bool) {
	not, negated := x.(*traceql.Unary)
	if negated && not.Op == traceql.OpNot {
		x = not.Expr
	}
	l, ok := x.(*traceql.Lit)
	if !ok || negated && l.Value.Type != traceql.TypeBool {
		return traceql.Static{}, false
	}
	value := l.Value
	if negated {
		value.Int = 1 - value.Int
	}
	return value, true
}
