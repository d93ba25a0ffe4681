package eval

import (
	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// Fingerprint identifies the value of a label, alike on all nodes. It is never 0, and its high
// bits are spread evenly.
func Fingerprint(v *trace.Value) uint64 {
	const odd = 0x9E3779B97F4A7C15
	h := (xxhash.Sum64(v.Bytes)+uint64(v.Kind))*odd + uint64(v.Int)
	return max((h^h>>32)*odd, 1)
}

// NumberValues sets dst[i] to what number returns for the value of an attribute in rows[i], or to 0 if the row has no
// value. rows ascend and are in within. number must not return 0; it is called once for each code of a column.
func (s *Scan) NumberValues(
	a *traceql.Attr, within columnar.Bitmap, rows, dst []uint32, number func(trace.Value) uint32,
) error {
	get, err := s.AttributeGetter(a, within)
	if err != nil {
		return err
	}
	get = s.Elements.Choose(s.Context, a, get)
	v, codes, text, err := s.soleColumn(a, within)
	if err != nil {
		return err
	}
	of := func(row uint32, entry int) uint32 {
		if text && entry >= 0 && (v.Dict == nil || v.Codes[entry] != 0) {
			return number(trace.StringValue(v.TextAt(uint32(entry))))
		}
		if value := get(row); value.Set {
			return number(value.Attribute())
		}
		return 0
	}
	s.numbers = append(s.numbers[:0], make([]uint32, codes+1)...)
	known := s.numbers // number+1 by code; the last is for rows that v lacks
	next := 0          // in v.Rows
	for i, row := range rows {
		entry, code := int(row), codes
		if v.Rows != nil {
			for next < len(v.Rows) && v.Rows[next] < row {
				next++
			}
			if entry = next; next == len(v.Rows) || v.Rows[next] != row {
				entry = -1
			}
		}
		if entry >= 0 {
			if codes == 0 {
				dst[i] = of(row, entry)
				continue
			}
			code = int(v.Codes[entry])
		}
		if known[code] == 0 {
			known[code] = of(row, entry) + 1
		}
		dst[i] = known[code] - 1
	}
	return s.Context.Err()
}

// soleColumn returns the one column that determines an attribute, or an empty vector. codes is the
// number of different codes if equal codes mean equal values, and otherwise 0. text reports that the values are the
// strings of the column.
func (s *Scan) soleColumn(a *traceql.Attr, within columnar.Bitmap) (v *columnar.Vector, codes int, text bool, _ error) {
	var set *ColumnSet
	switch (&comparison{attr: a, matcher: new(matcher)}).strategy() {
	case bySpan:
		set = s.Columns(columnar.ScopeSpan, a.Name)
	case byIntrinsic:
		set = s.Columns(columnar.ScopeIntrinsic, IntrinsicColumns[a.Intrinsic])
	case byTable:
		t, err := s.Table(s.TableScope(a))
		if err != nil {
			return nil, 0, false, err
		}
		v, err = s.Entries(s.TableScope(a), within)
		return v, t.Len(), false, err
	default:
		return new(columnar.Vector), 0, false, nil
	}
	switch len(set.Columns) {
	case 0:
		return &columnar.Vector{Rows: []uint32{}}, 0, false, nil
	case 1:
		v, err := s.read(set, 0, within)
		if err != nil || v.Lists != nil || v.Present != nil {
			return v, 0, false, err
		}
		if v.Dict != nil {
			codes = v.Dict.Len() + 1
		}
		return v, codes, set.Columns[0].Type() == columnar.String, nil
	}
	return new(columnar.Vector), 0, false, nil
}
