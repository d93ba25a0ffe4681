package block

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// tableRows are the rows [from, to) of a row group of resources.parquet.
type tableRows struct{ group, from, to int }

// textColumn holds a text column of some [tableRows].
type textColumn struct {
	texts *parquet.Dict
	codes []uint32 // by position: the entry in texts plus 1, or 0 for null
}

// at returns a value that is not null.
func (c *textColumn) at(i int) []byte { return c.texts.Entry(int(c.codes[i] - 1)) }

// tablesFile is resources.parquet in memory, or the end of it.
type tablesFile struct {
	*parquet.File
	raw   []byte
	at    int64  // of raw in the file
	cache *Cache // for decoders
}

// fetchTables reads what a table needs of resources.parquet, and checks its schema.
func (b *Block) fetchTables(ctx context.Context, which int) (*tablesFile, error) {
	size := b.meta.ResourcesBytes
	if size > maxResources {
		return nil, fmt.Errorf("%w: %d bytes", parquet.ErrDamaged, size)
	}
	part, sum := b.tablesRange(which), b.meta.ResourcesCRC
	if part.Start > 0 {
		sum = b.meta.ServicesCRC
	}
	raw, err := b.fetch(ctx, part, new([]byte))
	if err == nil {
		err = verify(raw, sum)
	}
	if err != nil {
		return nil, err
	}
	f, need, err := parquet.ParseTail(raw, size)
	if need > 0 {
		err = fmt.Errorf("%w: the footer starts before the services", parquet.ErrDamaged)
	}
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
	return &tablesFile{f, raw, part.Start, b.cache}, nil
}

func (f *tablesFile) rowsOf(g int) tableRows { return tableRows{g, 0, f.Groups[g].Rows} }

// eachGroup visits the row groups. It uses several threads, because the other threads of a query usually wait for the
// same block.
func (f *tablesFile) eachGroup(visit func(g int) error) error {
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for g := range f.Groups {
		group.Go(func() (err error) {
			defer panics.Recover(&err)
			return visit(g)
		})
	}
	return group.Wait()
}

// tables decodes all resources and scopes.
func (f *tablesFile) tables() (tables, error) {
	lists := [2][]groupset.List{make([]groupset.List, len(f.Groups)), make([]groupset.List, len(f.Groups))}
	err := f.eachGroup(func(g int) (err error) {
		lists[resourceTable][g], lists[scopeTable][g], err = f.entries(f.rowsOf(g))
		return err
	})
	if err != nil {
		return tables{}, err
	}
	return tablesOf([2]groupset.List{groupset.Concat(lists[0]...), groupset.Concat(lists[1]...)}), nil
}

// scopes decodes only the scopes, which follow the resources, and counts those.
func (f *tablesFile) scopes() (_ groupset.List, resources int, err error) {
	lists := make([]groupset.List, len(f.Groups))
	for _, g := range f.Groups {
		resources += g.Rows
	}
	for g, first := len(f.Groups)-1, 0; g >= 0 && first == 0 && err == nil; g-- {
		first, err = f.countResources(f.rowsOf(g))
		if err == nil {
			_, lists[g], err = f.entries(tableRows{g, first, f.Groups[g].Rows})
		}
		resources -= f.Groups[g].Rows - first
	}
	return groupset.Concat(lists...), resources, err
}

// tableSets reuses the memory for finding the parts of a row group.
var tableSets = sync.Pool{New: func() any { return new([2]groupset.Set) }}

// entries decodes some rows.
func (f *tablesFile) entries(rows tableRows) (resources, scopes groupset.List, err error) {
	sets, _ := tableSets.Get().(*[2]groupset.Set)
	err = f.eachEntry(rows, func(table int, g trace.Group) { sets[table].Append(&g) })
	resources, scopes = sets[resourceTable].Take(), sets[scopeTable].Take()
	tableSets.Put(sets)
	return resources, scopes, err
}

// eachEntry visits some rows. It holds one page of the messages at a time, since they mostly repeat their attributes.
// So an entry is valid only during its visit.
func (f *tablesFile) eachEntry(rows tableRows, visit func(table int, g trace.Group)) error {
	firstScope, ofKinds := f.countResources(rows)
	urls, ofURLs := f.texts(rows, resSchemaURL)
	unknown, ofUnknown := f.texts(rows, resUnknown)
	if err := cmp.Or(ofKinds, ofURLs, ofUnknown); err != nil {
		return err
	}
	table := resourceTable
	return f.eachText(rows, resRaw, func(i int, _ uint32, raw []byte) {
		if i == firstScope {
			table = scopeTable
		}
		visit(table, trace.Group{Raw: raw, SchemaURL: urls.at(i), Unknown: unknown.at(i)})
	})
}

// countResources returns how many of some rows are resources. These come before the scopes.
func (f *tablesFile) countResources(rows tableRows) (n int, err error) {
	last := tableRows{rows.group, max(rows.from, rows.to-parquet.PageValues), rows.to}
	err = f.eachText(last, resKind, func(_ int, _ uint32, kind []byte) {
		if !bytes.Equal(kind, tableKinds[scopeTable]) {
			n++
		}
	})
	if n == 0 && last.from > rows.from && err == nil {
		return f.countResources(tableRows{rows.group, rows.from, last.from})
	}
	return last.from - rows.from + n, err
}

// texts decodes a text column of some rows.
func (f *tablesFile) texts(rows tableRows, n int) (out textColumn, err error) {
	var texts parquet.Interner
	out = textColumn{&texts.Dict, make([]uint32, rows.to-rows.from)}
	var known []uint32 // code in texts by that in the file; without a dictionary, that of the last value
	err = f.eachText(rows, n, func(i int, code uint32, text []byte) {
		if int(code) >= len(known) {
			known = append(known, make([]uint32, int(code)+1-len(known))...)
		}
		if last := known[code]; last == 0 || (code == 0 && !bytes.Equal(text, texts.Entry(int(last-1)))) {
			known[code] = texts.Code(text)
		}
		out.codes[i] = known[code]
	})
	return out, err
}

// eachText visits the values of a text column, each with its position among some rows and with its code in the
// dictionary, or 0. A value is valid during its visit. Pages of other rows are not decoded.
func (f *tablesFile) eachText(rows tableRows, n int, visit func(i int, code uint32, text []byte)) error {
	s, err := f.cache.getScratch()
	if err != nil {
		return err
	}
	defer f.cache.putScratch(s)
	c, leaf := &f.Groups[rows.group].Chunks[n], &f.Leaves[n]
	if c.Start < f.at {
		return fmt.Errorf("%w: column %s starts before the services", parquet.ErrDamaged, leaf.Name)
	}
	pages, err := f.Pages(rows.group, n, f.raw, f.at)
	if err != nil {
		return err
	}
	dict := new(parquet.Dict)
	if c.HasDict() {
		if dict, err = s.dec.Dict(leaf.Kind, c, f.raw[c.Start-f.at:c.End-f.at]); err != nil {
			return err
		}
	}
	v, next := &s.vals, rows.from
	for _, p := range pages {
		if p.First+p.Rows <= rows.from || p.First >= rows.to {
			continue
		}
		v.Reset()
		if err := s.dec.Page(v, leaf, c, p, f.raw[p.At-f.at:][:p.Size], dict.Len()); err != nil {
			return err
		}
		for i := range cmp.Or(len(v.Codes), v.Plain.Len()) {
			row := p.First + i
			if len(v.Rows) > 0 {
				row = int(v.Rows[i])
			}
			switch {
			case row < rows.from || row >= rows.to:
				continue
			case !leaf.Optional && row != next:
				return fmt.Errorf("%w: value %d in row %d", parquet.ErrDamaged, next, row)
			case len(v.Codes) > 0:
				visit(row-rows.from, v.Codes[i], dict.Entry(int(v.Codes[i]-1)))
			default:
				visit(row-rows.from, 0, v.Plain.Entry(i))
			}
			next++
		}
	}
	if next != rows.to && !leaf.Optional {
		return fmt.Errorf("%w: %d values in %d rows", parquet.ErrDamaged, next, rows.to)
	}
	return nil
}
