package eval

import (
	"math"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/traceql"
)

// keptNumber is a numeric [Value] in little memory. The zero value is nil.
type keptNumber struct {
	typ  traceql.Type
	bits int64
}

const sizeKeptNumber = 16

func keepNumber(v Value) keptNumber {
	switch _, ok := v.Number(); {
	case !ok:
		return keptNumber{}
	case v.Type == traceql.TypeFloat:
		return keptNumber{v.Type, int64(math.Float64bits(v.Float))}
	}
	return keptNumber{v.Type, v.Int}
}

func (n keptNumber) value() Value {
	switch n.typ {
	case traceql.TypeNil:
		return Value{}
	case traceql.TypeFloat:
		return FloatValue(math.Float64frombits(uint64(n.bits)))
	}
	return IntValue(n.typ, n.bits)
}

// NumberGetter returns a getter for aggregates and metrics, which ignore all values but numbers. Of a field of events
// or links, it returns that of [Scan.ElementGetter]. Long text beside the numbers is read in batches.
func (s *Scan) NumberGetter(f traceql.Field, within columnar.Bitmap) (Getter, error) {
	a, ok := f.(*traceql.Attr)
	if !ok || (eventsKey(a) == "" && s.textColumns(a).batches() == nil) {
		return s.getter(f, within)
	}
	if err := s.TakeRows(sizeKeptNumber, s.Len); err != nil {
		return nil, err
	}
	getter := func(a *traceql.Attr, part columnar.Bitmap) (Getter, error) { return s.attributeGetter(a, part, 0) }
	if eventsKey(a) != "" {
		getter = s.ElementGetter
	}
	numbers := make([]keptNumber, s.Len)
	err := s.InBatches(within, []*traceql.Attr{a}, func(part columnar.Bitmap) error {
		get, err := getter(a, part)
		for row, ok := part.Next(0); ok && err == nil; row, ok = part.Next(row + 1) {
			numbers[row], err = keepNumber(get(row)), s.Step()
		}
		return err
	})
	return func(row uint32) Value { return numbers[row].value() }, err
}
