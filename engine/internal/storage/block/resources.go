package block

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
		resID:         {Name: "id", Kind: parquet.Int32, Hint: parquet.Delta},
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
type tables [2]*columnar.Table

func tablesOf(lists [2]groupset.List) tables {
	return tables{
		resourceTable: columnar.TableOf(columnar.ScopeResource, lists[resourceTable]),
		scopeTable:    columnar.TableOf(columnar.ScopeInstrumentation, lists[scopeTable]),
	}
}

// tableGroupBytes ends a row group of resources.parquet, because its columns are encoded in memory.
const tableGroupBytes = 4 << 20

// tableEntry is entry j of table k.
type tableEntry struct{ k, j int }

// tableEncoder writes resources.parquet from one or more batches of entries, and reuses its memory.
type tableEncoder struct {
	t            tables   // the current batch
	before       [2]int   // entries of earlier batches, by table
	rawBytes     int      // of all batches
	services     []uint32 // code in serviceNames, by resource
	serviceNames parquet.Interner
	oddService   bool // some service.name is not a string of valid UTF-8

	file    bytes.Buffer
	w       *parquet.Writer
	enc     *parquet.Encoder
	entries []tableEntry // of the next row group
	group   parquet.Group
	json    [2]jsonWriter // by table
	texts   *parquet.Interner
	codes   []uint32
	value   []byte
}

func newTableEncoder(w *Writer) *tableEncoder {
	x := &tableEncoder{enc: w.enc, texts: &w.strings}
	x.w = parquet.NewWriter(&x.file, w.enc)
	for _, leaf := range resourceLeaves() {
		x.w.AddLeaf(leaf)
	}
	return x
}

// addResources encodes a batch that is not the last.
func (x *tableEncoder) addResources(resources groupset.List) error {
	x.w.Cluster(familyOfServices) // they may turn out to be many
	return x.encode(tablesOf([2]groupset.List{resourceTable: resources}))
}

// finish encodes the last batch, which has all scopes, writes the file, and sets its sizes and checksum in the meta. It
// returns the service.name of each resource as a code of the returned dictionary, 0 if it is missing or not a string.
func (x *tableEncoder) finish(w *Writer, o *output, last tables) ([]uint32, *parquet.Dict, error) {
	apart := x.rawBytes+last[resourceTable].List().Bytes()+last[scopeTable].List().Bytes() > maxPinnedTable
	if apart {
		x.w.Cluster(familyOfServices)
	}
	err := x.encode(last)
	if err == nil {
		_, err = x.w.Close()
	}
	m, file := &o.meta, x.file.Bytes()
	m.ResourcesRaw, m.ResourcesBytes, m.ResourcesCRC = int64(x.rawBytes), int64(len(file)), checksum.Of(file)
	m.ServicesListed = m.hasManyResources() && !x.oddService
	if err == nil && apart && m.ServicesListed && len(file) >= minServicesApart {
		err = m.locateServices(file)
	}
	if err == nil && len(file) > maxResources {
		err = fmt.Errorf("it has %d bytes, and readers accept %d", len(file), maxResources)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("write %s: %w", ResourcesName, err)
	}
	names := x.serviceNames.Dict // a pointer into x would keep the entries
	return x.services, &names, w.writeFile(filepath.Join(o.dir, ResourcesName), file)
}

func (x *tableEncoder) addServices(resources *columnar.Table) {
	x.services = slices.Grow(x.services, resources.Len())
	for i := range resources.Len() {
		name, code := resources.Value(i, columnar.ServiceAttr), uint32(0)
		if name.Kind == trace.KindString {
			code = x.serviceNames.Code(validText(name.Bytes))
		}
		isText := code != 0 && utf8.Valid(name.Bytes)
		x.services, x.oddService = append(x.services, code), x.oddService || (!isText && name.Kind != trace.KindEmpty)
	}
}

func (x *tableEncoder) encode(batch tables) error {
	x.t, x.before[resourceTable] = batch, len(x.services)
	x.addServices(batch[resourceTable])
	size := 0
	for k, t := range batch {
		x.rawBytes += t.List().Bytes()
		for j := range t.Len() {
			if size >= tableGroupBytes {
				if err := x.writeGroup(); err != nil {
					return err
				}
				size = 0
			}
			x.entries, size = append(x.entries, tableEntry{k, j}), size+t.List().Size(j)
		}
	}
	return x.writeGroup()
}

func (x *tableEncoder) writeGroup() error {
	x.group.Reset(len(x.entries))
	x.codes = sized(x.codes, len(x.entries))
	for k, t := range x.t {
		x.json[k].begin(t)
	}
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
	ch.OnePage = col == resAttributes // only other tools read it
	for row, e := range x.entries {
		if col == resID {
			ch.Ints = append(ch.Ints, int64(x.before[e.k]+e.j))
			continue
		}
		v := x.cell(col, e.k, e.j)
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

// cell returns the value of a text or blob column for entry j of table k. It is valid until the next call.
func (x *tableEncoder) cell(col, k, j int) (v []byte) {
	switch t := x.t[k]; col {
	case resKind:
		return tableKinds[k]
	case resService:
		if k != resourceTable || x.services[x.before[k]+j] == 0 {
			return nil
		}
		if v = x.serviceNames.Entry(int(x.services[x.before[k]+j] - 1)); v == nil {
			return []byte{} // an empty name is not null
		}
	case resName:
		v, _ = t.ScopeName(j)
	case resVersion:
		_, v = t.ScopeName(j)
	case resAttributes:
		x.value = x.json[k].appendEntry(x.value[:0], j)
		return x.value
	case resSchemaURL:
		return t.List().Envelope(j).SchemaURL
	case resRaw:
		x.value = t.List().AppendRaw(x.value[:0], j)
		return x.value
	case resUnknown:
		return t.List().Envelope(j).Unknown
	}
	return v
}

func validText(b []byte) []byte {
	if utf8.Valid(b) {
		return b
	}
	return bytes.ToValidUTF8(b, []byte("\uFFFD"))
}
