package tempoblock

import (
	"context"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// Tempo limits neither a dictionary nor a column of a row group, so with long text or arrays one decodes to hundreds
// of megabytes. Queries share what they decode from such leaves, and take turns if it does not fit.

// largeKey names a value for [budget.Decode].
type largeKey struct {
	block string
	group int
	name  string
}

// textBytes returns the decompressed size of the leaves with text.
func (s *segment) textBytes(leaves ...*leaf) (n int64) {
	for _, l := range leaves {
		if l != nil && l.IsText() {
			n += s.chunk(l).Uncompressed
		}
	}
	return n
}

// sizeValue is the memory that a value of an attribute takes while it is sorted into its vector.
const sizeValue = 40

// attrBytes estimates the memory for reading attributes from their leaves. For one key it counts only the further
// elements of arrays, which may all belong to that key: the other values are at most one for each span.
func (s *segment) attrBytes(leaves []*leaf, key attrKey) int64 {
	n, lists := s.textBytes(leaves...), s.chunk(s.b.spanKey).Values
	for _, l := range leaves {
		if !key.all {
			n += sizeValue * max(s.chunk(l).Values-lists, 0)
		} else if l != s.b.spanKey {
			n += sizeValue * int64(s.values(l))
		}
	}
	return n
}

// inRoom builds a value in about peak bytes. If that is too large for the cache, it waits for room, which the value
// takes until release is called.
func inRoom[T any](
	ctx context.Context, s *segment, name string, peak int64, build func(context.Context) (T, int, error),
) (_ T, size int, release func(), _ error) {
	if s.b.cache.CanRemember(peak) {
		value, size, err := build(ctx)
		return value, size, func() {}, err
	}
	type sized struct {
		value T
		size  int
	}
	decode := func(ctx context.Context) (any, int64, error) {
		value, size, err := build(ctx)
		return sized{value, size}, int64(size), err
	}
	shared, release, err := budget.Decode(ctx, largeKey{s.b.name, s.group, name}, peak, decode)
	if err != nil {
		release = func() {}
	}
	result, _ := shared.(sized)
	return result.value, result.size, release, err
}

// forStep is inRoom for the values of a column, which a query uses until its step ends.
func forStep[T any](
	ctx context.Context, s *segment, name string, peak int64, build func(context.Context) (T, int, error),
) (T, int, error) {
	value, size, release, err := inRoom(ctx, s, name, peak, build)
	if s.b.cache.CanRemember(int64(size)) { // it counts for the cache
		release()
	} else {
		budget.AfterStep(ctx, release)
	}
	return value, size, err
}

// checkDictionary refuses the dictionary of a leaf if decoding it would exhaust a memory limit.
func (s *segment) checkDictionary(l *leaf, limit int64) error {
	if c := s.chunk(l); c.AllCoded() {
		return checkFit(s.b.meta.ID, c.Uncompressed+c.Data-c.Start, limit)
	}
	return nil
}

// checkDictionaries is checkDictionary for parquet-go, which holds those of all columns of a row group, each twice.
func (f *File) checkDictionaries(id string, limit int64) error {
	var most int64
	for _, g := range f.f.Metadata().RowGroups {
		var all int64
		for _, c := range g.Columns {
			if c.MetaData.DictionaryPageOffset != 0 {
				all += c.MetaData.TotalUncompressedSize
			}
		}
		most = max(most, all)
	}
	return checkFit(id, 2*most, limit)
}

// checkFit refuses dictionaries above three quarters of a memory limit. The rest is for caches and recent spans.
func checkFit(id string, need, limit int64) error {
	if need <= limit/4*3 {
		return nil
	}
	const text = "block %s of Tempo has a dictionary that takes %d MiB to decode, " +
		"and the process may use %d MiB in all; give the process more memory"
	return &budget.LimitError{What: fmt.Sprintf(text, id, need>>20, limit>>20)}
}

// maxAhead is the stored size up to which a range of a large leaf is requested before it is decoded. Queries that
// wait for room would otherwise each hold one.
const maxAhead = 16 << 20

// isReadAhead reports whether a range may be requested before it is decoded.
func (s *segment) isReadAhead(r leafRange) bool {
	return r.End-r.Start <= maxAhead || s.b.cache.CanRemember(s.textBytes(r.leaf))
}
