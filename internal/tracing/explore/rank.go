package explore

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// sort puts the best candidates first. Of two with equal scores, a value says more than a bound or a presence.
func (c *comparer) sort(all []*candidate) {
	generality := func(x *candidate) int {
		if x.isValue() {
			return 0
		}
		return 1
	}
	slices.SortFunc(all, func(a, b *candidate) int {
		if order := cmp.Compare(gStatistic(b.counts, c.root.all), gStatistic(a.counts, c.root.all)); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(generality(a), generality(b)), cmp.Compare(a.String(), b.String()))
	})
}

// rank turns sorted candidates into rows, and adds the best pair.
func (c *comparer) rank(sorted []*candidate) []Difference {
	rows := []Difference{}
	var shown, kept []*candidate // those that have a row, and also those that share one
	for _, x := range sorted {
		if slices.ContainsFunc(kept, func(better *candidate) bool { return c.restates(x, better) }) {
			continue
		}
		kept = append(kept, x)
		if i := slices.IndexFunc(shown, func(better *candidate) bool { return sameSpans(better, x) }); i >= 0 {
			rows[i].Same = append(rows[i].Same, tracetree.Line(x.String()))
			continue
		}
		shown, rows = append(shown, x), append(rows, c.difference(x.counts, x))
	}
	if pair, ok := c.bestPair(shown); ok {
		rows = append(rows, pair)
	}
	return byScore(rows)
}

func byScore(rows []Difference) []Difference {
	slices.SortStableFunc(rows, func(a, b Difference) int { return cmp.Compare(b.Score, a.Score) })
	return rows
}

// restates reports whether x adds nothing to a better condition on the same attribute: it is a part of that one and
// does not stand out in it, or it contains that one and the rest of it does not stand out.
func (c *comparer) restates(x, better *candidate) bool {
	switch {
	case x.key != better.key:
		return false
	case contains(better, x):
		return !c.test.standsOut(x.counts, better.counts, x.choices)
	case contains(x, better):
		return !c.test.standsOut(x.counts.minus(better.counts), c.root.all.minus(better.counts), x.choices)
	}
	return false
}

// contains reports whether all spans that meet inner also meet outer, which is a condition on the same attribute.
func contains(outer, inner *candidate) bool {
	if inner.isValue() {
		return outer.admits(inner.value)
	}
	return inner.value.Type.Numeric() && outer.op == traceql.OpNe
}

// bestPair returns the best two conditions that each stand out among the spans that meet the other.
func (c *comparer) bestPair(candidates []*candidate) (best Difference, found bool) {
	for _, a := range candidates {
		for _, b := range candidates {
			if a.inside == nil || a.key == b.key {
				continue
			}
			both, exact := b.countIn(a.inside)
			if !exact || !c.test.standsOut(both, a.counts, b.choices) || !c.test.standsOut(both, b.counts, a.choices) {
				continue
			}
			alone := max(gStatistic(a.counts, c.root.all), gStatistic(b.counts, c.root.all))
			if gStatistic(both, c.root.all) > max(alone, best.Score) {
				best, found = c.difference(both, a, b), true
			}
		}
	}
	return best, found
}

func (c *comparer) difference(spans Counts, terms ...*candidate) Difference {
	d := Difference{Spans: spans, Score: gStatistic(spans, c.root.all)}
	d.SelectedShare, d.OthersShare = spans.shares(c.root.all)
	var conditions []string
	for _, x := range terms {
		conditions = append(conditions, x.String())
		for part := x; part != nil; part = part.atMost {
			d.Terms = append(d.Terms, Term{tracetree.Line(part.attr.String()), part.op.String(), tracetree.Line(part.literal())})
		}
	}
	d.Condition = tracetree.Line(strings.Join(conditions, " && "))
	d.Query = tracetree.Line(c.shown(filter(c.service, c.within, c.selection, d.Condition)))
	if x := terms[0]; x.below {
		d.Descendant, d.Condition = true, ">> { "+d.Condition+" }"
		d.Query = tracetree.Line(c.shown(c.spansWith(c.selection, x)))
	}
	return d
}
