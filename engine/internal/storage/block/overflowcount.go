package block

import (
	"iter"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// overflowCounts counts the values in a growing overflow list by key and type. It works on the codes of the keys,
// because each span may have a key of its own, and a map of their texts would cost more than the rest of the span.
type overflowCounts struct {
	seen    int      // values of the list
	first   []uint32 // position in entries plus 1, by the code of a key
	entries []overflowCount
}

// overflowCount describes the values of one key and type.
type overflowCount struct {
	key      uint32 // code
	next     uint32 // position plus 1 of another type of the key
	storable uint32 // values that a column could store
	bytes    uint32 // of those values
	t        columnar.Type
}

func (e *overflowCount) use() attrUse { return attrUse{int64(e.storable), int64(e.bytes)} }

// update counts the values that the list has gained, and returns the entries that are new.
func (o *overflowCounts) update(key, value *Column) []overflowCount {
	if o.seen == len(key.Codes) {
		return nil
	}
	var list List
	var v trace.Value
	known := len(o.entries)
	o.first = append(o.first, make([]uint32, key.Dict.Len()+1-len(o.first))...)
	for ; o.seen < len(key.Codes); o.seen++ {
		if trace.DecodeValue(text(value, o.seen), &v) != nil {
			continue
		}
		entry := o.entry(key.Codes[o.seen], TypeOf(&v))
		if list.storable(&v) {
			entry.storable++
			entry.bytes += uint32(len(v.Bytes))
		}
	}
	return o.entries[known:]
}

func (o *overflowCounts) entry(key uint32, t columnar.Type) *overflowCount {
	for at := o.first[key]; at != 0; at = o.entries[at-1].next {
		if o.entries[at-1].t == t {
			return &o.entries[at-1]
		}
	}
	o.entries = append(o.entries, overflowCount{key: key, next: o.first[key], t: t})
	o.first[key] = uint32(len(o.entries))
	return &o.entries[len(o.entries)-1]
}

// matching yields the attributes in the overflow list of c whose key also has a column there, or whose storable values
// are enough, each with the measure of those values.
func (o *overflowCounts) matching(c *Columns, enough func(attrUse) bool) iter.Seq2[Attr, attrUse] {
	return func(yield func(Attr, attrUse) bool) {
		if len(o.entries) == 0 {
			return
		}
		hasColumn := make(map[string]bool, len(c.Attrs))
		for i := range c.Attrs {
			hasColumn[c.Attrs[i].Key] = true
		}
		for _, e := range o.entries {
			key := c.Fixed[ColOverflowKey].Dict.Entry(int(e.key - 1))
			if (enough(e.use()) || hasColumn[string(key)]) && !yield(Attr{string(key), e.t}, e.use()) {
				return
			}
		}
	}
}
