package block

import (
	"bytes"
	"fmt"
	"path/filepath"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/checksum"
	"github.com/ringctl/ringctl/engine/internal/traces/groupset"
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

	serviceCodes []uint32 // see services
	serviceNames parquet.Interner
	oddServices  bool // a service.name is not a string of valid UTF-8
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

// services returns the service.name of each resource as a code of the returned dictionary, 0 if it is missing or not a
// string.
func (t *tables) services() ([]uint32, *parquet.Dict) {
	for i := len(t.serviceCodes); i < len(t.groups[0]); i++ {
		code := uint32(0)
		var name [1]trace.Value
		trace.FindResourceAttrs(t.groups[0][i].Raw, []string{columnar.ServiceAttr}, name[:])
		if name[0].Kind == trace.KindString {
			code = t.serviceNames.Code(validText(name[0].Bytes))
		}
		if name[0].Kind != trace.KindEmpty && (code == 0 || !utf8.Valid(name[0].Bytes)) {
			t.oddServices = true
		}
		t.serviceCodes = append(t.serviceCodes, code)
	}
	return t.serviceCodes, &t.serviceNames.Dict
}

// writeTables writes resources.parquet. It returns the result of [tables.services], and keeps none of the entries.
func (o *output) writeTables(w *Writer, resources, scopes []trace.Group) ([]uint32, *parquet.Dict, error) {
	t := newTables(resources, scopes)
	codes, names := t.services()
	names = new(*names) // a pointer into t would keep the entries
	return codes, names, t.write(filepath.Join(o.dir, ResourcesName), w, &o.meta)
}

// write writes resources.parquet, and sets its sizes and checksum in m.
func (t *tables) write(path string, to *Writer, m *Meta) error {
	var b bytes.Buffer
	w := parquet.NewWriter(&b, to.enc)
	var err error
	m.ResourcesRaw, err = t.encode(w, to.enc)
	if err == nil {
		_, err = w.Close()
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", ResourcesName, err)
	}
	m.ResourcesBytes, m.ResourcesCRC = int64(b.Len()), checksum.Of(b.Bytes())
	m.ServicesListed = m.hasManyResources() && !t.oddServices
	return to.writeFile(path, b.Bytes())
}

// tableGroupBytes ends a row group of resources.parquet, because its columns are encoded in memory.
const tableGroupBytes = 4 << 20

// tableEntry is entry j of table k.
type tableEntry struct{ k, j int }

// encode writes the row groups, and returns the bytes of the entries.
func (t *tables) encode(w *parquet.Writer, enc *parquet.Encoder) (total int64, _ error) {
	for _, leaf := range resourceLeaves() {
		w.AddLeaf(leaf)
	}
	x := tableEncoder{t: t, w: w, enc: enc}
	size := 0
	for k := range t.groups {
		for j := range t.groups[k] {
			if size >= tableGroupBytes {
				if err := x.writeGroup(); err != nil {
					return 0, err
				}
				total, size = total+int64(size), 0
			}
			x.entries, size = append(x.entries, tableEntry{k, j}), size+groupset.Size(&t.groups[k][j])
		}
	}
	return total + int64(size), x.writeGroup()
}

// tableEncoder writes the row groups of resources.parquet, and reuses its memory.
type tableEncoder struct {
	t       *tables
	w       *parquet.Writer
	enc     *parquet.Encoder
	entries []tableEntry // of the next row group
	group   parquet.Group
	texts   parquet.Interner
	codes   []uint32
}

func (x *tableEncoder) writeGroup() error {
	x.group.Reset(len(x.entries))
	x.codes = sized(x.codes, len(x.entries))
	for i, leaf := range resourceLeaves() {
		if err := x.enc.Encode(&x.group, i, x.w.Leaf(i), x.chunk(i, &leaf)); err != nil {
			return err
		}
	}
	x.entries = x.entries[:0]
	return x.w.AddGroup(&x.group)
}

// chunk returns the values of a column. They are valid until the next call.
func (x *tableEncoder) chunk(col int, leaf *parquet.Leaf) parquet.Chunk {
	x.texts.Reset()
	ch, code := parquet.Chunk{Dict: &x.texts.Dict, Codes: x.codes[:0]}, x.texts.Code
	if leaf.Optional {
		ch.Rows = []uint32{}
	}
	if col == resRaw || col == resAttributes { // distinct anyway
		code, ch.Plain = x.texts.Add, true
	}
	for row, e := range x.entries {
		if col == resID {
			ch.Ints = append(ch.Ints, int64(e.j))
			continue
		}
		v := x.t.cell(col, e.k, e.j)
		if v == nil && leaf.Optional {
			continue
		}
		if leaf.Optional {
			ch.Rows = append(ch.Rows, uint32(row))
		}
		if leaf.Kind == parquet.String && col != resAttributes {
			v = validText(v)
		}
		ch.Codes = append(ch.Codes, code(v))
	}
	return ch
}

var tableKinds = [2][]byte{[]byte("resource"), []byte("scope")}

// cell returns the value of a text or blob column for entry j of table k.
func (t *tables) cell(col, k, j int) []byte {
	g := &t.groups[k][j]
	switch {
	case col == resKind:
		return tableKinds[k]
	case col == resService && k == 0:
		if codes, names := t.services(); codes[j] != 0 {
			if name := names.Entry(int(codes[j] - 1)); name != nil {
				return name
			}
			return []byte{} // an empty name is not null
		}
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

func validText(b []byte) []byte {
	if utf8.Valid(b) {
		return b
	}
	return bytes.ToValidUTF8(b, []byte("\uFFFD"))
}
