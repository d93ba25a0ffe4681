package block

import (
	"cmp"
	"context"
	"fmt"
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/engine/trace"
)

// storedTables holds the decoded columns of resources.parquet. It has no pointers for each entry, which would take as
// much memory as the entries, and time in each garbage collection.
type storedTables struct {
	groups []tableColumns
	rows   [2][]tableRow // of resources and scopes
}

type tableColumns struct{ schemaURL, raw, unknown textColumn }

type tableRow struct{ group, row uint32 }

// textColumn is a decoded text column.
type textColumn struct {
	texts *parquet.Dict
	codes []uint32 // nil: texts has an entry for each row
}

// code returns the entry of a row in texts plus 1, or 0 for null.
func (c *textColumn) code(row uint32) uint32 {
	if c.codes != nil {
		return c.codes[row]
	}
	return row + 1
}

// at returns the value of a row that is not null.
func (c *textColumn) at(row uint32) []byte { return c.texts.Entry(int(c.code(row) - 1)) }

// entry returns a resource (0) or a scope (1).
func (t *storedTables) entry(which, i int) trace.Group {
	at := t.rows[which][i]
	g := &t.groups[at.group]
	return trace.Group{SchemaURL: g.schemaURL.at(at.row), Raw: g.raw.at(at.row), Unknown: g.unknown.at(at.row)}
}

// size returns the memory in bytes.
func (t *storedTables) size() int64 {
	n := 8 * (len(t.rows[0]) + len(t.rows[1]))
	for _, g := range t.groups {
		for _, c := range [...]textColumn{g.schemaURL, g.raw, g.unknown} {
			n += cap(c.texts.Arena) + 4*(cap(c.texts.Offsets)+cap(c.codes))
		}
	}
	return int64(n)
}

// tablesFile is resources.parquet in memory.
type tablesFile struct {
	*parquet.File
	raw   []byte
	cache *Cache // for decoders
}

// fetchTables reads resources.parquet, and checks its schema.
func (b *Block) fetchTables(ctx context.Context) (*tablesFile, error) {
	size := b.meta.ResourcesBytes
	if size > maxResources {
		return nil, fmt.Errorf("%w: %d bytes", parquet.ErrDamaged, size)
	}
	raw, err := b.fetch(ctx, b.tablesRange(), new([]byte))
	if err == nil {
		err = verify(raw, b.meta.ResourcesCRC)
	}
	if err != nil {
		return nil, err
	}
	f, _, err := parquet.ParseTail(raw, size)
	if err != nil {
		return nil, err
	}
	want := resourceLeaves()
	if len(f.Leaves) != len(want) {
		return nil, fmt.Errorf("%w: %d columns", parquet.ErrDamaged, len(f.Leaves))
	}
	for n := range want {
		if l := &f.Leaves[n]; l.Name != want[n].Name || l.Kind != want[n].Kind || l.Optional != want[n].Optional {
			return nil, fmt.Errorf("%w: column %s", parquet.ErrDamaged, l.Name)
		}
	}
	return &tablesFile{f, raw, b.cache}, nil
}

// entries decodes all resources and scopes. It uses several threads, because the other threads of a query usually
// wait for the same block.
func (f *tablesFile) entries() (*storedTables, error) {
	t, rows := &storedTables{groups: make([]tableColumns, len(f.Groups))}, 0
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for g := range f.Groups {
		rows += f.Groups[g].Rows
		group.Go(func() (err error) {
			defer panics.Recover(&err)
			var errs [3]error
			t.groups[g].schemaURL, errs[0] = f.texts(g, resSchemaURL)
			t.groups[g].raw, errs[1] = f.texts(g, resRaw)
			t.groups[g].unknown, errs[2] = f.texts(g, resUnknown)
			return cmp.Or(errs[:]...)
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	t.rows[resourceTable] = make([]tableRow, 0, rows)
	for g := range f.Groups {
		add := func(which int, row uint32) { t.rows[which] = append(t.rows[which], tableRow{uint32(g), row}) }
		if err := f.eachRow(g, add); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// eachRow calls visit with the rows of a row group, each with resourceTable or scopeTable.
func (f *tablesFile) eachRow(g int, visit func(which int, row uint32)) error {
	kinds, err := f.texts(g, resKind)
	if err != nil {
		return err
	}
	for row := range uint32(f.Groups[g].Rows) {
		if string(kinds.at(row)) == "scope" {
			visit(scopeTable, row)
		} else {
			visit(resourceTable, row)
		}
	}
	return nil
}

// texts decodes a text column of a row group.
func (f *tablesFile) texts(g, n int) (out textColumn, err error) {
	s, err := f.cache.getScratch()
	if err != nil {
		return out, err
	}
	defer f.cache.putScratch(s)
	raw := f.raw
	c, leaf, rows := &f.Groups[g].Chunks[n], &f.Leaves[n], f.Groups[g].Rows
	pages, err := f.Pages(g, n, raw, 0)
	if err != nil {
		return out, err
	}
	var v parquet.Values
	dict := new(parquet.Dict)
	if c.HasDict() {
		if dict, err = s.dec.Dict(leaf.Kind, c, raw[c.Start:c.End]); err != nil {
			return out, err
		}
		v.Grow(leaf, c)
	} else {
		size := min(max(c.Uncompressed, 0), maxResources)
		v.Plain.Arena, v.Plain.Offsets = make([]byte, 0, size), make([]uint32, 0, min(int64(rows), size/4)+1)
	}
	for _, p := range pages {
		if err := s.dec.Page(&v, leaf, c, p, raw[p.At:p.At+int64(p.Size)], dict.Len()); err != nil {
			return out, err
		}
	}
	out = textColumn{texts: &v.Plain}
	if len(v.Codes) > 0 {
		out = textColumn{dict, v.Codes}
	}
	switch values := cmp.Or(len(v.Codes), v.Plain.Len()); {
	case values == rows:
		return out, nil
	case values == len(v.Rows) && leaf.Optional:
		codes := make([]uint32, rows)
		for i, row := range v.Rows {
			codes[row] = out.code(uint32(i))
		}
		return textColumn{out.texts, codes}, nil
	}
	return out, fmt.Errorf("%w: %d values in %d rows", parquet.ErrDamaged, v.Count, rows)
}
