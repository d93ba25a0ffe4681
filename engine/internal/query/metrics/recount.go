package metrics

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// Recount completes the merged result of a request with [Request.Tally]. If the result has tallies,
// it calls run with further requests for the same sources, and replaces the tallies by their series.
// Of more attributes than the limit of series allows, it keeps those that differ most, and adds a gap.
func (p *Plan) Recount(ctx context.Context, r *Result, run func(Request) (*Result, error)) error {
	if len(r.Functions) != 1 || p.comparison() == nil {
		return nil
	}
	pass := func(tally bool, values []*Tally) error {
		req := p.req
		req.Tally, req.Recount = tally, values
		next, err := run(req)
		if err != nil {
			return err
		}
		return r.replaceTallies(ctx, next)
	}
	l := &r.Functions[0]
	// Tallies that were shortened for attributes that are now left out get their precision back.
	if p.chooseAttrs(r) && slices.ContainsFunc(l.Tallies, func(t *Tally) bool { return t.Dropped > 0 }) {
		if err := pass(true, allValues(l.Tallies)); err != nil {
			return err
		}
	}
	// A pass over candidates has tallies only if very many values share a prefix.
	for _, tally := range []bool{true, false} {
		if len(l.Tallies) == 0 {
			break
		}
		if err := pass(tally, p.functions[0].comparison.candidates(l.Tallies)); err != nil {
			return err
		}
	}
	return nil
}

// allValues asks for every value in the groups of the tallies: without its 64 bits, each fingerprint is 0.
func allValues(tallies []*Tally) (out []*Tally) {
	for _, t := range tallies {
		out = append(out, &Tally{Side: t.Side, Attr: t.Attr, Dropped: 64, Fingerprints: []uint64{0}})
	}
	return out
}

// candidates returns the values to count again. With more than are shown, the result says that there
// are further ones.
func (c *comparison) candidates(tallies []*Tally) (out []*Tally) {
	for _, t := range tallies {
		out = append(out, &Tally{Side: t.Side, Attr: t.Attr, Dropped: t.Dropped, Fingerprints: t.top(2 * c.top)})
	}
	slices.SortFunc(out, func(a, b *Tally) int { return cmp.Or(cmp.Compare(a.Attr, b.Attr), cmp.Compare(a.Side, b.Side)) })
	return out
}

// replaceTallies replaces the groups with a tally by those of the next pass.
func (r *Result) replaceTallies(ctx context.Context, next *Result) error {
	l, groups := &r.Functions[0], map[comparedGroup]bool{}
	for _, t := range l.Tallies {
		groups[t.group()] = true
	}
	replaced := func(s PartialSeries) bool { g, _ := groupOf(&s); return groups[g] }
	*l = FunctionResult{Func: l.Func, Series: slices.DeleteFunc(l.Series, replaced)}
	next.Stats = eval.Stats{Bytes: next.Stats.Bytes, Reads: next.Stats.Reads} // the spans are the same
	return r.Merge(ctx, next)
}
