package tempoblock

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Block is an open block of Tempo. It implements columnar.Source with its row groups as segments. It is safe for
// concurrent use and needs no Close.
type Block struct {
	meta    *block.Meta
	fetcher rangecache.Fetcher
	name    string // of data.parquet
	cache   *block.Cache
	file    *parquet.NestedFile
	footer  int  // its bytes
	streams bool // it is read once from a folder, so whole traces are read page by page
	schema

	segments []columnar.Segment // each is a *segment
	failed   atomic.Bool
	decoders sync.Pool // of *parquet.Decoder
}

// OpenBlock reads the metadata of a block that Tempo wrote. Blocks may share a cache. The segments have no
// [columnar.Info.Fields] until [Block.ListFields] is called.
func OpenBlock(ctx context.Context, b bucket.Bucket, m *block.Meta, cache *block.Cache) (*Block, error) {
	bl := &Block{meta: m, name: block.Path(m.Tenant, m.ID) + block.DataName, cache: cache}
	bl.fetcher = rangecache.For(b, false)
	defer bl.fetcher.Prefetch(ctx, bl.likelyFooter())()
	dedicated, err := readDedicated(ctx, b, m.Tenant, m.ID)
	if err == nil {
		err = bl.open(ctx, dedicated)
	}
	if err != nil {
		return nil, bl.wrapError(block.DataName, err)
	}
	return bl, nil
}

// open reads the footer and creates the segments.
func (b *Block) open(ctx context.Context, dedicated []DedicatedColumn) (err error) {
	if err := b.readFooter(ctx, b.likelyFooter()); err != nil {
		return err
	}
	b.schema, err = newSchema(b.file, dedicated)
	if err != nil {
		return err
	}
	for g := range b.file.Groups {
		if s := newSegment(b, g); s.rows > 0 {
			b.segments = append(b.segments, s)
		}
	}
	return nil
}

// likelyFooter returns the end of the file. The footer takes about a thousandth of it.
func (b *Block) likelyFooter() rangecache.Range {
	return b.tailRange(min(b.meta.DataBytes, 64<<10+b.meta.DataBytes/1000, 4<<20))
}

func (b *Block) tailRange(n int64) rangecache.Range {
	return rangecache.Range{Name: b.name, Start: b.meta.DataBytes - n, End: b.meta.DataBytes, Role: rangecache.Footer}
}

func (b *Block) readFooter(ctx context.Context, r rangecache.Range) error {
	for {
		tail, err := b.fetch(ctx, r)
		if err != nil {
			return err
		}
		f, need, err := parquet.ParseNested(tail, b.meta.DataBytes)
		if need == 0 {
			b.file, b.footer = f, len(tail)
			return err
		}
		r = b.tailRange(int64(need))
	}
}

// fetch returns the read-only bytes of a range.
func (b *Block) fetch(ctx context.Context, r rangecache.Range) ([]byte, error) {
	if r.Start >= r.End {
		return nil, ctx.Err()
	}
	var buf []byte
	data, err := b.fetcher.Fetch(ctx, r, &buf)
	columnar.MeterFrom(ctx).Add(int64(len(data)))
	if end := r.Start + int64(len(data)); err == nil && end < r.End {
		err = damaged("unexpected end at byte %d", end)
	}
	return data, err
}

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", parquet.ErrDamaged, fmt.Sprintf(format, args...))
}

// wrapError names the block and a part of it in an error. Format errors become a block.CorruptError.
func (b *Block) wrapError(part string, err error) error {
	if !errors.Is(err, parquet.ErrDamaged) {
		return fmt.Errorf("block %s: %s: %w", b.meta.ID, part, err)
	}
	b.fetcher.Forget(block.Path(b.meta.Tenant, b.meta.ID))
	return &block.CorruptError{Tenant: b.meta.Tenant, Block: b.meta.ID, Part: part, Err: err}
}

// Name implements columnar.Source. It returns the block's id.
func (b *Block) Name() string { return b.meta.ID }

// Segments implements columnar.Source.
func (b *Block) Segments() []columnar.Segment { return b.segments }

// Damaged reports whether a read of the block has failed. The block should then be opened again, because its objects
// may have been repaired.
func (b *Block) Damaged() bool { return b.failed.Load() }

// Size estimates the memory of the open block in bytes.
func (b *Block) Size() int64 {
	return int64(b.footer + (1024+192*len(b.file.Groups))*len(b.leaves) + 8192*len(b.file.Groups))
}

// The depths of the nested lists. Attributes are one deeper than their owner.
const (
	depthResource = 1 + iota
	depthScope
	depthSpan
	depthEvent // and link
	maxDepth   = 7
)

// The nodes of the schema that have attributes.
const (
	nodeResource = "rs.Resource."
	nodeScope    = "rs.ss.Scope."
	nodeSpan     = "rs.ss.Spans."
	nodeEvent    = nodeSpan + "Events."
	nodeLink     = nodeSpan + "Links."
)

// schema describes the columns of a block.
type schema struct {
	leaves []leaf
	byPath map[string]*leaf
	// The leaves that every block has. shape is a small one with a value for every span.
	traceID, start, shape, spanKey *leaf
}

// leaf is a stored column.
type leaf struct {
	*parquet.NestedLeaf
	column
	index int
	path  string
	named bool   // it holds the values of one attribute
	key   string // of that attribute
}

func newSchema(f *parquet.NestedFile, dedicated []DedicatedColumn) (schema, error) {
	paths := make([]string, len(f.Columns))
	for i := range paths {
		paths[i] = pathOf(f.Columns[i].Path)
	}
	setters, err := settersFor(paths, dedicated)
	if err != nil {
		return schema{}, err
	}
	s, named := schema{leaves: make([]leaf, len(paths)), byPath: map[string]*leaf{}}, namedColumns(dedicated)
	for i, path := range paths {
		l := &s.leaves[i]
		d, ok := named[path]
		*l = leaf{NestedLeaf: &f.Columns[i], column: column{set: setters[path]}, index: i, path: path, named: ok, key: d.Name}
		if l.set != nil && (len(l.Lists) > maxDepth || len(l.Lists) < depthOf(path)) {
			return s, damaged("column %s lies in %d lists", path, len(l.Lists))
		}
		s.byPath[path] = l
	}
	s.traceID, s.start, s.spanKey = s.byPath["TraceID"], s.byPath[nodeSpan+"StartTimeUnixNano"], s.byPath[nodeSpan+"Attrs.Key"]
	if s.shape = s.byPath[nodeSpan+"Kind"]; s.shape == nil {
		s.shape = s.start
	}
	return s, nil
}

// depthOf returns the least number of lists around a column.
func depthOf(path string) (n int) {
	for _, list := range []string{".rs.", ".ss.", ".Spans.", ".Events.", ".Links.", ".Attrs."} {
		n += strings.Count("."+path, list)
	}
	return n
}

// timeBounds returns the bounds of a chunk of unsigned numbers, which are limited to int64.
func timeBounds(c *parquet.ChunkInfo) (low, high int64) {
	if len(c.Min) != 8 || len(c.Max) != 8 {
		return 0, math.MaxInt64
	}
	low, high = int64(binary.LittleEndian.Uint64(c.Min)), int64(binary.LittleEndian.Uint64(c.Max))
	if low < 0 || high < 0 {
		return 0, math.MaxInt64
	}
	return low, high
}
