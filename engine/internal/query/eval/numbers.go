package eval

import (
	"cmp"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// rowNumber is the numeric [Value] of a row in little memory.
type rowNumber struct {
	row  uint32
	typ  traceql.Type
	bits int64
}

const sizeRowNumber = 16

// rowNumbers ascend by row.
type rowNumbers []rowNumber

// add appends a value if it is a number.
func (list *rowNumbers) add(row uint32, v Value) {
	if v.Type == traceql.TypeFloat {
		v.Int = int64(math.Float64bits(v.Float))
	}
	if _, ok := v.Number(); ok {
		*list = append(*list, rowNumber{row, v.Type, v.Int})
	}
}

func (list *rowNumbers) get(row uint32) Value {
	i, ok := slices.BinarySearchFunc(*list, row, func(n rowNumber, row uint32) int { return cmp.Compare(n.row, row) })
	switch {
	case !ok:
		return Value{}
	case (*list)[i].typ == traceql.TypeFloat:
		return FloatValue(math.Float64frombits(uint64((*list)[i].bits)))
	}
	return IntValue((*list)[i].typ, (*list)[i].bits)
}

// NumberGetter returns a getter for aggregates and metrics, which ignore all values but numbers. Of events and
// links, it returns the value of [Scan.ElementGetter]. Long text beside the numbers is read in batches.
func (s *Scan) NumberGetter(f traceql.Field, within columnar.Bitmap) (Getter, error) {
	attrs := attrsOf(f)
	isLong := func(a *traceql.Attr) bool { return s.textColumns(a).batches() != nil }
	if perEventKey(f) == "" && !slices.ContainsFunc(attrs, isLong) {
		return s.getter(f, within)
	}
	rows := within.Count()
	if err := s.TakeRows(sizeRowNumber, rows); err != nil {
		return nil, err
	}
	getter := s.elementGetter
	if a, ok := f.(*traceql.Attr); ok && perEventKey(a) == "" { // an array is no number
		getter = func(_ traceql.Field, part columnar.Bitmap) (Getter, error) { return s.attributeGetter(a, part, 0) }
	}
	numbers := make(rowNumbers, 0, rows)
	err := s.InBatches(within, attrs, func(part columnar.Bitmap) error {
		get, err := getter(f, part)
		for row, ok := part.Next(0); ok && err == nil; row, ok = part.Next(row + 1) {
			numbers.add(row, get(row))
			err = s.Step()
		}
		return err
	})
	return numbers.get, err
}
