package block

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/internal/traces/groupset"
	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/engine/trace"
)

// textColumn is a decoded text column.
type textColumn struct {
	texts *parquet.Dict
	codes []uint32 // by row: the entry in texts plus 1, or 0 for null
}

// at returns the value of a row that is not null.
func (c *textColumn) at(row uint32) []byte { return c.texts.Entry(int(c.codes[row] - 1)) }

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

func (f *tablesFile) groupStarts() []int {
	starts := make([]int, len(f.Groups))
	for g := 1; g < len(starts); g++ {
		starts[g] = starts[g-1] + f.Groups[g-1].Rows
	}
	return starts
}

// tables decodes all resources and scopes. It uses several threads, because the other threads of a query usually
// wait for the same block.
func (f *tablesFile) tables() (tables, error) {
	lists := [2][]groupset.List{make([]groupset.List, len(f.Groups)), make([]groupset.List, len(f.Groups))}
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for g := range f.Groups {
		group.Go(func() (err error) {
			defer panics.Recover(&err)
			lists[resourceTable][g], lists[scopeTable][g], err = f.entries(g)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return tables{}, err
	}
	return tablesOf([2]groupset.List{groupset.Concat(lists[0]...), groupset.Concat(lists[1]...)}), nil
}

// tableSets reuses the memory for finding the parts of a row group.
var tableSets = sync.Pool{New: func() any { return new([2]groupset.Set) }}

// entries decodes a row group. It holds one page of the messages at a time, since they mostly repeat their attributes.
func (f *tablesFile) entries(g int) (resources, scopes groupset.List, err error) {
	var columns [resUnknown + 1]textColumn
	for _, n := range [...]int{resKind, resSchemaURL, resUnknown} {
		if columns[n], err = f.texts(g, n); err != nil {
			return resources, scopes, err
		}
	}
	sets, _ := tableSets.Get().(*[2]groupset.Set)
	err = f.eachText(g, resRaw, func(row uint32, raw []byte) {
		entry := trace.Group{Raw: raw, SchemaURL: columns[resSchemaURL].at(row), Unknown: columns[resUnknown].at(row)}
		sets[tableOfKind(columns[resKind].at(row))].Append(&entry)
	})
	resources, scopes = sets[resourceTable].Take(), sets[scopeTable].Take()
	tableSets.Put(sets)
	return resources, scopes, err
}

func tableOfKind(kind []byte) int {
	if bytes.Equal(kind, tableKinds[scopeTable]) {
		return scopeTable
	}
	return resourceTable
}

// eachRow calls visit with the rows of a row group, each with resourceTable or scopeTable.
func (f *tablesFile) eachRow(g int, visit func(which int, row uint32)) error {
	kinds, err := f.texts(g, resKind)
	if err != nil {
		return err
	}
	for row := range uint32(f.Groups[g].Rows) {
		visit(tableOfKind(kinds.at(row)), row)
	}
	return nil
}

// texts decodes a text column of a row group.
func (f *tablesFile) texts(g, n int) (out textColumn, err error) {
	var texts parquet.Interner
	out = textColumn{&texts.Dict, make([]uint32, f.Groups[g].Rows)}
	var last uint32
	err = f.eachText(g, n, func(row uint32, text []byte) {
		if last == 0 || !bytes.Equal(text, texts.Entry(int(last-1))) {
			last = texts.Code(text)
		}
		out.codes[row] = last
	})
	return out, err
}

// eachText visits the values of a text column of a row group. Each is valid during its visit.
func (f *tablesFile) eachText(g, n int, visit func(row uint32, text []byte)) error {
	s, err := f.cache.getScratch()
	if err != nil {
		return err
	}
	defer f.cache.putScratch(s)
	c, leaf, rows := &f.Groups[g].Chunks[n], &f.Leaves[n], f.Groups[g].Rows
	pages, err := f.Pages(g, n, f.raw, 0)
	if err != nil {
		return err
	}
	dict := new(parquet.Dict)
	if c.HasDict() {
		if dict, err = s.dec.Dict(leaf.Kind, c, f.raw[c.Start:c.End]); err != nil {
			return err
		}
	}
	v, seen := &s.vals, 0
	for _, p := range pages {
		v.Reset()
		if err := s.dec.Page(v, leaf, c, p, f.raw[p.At:p.At+int64(p.Size)], dict.Len()); err != nil {
			return err
		}
		for i := range cmp.Or(len(v.Codes), v.Plain.Len()) {
			row := uint32(p.First + i)
			if len(v.Rows) > 0 {
				row = v.Rows[i]
			}
			switch seen++; {
			case int(row) >= rows || !leaf.Optional && int(row) != seen-1:
				return fmt.Errorf("%w: value %d in row %d of %d", parquet.ErrDamaged, seen, row, rows)
			case len(v.Codes) > 0:
				visit(row, dict.Entry(int(v.Codes[i]-1)))
			default:
				visit(row, v.Plain.Entry(i))
			}
		}
	}
	if seen != rows && !leaf.Optional {
		return fmt.Errorf("%w: %d values in %d rows", parquet.ErrDamaged, seen, rows)
	}
	return nil
}
