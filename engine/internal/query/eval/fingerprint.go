package eval

import (
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Fingerprint identifies the value of a label, alike on all nodes. It is never 0, and its high
// bits are spread evenly.
func Fingerprint(v *trace.Value) uint64 {
	const odd, hashOfNothing = 0x9E3779B97F4A7C15, 0xEF46DB3751D8E999
	h := uint64(hashOfNothing)
	if len(v.Bytes) > 0 {
		h = xxhash.Sum64(v.Bytes)
	}
	h = (h+uint64(v.Kind))*odd + uint64(v.Int)
	return max((h^h>>32)*odd, 1)
}

// NumberValues sets dst[i] to what number returns for the value of an attribute in rows[i], or to 0 if the row has no
// value. rows ascend and are in within. number must not return 0; it is called once for each code of a column.
func (s *Scan) NumberValues(
	a *traceql.Attr, within columnar.Bitmap, rows, dst []uint32, number func(trace.Value) uint32,
) error {
	c, err := s.soleColumn(a, within)
	get := func(row uint32) Value { return TableValue(c.table, int(c.Codes[row]), a) }
	if err == nil && c.table == nil {
		get, err = s.attributeGetter(a, within, s.Elements.needed(a))
	}
	if err != nil {
		return err
	}
	get = s.Elements.Choose(s.Context, a, get)
	of := func(row, entry uint32) uint32 {
		switch {
		case c.typ == columnar.Nil || entry == noEntry || (c.Dict != nil && c.Codes[entry] == 0):
		case c.typ == columnar.String:
			return number(trace.StringValue(c.TextAt(entry)))
		case c.typ == columnar.Int:
			return number(trace.IntValue(c.IntAt(entry)))
		case c.typ == columnar.Float:
			return number(trace.DoubleValue(c.FloatAt(entry)))
		}
		if value := get(row); value.Set {
			return number(value.Attribute())
		}
		return 0
	}
	s.numberByCode(c, rows, dst, of)
	return s.Context.Err()
}

// numberByCode sets dst[i] to what of returns for rows[i] and its entry in a column. It calls of once for each code, or
// for each entry if the column has no codes.
func (s *Scan) numberByCode(c soleColumn, rows, dst []uint32, of func(row, entry uint32) uint32) {
	if c.several != nil {
		c = unite(c.several, rows)
	}
	entries := c.entries(rows, dst)
	if c.isDirect {
		c.codes = countSmallCodes(c.Codes, entries)
	}
	s.numbers = append(s.numbers[:0], make([]uint32, c.codes+1)...)
	known, codes := s.numbers, c.Codes // number+1 by code; the last is for rows without an entry
	for i := 0; ; i++ {
		if c.codes > 0 {
			i += knownNumbers(dst[i:], entries[i:], codes, known)
		}
		if i == len(entries) {
			return
		}
		entry := entries[i]
		code := uint32(c.codes)
		if entry != noEntry {
			if c.codes == 0 {
				dst[i] = of(rows[i], entry)
				continue
			}
			code = codes[entry]
		}
		n := known[code]
		if n == 0 {
			if n = of(rows[i], entry) + 1; code != 0 || c.traces == nil { // see TraceSummaries.RootService
				known[code] = n
			}
		}
		dst[i] = n - 1
	}
}

// countSmallCodes returns the greatest code of some entries plus 1, or 0 if a table of that size would be large.
// Senders may choose any number for a status or a kind.
func countSmallCodes(codes, entries []uint32) int {
	var greatest uint32
	for _, entry := range entries {
		if entry != noEntry {
			greatest = max(greatest, codes[entry])
		}
	}
	if greatest > math.MaxUint8 {
		return 0
	}
	return int(greatest) + 1
}

// knownNumbers sets the numbers of entries up to the first whose code has none yet, and returns how many it set.
func knownNumbers(dst, entries, codes, known []uint32) int {
	dst = dst[:len(entries)]
	for i, entry := range entries {
		if uint(entry) >= uint(len(codes)) || known[codes[entry]] == 0 {
			return i
		}
		dst[i] = known[codes[entry]] - 1
	}
	return len(entries)
}

// soleColumn is the one column that determines an attribute. Its vector is empty if there is none.
type soleColumn struct {
	*columnar.Vector
	codes  int              // number of different codes if equal codes mean equal values, and otherwise 0
	typ    columnar.Type    // unless it is Nil, the values are those of the column
	table  *columnar.Table  // unless it is nil, the codes are its entries
	traces *columnar.Traces // unless it is nil, the column has an entry for each trace
	// isDirect says that the codes are the values themselves, so that their number is not known in advance.
	isDirect bool
	several  []*columnar.Vector // the columns of a key with several types
}

// unite returns a column for some ascending rows, in which each code of several columns has one of its own. SDKs
// disagree about types, so even a status code may have two columns.
func unite(several []*columnar.Vector, rows []uint32) soleColumn {
	codes, next := make([]uint32, len(rows)), uint32(1)
	for _, v := range several {
		cursor, hasCodes := v.Cursor(), v.Dict != nil && v.Lists == nil
		for i, row := range rows {
			switch entry, ok := cursor.Entry(row); {
			case !ok || codes[i] != 0:
			case !hasCodes:
				codes[i], next = next, next+1
			case v.Codes[entry] != 0:
				codes[i] = next + v.Codes[entry] - 1
			}
		}
		if hasCodes {
			next += uint32(v.Dict.Len())
		}
	}
	return soleColumn{Vector: &columnar.Vector{Rows: rows, Codes: codes}, codes: int(next)}
}

const noEntry = math.MaxUint32

// entries returns the entry of each of some ascending rows, or noEntry. It may use buf, which is as long as rows.
func (c *soleColumn) entries(rows, buf []uint32) []uint32 {
	switch {
	case c.traces != nil:
		at := 0
		for i, row := range rows {
			at = advance(c.traces.Offsets, at, row)
			buf[i] = uint32(at)
		}
	case c.Rows == nil:
		return rows
	case slices.Equal(c.Rows, rows):
		for i := range buf {
			buf[i] = uint32(i)
		}
	default:
		cursor := c.Cursor()
		for i, row := range rows {
			entry, ok := cursor.Entry(row)
			if buf[i] = entry; !ok {
				buf[i] = noEntry
			}
		}
	}
	return buf
}

func (s *Scan) soleColumn(a *traceql.Attr, within columnar.Bitmap) (c soleColumn, err error) {
	var set *ColumnSet
	how := (&comparison{attr: a, matcher: new(matcher)}).strategy()
	if how == bySpanOrResource && s.lacksResourceKey(a) {
		how = bySpan
	}
	switch how {
	case bySpan:
		set = s.Columns(columnar.ScopeSpan, a.Name)
	case byIntrinsic:
		set = s.Columns(columnar.ScopeIntrinsic, IntrinsicColumns[a.Intrinsic])
	case byTable:
		t, err := s.Table(s.TableScope(a))
		if err != nil {
			return c, err
		}
		v, err := s.Entries(s.TableScope(a), within)
		return soleColumn{Vector: v, codes: t.Len(), table: t}, err
	case byTrace:
		return s.rootColumn(a.Intrinsic)
	default:
		if key := perEventKey(a); key != "" && len(s.Columns(columnar.ScopeIntrinsic, key).Columns) == 0 {
			return soleColumn{Vector: &columnar.Vector{Rows: []uint32{}}}, nil
		}
		return soleColumn{Vector: new(columnar.Vector)}, nil
	}
	switch len(set.Columns) {
	case 0:
		c.Vector = &columnar.Vector{Rows: []uint32{}}
	case 1:
		c.Vector, err = s.read(set, 0, within)
		if err != nil || c.Lists != nil || c.Present != nil {
			return c, err
		}
		if c.Dict != nil {
			c.codes = c.Dict.Len() + 1
		}
		c.isDirect = c.Dict == nil && c.Ints == nil && c.Codes != nil
		if typ := set.Columns[0].Type(); typ == columnar.String || a.Intrinsic == traceql.NotIntrinsic {
			c.typ = typ // other intrinsics are stored as numbers, but shown as text
		}
	default:
		c.Vector, c.several = new(columnar.Vector), make([]*columnar.Vector, len(set.Columns))
		for i := 0; i < len(c.several) && err == nil; i++ {
			c.several[i], err = s.read(set, i, within)
		}
	}
	return c, err
}

// rootColumn is soleColumn for a property of traces.
func (s *Scan) rootColumn(i traceql.Intrinsic) (soleColumn, error) {
	none := soleColumn{Vector: new(columnar.Vector)}
	traces, err := s.Traces()
	if err != nil || (i != traceql.TraceRootName && i != traceql.TraceRootService) || traces.Perm != nil {
		return none, err
	}
	if s.roots != nil { // the stored dictionary lacks roots of other segments, so each trace gets a code of its own
		v := &columnar.Vector{Codes: make([]uint32, len(traces.IDs))}
		for t := range v.Codes {
			v.Codes[t] = uint32(t + 1)
		}
		return soleColumn{Vector: v, codes: len(v.Codes) + 1, traces: traces}, nil
	}
	sum, err := s.TraceSummaries(nil)
	if err != nil {
		return none, err
	}
	v := sum.Names
	if i == traceql.TraceRootService {
		v = sum.Services
	}
	if v == nil || v.Dict == nil || v.Rows != nil || v.Present != nil {
		return none, nil
	}
	return soleColumn{Vector: v, codes: v.Dict.Len() + 1, traces: traces}, nil
}
