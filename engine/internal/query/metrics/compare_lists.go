package metrics

import (
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Attributes without a column lie in lists of keys and values: the overflow list of each span, its resource and its
// scope. There may be tens of thousands of keys, most of them in a few rows, and reading each like a column would cost
// more than its values do. So compare() takes all attributes of one kind of list from one pass over those lists.

// listExtract holds the attributes in one kind of list, for the rows of an extract.
type listExtract struct {
	attrs []*namedAttr
	ends  []uint32 // of each attribute in cells
	cells []listCell
	// The rows with list i are places[starts[i]:starts[i+1]], as positions in the extract. Both are nil if each row has
	// a list of its own.
	places, starts []uint32
	keys           keyCount
	omitted        bool // there are too many keys, and the others are missing

	// By value. The label of a long one is empty.
	fingerprints []uint64
	labels       columnar.Dict
}

type namedAttr struct {
	traceql.Attr
	name string
}

// listCell is the number of a list, and a value in it.
type listCell struct{ list, value uint32 }

func (o *listExtract) size() int {
	const sizeAttr, usualKey = 32, 64 // the extracts of one query share most names, but long ones hardly repeat
	names := 2 * max(0, o.keys.bytes-usualKey*o.keys.keys)
	cells := 8*len(o.cells) + 4*(len(o.places)+len(o.starts))
	return sizeAttr*len(o.attrs) + names + cells + 12*len(o.fingerprints) + len(o.labels.Arena)
}

// listReader reads the lists of one scope, and reuses its memory.
type listReader struct {
	scope traceql.Scope
	names keyCount              // of named
	named map[string]*namedAttr // by key

	// Of the current extract.
	out    *listExtract
	wanted map[string]bool     // keys; nil: all
	keys   map[string]*listKey // nil for one that is not wanted
	order  []*listKey
	values map[uint64]uint32 // by fingerprint
	found  []keyedCell

	encoded []byte
	current extractedAttr
	numbers []uint32 // in current, by value; 0: none
}

// listKey is a key while lists are read.
type listKey struct {
	attr     *namedAttr
	index    uint32 // in listReader.order
	nextList uint32 // after that of its last value
	cells    uint32 // their number; later the position of the next one
	complex  bool   // it has an array, or a value of an unknown kind
}

type keyedCell struct {
	key uint32 // position in listReader.order; the collector would scan millions of pointers
	listCell
}

// read returns the attributes of the extractor's rows. It leaves out the keys that have a column. Of those with arrays
// it returns only the names, because the evaluator must choose an element.
func (r *listReader) read(
	x *extractor, scope traceql.Scope, wanted map[string]bool, columns []string,
) (_ *listExtract, others []*traceql.Attr, err error) {
	if r.named == nil || r.names.isFull() {
		r.names = keyCount{}
		r.named, r.keys, r.values = map[string]*namedAttr{}, map[string]*listKey{}, map[uint64]uint32{}
	}
	clear(r.keys)
	clear(r.values)
	r.scope, r.wanted, r.out, r.order, r.found = scope, wanted, new(listExtract), r.order[:0], r.found[:0]
	if scope == traceql.ScopeSpan {
		err = r.readOverflow(x, columns)
	} else {
		err = r.readTable(x)
	}
	if err != nil {
		return nil, nil, err
	}
	others = r.sortCells()
	const sizeKey, sizeValue = 240, 24 // in the maps
	size := r.out.size() + sizeKey*len(r.order) + 16*len(r.found) + sizeValue*len(r.values)
	return r.out, others, x.s.Take(int64(size))
}

func (r *listReader) readOverflow(x *extractor, columns []string) error {
	for _, key := range columns {
		r.keys[key] = nil
	}
	overflow, _ := x.s.Overflow()
	place := uint32(0)
	return overflow.EachOverflow(x.s.Context, x.within, func(row uint32, key []byte, v *trace.Value) {
		for x.rows[place] < row {
			place++
		}
		r.add(place, r.entryOf(key, v))
	})
}

func (r *listReader) readTable(x *extractor) error {
	scope := columnar.ScopeResource
	if r.scope == traceql.ScopeInstrumentation {
		scope = columnar.ScopeInstrumentation
	}
	table, err := x.s.Table(scope)
	if err != nil {
		return err
	}
	entryOf, err := x.s.Entries(scope, x.within)
	if err != nil {
		return err
	}
	known := groupset.NewMemo[listEntry](table.List()) // most attributes are the same in many resources
	for list, entry := range r.out.groupRows(x.rows, entryOf.Codes, table.Len()) {
		for _, part := range table.List().Parts(int(entry)) {
			e, isKnown := known.Of(part)
			var a trace.Attr
			if !isKnown && table.PartAttr(part, &a) && utf8.Valid(a.Key) {
				*e = r.entryOf(a.Key, &a.Value)
			}
			r.addOfTable(uint32(list), *e)
		}
	}
	return nil
}

// groupRows sets places and starts, and returns the entries of a table that the rows refer to, by their first row.
func (o *listExtract) groupRows(rows, entryOf []uint32, tableSize int) (entries []uint32) {
	listOf := make([]uint32, tableSize) // plus 1
	o.places, o.starts = make([]uint32, len(rows)), []uint32{0}
	for _, row := range rows {
		list := &listOf[entryOf[row]]
		if *list == 0 {
			entries, o.starts = append(entries, entryOf[row]), append(o.starts, 0)
			*list = uint32(len(entries))
		}
		o.starts[*list]++
	}
	start := uint32(0)
	for i, n := range o.starts { // for now, starts[i+1] is the next free place of list i
		o.starts[i], start = start, start+n
	}
	for place, row := range rows {
		next := &o.starts[listOf[entryOf[row]]]
		o.places[*next] = uint32(place)
		*next++
	}
	return entries
}

// listEntry is a key with a value. The zero value is one that is not counted.
type listEntry struct {
	key   *listKey
	value uint32 // position plus 1; 0: none
}

// entryOf adds a key and a value to the extract, if they are new.
func (r *listReader) entryOf(key []byte, v *trace.Value) listEntry {
	k, known := r.keys[string(key)]
	if !known && (r.wanted == nil || r.wanted[string(key)]) {
		k = r.addKey(key)
	}
	switch {
	case k == nil || v.Kind == trace.KindEmpty:
	case v.Kind == trace.KindArray || v.Kind == trace.KindUnknown:
		k.complex = true
	default:
		return listEntry{k, r.valueOf(*v) + 1}
	}
	return listEntry{key: k}
}

// add adds an entry to a list, unless that has the key already. The lists ascend.
func (r *listReader) add(list uint32, e listEntry) {
	if e.key == nil || e.key.nextList > list {
		return
	}
	e.key.nextList = list + 1
	if e.value == 0 {
		return
	}
	if len(r.found) == cap(r.found) { // append would copy each cell five times
		r.found = slices.Grow(r.found, len(r.found))
	}
	r.found = append(r.found, keyedCell{e.key.index, listCell{list, e.value - 1}})
	e.key.cells++
}

// addOfTable is add for a resource or a scope, in which a repeated key has the value of [columnar.Table.Find].
func (r *listReader) addOfTable(list uint32, e listEntry) {
	if e.key != nil && e.key.nextList > list && e.key.attr.Name != columnar.ServiceAttr {
		for i := len(r.found) - 1; i >= 0 && r.found[i].list == list; i-- {
			if r.found[i].key == e.key.index {
				r.found = slices.Delete(r.found, i, i+1)
				e.key.cells--
			}
		}
		e.key.nextList = list
	}
	r.add(list, e)
}

// addKey returns nil if the extract has too many keys.
func (r *listReader) addKey(key []byte) *listKey {
	if r.out.keys.isFull() {
		r.out.omitted = true
		return nil
	}
	a := r.named[string(key)]
	if a == nil {
		a = &namedAttr{Attr: traceql.Attr{Scope: r.scope, Name: string(key)}}
		a.name, r.named[a.Name] = a.String(), a
		r.names.add(a.Name)
	}
	r.out.keys.add(a.Name)
	k := &listKey{attr: a, index: uint32(len(r.order))}
	r.keys[a.Name], r.order = k, append(r.order, k)
	return k
}

// compared returns what is counted for a value of a list. It is valid until the next call.
func (r *listReader) compared(v trace.Value) trace.Value {
	if v.Kind == trace.KindMap || v.Kind == trace.KindBytes { // as [eval.Value.Attribute] returns them
		r.encoded = trace.AppendValue(r.encoded[:0], &v)
		v = trace.Value{Kind: trace.KindUnknown, Bytes: r.encoded}
	}
	return comparedValue(v)
}

// valueOf returns the position of a value in the extract, and adds the value if it is new.
func (r *listReader) valueOf(v trace.Value) uint32 {
	v = r.compared(v)
	o, f := r.out, eval.Fingerprint(&v)
	value, known := r.values[f]
	if known {
		return value
	}
	value = uint32(len(o.fingerprints))
	r.values[f], o.fingerprints = value, append(o.fingerprints, f)
	if len(v.Bytes) <= maxLabelBytes {
		appendLabel(&o.labels, &v)
	} else {
		o.labels.Append(nil) // a second pass reads the long labels that the result needs
	}
	return value
}

// sortCells moves the cells to the extract by key, and returns the attributes that it leaves out.
func (r *listReader) sortCells() (others []*traceql.Attr) {
	o, end := r.out, uint32(0)
	for _, k := range r.order {
		if k.complex {
			others = append(others, &k.attr.Attr)
		} else if k.cells > 0 {
			k.cells, end = end, end+k.cells
			o.attrs, o.ends = append(o.attrs, k.attr), append(o.ends, end)
		}
	}
	o.cells = make([]listCell, end)
	for _, f := range r.found {
		if k := r.order[f.key]; !k.complex {
			o.cells[k.cells] = f.listCell
			k.cells++
		}
	}
	return others
}

// An attribute of resources or scopes counts as rare if fewer than 1 in rareShare rows have it.
const rareShare = 64

// attr returns an attribute of an extract. It is valid until the next call.
func (r *listReader) attr(o *listExtract, i int) *extractedAttr {
	cells := o.cells[:o.ends[i]]
	if i > 0 {
		cells = cells[o.ends[i-1]:]
	}
	if len(r.numbers) < len(o.fingerprints) {
		r.numbers = make([]uint32, len(o.fingerprints))
	}
	a := &r.current
	*a = extractedAttr{
		attr: &o.attrs[i].Attr, name: o.attrs[i].name, labels: o.labels,
		numbers: a.numbers[:0], places: a.places[:0], fingerprints: a.fingerprints[:0], entries: a.entries[:0],
	}
	for _, cell := range cells {
		if r.numbers[cell.value] == 0 {
			a.fingerprints, a.entries = append(a.fingerprints, o.fingerprints[cell.value]), append(a.entries, cell.value)
			r.numbers[cell.value] = uint32(len(a.entries))
		}
		if o.starts == nil {
			a.places = append(a.places, cell.list)
		} else {
			a.places = append(a.places, o.places[o.starts[cell.list]:o.starts[cell.list+1]]...)
		}
		for number := r.numbers[cell.value]; len(a.numbers) < len(a.places); {
			a.numbers = append(a.numbers, number)
		}
	}
	for _, value := range a.entries {
		r.numbers[value] = 0
	}
	a.rare = o.starts == nil || rareShare*len(a.places) < len(o.places)
	return a
}
