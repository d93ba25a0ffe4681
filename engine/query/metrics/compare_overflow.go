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
	keys  keyCount
	// omitted says that the rows have too many attributes, and the others are missing.
	omitted bool

	// By value. The label of a long one is empty.
	fingerprints []uint64
	labels       columnar.Dict
	lacksLabels  bool
}

type namedAttr struct {
	traceql.Attr
	name string
}

// overflowCell is a position in the rows of the extract, and the value there.
type overflowCell struct{ place, value uint32 }

func (o *overflowExtract) size() int {
	const sizeAttr, usualKey = 32, 64 // the extracts of one query share most names, but long ones hardly repeat
	names := 2 * max(0, o.keys.bytes-usualKey*o.keys.keys)
	return sizeAttr*len(o.attrs) + names + 8*len(o.cells) + 12*len(o.fingerprints) + len(o.labels.Arena)
}

// overflowReader reads overflow extracts, and reuses its memory.
type overflowReader struct {
	names   keyCount                // of named
	named   map[string]*namedAttr   // by key
	keys    map[string]*overflowKey // nil for one that is not wanted
	order   []*overflowKey
	values  map[uint64]uint32 // by fingerprint
	found   []keyedCell
	encoded []byte
	// labels replaces those of the last extract while that is counted. It also has long ones, up to maxReadLabels.
	labels columnar.Dict
	last   *overflowExtract

	current extractedAttr
	numbers []uint32 // in current, by value; 0: none
}

// maxReadLabels bounds the bytes of the labels that are kept while a list is read, to spare a second pass over it.
const maxReadLabels = 2 << 20

// overflowKey is a key while a list is read.
type overflowKey struct {
	attr      *namedAttr
	index     uint32 // in overflowReader.order
	nextPlace uint32 // after that of its last cell
	cells     uint32 // their number; later the position of the next one
	complex   bool   // it has an array, or a value of an unknown kind
}

type keyedCell struct {
	key uint32 // position in overflowReader.order; the collector would scan millions of pointers
	overflowCell
}

// read returns the attributes in the overflow list of the extractor's rows, except those with some keys. Of those
// with arrays it returns only the names, because the evaluator must choose an element.
func (r *overflowReader) read(
	x *extractor, c *comparison, list columnar.Overflower, except []string,
) (_ *overflowExtract, others []*traceql.Attr, _ error) {
	if r.named == nil || r.names.isFull() {
		r.names = keyCount{}
		r.named, r.keys, r.values = map[string]*namedAttr{}, map[string]*overflowKey{}, map[uint64]uint32{}
	}
	clear(r.keys)
	clear(r.values)
	r.order, r.found = r.order[:0], r.found[:0]
	for _, key := range except {
		r.keys[key] = nil
	}
	out, place := new(overflowExtract), uint32(0)
	r.last, r.labels = out, columnar.Dict{Arena: r.labels.Arena[:0], Offsets: r.labels.Offsets[:0]}
	err := list.EachOverflow(x.s.Context, x.within, func(row uint32, key []byte, v *trace.Value) {
		for x.rows[place] < row {
			place++
		}
		k, known := r.keys[string(key)]
		if !known && (c.recount == nil || c.recountedKeys[string(key)]) {
			k = r.addKey(out, key)
		}
		switch {
		case k == nil || k.nextPlace > place: // the first value of a row counts
		case v.Kind == trace.KindArray || v.Kind == trace.KindUnknown:
			k.complex = true
		default:
			if len(r.found) == cap(r.found) { // append would copy each cell five times
				r.found = slices.Grow(r.found, len(r.found))
			}
			r.found = append(r.found, keyedCell{k.index, overflowCell{place, r.valueOf(out, *v)}})
			k.cells, k.nextPlace = k.cells+1, place+1
		}
	})
	if err != nil {
		return nil, nil, err
	}
	others = r.sortCells(out)
	const sizeKey, sizeValue = 240, 24 // in the maps
	size := out.size() + len(r.labels.Arena) + sizeKey*len(r.order) + 16*len(r.found) + sizeValue*len(r.values)
	return out, others, x.s.Take(int64(size))
}

// addKey returns nil if the extract has too many keys.
func (r *overflowReader) addKey(o *overflowExtract, key []byte) *overflowKey {
	if o.keys.isFull() {
		o.omitted = true
		return nil
	}
	a := r.named[string(key)]
	if a == nil {
		a = &namedAttr{Attr: traceql.Attr{Scope: traceql.ScopeSpan, Name: string(key)}}
		a.name, r.named[a.Name] = a.String(), a
		r.names.add(a.Name)
	}
	o.keys.add(a.Name)
	k := &overflowKey{attr: a, index: uint32(len(r.order))}
	r.keys[a.Name], r.order = k, append(r.order, k)
	return k
}

// compared returns what is counted for a value of the list. It is valid until the next call.
func (r *overflowReader) compared(v trace.Value) trace.Value {
	if v.Kind == trace.KindMap || v.Kind == trace.KindBytes { // as [eval.Value.Attribute] returns them
		r.encoded = trace.AppendValue(r.encoded[:0], &v)
		v = trace.Value{Kind: trace.KindUnknown, Bytes: r.encoded}
	}
	return comparedValue(v)
}

// valueOf returns the position of a value in an extract, and adds the value if it is new.
func (r *overflowReader) valueOf(o *overflowExtract, v trace.Value) uint32 {
	v = r.compared(v)
	f := eval.Fingerprint(&v)
	value, known := r.values[f]
	if !known {
		value = uint32(len(o.fingerprints))
		r.values[f], o.fingerprints = value, append(o.fingerprints, f)
		appendLabelUpTo(&o.labels, &v, maxLabelBytes)
		o.lacksLabels = o.lacksLabels || len(v.Bytes) > maxLabelBytes
		appendLabelUpTo(&r.labels, &v, max(maxLabelBytes, maxReadLabels-len(r.labels.Arena)))
	}
	return value
}

// appendLabelUpTo appends an empty label for a value of more than some bytes.
func appendLabelUpTo(labels *columnar.Dict, v *trace.Value, most int) {
	if len(v.Bytes) <= most {
		appendLabel(labels, v)
	} else {
		labels.Append(nil)
	}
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
		if k := r.order[f.key]; !k.complex {
			o.cells[k.cells] = f.overflowCell
			k.cells++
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
	if o == r.last {
		a.labels = r.labels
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
