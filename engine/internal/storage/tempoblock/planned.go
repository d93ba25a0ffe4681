package tempoblock

import (
	"context"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/storage/readahead"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A part is something that is decoded and cached as a whole: one of these, or an intrinsic by its Key constant.
const (
	partShape     = "shape"
	partOrder     = "order"
	partTraces    = "traces"
	partResources = "resources"
	partServices  = "services"
	partScopes    = "scopes"
)

// builtFrom lists the parts that a part is built from, or that the evaluation reads in its place. The default is partOrder.
var builtFrom = map[string][]string{
	partShape: {}, partOrder: {partShape}, partTraces: {partShape}, partResources: {partShape}, partScopes: {partShape},
	columnar.KeyResource:         {partOrder, partResources},
	partServices:                 {partShape},
	columnar.KeyService:          {partOrder, partServices},
	columnar.KeyExtra:            {},
	columnar.KeyScope:            {partOrder, partScopes},
	columnar.KeyContent:          {columnar.KeySpanID, columnar.KeyKind},
	columnar.KeyTraceEnd:         {columnar.KeyDuration},
	columnar.KeyTraceRootName:    {partTraces, columnar.KeyParentID, columnar.KeyName},
	columnar.KeyTraceRootService: {partTraces, columnar.KeyParentID, columnar.KeyService},
	columnar.KeyNestedLeft:       nestedParts,
	columnar.KeyNestedRight:      nestedParts,
	columnar.KeyNestedParent:     nestedParts,
}

var nestedParts = []string{partTraces, columnar.KeySpanID, columnar.KeyParentID, columnar.KeyKind}

// ownLeaves returns the leaves that building a part reads itself. Some may be nil.
func (s *segment) ownLeaves(part string) []*leaf {
	switch part {
	case partShape:
		return []*leaf{s.b.shape}
	case partOrder:
		return []*leaf{s.b.start}
	case partTraces:
		return []*leaf{s.b.traceID}
	case partResources:
		return s.under(nodeResource)
	case partServices:
		return s.under(serviceName)
	case partScopes:
		return s.under(nodeScope)
	case columnar.KeyExtra:
		return []*leaf{s.leaf(s.b.spanKey.path)}
	case columnar.KeyEvents, columnar.KeyLinks:
		return s.under(messageNodes[part])
	}
	return []*leaf{s.leaf(spanLeaves[part])}
}

// leafRange is a range of a leaf.
type leafRange struct {
	leaf *leaf
	rangecache.Range
}

// missing appends what building the parts would read now. A range may occur twice.
func (s *segment) missing(dst []leafRange, parts ...string) []leafRange {
	for _, part := range parts {
		if s.isDecoded(part) {
			continue
		}
		from, ok := builtFrom[part]
		if !ok {
			from = []string{partOrder}
		}
		dst = s.appendLeaves(s.missing(dst, from...), s.ownLeaves(part)...)
		if part == partServices {
			dst = s.appendDictionary(dst, s.leaf(nodeResource+"Attrs.Key"))
		}
	}
	return dst
}

func (s *segment) appendLeaves(dst []leafRange, leaves ...*leaf) []leafRange {
	for _, l := range leaves {
		if l != nil {
			dst = append(s.appendDictionary(dst, l), leafRange{l, s.pagesRange(l)})
		}
	}
	return dst
}

func (s *segment) appendDictionary(dst []leafRange, l *leaf) []leafRange {
	if l == nil || !s.chunk(l).HasDict() || s.isDecoded(dictName(l)) {
		return dst
	}
	return append(dst, leafRange{l, s.dictRange(l)})
}

// request requests ranges in parallel, and keeps them until release is called.
func (s *segment) request(ctx context.Context, ranges []leafRange) (release func()) {
	if s.Ranges() == nil {
		return func() {}
	}
	planned := make([]rangecache.Planned, 0, len(ranges))
	for _, r := range ranges {
		if s.follow(ctx, r.leaf, r.Range); s.isReadAhead(r) {
			planned = append(planned, rangecache.Planned{Range: r.Range})
		}
	}
	plan := s.Ranges().NewPlan()
	plan.Add(slices.Values(planned))
	plan.Reach(ctx, 0)
	return plan.Close
}

// follow tells the plans of ctx that a range is about to be read.
func (s *segment) follow(ctx context.Context, l *leaf, r rangecache.Range) {
	readahead.Follow(ctx, s, r, func(needs *readplan.Needs) bool {
		isAttr := strings.HasPrefix(l.path, nodeSpan+"Attrs.")
		for _, c := range needs.Columns {
			if c.Scope == columnar.ScopeSpan && (isAttr || l.named && l.key == c.Key) {
				return true
			}
		}
		return needs.Attributes && (isAttr || l.named) ||
			slices.ContainsFunc(s.plannedParts(needs), func(p leafRange) bool { return p.leaf == l })
	})
}

// plannedParts returns the ranges of the needs other than attributes. Whole spans are requested when their rows are known.
func (s *segment) plannedParts(needs *readplan.Needs) (out []leafRange) {
	if needs.Keys {
		out = s.fieldRanges()
	}
	if needs.Traces {
		out = s.missing(out, partTraces)
	}
	if needs.Services {
		out = s.missing(out, partServices)
	}
	onlyScopes := false
	for _, c := range needs.Columns {
		if c.ForService {
			out = s.missing(out, columnar.KeyService)
		} else if c.Scope != columnar.ScopeSpan {
			out, onlyScopes = s.missing(out, c.Key), onlyScopes || c.Key == columnar.KeyScope
		}
	}
	if needs.Tables && !onlyScopes {
		out = s.missing(out, partResources)
	}
	return out
}

// Ranges implements readahead.Segment.
func (s *segment) Ranges() *rangecache.Reader { return s.b.fetcher.Ahead() }

// MayHaveAny implements readahead.Segment.
func (s *segment) MayHaveAny(ids []trace.ID) bool {
	info := s.Info()
	first, _ := slices.BinarySearchFunc(ids, info.MinID, compareIDs)
	return ids == nil || first < len(ids) && compareIDs(ids[first], info.MaxID) <= 0
}

// PlannedFilters implements readahead.Segment with the dictionaries that can rule out a key or a value.
func (s *segment) PlannedFilters(needs *readplan.Needs) []rangecache.Range {
	var out []leafRange
	for _, c := range needs.Columns {
		if c.Scope != columnar.ScopeSpan {
			continue
		}
		out = s.appendDictionary(out, s.leaf(s.b.spanKey.path))
		if c.Equals == nil || s.isDecoded(attrName(c.Key, columnar.String)) {
			continue
		}
		leaves := s.namedLeaves(attrKey{name: c.Key})
		if len(leaves) == 0 {
			leaves = append(leaves, s.leaf(nodeSpan+valueLeaves[columnar.String]))
		}
		for _, l := range leaves {
			if l != nil && s.isFilter(l) {
				out = s.appendDictionary(out, l)
			}
		}
	}
	return s.rangesOf(out)
}

// comparedKinds holds the kinds that are read for readplan.Column.Compared.
var comparedKinds = map[columnar.Type][]columnar.Type{
	columnar.Nil: kinds[:], columnar.String: {columnar.String}, columnar.Float: {columnar.Int, columnar.Float},
}

// PlannedRanges implements readahead.Segment. Columns are decoded for all rows.
func (s *segment) PlannedRanges(ctx context.Context, needs *readplan.Needs, _ columnar.Bitmap) []rangecache.Range {
	var leaves []*leaf
	for _, c := range needs.Columns {
		if c.Scope != columnar.ScopeSpan {
			continue
		}
		for _, kind := range comparedKinds[c.Compared] {
			if !s.isDecoded(attrName(c.Key, kind)) && (c.Equals == nil || !s.excludes(ctx, c.Key, c.Equals)) {
				leaves = append(leaves, s.attrLeaves(ctx, attrKey{name: c.Key}, kind)...)
			}
		}
	}
	for i := 0; needs.Attributes && i < len(kinds); i++ {
		leaves = append(leaves, s.attrLeaves(ctx, attrKey{all: true}, kinds[i])...)
	}
	out := s.plannedParts(needs)
	if len(leaves) > 0 {
		out = s.appendLeaves(s.missing(out, partOrder, columnar.KeyExtra), leaves...)
	}
	return s.rangesOf(out)
}

// rangesOf returns the ranges of a list that may be read ahead.
func (s *segment) rangesOf(list []leafRange) []rangecache.Range {
	out := make([]rangecache.Range, 0, len(list))
	for _, r := range list {
		if s.isReadAhead(r) {
			out = append(out, r.Range)
		}
	}
	return out
}
