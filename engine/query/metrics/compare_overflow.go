package metrics

import (
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// A segment may have tens of thousands of attributes without a column, most of them in a few rows. Reading each like a
// column would cost more than its values do. So compare() takes them all from one pass over the overflow list.

// overflowExtract holds the attributes without a column in the rows of an extract, one after the other.
type overflowExtract struct {
	attrs []*namedAttr
	ends  []uint32 // of each attribute in cells
	cells []overflowCell

	// By value. The label of a long one is empty.
	fingerprints []uint64
	labels       columnar.Dict
}

type namedAttr struct {
	traceql.Attr
	name string
}

// overflowCell is a position in the rows of the extract, and the value there.
type overflowCell struct{ place, value uint32 }

func (o *overflowExtract) size() int {
	const sizeAttr = 32 // the extracts of one query share the names
	return sizeAttr*len(o.attrs) + 8*len(o.cells) + 12*len(o.fingerprints) + len(o.labels.Arena)
}

// overflowReader reads overflow extracts, and reuses its memory.
type overflowReader struct {
	named  map[string]*namedAttr // by key
	keys   map[string]*overflowKey
	order  []*overflowKey
	values map[uint64]uint32 // by fingerprint
	found  []keyedCell

	current extractedAttr
	numbers []uint32 // in current, by value; 0: none
}

// overflowKey is a key while a list is read.
type overflowKey struct {
	attr    *namedAttr // nil: it is not wanted
	cells   uint32     // their number; later the position of the next one
	complex bool       // it has an array, a map or bytes
}

type keyedCell struct {
	key *overflowKey
	overflowCell
}

// read returns the attributes in the overflow list of the extractor's rows, except those with some sorted keys. Of
// those with other than basic values it returns only the names, because the evaluator must convert these.
func (r *overflowReader) read(
	x *extractor, c *comparison, list columnar.Overflower, except []string,
) (_ *overflowExtract, others []*traceql.Attr, _ error) {
	if r.named == nil {
		r.named, r.keys, r.values = map[string]*namedAttr{}, map[string]*overflowKey{}, map[uint64]uint32{}
	}
	clear(r.keys)
	clear(r.values)
	r.order, r.found = r.order[:0], r.found[:0]
	out := new(overflowExtract)
	var k *overflowKey
	var last string
	err := list.EachOverflow(x.s.Context, x.within, func(row uint32, key string, v *trace.Value) {
		if k == nil || key != last {
			k, last = r.keyOf(key, c, except), key
		}
		switch {
		case k.attr == nil:
		case !isBasic(v):
			k.complex = true
		default:
			place, _ := slices.BinarySearch(x.rows, row)
			r.found = append(r.found, keyedCell{k, overflowCell{uint32(place), r.valueOf(out, v)}})
			k.cells++
		}
	})
	if err != nil {
		return nil, nil, err
	}
	others = r.sortCells(out)
	return out, others, x.s.Take(int64(3 * out.size()))
}

func isBasic(v *trace.Value) bool {
	return v.Kind == trace.KindString || v.Kind == trace.KindInt || v.Kind == trace.KindDouble || v.Kind == trace.KindBool
}

func (r *overflowReader) keyOf(key string, c *comparison, except []string) *overflowKey {
	k := r.keys[key]
	if k != nil {
		return k
	}
	a := r.named[key]
	if a == nil {
		if len(r.named) == maxComparedAttrs {
			clear(r.named)
		}
		a = &namedAttr{Attr: traceql.Attr{Scope: traceql.ScopeSpan, Name: key}}
		a.name, r.named[key] = a.String(), a
	}
	k = new(overflowKey)
	if _, excepted := slices.BinarySearch(except, key); !excepted && c.counts(a.name) {
		k.attr, r.order = a, append(r.order, k)
	}
	r.keys[key] = k
	return k
}

// valueOf returns the position of a value in an extract, and adds the value if it is new.
func (r *overflowReader) valueOf(o *overflowExtract, v *trace.Value) uint32 {
	f := eval.Fingerprint(v)
	value, known := r.values[f]
	if !known {
		value = uint32(len(o.fingerprints))
		r.values[f], o.fingerprints = value, append(o.fingerprints, f)
		if len(v.Bytes) <= maxLabelBytes {
			appendLabel(&o.labels, v)
		} else {
			o.labels.Append(nil)
		}
	}
	return value
}

// sortCells moves the cells to an extract by key, and returns the attributes that it leaves out.
func (r *overflowReader) sortCells(o *overflowExtract) (others []*traceql.Attr) {
	end := uint32(0)
	for _, k := range r.order {
		if k.complex {
			others = append(others, &k.attr.Attr)
			continue
		}
		k.cells, end = end, end+k.cells
		o.attrs, o.ends = append(o.attrs, k.attr), append(o.ends, end)
	}
	o.cells = make([]overflowCell, end)
	for _, f := range r.found {
		if !f.key.complex {
			o.cells[f.key.cells] = f.overflowCell
			f.key.cells++
		}
	}
	return others
}

// attr returns an attribute of an extract. It is valid until the next call.
func (r *overflowReader) attr(o *overflowExtract, i int) *extractedAttr {
	cells := o.cells[:o.ends[i]]
	if i > 0 {
		cells = cells[o.ends[i-1]:]
	}
	if len(r.numbers) < len(o.fingerprints) {
		r.numbers = make([]uint32, len(o.fingerprints))
	}
	a := &r.current
	*a = extractedAttr{
		attr: &o.attrs[i].Attr, name: o.attrs[i].name, labels: o.labels, overflowed: true,
		numbers: a.numbers[:0], places: a.places[:0], fingerprints: a.fingerprints[:0], entries: a.entries[:0],
	}
	for _, cell := range cells {
		if r.numbers[cell.value] == 0 {
			a.fingerprints, a.entries = append(a.fingerprints, o.fingerprints[cell.value]), append(a.entries, cell.value)
			r.numbers[cell.value] = uint32(len(a.entries))
		}
		a.numbers, a.places = append(a.numbers, r.numbers[cell.value]), append(a.places, cell.place)
	}
	for _, value := range a.entries {
		r.numbers[value] = 0
	}
	return a
}
