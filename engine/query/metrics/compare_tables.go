package metrics

import (
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/traces/groupset"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// A table may have a resource for each trace, with dozens of attributes, and tens of thousands of keys. Searching each
// resource for each key would multiply these, and the segment may not even list all keys. So compare() takes keys and
// places of the values from one pass over the resources of its rows, and likewise over their scopes.

// tableIndex holds the attributes of the entries of a table that the rows of an extract refer to. These entries are
// numbered, as slots, in the order of their first row.
type tableIndex struct {
	table   *columnar.Table
	entries []uint32   // by slot
	places  [][]uint32 // positions in the rows of the extract, by slot
	slots   []uint32   // by position
	cells   map[string]*[]tableCell
	omitted bool // there are too many keys, and the others are missing

	numbers []uint32 // of the current attribute, by slot; 0 between attributes
	// known has the numbers of parts. A part has one key, so those of earlier attributes are never asked for.
	known groupset.Memo[uint32]
}

// tableCell is an attribute of an entry, as a part of [columnar.Table.List].
type tableCell struct{ slot, part uint32 }

// A key of a table counts as rare if fewer than 1 in rareShare rows have it.
const rareShare = 64

// build indexes the table of a scope, and returns its attributes.
func (t *tableIndex) build(x *extractor, scope columnar.Scope) (attrs []*traceql.Attr, err error) {
	*t = tableIndex{cells: map[string]*[]tableCell{}}
	t.table, err = x.s.Table(scope)
	if err != nil {
		return nil, err
	}
	entries, err := x.s.Entries(scope, x.within)
	if err != nil {
		return nil, err
	}
	t.assignSlots(x.rows, entries.Codes)
	keys, values := t.findCells()
	t.known = groupset.NewMemo[uint32](t.table.List())
	for _, key := range slices.Sorted(maps.Keys(t.cells)) {
		attrs = append(attrs, &traceql.Attr{Scope: comparedScopes[scope], Name: key})
	}
	const sizeKey, sizeSlot, sizeCell, sizeRow = 160, 32, 10, 8 // slices have room to grow
	size := sizeKey*keys.keys + keys.bytes + sizeSlot*len(t.entries) + sizeCell*values + sizeRow*len(x.rows)
	return attrs, x.s.Take(int64(size))
}

func (t *tableIndex) assignSlots(rows, entries []uint32) {
	slotOf := make([]uint32, t.table.Len()) // plus 1
	t.slots = make([]uint32, len(rows))
	for place, row := range rows {
		slot := &slotOf[entries[row]]
		if *slot == 0 {
			t.entries = append(t.entries, entries[row])
			*slot = uint32(len(t.entries))
		}
		t.slots[place] = *slot - 1
	}
	t.numbers, t.places = make([]uint32, len(t.entries)), make([][]uint32, len(t.entries))
	for _, slot := range t.slots {
		t.numbers[slot]++
	}
	free := make([]uint32, len(rows))
	for slot, n := range t.numbers {
		t.places[slot], free = free[:0:n], free[n:]
	}
	clear(t.numbers)
	for place, slot := range t.slots {
		t.places[slot] = append(t.places[slot], uint32(place))
	}
}

func (t *tableIndex) findCells() (keys keyCount, values int) {
	list := t.table.List()
	cellsOf := groupset.NewMemo[*[]tableCell](list)
	for slot, entry := range t.entries {
		for _, part := range list.Parts(int(entry)) {
			place, known := cellsOf.Of(part)
			if !known {
				*place = t.cellsOf(part, &keys)
			}
			cells := *place
			if cells != nil && (len(*cells) == 0 || (*cells)[len(*cells)-1].slot != uint32(slot)) { // the first counts
				*cells, values = append(*cells, tableCell{uint32(slot), part}), values+1
			}
		}
	}
	return keys, values
}

// cellsOf returns the cells of a part's key, or nil if the part is not compared.
func (t *tableIndex) cellsOf(part uint32, keys *keyCount) *[]tableCell {
	var a trace.Attr
	if !t.table.PartAttr(part, &a) {
		return nil
	}
	cells := t.cells[string(a.Key)]
	switch {
	case cells != nil || !utf8.Valid(a.Key):
	case keys.isFull():
		t.omitted = true
	default:
		cells = new([]tableCell)
		t.cells[string(a.Key)] = cells
		keys.add(string(a.Key))
	}
	return cells
}

// read sets the numbers of the extractor's current attribute, and its places if few rows have it.
func (t *tableIndex) read(x *extractor, attr *traceql.Attr) {
	cells, rows := *t.cells[attr.Name], 0
	get := x.s.Elements.Choose(x.s.Context, attr, func(part uint32) eval.Value {
		var a trace.Attr
		t.table.PartAttr(part, &a)
		return eval.ValueOf(a.Value)
	})
	x.distinct.reset(len(cells))
	for _, cell := range cells {
		number, known := t.known.Of(cell.part)
		if !known {
			if v := get(cell.part); v.Set {
				*number = x.number(v.Attribute())
			}
		}
		t.numbers[cell.slot] = *number
		rows += len(t.places[cell.slot])
	}
	x.current.places, x.current.rare = nil, rareShare*rows < len(x.rows)
	if rows > x.mostSparse() {
		x.numbers = slices.Grow(x.numbers[:0], len(t.slots))[:len(t.slots)]
		for place, slot := range t.slots {
			x.numbers[place] = t.numbers[slot]
		}
	} else {
		x.places, x.numbers = x.places[:0], x.numbers[:0]
		for _, cell := range cells {
			for _, place := range t.places[cell.slot] {
				x.places, x.numbers = append(x.places, place), append(x.numbers, t.numbers[cell.slot])
			}
		}
		x.current.places = x.places
	}
	for _, cell := range cells {
		t.numbers[cell.slot] = 0
	}
}
