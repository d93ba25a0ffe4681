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

// Fingerprints sets dst[i] to the [Fingerprint] of an attribute in rows[i], or to 0 if the row has
// no value. rows ascend and are in within. The getter returns the values themselves.
func (s *Scan) Fingerprints(a *traceql.Attr, within columnar.Bitmap, rows []uint32, dst []uint64) (Getter, error) {
	get, err := s.AttributeGetter(a, within)
	if err != nil {
		return nil, err
	}
	get = s.Elements.Choose(s.Context, a, get)
	of := func(row uint32) uint64 {
		v := get(row)
		if !v.Set {
			return 0
		}
		label := v.Attribute()
		return Fingerprint(&label)
	}
	v, codes, err := s.soleColumn(a, within)
	if err != nil {
		return nil, err
	}
	known := make([]uint64, codes+1) // fingerprint+1 by code; the last is for rows that v lacks
	next := 0                        // in v.Rows
	for i, row := range rows {
		entry, code := int(row), codes
		if v.Rows != nil {
			for next < len(v.Rows) && v.Rows[next] < row {
				next++
			}
			entry = next
		}
		if v.Rows == nil || next < len(v.Rows) && v.Rows[next] == row {
			if codes == 0 {
				dst[i] = of(row)
				continue
			}
			code = int(v.Codes[entry])
		}
		if known[code] == 0 {
			known[code] = of(row) + 1
		}
		dst[i] = known[code] - 1
	}
	return get, s.Context.Err()
}

// soleColumn returns the one column that determines an attribute, or an empty vector. codes is the
// number of different codes if equal codes mean equal values, and otherwise 0.
func (s *Scan) soleColumn(a *traceql.Attr, within columnar.Bitmap) (v *columnar.Vector, codes int, err error) {
	var set *ColumnSet
	switch (&comparison{attr: a, matcher: new(matcher)}).strategy() {
	case bySpan:
		set = s.Columns(columnar.ScopeSpan, a.Name)
	case byIntrinsic:
		set = s.Columns(columnar.ScopeIntrinsic, IntrinsicColumns[a.Intrinsic])
	case byTable:
		return s.tableColumn(s.TableScope(a), within)
	default:
		return new(columnar.Vector), 0, nil
	}
	switch len(set.Columns) {
	case 0:
		return &columnar.Vector{Rows: []uint32{}}, 0, nil
	case 1:
		if v, err = s.read(set, 0, within); err == nil && v.Dict != nil && v.Lists == nil && v.Present == nil {
			codes = v.Dict.Len() + 1
		}
		return v, codes, err
	}
	return new(columnar.Vector), 0, nil
}

// tableColumn returns the entries of the rows in a table, and the size of the table.
func (s *Scan) tableColumn(scope columnar.Scope, within columnar.Bitmap) (*columnar.Vector, int, error) {
	t, err := s.Table(scope)
	if err != nil {
		return nil, 0, err
	}
	v, err := s.Entries(scope, within)
	return v, t.Len(), err
}
