package eval

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Fingerprints sets dst[i] to the [Fingerprint] of an attribute in rows[i], or to 0 if the row has no value. rows
// ascend and are in within. The getter returns the values themselves.
//
// Deprecated: Use [Scan.NumberValues], which visits each distinct value of a column once.
func (s *Scan) Fingerprints(a *traceql.Attr, within columnar.Bitmap, rows []uint32, dst []uint64) (Getter, error) {
	get, err := s.AttributeGetter(a, within)
	if err != nil {
		return nil, err
	}
	get = s.Elements.Choose(s.Context, a, get)
	for i, row := range rows {
		dst[i] = 0
		if v := get(row); v.Set {
			label := v.Attribute()
			dst[i] = Fingerprint(&label)
		}
	}
	return get, s.Context.Err()
}
