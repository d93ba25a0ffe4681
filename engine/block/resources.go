package block

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/internal/checksum"
	"github.com/ringctl/ringctl/engine/trace"
)

// Columns of resources.parquet.
const (
	resKind = iota // "resource" or "scope"
	resID
	resService
	resName
	resVersion
	resAttributes // JSON
	resSchemaURL
	resRaw
	resUnknown
)

func resourceLeaves() []parquet.Leaf {
	return []parquet.Leaf{
		resKind:       {Name: "kind", Kind: parquet.String},
		resID:         {Name: "id", Kind: parquet.Int32},
		resService:    {Name: "service_name", Kind: parquet.String, Optional: true},
		resName:       {Name: "scope_name", Kind: parquet.String, Optional: true},
		resVersion:    {Name: "scope_version", Kind: parquet.String, Optional: true},
		resAttributes: {Name: "attributes", Kind: parquet.String},
		resSchemaURL:  {Name: "schema_url", Kind: parquet.String},
		resRaw:        {Name: "raw", Kind: parquet.Blob, Hint: parquet.Plain},
		resUnknown:    {Name: "unknown", Kind: parquet.Blob, Hint: parquet.Plain},
	}
}

// tables holds the distinct resources and scopes of a block.
type tables struct {
	groups   [2][]trace.Group
	scopes   []trace.Scope
	resource trace.Resource // the last one that attrs decoded
	json     []byte
}

// newTables decodes the scopes. Malformed messages keep their bytes but have no attributes.
func newTables(resources, scopes []trace.Group) *tables {
	t := &tables{groups: [2][]trace.Group{resources, scopes}, scopes: make([]trace.Scope, len(scopes))}
	for i := range scopes {
		if trace.DecodeScope(scopes[i].Raw, &t.scopes[i]) != nil {
			t.scopes[i] = trace.Scope{}
		}
	}
	return t
}

// attrs returns the attributes of resource i. They are valid until the next call.
func (t *tables) attrs(i int) []trace.Attr {
	if trace.DecodeResource(t.groups[0][i].Raw, &t.resource) != nil {
		return nil
	}
	return t.resource.Attrs
}

// service returns the service.name of resource i, or nil if it is missing or not a
// string.
func (t *tables) service(i int) []byte {
	for _, a := range t.attrs(i) {
		if string(a.Key) == "service.name" && a.Value.Kind == trace.KindString {
			return a.Value.Bytes
		}
	}
	return nil
}

// services returns the service name of each resource as a code of the returned
// dictionary, 0 for none.
func (t *tables) services() ([]uint32, *parquet.Dict) {
	var names parquet.Interner
	codes := make([]uint32, len(t.groups[0]))
	for i := range codes {
		if s := t.service(i); s != nil {
			codes[i] = names.Code(validText(s))
		}
	}
	return codes, &names.Dict
}

// write writes resources.parquet, and sets its size and checksum in m.
func (t *tables) write(path string, enc *parquet.Encoder, m *Meta) error {
	var b bytes.Buffer
	w := parquet.NewWriter(&b, enc)
	err := t.encode(w, enc)
	if err == nil {
		_, err = w.Close()
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", ResourcesName, err)
	}
	m.ResourcesBytes, m.ResourcesCRC = int64(b.Len()), checksum.Of(b.Bytes())
	return writeSynced(path, b.Bytes())
}

func (t *tables) encode(w *parquet.Writer, enc *parquet.Encoder) error {
	var g parquet.Group
	n := len(t.groups[0]) + len(t.groups[1])
	g.Reset(n)
	for i, leaf := range resourceLeaves() {
		w.AddLeaf(leaf)
		var ids parquet.Interner
		ch := parquet.Chunk{Dict: &ids.Dict}
		if leaf.Optional {
			ch.Rows = []uint32{}
		}
		code := ids.Code
		if i == resRaw || i == resAttributes { // distinct anyway
			code, ch.Plain = ids.Add, true
		}
		row := uint32(0)
		for k := range t.groups {
			for j := range t.groups[k] {
				if i == resID {
					ch.Ints = append(ch.Ints, int64(j))
				} else if v := t.cell(i, k, j); v != nil || !leaf.Optional {
					if leaf.Optional {
						ch.Rows = append(ch.Rows, row)
					}
					if leaf.Kind == parquet.String {
						v = validText(v)
					}
					ch.Codes = append(ch.Codes, code(v))
				}
				row++
			}
		}
		if err := enc.Encode(&g, i, w.Leaf(i), ch); err != nil {
			return err
		}
	}
	return w.AddGroup(&g)
}

// cell returns the value of a text or blob column for entry j of table k.
func (t *tables) cell(col, k, j int) []byte {
	g := &t.groups[k][j]
	switch {
	case col == resKind && k == 0:
		return []byte("resource")
	case col == resKind:
		return []byte("scope")
	case col == resService && k == 0:
		return t.service(j)
	case col == resName && k == 1:
		return t.scopes[j].Name
	case col == resVersion && k == 1:
		return t.scopes[j].Version
	case col == resAttributes && k == 0:
		return t.attrsJSON(t.attrs(j))
	case col == resAttributes:
		return t.attrsJSON(t.scopes[j].Attrs)
	case col == resSchemaURL:
		return g.SchemaURL
	case col == resRaw:
		return g.Raw
	case col == resUnknown:
		return g.Unknown
	}
	return nil
}

// attrsJSON returns the attributes as a JSON object for other tools to read. The
// raw column holds the exact message. The result is valid until the next call.
func (t *tables) attrsJSON(attrs []trace.Attr) []byte {
	var simple bool
	t.json, simple = appendSimpleJSON(t.json[:0], attrs)
	if simple {
		return t.json
	}
	b, err := json.Marshal(trace.PlainAttrs(attrs))
	if err != nil {
		return []byte("{}")
	}
	return b
}

// appendSimpleJSON appends distinct attributes that are all text without characters to escape, and reports whether
// they are. It spares a map for each of the many resources of short-lived processes.
func appendSimpleJSON(dst []byte, attrs []trace.Attr) (_ []byte, simple bool) {
	const most = 32 // keys are compared in pairs
	escaped := func(c byte) bool { return c < ' ' || c > '~' || c == '"' || c == '\\' }
	dst = append(dst, '{')
	for i, a := range attrs {
		repeated := slices.ContainsFunc(attrs[:i], func(b trace.Attr) bool { return bytes.Equal(a.Key, b.Key) })
		if i == most || repeated || a.Value.Kind != trace.KindString ||
			slices.ContainsFunc(a.Key, escaped) || slices.ContainsFunc(a.Value.Bytes, escaped) {
			return dst, false
		}
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(append(append(dst, '"'), a.Key...), `":"`...)
		dst = append(append(dst, a.Value.Bytes...), '"')
	}
	return append(dst, '}'), true
}

func validText(b []byte) []byte {
	if utf8.Valid(b) {
		return b
	}
	return bytes.ToValidUTF8(b, []byte("\uFFFD"))
}
