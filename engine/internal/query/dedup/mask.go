package dedup

import (
	"context"
	"slices"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// maskAll selects the undamaged rows within the ranges of tokens and ids.
func (c *divider) maskAll(ctx context.Context, segments []*segment, ranges []IDRange) error {
	tokens := func(p *segment) tokenSet {
		if p.use == UseRecentBlock {
			return nil // chosen later by RecentBlockTokens
		}
		return c.tokens
	}
	masked := func(p *segment) bool { return (tokens(p) != nil || !within(ranges, p.info)) && p.use != UseToExclude }
	ctx, end := planSegments(ctx, traceIDs, segments, masked)
	defer end()
	some := slices.DeleteFunc(slices.Clone(segments), func(p *segment) bool { return !masked(p) })
	if err := c.Run(len(some), func(i int) error { return c.maskTo(ctx, some[i], tokens(some[i]), ranges) }); err != nil {
		return err
	}
	for _, p := range segments {
		p.drop(p.lost)
	}
	return nil
}

// tokenMasks holds the rows with some tokens, because hashing every trace id takes longer than most queries.
const tokenMasks columnar.ResultKind[columnar.Bitmap] = "tokens"

func (c *divider) maskTo(ctx context.Context, p *segment, tokens tokenSet, ranges []IDRange) error {
	var slot columnar.ResultSlot[columnar.Bitmap]
	if ranges == nil {
		slot = tokenMasks.In(p.seg, tokens.key(), c.Tenant)
	}
	if known, ok := slot.Get(); ok {
		p.live = known.Clone()
		return nil
	}
	t, err := p.load(ctx)
	if err != nil {
		return err
	}
	p.live = columnar.NewBitmap(p.info.Rows)
	for i, id := range t.IDs {
		if i&255 == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		ranges = rangesFrom(ranges, id) // the ids ascend
		if inIDs(ranges, id) && (tokens == nil || tokens.has(trace.Token(c.Tenant, id))) {
			t.SetRows(p.live, i)
		}
	}
	slot.Put(ctx, p.live.Clone(), 8*len(p.live))
	return nil
}

// tokenSet is a list of ascending ranges that do not touch.
type tokenSet []ring.TokenRange

// newTokenSet returns the union of ranges; nil stays nil.
func newTokenSet(ranges []ring.TokenRange) tokenSet {
	if ranges == nil {
		return nil
	}
	return append(tokenSet{}, tokenset.Of(ranges)...)
}

// key identifies the set in a cache.
func (s tokenSet) key() string {
	words := make([]uint64, len(s))
	for i, r := range s {
		words[i] = uint64(r.First)<<32 | uint64(r.Last)
	}
	return strconv.FormatUint(xxhash.Sum64(appendWords(nil, words)), 16)
}

func (s tokenSet) has(token uint32) bool { return tokenset.Has(s, token) }

// HasToken returns a function that reports whether one of the ranges has a token.
func HasToken(ranges []ring.TokenRange) func(token uint32) bool { return newTokenSet(ranges).has }

// HasAllTokens reports whether the ranges leave out no token; nil stands for all.
func HasAllTokens(ranges []ring.TokenRange) bool {
	return slices.Equal(tokenset.Of(ranges), tokenset.Of(nil))
}
