package eval

import (
	"context"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/traceql"
)

// ElementChooser chooses the element of a list that a result shows, because Tempo's clients expect one value per
// attribute: the first that matches a condition of the query, else the first. Safe for concurrent use.
type ElementChooser map[traceql.Attr][]*matcher // conditions by attribute

func NewElementChooser(p *traceql.Pipeline) (ElementChooser, error) {
	e := ElementChooser{}
	var failed error
	walkComparisons(p, func(a *traceql.Attr, op traceql.Op, lit traceql.Static) {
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
	if asked := s.Elements.askedFields(s.Context, a); asked != nil {
		get, err = s.eventGetter(a, within, asked)
	} else {
		get, err = s.attributeGetter(a, within, s.Elements.needed(a))
	}
	return s.Elements.Choose(s.Context, a, get), err
}

// askedField is a field of events or links with the conditions of the query on it.
type askedField struct {
	attr       *traceql.Attr
	conditions []*matcher
	weight     int
}

// askedFields returns the fields of the same events or links as a that have conditions, or nil if only a has any. The
// conditions on a itself outweigh all others.
func (e ElementChooser) askedFields(ctx context.Context, a *traceql.Attr) (asked []askedField) {
	if eventsKey(a) == "" || a.Parent {
		return nil
	}
	for attr, conditions := range e {
		if eventsKey(&attr) != eventsKey(a) || attr.Parent || attr == a.WithoutPos() {
			continue
		}
		for _, m := range conditions {
			m.re.bind(ctx)
		}
		asked = append(asked, askedField{&attr, conditions, 1})
	}
	if own := e[a.WithoutPos()]; own != nil && asked != nil {
		asked = append(asked, askedField{a, own, len(asked) + 1})
	}
	return asked
}

// bestEvent returns one of the encoded events or links that have a value of a: the one whose matching fields weigh
// most. Of equal ones it returns the first.
func bestEvent(all []byte, a *traceql.Attr, asked []askedField, valuesOf func([]byte, *traceql.Attr) []Value) []byte {
	var best []byte
	for most := -1; len(all) > 0; {
		_, _, n := protowire.ConsumeField(all)
		if n < 0 {
			break
		}
		one := all[:n]
		if all = all[n:]; len(valuesOf(one, a)) == 0 {
			continue
		}
		weight := 0
		for _, f := range asked {
			if _, ok := firstMatch(valuesOf(one, f.attr), f.conditions); ok {
				weight += f.weight
			}
		}
		if weight > most {
			best, most = one, weight
		}
	}
	return best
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

// walkComparisons calls f for every comparison of an attribute with a literal.
func walkComparisons(p *traceql.Pipeline, f func(a *traceql.Attr, op traceql.Op, lit traceql.Static)) {
	traceql.WalkFields(p, func(x traceql.Field) {
		b, ok := x.(*traceql.Binary)
		if !ok || !b.Op.Comparison() && !b.Op.Regex() {
			return
		}
		op, attr, lit := b.Op, b.Left, b.Right
		if _, ok := lit.(*traceql.Attr); ok {
			op, attr, lit = flip(op), lit, attr
		}
		a, isAttr := attr.(*traceql.Attr)
		value, isLit := literal(lit)
		if isAttr && isLit && value.Type != traceql.TypeNil {
			f(a, op, value)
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
