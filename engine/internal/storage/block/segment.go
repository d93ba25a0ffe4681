package block

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// segment is one row group. It implements columnar.Segment.
type segment struct {
	b       *Block
	group   int
	info    columnar.Info
	columns []atomic.Pointer[columnIndex] // see unpacked
	runs    struct {                      // see around
		once sync.Once
		list []chunkRun
	}
	onlyChildren leafSet
}

// Info implements columnar.Segment.
func (s *segment) Info() *columnar.Info { return &s.info }

func (s *segment) leaf(leaf int) *parquet.Leaf { return &s.b.leaves[leaf] }

// location names a column for error messages.
func (s *segment) location(leaf int) string {
	return fmt.Sprintf("%s, row group %d, column %s", DataName, s.group, s.leaf(leaf).Name)
}

// Remember keeps a value that was derived from the row group, such as the result of a
// query, as long as the cache has space.
func (s *segment) Remember(key string, value any, size int64) {
	s.b.cache.RememberResult(s.b.meta.ID, s.group, key, value, size)
}

// Recall returns the value that Remember kept for the key, or nil.
func (s *segment) Recall(key string) any {
	return s.b.cache.RecallResult(s.b.meta.ID, s.group, key)
}

// Table implements columnar.Segment.
func (s *segment) Table(ctx context.Context, scope columnar.Scope) (*columnar.Table, error) {
	which := resourceTable
	if scope == columnar.ScopeInstrumentation {
		which = scopeTable
	} else if scope == columnar.ScopeService && s.b.meta.hasManyResources() {
		which = serviceTable
	}
	if s.b.needsTable(which) {
		s.followPlans(ctx, tablesLeaf, s.b.tablesRange(which))
	}
	t, err := s.b.table(ctx, which)
	if err != nil {
		return nil, s.b.loseBlock(ctx, err)
	}
	return t, nil
}

// stored describes where an intrinsic is stored and how.
type stored struct {
	leaf int
	t    columnar.Type
	form form
}

// intrinsic returns the column of an intrinsic. Its type is Nil if there is none.
func intrinsic(scope columnar.Scope, key string) stored {
	if scope == columnar.ScopeTrace {
		switch key {
		case columnar.KeyTraceRootName:
			return stored{ColRootName, columnar.String, traceForm}
		case columnar.KeyTraceRootService:
			return stored{ColRootService, columnar.String, traceForm}
		case columnar.KeyTraceStart:
			return stored{ColTraceStart, columnar.Int, traceForm}
		case columnar.KeyTraceEnd:
			return stored{ColTraceDuration, columnar.Int, traceForm}
		}
	}
	if scope != columnar.ScopeIntrinsic {
		return stored{}
	}
	switch key {
	case columnar.KeySpanID:
		return stored{ColSpanID, columnar.Int, asIs}
	case columnar.KeyParentID:
		return stored{ColParentID, columnar.Int, parentForm}
	case columnar.KeyStart:
		return stored{ColStartOffset, columnar.Int, startForm}
	case columnar.KeyDuration:
		return stored{ColDuration, columnar.Int, durationForm}
	case columnar.KeyName:
		return stored{ColName, columnar.String, asIs}
	case columnar.KeyKind:
		return stored{ColKind, columnar.Int, asIs}
	case columnar.KeyStatus:
		return stored{ColStatus, columnar.Int, asIs}
	case columnar.KeyStatusMessage:
		return stored{ColStatusMessage, columnar.String, asIs}
	case columnar.KeyTraceState:
		return stored{ColTraceState, columnar.String, asIs}
	case columnar.KeyResource:
		return stored{ColResource, columnar.Int, directForm}
	case columnar.KeyScope:
		return stored{ColScope, columnar.Int, directForm}
	case columnar.KeyEvents:
		return stored{ColEvents, columnar.Bytes, asIs}
	case columnar.KeyLinks:
		return stored{ColLinks, columnar.Bytes, asIs}
	case columnar.KeyExtra:
		return stored{ColExtra, columnar.Bytes, asIs}
	case columnar.KeyNestedLeft:
		return stored{ColNestedLeft, columnar.Int, directForm}
	case columnar.KeyNestedRight:
		return stored{ColNestedRight, columnar.Int, directForm}
	case columnar.KeyNestedParent:
		return stored{ColNestedParent, columnar.Int, directForm}
	}
	return stored{}
}

// columnTypes lists the attribute types that can have a column.
var columnTypes = [...]columnar.Type{columnar.String, columnar.Int, columnar.Float, columnar.Bool,
	columnar.String | columnar.Array, columnar.Int | columnar.Array, columnar.Float | columnar.Array, columnar.Bool | columnar.Array}

// Columns implements columnar.Segment.
func (s *segment) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	if i := intrinsic(scope, key); i.t != columnar.Nil {
		if c := s.chunk(i.leaf); i.form == asIs && c.Nulls == c.Values {
			return dst
		}
		return append(dst, &columnReader{s: s, n: i.leaf, t: i.t, form: i.form})
	}
	if scope == columnar.ScopeIntrinsic && key == columnar.KeyContent {
		if n, ok := s.contentLeaf(); ok {
			return append(dst, &columnReader{s: s, n: n, t: columnar.Int})
		}
	}
	if scope == columnar.ScopeIntrinsic && key == columnar.KeyService && s.b.meta.hasManyResources() {
		return append(dst, &serviceReader{columnReader{s: s, n: ColResource, t: columnar.Int, form: directForm}})
	}
	if scope != columnar.ScopeSpan {
		return dst
	}
	for _, t := range columnTypes {
		if leaf, ok := s.b.attrs[Attr{key, t}]; ok {
			if c := s.chunk(leaf); c.Nulls < c.Values {
				dst = append(dst, &columnReader{s: s, n: leaf, t: t})
			}
		}
	}
	if c := s.chunk(ColOverflowKey); c.Nulls == c.Values {
		return dst
	}
	hasColumn := func(t columnar.Type) bool { _, ok := s.b.attrs[Attr{key, t}]; return ok }
	for t := range s.b.overflow.Types(key, hasColumn) {
		dst = append(dst, &overflowReader{s: s, key: key, t: t})
	}
	return dst
}

// Traces implements columnar.Segment.
func (s *segment) Traces(ctx context.Context) (*columnar.Traces, error) {
	if t, ok := cachedTraces.of(s, 0).get(); ok {
		return t, nil
	}
	var t *columnar.Traces
	err := s.readPages(columnar.WithDamage(ctx, nil), ColTraceID, nil, nil, func(r *rawColumn) (err error) {
		t, err = s.parseTraces(&columnar.Vector{Dict: r.dict, Codes: r.v.Codes})
		return s.b.wrapError(s.location(ColTraceID), err)
	})
	if err != nil { // without trace ids, no row can be used
		return nil, cmp.Or(s.loseRows(ctx, 0, s.info.Rows, err), err)
	}
	cachedTraces.of(s, 0).put(t, int64(20*len(t.IDs)))
	return t, nil
}

// parseTraces converts the column of trace ids to a range of rows for each trace.
func (s *segment) parseTraces(v *columnar.Vector) (*columnar.Traces, error) {
	if v.Dict == nil || len(v.Codes) != s.info.Rows {
		return nil, fmt.Errorf("%w: trace ids without dictionary", parquet.ErrDamaged)
	}
	t := &columnar.Traces{IDs: make([]trace.ID, 0, v.Dict.Len()), Offsets: make([]uint32, 0, v.Dict.Len()+1)}
	last := uint32(0)
	for row, c := range v.Codes {
		if c == last {
			continue
		}
		id := v.Dict.Bytes(int(c - 1))
		if n := len(t.IDs); len(id) != 16 || n > 0 && bytes.Compare(t.IDs[n-1][:], id) >= 0 {
			return nil, fmt.Errorf("%w: trace ids are not sorted", parquet.ErrDamaged)
		}
		last = c
		t.IDs, t.Offsets = append(t.IDs, trace.ID(id)), append(t.Offsets, uint32(row))
	}
	t.Offsets = append(t.Offsets, uint32(len(v.Codes)))
	return t, nil
}

// Find implements columnar.Segment. Thanks to the id range of the row group and the
// bloom filter, looking for an absent trace usually reads nothing.
func (s *segment) Find(ctx context.Context, id trace.ID, dst []uint32) ([]uint32, error) {
	if bytes.Compare(id[:], s.info.MinID[:]) < 0 || bytes.Compare(id[:], s.info.MaxID[:]) > 0 {
		return dst, nil
	}
	if s.excludes(ctx, ColTraceID, id[:]) {
		return dst, nil
	}
	t, err := s.Traces(ctx)
	if err != nil {
		return dst, err
	}
	i, ok := slices.BinarySearchFunc(t.IDs, id, func(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) })
	if !ok {
		return dst, nil
	}
	for r := t.Offsets[i]; r < t.Offsets[i+1]; r++ {
		dst = append(dst, r)
	}
	return dst, nil
}

// Find returns a trace as TracesData bytes, or nil if the block does not contain
// it.
func (b *Block) Find(ctx context.Context, id trace.ID) ([]byte, error) {
	var out trace.Builder
	for _, s := range b.segments {
		if err := AppendTrace(ctx, s, id, &out); err != nil {
			return nil, err
		}
	}
	if out.Spans() == 0 {
		return nil, nil
	}
	return out.Append(nil), nil
}

// AppendTrace adds the spans of one trace in a segment to a builder.
func AppendTrace(ctx context.Context, s columnar.Segment, id trace.ID, out *trace.Builder) error {
	rows, err := s.Find(ctx, id, nil)
	if err != nil || len(rows) == 0 {
		return err
	}
	return AppendSpans(ctx, s, rows, out)
}

// AppendSpans adds the spans of some rows of a segment, in ascending order, to a builder.
func AppendSpans(ctx context.Context, s columnar.Segment, rows []uint32, out *trace.Builder) error {
	resources, err := s.Table(ctx, columnar.ScopeResource)
	if err != nil {
		return err
	}
	scopes, err := s.Table(ctx, columnar.ScopeInstrumentation)
	if err != nil {
		return err
	}
	lastRes, lastScope := -1, -1
	return s.Spans(ctx, rows, func(r columnar.RawSpan) error {
		if int(r.Resource) != lastRes {
			lastRes, lastScope = int(r.Resource), -1
			g := resources.Entry(lastRes)
			out.SetResource(&g)
		}
		if int(r.Scope) != lastScope {
			lastScope = int(r.Scope)
			g := scopes.Entry(lastScope)
			out.SetScope(&g)
		}
		_, err := out.Add(r.Span)
		return err
	})
}
