package block

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
)

// A query over all attributes does not cache large dictionaries, and usually needs few of their entries: those of root
// spans. So it decodes the codes first, the dictionary only if there are any, and keeps only the strings that it needs.

// Such a query leaves a dictionary in the cache up to this size, in a block with up to so many columns.
const (
	maxWideDict    = 16 << 10
	maxWideColumns = 192
)

// keepsDict reports whether a decoded dictionary of some bytes goes into the cache.
func (s *segment) keepsDict(ctx context.Context, n, size int) bool {
	switch {
	case readplan.IsWide(ctx):
		return size <= maxWideDict && (n < FixedColumns || len(s.b.leaves) <= maxWideColumns)
	case n == ColTraceID, n == ColOverflowKey && s.hasBulkOverflow():
		return size <= maxWideDict // the cache gets what is derived from these: the traces, or the values of one key
	}
	return true
}

// minPassingDict is the stored size from which such a query does not keep a dictionary.
const minPassingDict = 4 << 10

// passesDict reports whether a read of a column replaces its codes by their strings.
func (s *segment) passesDict(ctx context.Context, n int, r *rawColumn) bool {
	c := s.chunk(n)
	return r.partial && r.leaf.Kind == parquet.String && r.leaf.List == "" && c.Data-c.Start >= minPassingDict &&
		readplan.IsWide(ctx)
}

// replaceCodes replaces the codes of a column by their strings, unless these take more memory than the dictionary at
// the start of buf. The codes are not checked yet.
func (s *segment) replaceCodes(sc *scratch, n int, buf []byte, r *rawColumn) error {
	if len(r.v.Codes) == 0 {
		return nil
	}
	d, err := sc.dec.BorrowDict(r.leaf.Kind, s.chunk(n), buf)
	if err != nil {
		return s.b.wrapError(s.location(n), err)
	}
	size := 0
	for _, code := range r.v.Codes {
		if int(code) > d.Len() {
			return s.b.wrapError(s.location(n), fmt.Errorf("%w: code %d of %d", parquet.ErrDamaged, code, d.Len()))
		}
		size += len(d.Entry(int(code - 1)))
	}
	if size > len(d.Arena) {
		r.dict = &columnar.Dict{Arena: slices.Clone(d.Arena), Offsets: slices.Clone(d.Offsets), Gap: d.Gap}
		return nil
	}
	for _, code := range r.v.Codes {
		r.v.Plain.Append(d.Entry(int(code - 1)))
	}
	r.v.Codes = r.v.Codes[:0]
	return nil
}
