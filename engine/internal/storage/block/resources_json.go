package block

import (
	"encoding/json"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// jsonWriter writes the attributes of a table's entries as JSON objects for other tools to read. The raw column holds
// the exact message.
//
// Short-lived processes have a resource for each request, so an attribute that recurs is encoded once.
type jsonWriter struct {
	table   *columnar.Table
	members groupset.Memo[jsonMember]
	texts   []byte
	keys    parquet.Interner
	lastIn  []int // by key: the last entry that had it
}

// jsonMember locates an attribute in texts. Its key is a code of keys, or 0 for a part that is no attribute.
type jsonMember struct{ key, from, to uint32 }

// begin drops the members of earlier entries, so that memory follows the size of a row group.
func (w *jsonWriter) begin(t *columnar.Table) {
	w.table, w.members, w.texts, w.lastIn = t, groupset.NewMemo[jsonMember](t.List()), w.texts[:0], w.lastIn[:0]
	w.keys.Reset()
}

// appendEntry appends the object of an entry. Of several attributes with one key only the first counts.
func (w *jsonWriter) appendEntry(b []byte, entry int) []byte {
	separator := byte('{')
	for _, part := range w.table.List().Parts(entry) {
		m, known := w.members.Of(part)
		if !known {
			*m = w.encode(part)
		}
		if m.key != 0 && w.lastIn[m.key-1] != entry {
			w.lastIn[m.key-1] = entry
			b, separator = append(append(b, separator), w.texts[m.from:m.to]...), ','
		}
	}
	if separator == '{' {
		b = append(b, separator)
	}
	return append(b, '}')
}

func (w *jsonWriter) encode(part uint32) jsonMember {
	var one [1]trace.Attr
	if !w.table.PartAttr(part, &one[0]) {
		return jsonMember{}
	}
	key, from := w.keys.Code(one[0].Key), len(w.texts)
	if int(key) > len(w.lastIn) {
		w.lastIn = append(w.lastIn, -1)
	}
	object, _ := json.Marshal(trace.PlainAttrs(one[:])) // plain values cannot fail
	w.texts = append(w.texts, object[1:len(object)-1]...)
	return jsonMember{key, uint32(from), uint32(len(w.texts))}
}
