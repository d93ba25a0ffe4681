package block

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// maxResources is the maximum size of resources.parquet.
const maxResources = 256 << 20

// OpenOptions configures how a block is read. The zero value is right for a local
// folder.
type OpenOptions struct {
	// Meta is the block's meta.json if the caller knows it already.
	Meta *Meta
	// Cache is shared between blocks. If it is nil, the block gets a small cache of its
	// own.
	Cache *Cache
	// FewReads is for storage where requests are slow and bytes are cheap, such as S3:
	// nearby pages are read as well if that saves requests, and the block keeps up to
	// 4 MiB of them.
	FewReads bool
}

// Block is an open block. It implements columnar.Source with its row groups as
// segments. It is safe for concurrent use and needs no Close.
type Block struct {
	meta     *Meta // lacks the fields if hasSlimMeta
	fetcher  rangecache.Fetcher
	prefix   string
	dataName string
	cache    *Cache
	leaves   []parquet.Leaf
	groups   []parquet.PackedGroup
	tail     []byte // up to its last bloom filter
	tailAt   int64
	attrs    map[Attr]int
	overflow *OverflowIndex
	segments []columnar.Segment
	failed   atomic.Bool // see Damaged

	hasSlimMeta bool
	keyBytes    int // of the fields

	tables struct {
		lock   chan struct{} // held while they are read
		loaded atomic.Pointer[loadedTables]
	}
}

// Path returns the folder of a block in a bucket, with a trailing slash.
func Path(tenantID, id string) string { return tenantID + "/" + id + "/" }

// ReadMeta reads the meta.json of a block.
func ReadMeta(ctx context.Context, b bucket.Bucket, tenantID, id string) (*Meta, error) {
	raw, err := bucket.ReadAll(ctx, b, Path(tenantID, id)+MetaName, MaxStoredMeta)
	var m *Meta
	switch {
	case err == nil:
		m, err = ParseMeta(raw)
	case !errors.Is(err, bucket.ErrTooLarge): // that is damage; a retry would hold up all blocks of the tenant for good
		return nil, fmt.Errorf("open block %s: %w", id, err)
	}
	var foreign *ForeignError
	if errors.As(err, &foreign) {
		foreign.Tenant, foreign.Block = tenantID, id
		return nil, foreign
	}
	if err == nil && (m.Tenant != tenantID || m.ID != id) {
		err = fmt.Errorf("it describes block %s of tenant %s", m.ID, m.Tenant)
	}
	if err != nil {
		rangecache.For(b, false).Forget(Path(tenantID, id))
		return nil, &CorruptError{Tenant: tenantID, Block: id, Part: MetaName, Err: err}
	}
	return m, nil
}

// Open reads the metadata of a block: meta.json unless it is given, and the tail of
// data.parquet, with one request each. It returns a [*CorruptError] if the bytes
// are damaged, and an error that wraps bucket.ErrNotFound if there is no such
// block.
func Open(ctx context.Context, b bucket.Bucket, tenantID, id string, o OpenOptions) (*Block, error) {
	if err := tenant.Valid(tenantID); err != nil {
		return nil, fmt.Errorf("open block %s: %w", id, err)
	}
	m := o.Meta
	if m == nil {
		var err error
		if m, err = ReadMeta(ctx, b, tenantID, id); err != nil {
			return nil, err
		}
	}
	if m.Format != "" {
		return nil, &ForeignError{Tenant: tenantID, Block: id, Format: m.Format}
	}
	if o.Cache == nil {
		o.Cache = NewCache(16 << 20)
	}
	bl := &Block{
		meta: m, fetcher: rangecache.For(b, o.FewReads), prefix: Path(tenantID, id), cache: o.Cache,
		overflow: m.overflowIndex(), tailAt: m.DataIndex,
	}
	if len(m.Fields) > manyFields && len(m.Fields) == len(bl.overflow.Fields) {
		bl.meta, bl.hasSlimMeta = new(*m), true
		bl.meta.Fields = nil
	}
	for i := range m.Fields {
		bl.keyBytes += len(m.Fields[i].Key)
	}
	bl.dataName, bl.tables.lock = bl.prefix+DataName, make(chan struct{}, 1)
	if m.DataBytes-m.DataIndex > parquet.MaxFooter {
		return nil, bl.wrapError(DataName, fmt.Errorf("%w: metadata of %d bytes", parquet.ErrDamaged, m.DataBytes-m.DataIndex))
	}
	tail := rangecache.Range{Name: bl.dataName, Start: m.DataIndex, End: m.DataBytes, Role: rangecache.Footer}
	var err error
	if bl.tail, err = bl.fetch(ctx, tail, new([]byte)); err != nil {
		return nil, bl.wrapError(DataName, err)
	}
	if err := verify(bl.tail, m.DataIndexCRC); err != nil {
		return nil, bl.wrapError(DataName, err)
	}
	f, need, err := parquet.ParseTail(bl.tail, m.DataBytes)
	if err == nil && need > 0 {
		err = fmt.Errorf("%w: footer of %d bytes starts before the metadata", parquet.ErrDamaged, need)
	}
	if err != nil {
		return nil, bl.wrapError(DataName, err)
	}
	bl.leaves, bl.groups = f.Leaves, f.Pack(bl.tail, bl.tailAt)
	bl.tail = append([]byte{}, bl.tail[:max(endOfBlooms(f)-bl.tailAt, 0)]...)
	return bl, bl.wrapError(DataName, bl.indexColumns(f))
}

// indexColumns checks the schema and creates the segments.
func (b *Block) indexColumns(f *parquet.File) error {
	fixed := fixedLeaves()
	if len(f.Groups) != len(b.meta.Groups) || len(f.Leaves) < len(fixed) && len(f.Groups) > 0 {
		return fmt.Errorf("%w: %d row groups and %d columns, %s says %d groups", parquet.ErrDamaged, len(f.Groups), len(f.Leaves), MetaName, len(b.meta.Groups))
	}
	for i := range fixed {
		if l := &f.Leaves[i]; l.Name != fixed[i].Name || l.Kind != fixed[i].Kind || l.List != fixed[i].List {
			return fmt.Errorf("%w: column %d is %s, not %s", parquet.ErrDamaged, i, l.Name, fixed[i].Name)
		}
	}
	b.attrs = make(map[Attr]int, len(f.Leaves)-len(fixed))
	for i := len(fixed); i < len(f.Leaves); i++ {
		if a, ok := attrOf(&f.Leaves[i]); ok {
			b.attrs[a] = i
		}
	}
	children, err := onlyChildren(f)
	if err != nil {
		return err
	}
	info := columnar.Info{Unique: true}
	b.overflow.Describe(&info)
	for g := range f.Groups {
		m := &b.meta.Groups[g]
		if f.Groups[g].Rows != m.Rows {
			return fmt.Errorf("%w: row group %d has %d rows, %s says %d", parquet.ErrDamaged, g, f.Groups[g].Rows, MetaName, m.Rows)
		}
		s := b.newSegment(g)
		info.Rows, info.Traces, info.Bytes = m.Rows, m.Traces, m.Bytes
		info.Start, info.End, info.MinID, info.MaxID = m.Start, m.End, trace.ID(m.Min), trace.ID(m.Max)
		s.info, s.onlyChildren = info, children[g]
		b.segments = append(b.segments, s)
	}
	return nil
}

// Beyond manyFields, a block keeps its fields only in the form that queries use, which takes half of the memory.
// A query holds all blocks of its range, and 20,000 fields are most of each.
const manyFields = 1000

// Meta returns the block's metadata, which is read-only.
func (b *Block) Meta() *Meta {
	if !b.hasSlimMeta {
		return b.meta
	}
	m := *b.meta
	m.Fields = make([]Field, len(b.overflow.Fields))
	for i, f := range b.overflow.Fields {
		split := f.Scope == columnar.ScopeSpan && b.overflow.Split[Attr{f.Key, f.Type}]
		m.Fields[i] = Field{Scope: f.Scope.String(), Key: f.Key, Type: typeName(f.Type), Overflow: split}
	}
	return &m
}

// Size estimates the memory of the open block in bytes: parsed metadata, resources and meta. Of many resources it
// keeps only the services, which take less than half of their stored size.
func (b *Block) Size() int64 {
	const keptResources = 2 << 20
	m := b.meta
	resources := min(8*m.ResourcesBytes, keptResources+m.ResourcesBytes/2)
	return resources + b.MetadataSize() + int64(sizeSlot*b.slots()*len(b.groups))
}

// MetadataSize is the part of Size that a block takes before any of it is read.
func (b *Block) MetadataSize() int64 {
	m := b.meta
	size := 4096 + len(b.tail) + 160*len(b.leaves) + 56*(len(m.Fields)+len(b.overflow.Fields)) + 48*len(m.Replaces)
	size += b.keyBytes + 48*(len(m.DisjointFrom)+len(m.SharesWith))
	for g := range b.groups {
		size += 400 + b.groups[g].Size() + 8*b.slots()
	}
	return int64(size)
}

// Name implements columnar.Source. It returns the block's id.
func (b *Block) Name() string { return b.meta.ID }

// Segments implements columnar.Source.
func (b *Block) Segments() []columnar.Segment { return b.segments }

// CorruptError reports that the bytes of a block are not what was written.
type CorruptError struct {
	Tenant, Block string
	Part          string // object, row group and column
	Err           error
}

// Error implements error.
func (e *CorruptError) Error() string {
	return fmt.Sprintf("block %s of tenant %s is damaged: %s: %v", e.Block, e.Tenant, e.Part, e.Err)
}

// Unwrap returns the cause.
func (e *CorruptError) Unwrap() error { return e.Err }

// wrapError names the block and part in an error. Format errors become a
// CorruptError.
func (b *Block) wrapError(part string, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, parquet.ErrDamaged) {
		b.fetcher.Forget(b.prefix)
		return &CorruptError{Tenant: b.meta.Tenant, Block: b.meta.ID, Part: part, Err: err}
	}
	return fmt.Errorf("block %s: %s: %w", b.meta.ID, part, err)
}
