package tempoblock

import (
	"context"
	"fmt"
	"runtime/debug"
	"strconv"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// scratch is the memory for reading one leaf.
type scratch struct {
	*parquet.Decoder
	page   parquet.NestedPage
	owners []uint32
}

// scratches holds scratch memory without decoders. Those have channels, which tests cannot share between synctest bubbles.
var scratches = sync.Pool{New: func() any { return new(scratch) }}

func (b *Block) newScratch() (m *scratch, err error) {
	m = scratches.Get().(*scratch)
	if m.Decoder, _ = b.decoders.Get().(*parquet.Decoder); m.Decoder == nil {
		m.Decoder, err = parquet.NewDecoder()
	}
	return m, err
}

func (b *Block) release(m *scratch) {
	b.decoders.Put(m.Decoder)
	m.Decoder, m.page.Strings = nil, parquet.Dict{} // the strings may refer to a cache
	scratches.Put(m)
}

func (s *segment) dictRange(l *leaf) rangecache.Range {
	return rangecache.Range{Name: s.b.name, Start: s.chunk(l).Start, End: s.chunk(l).Data}
}

func (s *segment) pagesRange(l *leaf) rangecache.Range {
	return rangecache.Range{Name: s.b.name, Start: s.chunk(l).Data, End: s.chunk(l).End}
}

func dictName(l *leaf) string { return "dictionary " + strconv.Itoa(l.index) }

func (l *leaf) wrapError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("column %s: %w", l.path, err)
}

// dictionary returns the dictionary of a leaf, or nil if it has none. It does not wait for room.
func (s *segment) dictionary(ctx context.Context, l *leaf) (*parquet.NestedPage, error) {
	d, release, err := s.holdDictionary(budget.NewContext(ctx, nil), l)
	release()
	return d, err
}

// holdDictionary returns the dictionary of a leaf, or nil if it has none. Call release in any case.
func (s *segment) holdDictionary(ctx context.Context, l *leaf) (_ *parquet.NestedPage, release func(), _ error) {
	release = func() {}
	if !s.chunk(l).HasDict() {
		return nil, release, nil
	}
	read := func(ctx context.Context) (*parquet.NestedPage, int, error) { return s.readDictionary(ctx, l) }
	d, err := decoded(s, dictName(l), func() (d *parquet.NestedPage, size int, err error) {
		d, size, release, err = inRoom(ctx, s, dictName(l), s.textBytes(l), read)
		return d, size, err
	})
	return d, release, l.wrapError(err)
}

func (s *segment) readDictionary(ctx context.Context, l *leaf) (*parquet.NestedPage, int, error) {
	if err := s.checkDictionary(l, debug.SetMemoryLimit(-1)); err != nil {
		return nil, 0, err
	}
	s.follow(ctx, l, s.dictRange(l))
	data, err := s.b.fetch(ctx, s.dictRange(l))
	if err != nil {
		return nil, 0, err
	}
	m, err := s.b.newScratch()
	if err != nil {
		return nil, 0, err
	}
	defer s.b.release(m)
	d, err := m.NestedDict(l.NestedLeaf, s.chunk(l), data)
	if err != nil {
		return nil, 0, err
	}
	return d, int(d.Size()), nil
}

// eachPage decodes a leaf. The page is valid until visit returns.
func (s *segment) eachPage(ctx context.Context, l *leaf, visit func(*parquet.NestedPage) error) error {
	return s.eachScratch(ctx, l, func(m *scratch) error { return visit(&m.page) })
}

func (s *segment) eachScratch(ctx context.Context, l *leaf, visit func(*scratch) error) error {
	dict, release, err := s.holdDictionary(ctx, l)
	defer release()
	if err != nil {
		return err
	}
	m, err := s.b.newScratch()
	if err != nil {
		return err
	}
	defer s.b.release(m)
	data, err := s.b.fetch(ctx, s.pagesRange(l))
	for len(data) > 0 && err == nil {
		if data, err = m.NestedPage(&m.page, l.NestedLeaf, s.chunk(l), dict, data); err == nil {
			err = visit(m)
		}
		if err == nil {
			err = ctx.Err()
		}
	}
	return l.wrapError(err)
}

// eachValue is eachPage with the owner of each value: its position among all elements of the lists at a depth, of
// which there must be n. A nil leaf has no values.
func (s *segment) eachValue(ctx context.Context, l *leaf, depth, n int, visit func(p *parquet.NestedPage, owners []uint32) error) error {
	if l == nil {
		return nil
	}
	seen := uint32(0)
	err := s.eachScratch(ctx, l, func(m *scratch) error {
		if seen = m.findOwners(l, depth, seen); int(seen) > n || m.page.Count > 0 && m.owners[0] >= seen {
			return damaged("more than %d elements", n)
		}
		return visit(&m.page, m.owners[:m.page.Count])
	})
	if err == nil && int(seen) != n {
		err = l.wrapError(damaged("%d elements instead of %d", seen, n))
	}
	return err
}

// findOwners sets m.owners for a page that comes after some elements, and returns the elements up to its end.
func (m *scratch) findOwners(l *leaf, depth int, seen uint32) uint32 {
	p := &m.page
	if cap(m.owners) <= p.Count {
		m.owners = make([]uint32, 2*p.Count+1)
	}
	owners, definition := m.owners[:p.Count+1], p.Definition[:len(p.Repetition)]
	deepest, exists, defined, n := uint8(depth), l.Lists[depth-1], l.Defined, uint32(0)
	for i, r := range p.Repetition {
		seen += oneIf(r <= deepest) & oneIf(definition[i] >= exists)
		owners[n] = seen - 1
		n += oneIf(definition[i] == defined)
	}
	return seen
}

// oneIf compiles to no branch.
func oneIf(b bool) uint32 {
	if b {
		return 1
	}
	return 0
}
