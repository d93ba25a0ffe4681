package metrics

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// Most of the time of compare() goes into decoding all columns for a few rows, usually the root spans. So it first
// reads an extract: the rows, and their values as numbers. An extract does not depend on the time range or the step,
// and an immutable segment keeps it. The second pass, and the same query with another range, then read no column.

// extract holds what compare() counts of a unit. It is immutable once the segment keeps it.
type extract struct {
	rows     []uint32 // ascending
	starts   []int64  // parallel to rows, as are the next two
	selected []bool
	weights  []float64 // nil: 1
	attrs    []*extractedAttr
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
}

// Estimated memory.
const (
	sizeExtractedRow  = 4 + 8 + 1 + 8
	sizeExtractedAttr = 320
)

// maxLabelBytes bounds the average size of the labels in an extract. Longer text is read again for the few values that
// get a series.
const maxLabelBytes = 128

// maxExtract returns the size up to which a segment keeps an extract: about that of the segment in storage.
func maxExtract(info *columnar.Info) int { return 256<<10 + 64*info.Rows }

func (a *extractedAttr) size() int {
	numbers := len(a.numbers) + len(a.places) + len(a.labels.Offsets)
	return sizeExtractedAttr + 2*len(a.name) + 4*numbers + 8*len(a.fingerprints) + len(a.labels.Arena)
}

func (a *extractedAttr) clone() *extractedAttr {
	return &extractedAttr{
		attr: a.attr, name: a.name, numbers: slices.Clone(a.numbers), places: slices.Clone(a.places),
		fingerprints: slices.Clone(a.fingerprints),
		labels:       columnar.Dict{Arena: slices.Clone(a.labels.Arena), Offsets: slices.Clone(a.labels.Offsets)},
	}
}

// place returns the position in the rows of the extract that numbers[i] belongs to.
func (a *extractedAttr) place(i int) int {
	if a.places == nil {
		return i
	}
	return int(a.places[i])
}

// label returns a copy of the value with a number, or false if it must be read from the segment.
func (a *extractedAttr) label(number uint32) (v trace.Value, ok bool) {
	if int(number) > a.labels.Len() {
		return v, false
	}
	entry := a.labels.Bytes(int(number - 1))
	n, size := binary.Varint(entry[1:])
	return trace.Value{Kind: trace.ValueKind(entry[0]), Int: n, Bytes: append([]byte(nil), entry[1+size:]...)}, true
}

// extractor reads an extract, one attribute after the other.
type extractor struct {
	s *eval.Scan
	extract
	within columnar.Bitmap // the rows

	// Of the current attribute.
	current  extractedAttr
	distinct Tally
	sparse   []uint32 // rows
	places   []uint32
	buf      []byte
}

// readRows reads the rows that the pipeline has found; with clip, only those within the range of the query.
func (x *extractor) readRows(p *Plan, by *comparison, rows columnar.Bitmap, clip bool) error {
	s := x.s
	selected := s.Bitmap()
	if err := by.selection.Eval(s, rows, selected); err != nil {
		return err
	}
	start, err := s.Intrinsic(columnar.KeyStart, rows)
	var weight func(uint32) float64
	if err == nil && p.weighted {
		weight, err = weights(s, rows)
	}
	if err != nil {
		return err
	}
	at, n := indexer{v: p.v, lo: math.MaxInt64}, rows.Count()
	x.rows, x.starts, x.selected = make([]uint32, 0, n), make([]int64, 0, n), make([]bool, 0, n)
	x.within = s.Bitmap()
	return s.EachRow(rows, x.within, func(row uint32) bool {
		t := start.Int(row)
		if clip && at.of(t) < 0 {
			return false
		}
		x.rows, x.starts = append(x.rows, row), append(x.starts, t)
		x.selected = append(x.selected, selected.Has(row) && (by.end == 0 || (t >= by.start && t <= by.end)))
		if weight != nil {
			x.weights = append(x.weights, weight(row))
		}
		return true
	})
}

// read returns the values of an attribute. They are valid until the next call.
func (x *extractor) read(attr *traceql.Attr) (*extractedAttr, error) {
	a := &x.current
	a.labels = columnar.Dict{Arena: a.labels.Arena[:0], Offsets: a.labels.Offsets[:0]}
	x.distinct.reset()
	rows, err := x.chooseRows(attr)
	if err != nil {
		return nil, err
	}
	a.numbers = slices.Grow(a.numbers[:0], len(rows))[:len(rows)]
	done := 0 // of rows
	if len(rows) > 0 {
		err = x.s.InBatches(x.within, []*traceql.Attr{attr}, func(part columnar.Bitmap) error {
			from := done
			for done < len(rows) && part.Has(rows[done]) {
				done++
			}
			return x.s.NumberValues(attr, part, rows[from:done], a.numbers[from:done], x.number)
		})
	}
	a.attr, a.name, a.fingerprints = attr, attr.String(), x.distinct.Fingerprints
	return a, err
}

// chooseRows returns the rows to visit for an attribute: all, unless its columns list few with a value.
func (x *extractor) chooseRows(attr *traceql.Attr) (_ []uint32, err error) {
	var sparse bool
	x.current.places = nil
	x.sparse, sparse, err = x.s.SparseRows(x.sparse[:0], attr, x.within)
	if err != nil || !sparse || 4*len(x.sparse) > len(x.rows) {
		return x.rows, err
	}
	x.places = x.places[:0]
	for _, row := range x.sparse {
		at, _ := slices.BinarySearch(x.rows, row)
		x.places = append(x.places, uint32(at))
	}
	x.current.places = x.places
	return x.sparse, nil
}

// number returns the number of a value of the current attribute.
func (x *extractor) number(v trace.Value) uint32 {
	labels, known := &x.current.labels, len(x.distinct.Fingerprints)
	n := x.distinct.add(eval.Fingerprint(&v), 0)
	if n > known && labels.Len() == known && len(labels.Arena)+len(v.Bytes) <= 16<<10+maxLabelBytes*n {
		x.buf = append(binary.AppendVarint(append(x.buf[:0], byte(v.Kind)), v.Int), v.Bytes...)
		labels.Append(x.buf)
	}
	return uint32(n)
}
