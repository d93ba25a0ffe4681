package metrics

import (
	"encoding/binary"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Most of the time of compare() goes into decoding all columns for a few rows, usually the root spans. So it first
// reads an extract: the rows, and their values as numbers. An extract does not depend on the time range, the step or
// the selection, and an immutable segment keeps it. The second pass, and the query with another range, then read no
// column.

// extract holds what compare() counts of a unit. It is immutable once the segment keeps it.
type extract struct {
	rows    []uint32  // ascending
	starts  []int64   // parallel to rows, as are the weights
	weights []float64 // nil: 1
	attrs   []*extractedAttr
	lists   [len(listScopes)]*listExtract // further attributes; each may be nil
}

// extractedAttr holds the values of an attribute in the rows of an extract.
type extractedAttr struct {
	attr *traceql.Attr
	name string
	// numbers has the position of each value in fingerprints plus 1, or 0 for none. It is parallel to places, which are
	// positions in the rows of the extract; nil stands for all.
	numbers, places []uint32
	fingerprints    []uint64
	labels          columnar.Dict // the first values, each as its kind, its number and its bytes

	rare    bool     // it is left out if there are too many attributes
	entries []uint32 // of the values in labels, if it is a part of a listExtract
}

// Estimated memory.
const (
	sizeExtractedRow  = 4 + 8
	sizeExtractedAttr = 320
)

// maxLabelBytes bounds the average size of the labels in an extract. Longer text is read again for the few values that
// get a series.
const maxLabelBytes = 128

// maxExtract returns the size up to which a segment keeps an extract: about that of the segment in storage.
func maxExtract(info *columnar.Info) int { return 256<<10 + 64*info.Rows }

func (a *extractedAttr) size() int {
	numbers := len(a.numbers) + len(a.places) + len(a.labels.Offsets)
	bytes := 2*len(a.name) + len(a.labels.Arena)
	return sizeExtractedAttr + bytes + 4*numbers + 8*len(a.fingerprints)
}

func (a *extractedAttr) clone() *extractedAttr {
	return &extractedAttr{
		attr: a.attr, name: a.name, numbers: slices.Clone(a.numbers), places: slices.Clone(a.places),
		fingerprints: slices.Clone(a.fingerprints),
		labels:       columnar.Dict{Arena: slices.Clone(a.labels.Arena), Offsets: slices.Clone(a.labels.Offsets)},
	}
}

// place returns the position in the rows of the extract at which a value first occurs.
func (a *extractedAttr) place(number uint32) int {
	i := slices.Index(a.numbers, number)
	if a.places != nil {
		return int(a.places[i])
	}
	return i
}

// label returns a copy of the value with a number, or nil if it must be read from the segment.
func (a *extractedAttr) label(number uint32) *trace.Value {
	at := int(number - 1)
	if a.entries != nil {
		at = int(a.entries[at])
	}
	if at >= a.labels.Len() || len(a.labels.Bytes(at)) == 0 {
		return nil
	}
	entry := a.labels.Bytes(at)
	n, size := binary.Varint(entry[1:])
	return &trace.Value{Kind: trace.ValueKind(entry[0]), Int: n, Bytes: append([]byte(nil), entry[1+size:]...)}
}

// extractor reads an extract, one attribute after the other.
type extractor struct {
	s      *eval.Scan
	rows   []uint32
	within columnar.Bitmap // the rows

	// Of the current attribute.
	current  extractedAttr
	distinct numbering
	sparse   []uint32 // rows
	places   []uint32
	numbers  []uint32
	// A second pass counts all values but its candidates together, so these others share the number of their first.
	candidates [len(sides)]*valueSet
	others     uint32
}

// readRows returns an extract of some rows, without attributes. With clip, it has only those within the query's range.
func (x *extractor) readRows(p *Plan, rows columnar.Bitmap, clip bool) (*extract, error) {
	s := x.s
	start, err := s.Intrinsic(columnar.KeyStart, rows)
	var weight func(uint32) float64
	if err == nil && p.weighted {
		weight, err = weights(s, rows)
	}
	if err != nil {
		return nil, err
	}
	n := rows.Count()
	out, starts := &extract{rows: make([]uint32, 0, n), starts: make([]int64, 0, n)}, start.Cursor()
	x.within = s.Bitmap()
	err = s.EachRow(rows, x.within, func(row uint32) bool {
		t := starts.Int(row)
		if clip && !p.isCompared(t) {
			return false
		}
		out.rows, out.starts = append(out.rows, row), append(out.starts, t)
		if weight != nil {
			out.weights = append(out.weights, weight(row))
		}
		return true
	})
	x.rows = out.rows
	return out, err
}

// read returns the values of an attribute. They are valid until the next call.
func (x *extractor) read(c *comparison, attr *traceql.Attr) (_ *extractedAttr, err error) {
	a := &x.current
	a.attr, a.name, x.others = attr, attr.String(), 0
	for i, side := range sides {
		x.candidates[i] = c.recount[comparedGroup{side, a.name}]
	}
	a.labels = columnar.Dict{Arena: a.labels.Arena[:0], Offsets: a.labels.Offsets[:0]}
	err = x.readColumns(attr)
	a.fingerprints, a.numbers = x.distinct.fingerprints, x.numbers
	return a, err
}

// readColumns sets the numbers of an attribute.
func (x *extractor) readColumns(attr *traceql.Attr) error {
	rows, err := x.chooseRows(attr)
	x.distinct.reset(len(rows))
	x.numbers = slices.Grow(x.numbers[:0], len(rows))[:len(rows)]
	if err != nil || len(rows) == 0 {
		return err
	}
	done := 0 // of rows
	return x.s.InBatches(x.within, []*traceql.Attr{attr}, func(part columnar.Bitmap) error {
		from := done
		done += sort.Search(len(rows)-from, func(i int) bool { return !part.Has(rows[from+i]) })
		return x.s.NumberValues(attr, part, rows[from:done], x.numbers[from:done], x.number)
	})
}

// chooseRows returns the rows to visit for an attribute: all, unless few are known to have a value.
func (x *extractor) chooseRows(attr *traceql.Attr) (_ []uint32, err error) {
	var sparse bool
	x.current.places, x.places = nil, x.places[:0]
	x.sparse, sparse, err = x.s.SparseRows(x.sparse[:0], attr, x.within, len(x.rows)/4)
	if err != nil || !sparse {
		return x.rows, err
	}
	for _, row := range x.sparse {
		at, _ := slices.BinarySearch(x.rows, row)
		x.places = append(x.places, uint32(at))
	}
	x.current.places = x.places
	return x.sparse, nil
}

// number returns the number of a value of the current attribute.
func (x *extractor) number(v trace.Value) uint32 {
	if len(v.Bytes) > maxComparedValue { // spares the call for each value
		v = comparedValue(v)
	}
	labels, known := &x.current.labels, len(x.distinct.fingerprints)
	f, c := eval.Fingerprint(&v), &x.candidates
	isOther := (c[0] != nil || c[1] != nil) && !c[0].has(f) && !c[1].has(f)
	if isOther && x.others != 0 {
		return x.others
	}
	n := int(x.distinct.of(f))
	if isOther {
		x.others = uint32(n)
	}
	if n > known && labels.Len() == known && len(labels.Arena)+len(v.Bytes) <= 16<<10+maxLabelBytes*n {
		appendLabel(labels, &v)
	}
	return uint32(n)
}

func appendLabel(labels *columnar.Dict, v *trace.Value) {
	labels.Arena = binary.AppendVarint(append(labels.Arena, byte(v.Kind)), v.Int)
	labels.Append(v.Bytes)
}
