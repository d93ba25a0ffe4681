package metrics

import (
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
)

// manyTableKeys is the number of attributes of resources, or of scopes, that an extractor reads for all rows. If each
// service has keys of its own, there are thousands, and it visits only the rows that have each further one.
const manyTableKeys = 64

// tableIndex finds the rows of an extract that have a key of resources, or one of scopes.
type tableIndex struct {
	reads   int                 // attributes so far
	entries map[string][]uint32 // of the table, by key; nil until it is needed
	places  map[uint32][]uint32 // positions in the rows of the extract, by entry
}

// appendPlaces appends the ascending positions of the rows that have a key. It returns false if it is not worth finding
// them, or if they are more than most.
func (t *tableIndex) appendPlaces(
	dst []uint32, x *extractor, scope columnar.Scope, key string, most int,
) (_ []uint32, sparse bool, _ error) {
	t.reads++
	if t.reads <= manyTableKeys {
		return dst, false, nil
	}
	if t.entries == nil {
		if err := t.build(x, scope); err != nil {
			return dst, false, err
		}
	}
	for _, entry := range t.entries[key] {
		if dst = append(dst, t.places[entry]...); len(dst) > most {
			return dst, false, nil
		}
	}
	slices.Sort(dst)
	return slices.Compact(dst), true, nil // a resource may repeat a key
}

func (t *tableIndex) build(x *extractor, scope columnar.Scope) error {
	table, err := x.s.Table(scope)
	if err != nil {
		return err
	}
	v, err := x.s.Entries(scope, x.within)
	if err != nil {
		return err
	}
	t.entries, t.places = map[string][]uint32{}, map[uint32][]uint32{}
	values := 0
	for place, row := range x.rows {
		entry := v.Codes[row]
		if t.places[entry] == nil {
			for _, a := range table.Attrs(int(entry)) {
				t.entries[string(a.Key)] = append(t.entries[string(a.Key)], entry)
				values++
			}
		}
		t.places[entry] = append(t.places[entry], uint32(place))
	}
	const sizeEntry = 96 // of a map
	return x.s.Take(int64(sizeEntry*(len(t.entries)+len(t.places)) + 8*(values+len(x.rows))))
}
