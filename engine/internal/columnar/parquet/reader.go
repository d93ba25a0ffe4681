package parquet

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/parquet-go/parquet-go/bloom"
	"github.com/parquet-go/parquet-go/bloom/xxhash"
	"github.com/parquet-go/parquet-go/format"
)

// Limits for values in a file's metadata. A file that exceeds them is damaged or
// was written by another program.
const (
	MaxFooter    = 256 << 20
	maxPageSize  = 1 << 30
	maxGroupRows = 1 << 24
	maxLeaves    = 1 << 16

	maxChunkValues = 16 * maxGroupRows
)

// ErrDamaged is wrapped by all errors about bytes that this package did not write.
var ErrDamaged = errors.New("damaged Parquet data")

func damaged(f string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(f, args...))
}

// File is the metadata of a file. It is immutable.
type File struct {
	Size   int64
	Rows   int64
	Leaves []Leaf
	Groups []GroupInfo
	Meta   map[string]string
}

// GroupInfo describes a row group.
type GroupInfo struct {
	Rows     int
	FirstRow int64 // index in the file of the group's first row
	Chunks   []ChunkInfo
}

// ChunkInfo describes a column chunk. Offsets are relative to the start of the
// file.
type ChunkInfo struct {
	Start, End       int64 // dictionary page (if any) and data pages
	Data             int64 // first data page; equal to Start without a dictionary
	Uncompressed     int64 // bytes of all pages
	Values           int64 // number of entries, including nulls
	Nulls, Distinct  int64
	Min, Max         []byte // PLAIN bounds, nil if unknown
	Bloom            int64
	BloomLen         int
	offsets, columns indexRange
	compressed       bool // with zstd
	codec            format.CompressionCodec
	allCoded         bool // every data page refers to the dictionary
	summed           bool // page headers and the bloom filter have checksums
	bloomSum         uint32
}

type indexRange struct {
	at int64
	n  int
}

// HasDict reports whether the chunk starts with a dictionary page.
func (c *ChunkInfo) HasDict() bool { return c.Data > c.Start }

// Ints returns the bounds of a chunk of integers.
func (c *ChunkInfo) Ints(k Kind) (low, high int64, ok bool) {
	n := 1
	if k != Bool {
		n = intSize(k)
	}
	if !k.IsInt() || len(c.Min) != n || len(c.Max) != n {
		return 0, 0, false
	}
	return intAt(k, c.Min), intAt(k, c.Max), true
}

// ParseTail reads the metadata of a file of the given size from its last bytes. If
// tail is too short for the footer, it returns the number of bytes needed. The file refers to tail.
func ParseTail(tail []byte, size int64) (f *File, need int, err error) {
	if f, need, err = parseTail(tail, size, leavesOf); f == nil || err != nil {
		return f, need, err
	}
	for i := range f.Groups {
		for j := range f.Groups[i].Chunks {
			if c := &f.Groups[i].Chunks[j]; !c.compressed && c.codec != format.Uncompressed {
				return nil, 0, damaged("footer is malformed")
			}
		}
	}
	return f, 0, f.readChecksums()
}

func parseTail(tail []byte, size int64, leavesOf func([]format.SchemaElement) ([]Leaf, error)) (f *File, need int, err error) {
	if len(tail) < 12 || size < 12 || string(tail[len(tail)-4:]) != magic {
		return nil, 0, damaged("no %s at the end", magic)
	}
	n := int64(binary.LittleEndian.Uint32(tail[len(tail)-8:])) + 8
	if n > MaxFooter || n > size-4 {
		return nil, 0, damaged("footer of %d bytes in a file of %d", n, size)
	}
	if n > int64(len(tail)) {
		return nil, int(n), nil
	}
	f = &File{Size: size, Meta: map[string]string{}}
	r := compact{b: tail[len(tail)-int(n) : len(tail)-8]}
	var nodes []format.SchemaElement
	var groups [][]ChunkInfo
	var rows []int64
	r.each(func(id int, typ byte) bool {
		switch {
		case id == 2 && typ == tList:
			nodes = r.schema()
		case id == 3 && typ == tI64:
			f.Rows = r.int()
		case id == 4 && typ == tList:
			groups, rows = r.groups()
		case id == 5 && typ == tList:
			for n, _ := r.list(); n > 0 && !r.bad; n-- {
				k, v := r.keyValue()
				f.Meta[k] = v
			}
		default:
			return false
		}
		return true
	})
	if r.bad {
		return nil, 0, damaged("footer is malformed")
	}
	if f.Leaves, err = leavesOf(nodes); err != nil {
		return nil, 0, err
	}
	return f, 0, f.addGroups(groups, rows)
}

func (r *compact) keyValue() (k, v string) {
	r.each(func(id int, typ byte) bool {
		if typ != tBinary || id > 2 {
			return false
		}
		if b := r.bytes(); id == 1 {
			k = string(b)
		} else {
			v = string(b)
		}
		return true
	})
	return k, v
}

// schema reads the list of schema elements, as far as this package uses them.
func (r *compact) schema() []format.SchemaElement {
	n, _ := r.list()
	out := make([]format.SchemaElement, 0, min(n, 1024))
	for ; n > 0 && !r.bad; n-- {
		var e format.SchemaElement
		r.each(func(id int, typ byte) bool {
			switch {
			case id == 1 && typ == tI32:
				e.Type.Set(format.Type(r.int()))
			case id == 2 && typ == tI32:
				e.TypeLength.Set(int32(r.int()))
			case id == 3 && typ == tI32:
				e.RepetitionType.Set(format.FieldRepetitionType(r.int()))
			case id == 4 && typ == tBinary:
				e.Name = string(r.bytes())
			case id == 5 && typ == tI32:
				e.NumChildren.Set(int32(r.int()))
			case id == 6 && typ == tI32:
				e.ConvertedType.Set(convertedUTF8 + 0)
				if v := r.int(); v != int64(convertedUTF8) {
					e.ConvertedType.Reset()
				}
			case id == 10 && typ == tStruct:
				e.LogicalType = r.logical()
			default:
				return false
			}
			return true
		})
		out = append(out, e)
	}
	return out
}

// logical detects timestamps among the logical types.
func (r *compact) logical() (t format.LogicalType) {
	r.each(func(id int, typ byte) bool {
		if id == 8 {
			t.Value = new(format.TimestampType)
		}
		return false
	})
	return t
}

// leavesOf converts schema elements to leaves.
func leavesOf(nodes []format.SchemaElement) ([]Leaf, error) {
	var out []Leaf
	if len(nodes) == 0 || len(nodes) > maxLeaves {
		return nil, damaged("schema of %d nodes", len(nodes))
	}
	for i := 1; i < len(nodes); i++ {
		n := &nodes[i]
		if !n.NumChildren.Valid {
			k, err := kindOf(n)
			if err != nil {
				return nil, err
			}
			out = append(out, Leaf{Name: n.Name, Kind: k, Optional: n.RepetitionType.V == format.Optional})
			continue
		}
		if i+2 >= len(nodes) || nodes[i+1].Name != "list" || nodes[i+2].Name != Element {
			return nil, damaged("column %s is a group but not a list", n.Name)
		}
		i += 2
		if e := &nodes[i]; !e.NumChildren.Valid {
			k, err := kindOf(e)
			if err != nil {
				return nil, err
			}
			out = append(out, Leaf{Name: n.Name, List: Element, Kind: k, Optional: true})
			continue
		}
		for members := int(nodes[i].NumChildren.V); members > 0; members-- {
			i++
			if i >= len(nodes) || nodes[i].NumChildren.Valid || nodes[i].Name == Element {
				return nil, damaged("column %s is cut off", n.Name)
			}
			k, err := kindOf(&nodes[i])
			if err != nil {
				return nil, err
			}
			out = append(out, Leaf{Name: n.Name, List: nodes[i].Name, Kind: k, Optional: true})
		}
	}
	return out, nil
}

func kindOf(n *format.SchemaElement) (Kind, error) {
	_, ts := n.LogicalType.Value.(*format.TimestampType)
	switch t, length := n.Type.V, n.TypeLength.V; {
	case !n.Type.Valid:
	case t == format.Boolean:
		return Bool, nil
	case t == format.Int32:
		return Int32, nil
	case t == format.Int64 && ts:
		return Timestamp, nil
	case t == format.Int64:
		return Int64, nil
	case t == format.Double:
		return Double, nil
	case t == format.FixedLenByteArray && length == 8:
		return Fixed8, nil
	case t == format.FixedLenByteArray && length == 16:
		return Fixed16, nil
	case t == format.ByteArray && n.ConvertedType.Valid:
		return String, nil
	case t == format.ByteArray:
		return Blob, nil
	}
	return 0, damaged("column %s has an unexpected type", n.Name)
}

func (r *compact) groups() (out [][]ChunkInfo, rows []int64) {
	for n, _ := r.list(); n > 0 && !r.bad; n-- {
		var chunks []ChunkInfo
		var count int64
		r.each(func(id int, typ byte) bool {
			switch {
			case id == 1 && typ == tList:
				k, _ := r.list()
				chunks = make([]ChunkInfo, 0, min(k, 4096))
				for ; k > 0 && !r.bad; k-- {
					chunks = append(chunks, r.chunk())
				}
			case id == 3 && typ == tI64:
				count = r.int()
			default:
				return false
			}
			return true
		})
		out, rows = append(out, chunks), append(rows, count)
	}
	return out, rows
}

func (r *compact) chunk() (c ChunkInfo) {
	r.each(func(id int, typ byte) bool {
		switch {
		case id == 3 && typ == tStruct:
			r.chunkMeta(&c)
		case id == 4 && typ == tI64:
			c.offsets.at = r.int()
		case id == 5 && typ == tI32:
			c.offsets.n = int(r.int())
		case id == 6 && typ == tI64:
			c.columns.at = r.int()
		case id == 7 && typ == tI32:
			c.columns.n = int(r.int())
		default:
			return false
		}
		return true
	})
	return c
}

// thriftField is the number of a field, and the type with which it is encoded.
type thriftField struct {
	id  int
	typ byte
}

func (r *compact) chunkMeta(c *ChunkInfo) {
	var size int64
	r.each(func(id int, typ byte) bool {
		switch (thriftField{id, typ}) {
		case thriftField{4, tI32}:
			c.codec = format.CompressionCodec(r.int())
			c.compressed = c.codec == format.Zstd
		case thriftField{5, tI64}:
			c.Values = r.int()
		case thriftField{6, tI64}:
			c.Uncompressed = r.int()
		case thriftField{7, tI64}:
			size = r.int()
		case thriftField{9, tI64}:
			c.Data = r.int()
		case thriftField{11, tI64}:
			c.Start = r.int()
		case thriftField{12, tStruct}:
			r.statistics(c)
		case thriftField{13, tList}:
			c.allCoded = r.allCoded()
		case thriftField{14, tI64}:
			c.Bloom = r.int()
		case thriftField{15, tI32}:
			c.BloomLen = int(r.int())
		default:
			return false
		}
		return true
	})
	if c.Start <= 0 { // no dictionary
		c.Start = c.Data
	}
	c.End = c.Start + size
}

func (r *compact) statistics(c *ChunkInfo) {
	r.each(func(id int, typ byte) bool {
		switch {
		case id == 3 && typ == tI64:
			c.Nulls = r.int()
		case id == 4 && typ == tI64:
			c.Distinct = r.int()
		case id == 5 && typ == tBinary:
			c.Max = r.bytes()
		case id == 6 && typ == tBinary:
			c.Min = r.bytes()
		default:
			return false
		}
		return true
	})
}

// addGroups checks the row groups of the footer and adds them.
func (f *File) addGroups(groups [][]ChunkInfo, rows []int64) error {
	var first int64
	for i, chunks := range groups {
		if rows[i] < 0 || rows[i] > maxGroupRows || len(chunks) != len(f.Leaves) {
			return damaged("row group %d has %d rows in %d of %d columns", i, rows[i], len(chunks), len(f.Leaves))
		}
		for j := range chunks {
			if err := f.checkChunk(&chunks[j], rows[i]); err != nil {
				return fmt.Errorf("row group %d, column %s: %w", i, f.Leaves[j].Name, err)
			}
		}
		f.Groups = append(f.Groups, GroupInfo{Rows: int(rows[i]), FirstRow: first, Chunks: chunks})
		first += rows[i]
	}
	if first != f.Rows {
		return damaged("row groups have %d rows, the file %d", first, f.Rows)
	}
	return nil
}

func (f *File) checkChunk(c *ChunkInfo, rows int64) error {
	inside := func(at int64, n int) bool { return at >= 0 && n >= 0 && at <= f.Size-int64(n) }
	switch {
	case c.Start < 4 || c.End > f.Size || c.Data > c.End || c.Start > c.Data:
		return damaged("pages at [%d, %d)", c.Start, c.End)
	case !inside(c.offsets.at, c.offsets.n) || !inside(c.columns.at, c.columns.n) || !inside(c.Bloom, c.BloomLen):
		return damaged("an index lies outside of the file")
	case c.Values < rows || c.Values > maxChunkValues || c.Nulls < 0 || c.Nulls > c.Values:
		return damaged("%d values, %d nulls", c.Values, c.Nulls)
	}
	return nil
}

// PageInfo describes a data page of a chunk.
type PageInfo struct {
	At        int64
	Size      int
	First     int // first row within the group
	Rows      int
	HasBounds bool
	Low, High int64  // bounds of integers
	Min, Max  []byte // bounds of Fixed16
}

// Pages returns the pages of a chunk. index holds the bytes of the file from offset
// at on.
func (f *File) Pages(group, leaf int, index []byte, at int64) ([]PageInfo, error) {
	g := &f.Groups[group]
	return g.Chunks[leaf].pages(&f.Leaves[leaf], g.Rows, index, at)
}

func (c *ChunkInfo) pages(l *Leaf, rows int, index []byte, at int64) ([]PageInfo, error) {
	b, ok := indexBytes(index, at, c.offsets)
	if !ok {
		return nil, damaged("column %s has no offset index", l.Name)
	}
	r := compact{b: b}
	var out []PageInfo
	r.each(func(id int, typ byte) bool {
		if id != 1 || typ != tList {
			return false
		}
		n, _ := r.list()
		for ; n > 0 && !r.bad; n-- {
			out = append(out, r.location())
		}
		return true
	})
	end := c.Data
	for i := range out {
		p := &out[i]
		next := rows
		if i+1 < len(out) {
			next = out[i+1].First
		}
		p.Rows = next - p.First
		if p.At != end || p.Size <= 0 || p.Rows < 0 || p.First > rows || i == 0 && p.First != 0 {
			r.bad = true
			break
		}
		end += int64(p.Size)
	}
	if r.bad || len(out) == 0 || end != c.End {
		return nil, damaged("offset index of column %s", l.Name)
	}
	if b, ok := indexBytes(index, at, c.columns); ok {
		pageBounds(out, b, l.Kind)
	}
	return out, nil
}

func indexBytes(index []byte, at int64, r indexRange) ([]byte, bool) {
	from := r.at - at
	if r.n <= 0 || from < 0 || from+int64(r.n) > int64(len(index)) {
		return nil, false
	}
	return index[from : from+int64(r.n)], true
}

func (r *compact) location() (p PageInfo) {
	r.each(func(id int, _ byte) bool {
		switch id {
		case 1:
			p.At = r.int()
		case 2:
			p.Size = int(r.int())
		case 3:
			p.First = int(r.int())
		default:
			return false
		}
		return true
	})
	return p
}

// pageBounds sets the bounds of integer and id pages. It ignores a malformed index.
func pageBounds(pages []PageInfo, b []byte, k Kind) {
	if !k.IsInt() && k != Fixed16 || k == Bool {
		return
	}
	size := 16
	if k.IsInt() {
		size = intSize(k)
	}
	r := compact{b: b}
	var lists [2][][]byte
	r.each(func(id int, typ byte) bool {
		if id != 2 && id != 3 || typ != tList {
			return false
		}
		n, _ := r.list()
		for ; n > 0 && !r.bad; n-- {
			v := r.bytes()
			if len(v) != size {
				r.fail()
				break
			}
			lists[id-2] = append(lists[id-2], v)
		}
		return true
	})
	if r.bad || len(lists[0]) != len(pages) || len(lists[1]) != len(pages) {
		return
	}
	for i := range pages {
		p := &pages[i]
		p.HasBounds = true
		if k == Fixed16 {
			p.Min, p.Max = lists[0][i], lists[1][i]
		} else {
			p.Low, p.High = intAt(k, lists[0][i]), intAt(k, lists[1][i])
		}
	}
}

// Bloom is the bloom filter of a chunk: the bytes that ChunkInfo.Bloom refers to.
type Bloom []byte

// Excludes reports that no value of the chunk equals v. A malformed filter excludes nothing.
func (b Bloom) Excludes(v []byte) bool {
	r := compact{b: b}
	field, size := r.byte(), r.int() // the header starts with the size, and is shorter than a block
	blocks := len(b) / bloom.BlockSize
	if field != 1<<4|tI32 || size == 0 || size != int64(blocks*bloom.BlockSize) {
		return false
	}
	hash := xxhash.Sum64(v)
	var block bloom.Block // b may not be aligned
	copy(block.Bytes(), b[len(b)%bloom.BlockSize+int(hash>>32*uint64(blocks)>>32)*bloom.BlockSize:])
	return !block.Check(uint32(hash))
}
