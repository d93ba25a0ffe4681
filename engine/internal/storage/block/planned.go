package block

import (
	"bytes"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// plannedLeaf is a stored column that a plan needs.
type plannedLeaf struct {
	leaf   int
	equals []byte // see readplan.Column
}

// plannedLeaves translates needs to stored columns. A column may occur twice.
func (s *segment) plannedLeaves(needs *readplan.Needs) (out []plannedLeaf) {
	add := func(leaves ...int) {
		for _, leaf := range leaves {
			out = append(out, plannedLeaf{leaf: leaf})
		}
	}
	if needs.Services || s.readsTables(needs) {
		add(tablesLeaf)
	}
	if needs.Traces {
		add(ColTraceID)
	}
	if needs.Spans || needs.Attributes {
		for leaf := range s.b.leaves {
			if _, isAttr := attrOf(s.leaf(leaf)); isAttr || leaf < FixedColumns && (needs.Spans || leaf >= ColOverflowKey) {
				add(leaf)
			}
		}
	}
	overflow := needs.Overflow // thousands of keys may need it
	for _, want := range needs.Columns {
		for _, column := range s.Columns(nil, want.Scope, want.Key) {
			switch c, hasColumn := column.(*columnReader); {
			case hasColumn && c.isRead(&want):
				out = append(out, plannedLeaf{leaf: c.n, equals: want.Equals})
				add(c.derivedFrom()...)
			case !hasColumn:
				overflow = true
			}
		}
	}
	if extra := s.chunk(ColExtra); extra.Nulls < extra.Values && readsSpanAttrs(needs) { // it has their later values
		add(ColExtra)
	}
	if overflow {
		add(ColOverflowKey, ColOverflowValue)
	}
	if needs.OnlyRoots {
		out = slices.DeleteFunc(out, func(p plannedLeaf) bool { return p.leaf >= FixedColumns && s.onlyChildren.has(p.leaf) })
	}
	if needs.Known != nil {
		out = slices.DeleteFunc(out, func(p plannedLeaf) bool { return s.hasOnlyKnownKeys(p.leaf, needs) })
	}
	return out
}

func readsSpanAttrs(needs *readplan.Needs) bool {
	isAttr := func(c readplan.Column) bool { return c.Scope == columnar.ScopeSpan }
	return needs.Attributes || needs.Overflow || slices.ContainsFunc(needs.Columns, isAttr)
}

// readsTables reports whether a loop needs more of the tables than services. An attribute without a scope, as in
// { .user = "a" }, seldom belongs to resources.
func (s *segment) readsTables(needs *readplan.Needs) bool {
	absent, others := false, needs.Wide
	for i := range needs.Columns {
		switch c := &needs.Columns[i]; {
		case s.lacksKeyOf(c):
			absent = true
		case c.Key == columnar.KeyScope, c.Key == columnar.KeyResource && !c.ForService:
			others = true
		}
	}
	return needs.Spans || (needs.Tables && (others || !absent))
}

func (s *segment) lacksKeyOf(use *readplan.Column) bool {
	return use.ForKey != "" && s.info.LacksKey(columnar.ScopeResource, use.ForKey)
}

// isRead reports whether a use of the column needs more than its metadata.
func (c *columnReader) isRead(use *readplan.Column) bool {
	if c.s.lacksKeyOf(use) {
		return false
	}
	if use.Exists {
		return c.s.chunk(c.n).Nulls > 0
	}
	return use.Equals == nil || c.t.Elem() == columnar.String
}

// listScopes has the scopes of the columns with many keys.
var listScopes = map[int][]columnar.Scope{
	ColEvents: {columnar.ScopeEvent}, ColLinks: {columnar.ScopeLink},
	ColOverflowKey: {columnar.ScopeSpan}, ColOverflowValue: {columnar.ScopeSpan},
	ColResource: {columnar.ScopeResource}, ColScope: {columnar.ScopeInstrumentation},
	tablesLeaf: {columnar.ScopeResource, columnar.ScopeInstrumentation},
}

// hasOnlyKnownKeys reports whether a loop that looks for keys can do without a column.
func (s *segment) hasOnlyKnownKeys(leaf int, needs *readplan.Needs) bool {
	if leaf >= FixedColumns {
		a, _ := attrOf(s.leaf(leaf))
		return s.chunk(leaf).Nulls == 0 || needs.Known(columnar.ScopeSpan, a.Key)
	}
	scopes, isList := listScopes[leaf]
	return isList && !slices.ContainsFunc(scopes, func(scope columnar.Scope) bool {
		return s.info.MayHaveNewKey(scope, needs.Known)
	})
}

// derivedFrom returns the other columns that Read needs.
func (c *columnReader) derivedFrom() []int {
	switch {
	case c.form == parentForm:
		return []int{ColTraceID, ColSpanID, ColNestedLeft, ColNestedParent}
	case c.form == startForm, c.n == ColTraceDuration:
		return []int{ColTraceID, ColTraceStart}
	case c.form == traceForm:
		return []int{ColTraceID}
	}
	return nil
}

func (s *segment) plansLeaf(needs *readplan.Needs, leaf int) bool {
	return slices.ContainsFunc(s.plannedLeaves(needs), func(p plannedLeaf) bool { return p.leaf == leaf })
}

// PlannedFilters returns the ranges of the bloom filters that PlannedRanges reads.
func (s *segment) PlannedFilters(needs *readplan.Needs) (out []rangecache.Range) {
	if !slices.ContainsFunc(needs.Columns, func(c readplan.Column) bool { return c.Equals != nil }) {
		return nil
	}
	for _, p := range s.plannedLeaves(needs) {
		if p.equals == nil || !s.needsFilter(p.leaf, p.equals) {
			continue
		}
		if r, ok := s.bloomRange(p.leaf); ok {
			out = append(out, r)
		}
	}
	return out
}

// PlannedRanges returns the bytes that reading the needs of some rows (nil: all) takes, apart from
// the columns that are cached as values or fetched in batches.
func (s *segment) PlannedRanges(ctx context.Context, needs *readplan.Needs, rows columnar.Bitmap) (out []rangecache.Range) {
	for _, p := range s.plannedLeaves(needs) {
		switch {
		case p.leaf == tablesLeaf:
			which := resourceTable
			if !s.readsTables(needs) && s.b.meta.hasManyResources() {
				which = serviceTable
			}
			if s.b.needsTable(which) {
				out = append(out, s.b.tablesRange(which))
			}
		case !needs.Spans && s.isDecoded(p.leaf):
		case p.equals == nil || !s.excludesAhead(ctx, p.leaf, p.equals):
			wanted := rows
			if isReadWhole(p.leaf, needs) {
				wanted = nil
			}
			chunk := s.chunkRanges(p.leaf, wanted, needs.FewSteps && !needs.Wide)
			if needs.Spans || !s.isFetchedInBatches(p.leaf, chunk) {
				out = append(out, chunk...)
			}
		}
	}
	return out
}

// isFetchedInBatches reports whether ranges of a column of long text are too large to hold in advance.
func (s *segment) isFetchedInBatches(leaf int, ranges []rangecache.Range) bool {
	return sizeOf(ranges) > 2*groupBytes && s.batchStarts(leaf) != nil
}

func (s *segment) isDecoded(leaf int) bool {
	switch leaf {
	case ColTraceID:
		return cachedTraces.of(s, 0).has()
	case ColTraceStart, ColTraceDuration:
		return cachedTimes.of(s, leaf).has()
	case ColOverflowKey, ColOverflowValue:
		return s.cachedOverflow().has()
	}
	return (!s.chunk(leaf).HasDict() || cachedDict.of(s, leaf).has()) && cachedVector.of(s, leaf).has()
}

// chunkRanges returns the dictionary of a column and its pages with some rows (nil: all). inPieces is for around.
func (s *segment) chunkRanges(leaf int, rows columnar.Bitmap, inPieces bool) (dst []rangecache.Range) {
	c := s.chunk(leaf)
	if c.Nulls == c.Values && !isDerived(leaf) {
		return dst
	}
	if c.End-c.Start <= smallChunk {
		return append(dst, s.around(leaf, inPieces))
	}
	if rows == nil {
		return append(dst, s.b.dataRange(c.Start, c.End))
	}
	index, err := s.index(leaf)
	if err != nil {
		return dst // reading the column reports it
	}
	runs := s.appendRuns(nil, index.pages, rows)
	switch {
	case len(runs) == 0:
	case runs[0].Start == c.Data:
		runs[0].Start = c.Start
	default:
		dst = append(dst, s.b.dataRange(c.Start, c.Data))
	}
	return append(dst, runs...)
}

// isReadWhole reports whether a loop decodes all rows of a column, whichever it needs. The overflow list is
// cached whole, but a loop over all attributes of some spans reads only their pages.
func isReadWhole(leaf int, needs *readplan.Needs) bool {
	if leaf == ColOverflowKey || leaf == ColOverflowValue {
		return !needs.Spans && !needs.Wide
	}
	perTrace := leaf >= ColTraceDuration && leaf < ColOverflowKey
	return perTrace || leaf == ColTraceID || leaf == ColParentID || leaf == ColTraceStart
}

// MayHaveAny reports whether the segment may have one of the traces, which ascend; nil means any.
func (s *segment) MayHaveAny(ids []trace.ID) bool {
	var filter parquet.Bloom
	if c := s.chunk(ColTraceID); c.Bloom >= s.b.tailAt {
		filter = s.b.bloomInTail(c)
	}
	first, _ := slices.BinarySearchFunc(ids, s.info.MinID, func(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) })
	for i := first; i < len(ids) && bytes.Compare(ids[i][:], s.info.MaxID[:]) <= 0; i++ {
		if !filter.Excludes(ids[i][:]) {
			return true
		}
	}
	return ids == nil
}
