package block

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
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

// textColumn is a decoded text column without nulls.
type textColumn struct {
	texts *parquet.Dict
	codes []uint32 // nil: texts has an entry for each row
}

func (c *textColumn) at(row uint32) []byte {
	if c.codes != nil {
		row = c.codes[row] - 1
	}
	return c.texts.Entry(int(row))
}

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

// readTables reads all of resources.parquet.
func (b *Block) readTables(ctx context.Context) (*storedTables, error) {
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
	t := new(storedTables)
	for g := range f.Groups {
		var cols [4]textColumn
		for i, n := range []int{resKind, resSchemaURL, resRaw, resUnknown} {
			if f.Leaves[n].Name != want[n].Name || f.Leaves[n].Kind != want[n].Kind || f.Leaves[n].Optional {
				return nil, fmt.Errorf("%w: column %s", parquet.ErrDamaged, f.Leaves[n].Name)
			}
			if cols[i], err = b.readTexts(f, raw, g, n); err != nil {
				return nil, err
			}
		}
		t.groups = append(t.groups, tableColumns{cols[1], cols[2], cols[3]})
		t.rows[0] = slices.Grow(t.rows[0], f.Groups[g].Rows)
		for row := range uint32(f.Groups[g].Rows) {
			k := 0
			if string(cols[0].at(row)) == "scope" {
				k = 1
			}
			t.rows[k] = append(t.rows[k], tableRow{uint32(g), row})
		}
	}
	return t, nil
}

// readTexts decodes a required text column of a file in memory.
func (b *Block) readTexts(f *parquet.File, raw []byte, g, n int) (out textColumn, err error) {
	s, err := b.cache.getScratch()
	if err != nil {
		return out, err
	}
	defer b.cache.putScratch(s)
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
	switch rows {
	case v.Plain.Len():
		return textColumn{texts: &v.Plain}, nil
	case len(v.Codes):
		return textColumn{dict, v.Codes}, nil
	}
	return out, fmt.Errorf("%w: %d values in %d rows", parquet.ErrDamaged, v.Count, rows)
}
