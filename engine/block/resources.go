package block

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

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
	groups    [2][]trace.Group
	resources []trace.Resource
	scopes    []trace.Scope
}

// newTables decodes resources and scopes. Malformed messages keep their bytes but
// have no attributes.
func newTables(resources, scopes []trace.Group) *tables {
	t := &tables{groups: [2][]trace.Group{resources, scopes},
		resources: make([]trace.Resource, len(resources)), scopes: make([]trace.Scope, len(scopes))}
	for i := range resources {
		if trace.DecodeResource(resources[i].Raw, &t.resources[i]) != nil {
			t.resources[i] = trace.Resource{}
		}
	}
	for i := range scopes {
		if trace.DecodeScope(scopes[i].Raw, &t.scopes[i]) != nil {
			t.scopes[i] = trace.Scope{}
		}
	}
	return t
}

// service returns the service.name of resource i, or nil if it is missing or not a
// string.
func (t *tables) service(i int) []byte {
	for j := range t.resources[i].Attrs {
		a := &t.resources[i].Attrs[j]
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
	codes := make([]uint32, len(t.resources))
	for i := range codes {
		if s := t.service(i); s != nil {
			codes[i] = names.Code([]byte(strings.ToValidUTF8(string(s), "\uFFFD")))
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
						v = []byte(strings.ToValidUTF8(string(v), "\uFFFD"))
					}
					ch.Codes = append(ch.Codes, ids.Code(v))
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
		return attrsJSON(t.resources[j].Attrs)
	case col == resAttributes:
		return attrsJSON(t.scopes[j].Attrs)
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
// raw column holds the exact message.
func attrsJSON(attrs []trace.Attr) []byte {
	b, err := json.Marshal(trace.PlainAttrs(attrs))
	if err != nil {
		return []byte("{}")
	}
	return b
}
