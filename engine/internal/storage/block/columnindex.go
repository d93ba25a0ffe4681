package block

import (
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// A query holds all blocks of its time range, and reads few of their columns. So a row group keeps the metadata of its
// chunks packed, and unpacks that of a column on first use. With more than maxKeptColumns, the attributes share
// sharedSlots, because one query over all of them would otherwise unpack everything for good.
const (
	maxKeptColumns = 128
	sharedSlots    = 8
	sizeSlot       = 400 // memory of a columnIndex with a few pages
)

// columnIndex holds the metadata of a column in a row group. Its pages are parsed on first use.
type columnIndex struct {
	leaf  int
	chunk parquet.ChunkInfo

	once  sync.Once
	pages []parquet.PageInfo
	err   error
}

// slots returns the number of columns that a row group keeps unpacked.
func (b *Block) slots() int {
	if len(b.leaves) > maxKeptColumns {
		return FixedColumns + sharedSlots
	}
	return len(b.leaves)
}

func (b *Block) newSegment(group int) *segment {
	return &segment{b: b, group: group, columns: make([]atomic.Pointer[columnIndex], b.slots())}
}

func (s *segment) unpacked(leaf int) *columnIndex {
	slot := leaf
	if leaf >= len(s.columns) {
		slot = FixedColumns + leaf%sharedSlots
	}
	c := s.columns[slot].Load()
	if c == nil || c.leaf != leaf {
		c = &columnIndex{leaf: leaf, chunk: s.b.groups[s.group].Chunk(leaf)}
		s.columns[slot].Store(c)
	}
	return c
}

func (s *segment) chunk(leaf int) *parquet.ChunkInfo { return &s.unpacked(leaf).chunk }

// index returns the pages of a column.
func (s *segment) index(leaf int) (*columnIndex, error) {
	c := s.unpacked(leaf)
	c.once.Do(func() {
		c.pages, c.err = s.b.groups[s.group].Pages(s.leaf(leaf), &c.chunk)
		if c.err != nil {
			c.err = s.b.wrapError(s.location(leaf), c.err)
		}
	})
	return c, c.err
}
