package eval

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// What this file says of events also holds for links.

// eventsKey returns the column that contains the attribute's events or links, or an empty string.
func eventsKey(a *traceql.Attr) string {
	switch a.Intrinsic {
	case traceql.NotIntrinsic:
		switch a.Scope {
		case traceql.ScopeEvent:
			return columnar.KeyEvents
		case traceql.ScopeLink:
			return columnar.KeyLinks
		}
	case traceql.EventName, traceql.EventTimeSinceStart:
		return columnar.KeyEvents
	case traceql.LinkTraceID, traceql.LinkSpanID:
		return columnar.KeyLinks
	}
	return ""
}

// perEventKey is eventsKey for an expression that has a value in each event of the span itself: a field of events,
// or arithmetic with one.
func perEventKey(f traceql.Field) string {
	switch f := f.(type) {
	case *traceql.Attr:
		if !f.Parent {
			return eventsKey(f)
		}
	case *traceql.Unary:
		if f.Op == traceql.OpSub {
			return perEventKey(f.Expr)
		}
	case *traceql.Binary:
		if f.Op.Arithmetic() {
			return cmp.Or(perEventKey(f.Left), perEventKey(f.Right))
		}
	}
	return ""
}

// eventGetter returns a getter for the values of an expression in all events of a span. With conditions, it returns
// those of the event that meets them best.
func (s *Scan) eventGetter(f traceql.Field, within columnar.Bitmap, asked []askedField) (Getter, error) {
	r := &eventReader{s: s, key: perEventKey(f), within: within}
	v, err := s.Optional(r.key, within)
	if err != nil || v == nil {
		return func(uint32) Value { return Value{} }, err
	}
	values, err := r.values(f)
	if err != nil {
		return nil, err
	}
	ranks, err := r.ranks(f, asked)
	return func(row uint32) Value {
		r.current = v.Text(row)
		if len(ranks) > 0 {
			r.keepBest(row, values, ranks)
		}
		if found := values(row); len(found) > 0 {
			return listValue(slices.Clone(found))
		}
		return Value{}
	}, err
}

// eventReader evaluates expressions on some encoded events of a span.
type eventReader struct {
	s       *Scan
	key     string // of the column
	within  columnar.Bitmap
	current []byte
}

// eventValues returns the values of an expression in the current events of a reader, which belong to a row. They are
// valid until the next call, because growing a list for each span would take longer than decoding it.
type eventValues func(row uint32) []Value

func (r *eventReader) values(f traceql.Field) (eventValues, error) {
	if a, ok := f.(*traceql.Attr); ok {
		return r.fieldValues(a)
	}
	get, err := r.s.compile(f, r.within, r)
	var found []Value
	return func(row uint32) []Value {
		found = found[:0]
		for range r.each {
			if v := get(row); v.Set {
				found = append(found, v)
			}
		}
		return found
	}, err
}

func (r *eventReader) fieldValues(a *traceql.Attr) (eventValues, error) {
	field, err := r.s.eventField(a, r.within)
	var found []Value
	return func(row uint32) []Value {
		found = found[:0]
		field.each(r.current, row, func(v *Value) bool {
			found = append(found, *v)
			return true
		})
		return found
	}, err
}

// operand returns a getter for the value of a field in the only current event.
func (r *eventReader) operand(a *traceql.Attr) (Getter, error) {
	values, err := r.fieldValues(a)
	return func(row uint32) Value {
		if found := values(row); len(found) == 1 {
			return found[0]
		}
		return Value{}
	}, err
}

// each makes one of the current events after the other the only one, and restores them afterwards.
func (r *eventReader) each(yield func() bool) {
	all := r.current
	for rest := all; len(rest) > 0; rest = rest[len(r.current):] {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			break
		}
		r.current = rest[:n]
		if !yield() {
			break
		}
	}
	r.current = all
}

// askedField is an expression on events with the conditions of the query on it. Without any, it must only have a value.
type askedField struct {
	expr       traceql.Field
	text       string
	conditions []*matcher
}

// askedFields lists the expressions on events that a pipeline compares with a literal.
func askedFields(p *traceql.Pipeline) (asked []askedField, failed error) {
	walkComparisons(p, func(x traceql.Field, op traceql.Op, lit traceql.Static) {
		if perEventKey(x) == "" || (lit.Type == traceql.TypeNil && op != traceql.OpNe) {
			return
		}
		text := traceql.FieldString(x)
		i := slices.IndexFunc(asked, func(f askedField) bool { return f.text == text })
		if i < 0 {
			i, asked = len(asked), append(asked, askedField{expr: x, text: text})
		}
		if lit.Type == traceql.TypeNil {
			return
		}
		field, ok := x.(*traceql.Attr)
		if !ok {
			field = new(traceql.Attr) // arithmetic compares like an attribute
		}
		m, err := newAttrMatcher(field, op, lit)
		asked[i].conditions, failed = append(asked[i].conditions, m), cmp.Or(failed, err)
	})
	return asked, failed
}

// eventRank holds conditions, and the weight that an event gains by meeting one of them.
type eventRank struct {
	values     eventValues
	conditions []*matcher
	weight     int
}

// ranks compiles the conditions on the events of f. Those on f itself outweigh all others.
func (r *eventReader) ranks(f traceql.Field, asked []askedField) (ranks []eventRank, _ error) {
	for _, x := range asked {
		if perEventKey(x.expr) != r.key {
			continue
		}
		values, err := r.values(x.expr)
		if err != nil {
			return nil, err
		}
		for _, m := range x.conditions {
			m.re.bind(r.s.Context)
		}
		rank := eventRank{values, x.conditions, 1}
		if x.text == traceql.FieldString(f) {
			rank.weight = len(asked)
		}
		ranks = append(ranks, rank)
	}
	return ranks, nil
}

// keepBest leaves one of the current events that have values: the first with the highest rank.
func (r *eventReader) keepBest(row uint32, values eventValues, ranks []eventRank) {
	var best []byte
	most, possible := -1, 0
	for _, rank := range ranks {
		possible += rank.weight
	}
	for range r.each {
		if len(values(row)) == 0 {
			continue
		}
		weight := 0
		for _, rank := range ranks {
			found := rank.values(row)
			if _, ok := firstMatch(found, rank.conditions); ok || (rank.conditions == nil && len(found) > 0) {
				weight += rank.weight
			}
		}
		if weight > most {
			best, most = r.current, weight
		}
		if most == possible {
			break
		}
	}
	r.current = best
}
