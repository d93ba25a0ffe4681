package metrics

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// With thousands of attributes, compare() has more series than fit into a response. The first pass then tallies all of
// them, which takes no memory for steps. The merged tallies show which attributes differ most, and the second pass
// computes the series of only these. No unit or job chooses, because an attribute may differ only in the sum.

// maxComparedSeries returns the built-in limit for the series of compare().
func maxComparedSeries(steps int) int { return min(10_000, MaxValues/4/max(steps, 1)) }

// comparedSeries returns the limit for the series of compare() in this query.
func (p *Plan) comparedSeries() int {
	limit := maxComparedSeries(p.v.n)
	if _, last := p.query.Metric.(*traceql.MetricPipe); last && p.req.MaxSeries > 0 {
		return min(limit, p.req.MaxSeries)
	}
	return limit
}

// comparedAttr holds the values of an attribute on each side.
type comparedAttr struct {
	name       string
	sides      [len(sides)]Tally
	difference float64
}

// chooseAttrs removes the attributes that differ least from the result of the first pass, until the series of the
// others are within the limit. One attribute always stays. It reports whether it removed any.
func (p *Plan) chooseAttrs(r *Result) bool {
	l, top := &r.Functions[0], p.functions[0].comparison.top
	if len(l.Series)*2+len(l.Tallies)*(top+2) <= p.comparedSeries() { // at most a mark for each series
		return false
	}
	attrs, chosen, room := rankAttrs(l), map[string]bool{}, p.comparedSeries()
	for _, a := range attrs {
		if room -= a.series(top); room < 0 && len(chosen) > 0 {
			break
		}
		chosen[a.name] = true
	}
	if len(chosen) == len(attrs) {
		return false
	}
	l.Series = slices.DeleteFunc(l.Series, func(s PartialSeries) bool { g, _ := groupOf(&s); return !chosen[g.attr] })
	l.Tallies, l.index = slices.DeleteFunc(l.Tallies, func(t *Tally) bool { return !chosen[t.Attr] }), nil
	r.AddGaps(gap.New(gap.Limit, "compare() shows the %d attributes that differ most and leaves out %d (limit: %d series)",
		len(chosen), len(attrs)-len(chosen), p.comparedSeries()))
	return true
}

// rankAttrs returns the attributes of a result, those that differ most first.
func rankAttrs(l *FunctionResult) []*comparedAttr {
	byName, attrs := make(map[string]*comparedAttr, len(l.Tallies)), []*comparedAttr(nil)
	tallyOf := func(g comparedGroup) *Tally {
		a := byName[g.attr]
		if a == nil {
			a = &comparedAttr{name: g.attr}
			byName[g.attr], attrs = a, append(attrs, a)
		}
		return &a.sides[max(0, slices.Index(sides[:], g.side))]
	}
	for i := range l.Series {
		if g, isValue := groupOf(&l.Series[i]); isValue {
			tallyOf(g).addSeries(&l.Series[i])
		}
	}
	for _, t := range l.Tallies { // one for each group
		if own := tallyOf(t.group()); own.pending+t.pending == 0 {
			*own = *t // it is only read
		} else {
			own.merge(t)
		}
	}
	var spans [len(sides)]float64 // every span has a status, so the largest total counts them all
	var x settler
	for _, a := range attrs {
		for i := range spans {
			x.settle(&a.sides[i])
			spans[i] = max(spans[i], sum(a.sides[i].Counts))
		}
	}
	for _, a := range attrs {
		a.measure(spans, &x)
	}
	slices.SortFunc(attrs, func(a, b *comparedAttr) int {
		if a.difference != b.difference {
			return cmp.Compare(b.difference, a.difference)
		}
		return strings.Compare(a.name, b.name)
	})
	return attrs
}

// measure sets the largest difference between the sides in the share of spans with one value, or with any value.
// Shares are of all spans of a side; otherwise a key that one span has would differ most.
func (a *comparedAttr) measure(spans [len(sides)]float64, x *settler) {
	for i := range a.sides {
		if len(a.sides[1-i].Counts) == 0 { // as for most keys with an ID; no value has a larger share than all
			a.difference = sum(a.sides[i].Counts) / max(spans[i], 1)
			return
		}
	}
	differences, ofAny := Tally{Dropped: max(a.sides[0].Dropped, a.sides[1].Dropped)}, 0.0
	for i, sign := range [...]float64{1, -1} {
		side := a.sides[i] // settled, so the copy shares no chunk
		side.shorten(differences.Dropped)
		x.settle(&side)
		for k, f := range side.Fingerprints {
			differences.add(tallied{f, sign * (side.Counts[k] / max(spans[i], 1))})
		}
		ofAny += sign * (sum(side.Counts) / max(spans[i], 1))
	}
	x.settle(&differences)
	a.difference = math.Abs(ofAny)
	for _, d := range differences.Counts {
		a.difference = max(a.difference, math.Abs(d))
	}
}

// series returns the most series that the attribute can have: on each side the total, the values, and the mark that
// there are further ones.
func (a *comparedAttr) series(top int) (n int) {
	for i := range a.sides {
		switch t := &a.sides[i]; {
		case t.Dropped > 0:
			n += top + 2
		case len(t.Fingerprints) > 0:
			n += 1 + min(len(t.Fingerprints), top+1)
		}
	}
	return n
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}
