package tempoblock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// segment is one row group. It implements columnar.Segment. Its rows are the spans by trace and start, as in a
// converted block; the file has them by trace, resource and scope.
type segment struct {
	b     *Block
	group int
	rows  int
	// info is replaced when reading has shown more: Fields, and Unique.
	info atomic.Pointer[columnar.Info]

	mu   sync.Mutex                              // held to replace info, and for wide
	wide map[columnar.Type]weak.Pointer[attrSet] // all attributes of a kind, while a column refers to them
}

func newSegment(b *Block, group int) *segment {
	s := &segment{b: b, group: group, wide: map[columnar.Type]weak.Pointer[attrSet]{}}
	s.rows = s.values(b.start)
	info := &columnar.Info{Rows: s.rows, Traces: b.file.Groups[group].Rows}
	info.Start, info.End = timeBounds(s.chunk(b.start))
	if l := b.byPath[nodeSpan+"DurationNano"]; l != nil {
		_, longest := timeBounds(s.chunk(l))
		info.End += min(longest, math.MaxInt64-info.End)
	}
	ids := s.chunk(b.traceID)
	copy(info.MinID[:], ids.Min)
	for i := copy(info.MaxID[:], ids.Max); i < len(info.MaxID); i++ { // bounds may be truncated or missing
		info.MaxID[i] = 0xff
	}
	for i := range b.leaves {
		c := s.chunk(&b.leaves[i])
		info.Bytes += c.End - c.Start
	}
	s.info.Store(info)
	return s
}

// Info implements columnar.Segment.
func (s *segment) Info() *columnar.Info { return s.info.Load() }

func (s *segment) updateInfo(change func(*columnar.Info)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	info := *s.Info()
	change(&info)
	s.info.Store(&info)
}

func (s *segment) chunk(l *leaf) *parquet.ChunkInfo { return &s.b.file.Groups[s.group].Chunks[l.index] }

// values returns the number of values of a leaf, which may be nil.
func (s *segment) values(l *leaf) int {
	if l == nil {
		return 0
	}
	c := s.chunk(l)
	return int(c.Values - c.Nulls)
}

// isEmpty reports whether a leaf adds nothing to the spans: it is unknown, or has only nulls or defaults.
func (s *segment) isEmpty(l *leaf) bool {
	if s.values(l) == 0 || l.set == nil {
		return true
	}
	c := s.chunk(l)
	zero := func(b []byte) bool { return len(b) > 0 && bytes.Count(b, []byte{0}) == len(b) }
	return (strings.HasSuffix(l.path, ".IsArray") || strings.Contains(l.path, ".Dropped")) && zero(c.Min) && zero(c.Max)
}

// leaf returns the leaf with a path, or nil if it is empty.
func (s *segment) leaf(path string) *leaf {
	if l := s.b.byPath[path]; !s.isEmpty(l) {
		return l
	}
	return nil
}

// under returns the leaves that are not empty and whose path has a prefix.
func (s *segment) under(prefix string) (out []*leaf) {
	for i := range s.b.leaves {
		if l := &s.b.leaves[i]; strings.HasPrefix(l.path, prefix) && !s.isEmpty(l) {
			out = append(out, l)
		}
	}
	return out
}

// Remember implements columnar.Recaller.
func (s *segment) Remember(key string, value any, size int64) {
	s.b.cache.RememberResult(s.b.meta.ID, s.group, key, value, size)
}

// Recall implements columnar.Recaller.
func (s *segment) Recall(key string) any { return s.b.cache.RecallResult(s.b.meta.ID, s.group, key) }

// cached returns the value that decoded has kept, or nil.
func (s *segment) cached(name string) any { return s.b.cache.Recall(s.b.meta.ID, s.group, name) }

func (s *segment) isDecoded(name string) bool { return s.cached(name) != nil }

// decoded returns a cached value, or builds it and caches it with its size. Building it again gives an equal value.
func decoded[T any](s *segment, name string, build func() (T, int, error)) (T, error) {
	if v, ok := s.cached(name).(T); ok {
		return v, nil
	}
	v, size, err := build()
	if err == nil {
		s.b.cache.Remember(s.b.meta.ID, s.group, name, v, int64(size)+256)
	}
	return v, err
}

// lostError is an error that is recorded in the columnar.Damage of the request.
type lostError struct{ error }

// Unwrap returns the cause.
func (e lostError) Unwrap() error { return e.error }

// report is deferred by the methods that read. It names the row group in an error, and lets the request go on without it.
func (s *segment) report(ctx context.Context, err *error) {
	if p := recover(); p != nil { // columns that contradict each other
		*err = damaged("%v", p)
	}
	if *err == nil || errors.As(*err, new(lostError)) || budget.IsExceeded(*err) {
		return
	}
	if *err = s.b.wrapError(fmt.Sprintf("%s, row group %d", block.DataName, s.group), *err); ctx.Err() == nil {
		s.b.failed.Store(true)
		columnar.DamageFrom(ctx).AddError(s, 0, s.rows, *err)
		*err = lostError{*err}
	}
}

// Columns implements columnar.Segment. The footer does not have the keys of most attributes, so their columns may
// turn out to have no values.
func (s *segment) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	if scope == columnar.ScopeSpan {
		return s.attrColumns(dst, key)
	}
	if in, ok := intrinsics[intrinsicKey{scope, key}]; ok && (in.exists == nil || in.exists(s)) {
		return append(dst, &intrinsicColumn{s, key, in})
	}
	if scope == columnar.ScopeIntrinsic && key == columnar.KeyContent {
		return append(dst, contentColumn{s})
	}
	if scope == columnar.ScopeIntrinsic && key == columnar.KeyExtra && s.values(s.b.spanKey) > 0 {
		return append(dst, extraColumn{s})
	}
	return dst
}

// Table implements columnar.Segment.
func (s *segment) Table(ctx context.Context, scope columnar.Scope) (_ *columnar.Table, err error) {
	defer s.report(ctx, &err)
	kind := &resourceTable
	switch scope {
	case columnar.ScopeInstrumentation:
		kind = &scopeTable
	case columnar.ScopeService:
		kind = &serviceTable
	}
	t, err := s.table(ctx, kind)
	if err != nil {
		return nil, err
	}
	return t.Table, nil
}

// Traces implements columnar.Segment.
func (s *segment) Traces(ctx context.Context) (_ *columnar.Traces, err error) {
	defer s.report(ctx, &err)
	return decoded(s, partTraces, func() (*columnar.Traces, int, error) {
		defer s.request(ctx, s.missing(nil, partTraces))()
		shape, err := s.shape(ctx)
		if err != nil {
			return nil, 0, err
		}
		ids, err := s.traceIDs(ctx)
		if err != nil {
			return nil, 0, err
		}
		t := &columnar.Traces{IDs: make([]trace.ID, 0, len(ids)), Offsets: make([]uint32, 0, len(ids)+1)}
		for i, id := range ids {
			if shape.spans[i] < shape.spans[i+1] {
				t.IDs, t.Offsets = append(t.IDs, id), append(t.Offsets, shape.spans[i])
			}
		}
		t.Offsets = append(t.Offsets, uint32(s.rows))
		return t, 20 * len(ids), nil
	})
}

// traceIDs returns the id of each row of the file. They ascend.
func (s *segment) traceIDs(ctx context.Context) ([]trace.ID, error) {
	ids := make([]trace.ID, 0, s.b.file.Groups[s.group].Rows)
	err := s.eachPage(ctx, s.b.traceID, func(p *parquet.NestedPage) error {
		for i := range p.Count {
			var id trace.ID
			if copy(id[:], p.Text(i)); len(ids) > 0 && compareIDs(ids[len(ids)-1], id) >= 0 {
				return damaged("trace ids are not sorted")
			}
			ids = append(ids, id)
		}
		return nil
	})
	if want := s.b.file.Groups[s.group].Rows; err == nil && len(ids) != want {
		err = damaged("%d trace ids in %d rows", len(ids), want)
	}
	return ids, err
}

func compareIDs(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) }

// Find implements columnar.Segment.
func (s *segment) Find(ctx context.Context, id trace.ID, dst []uint32) ([]uint32, error) {
	if !s.MayHaveAny([]trace.ID{id}) {
		return dst, nil
	}
	t, err := s.Traces(ctx)
	if err != nil {
		return dst, err
	}
	if i, ok := slices.BinarySearchFunc(t.IDs, id, compareIDs); ok {
		for row := t.Offsets[i]; row < t.Offsets[i+1]; row++ {
			dst = append(dst, row)
		}
	}
	return dst, nil
}
