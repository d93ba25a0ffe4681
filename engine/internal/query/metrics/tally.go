package metrics

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// compare() cannot keep a series for each value of an attribute such as user.id, and no unit knows
// which values are the most frequent in all. So the first pass only tallies such values, and
// [Plan.Recount] computes the series of the most frequent ones.

const (
	// maxTallied bounds the values in all tallies of a result. Beyond it the largest tallies count
	// values with the same prefix together. Frequent values still stand out, and unlike dropping rare
	// values it gives the same result in any order of units.
	maxTallied = 1 << 20
	// sizeTally and sizeTallied are the estimated memory of an empty tally and of a value in it.
	sizeTally   = 200
	sizeTallied = 20
)

// Tally counts the values of an attribute on one side of compare(), without labels and steps.
type Tally struct {
	Side, Attr   string
	Fingerprints []uint64  // distinct; see [eval.Fingerprint]
	Counts       []float64 // parallel to Fingerprints; nil in a request
	// Dropped is the number of low bits that are cleared in all fingerprints.
	Dropped uint8

	// Looking up each added value in a large table would wait for memory every time. So values are only appended, and
	// a settler combines many at once. The fields above lack them until then.
	added   [][]tallied // in chunks, so that growing copies nothing
	pending int         // values in added
	// dense says that Fingerprints lists every prefix in ascending order, so that a value is counted in its place.
	dense bool
}

// comparedGroup is an attribute on one side of compare().
type comparedGroup struct{ side, attr string }

func (t *Tally) group() comparedGroup { return comparedGroup{t.Side, t.Attr} }

// add counts a value.
func (t *Tally) add(v tallied) { t.addAll([]tallied{v}) }

// addAll counts values.
func (t *Tally) addAll(values []tallied) {
	if t.dense {
		for _, v := range values {
			t.Counts[v.fingerprint>>t.Dropped] += v.count
		}
		return
	}
	for len(values) > 0 {
		if n := len(t.added); n == 0 || len(t.added[n-1]) == cap(t.added[n-1]) {
			t.added = append(t.added, newChunk(t.pending, len(values)))
		}
		last := &t.added[len(t.added)-1]
		n := min(len(values), cap(*last)-len(*last))
		*last, values, t.pending = append(*last, values[:n]...), values[n:], t.pending+n
	}
}

// addSeries counts the value of a series.
func (t *Tally) addSeries(s *PartialSeries) {
	t.add(tallied{eval.Fingerprint(&s.Labels[1].Value), sum(s.Counts)})
}

// addSettled counts the values that are settled in another tally.
func (t *Tally) addSettled(o *Tally) {
	var batch [256]tallied
	for from := 0; from < len(o.Fingerprints); from += len(batch) {
		values := batch[:min(len(batch), len(o.Fingerprints)-from)]
		for i := range values {
			values[i] = o.at(from + i)
		}
		t.addAll(values)
	}
}

// tallied is an entry of a tally.
type tallied struct {
	fingerprint uint64
	count       float64
}

func (t *Tally) at(i int) tallied { return tallied{t.Fingerprints[i], t.Counts[i]} }

// compare orders values by frequency. The order of equally frequent ones does not depend on how a
// query is divided.
func (a tallied) compare(b tallied) int {
	return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.fingerprint, b.fingerprint))
}

// top returns the n most frequent values.
func (t *Tally) top(n int) []uint64 {
	best := make([]tallied, 0, n+1)
	for i := range t.Fingerprints {
		if x := t.at(i); len(best) < n || (x.count >= best[n-1].count && x.compare(best[n-1]) < 0) {
			at, _ := slices.BinarySearchFunc(best, x, tallied.compare)
			best = slices.Insert(best, at, x)
			best = best[:min(len(best), n)]
		}
	}
	out := make([]uint64, len(best))
	for i := range best {
		out[i] = best[i].fingerprint
	}
	return out
}

// merge adds the values of another tally.
func (t *Tally) merge(o *Tally) {
	t.shorten(o.Dropped)
	t.addSettled(o)
	for _, chunk := range o.added {
		t.addAll(chunk)
	}
}

// shorten drops at least some bits of the fingerprints.
func (t *Tally) shorten(dropped uint8) {
	if long := *t; dropped > long.Dropped {
		*t = Tally{Side: t.Side, Attr: t.Attr, Dropped: dropped}
		t.merge(&long)
	}
}

// makeDense drops at least some bits of the fingerprints, and gives each prefix a place.
func (t *Tally) makeDense(dropped uint8) {
	long := *t
	if long.dense && long.Dropped >= dropped {
		return
	}
	*t = Tally{Side: t.Side, Attr: t.Attr, Dropped: min(max(dropped, long.Dropped), 64), dense: true}
	t.Fingerprints, t.Counts = make([]uint64, 1<<(64-t.Dropped)), make([]float64, 1<<(64-t.Dropped))
	for i := range t.Fingerprints {
		t.Fingerprints[i] = uint64(i) << t.Dropped
	}
	t.merge(&long)
	long.freeAdded()
}

func talliedValues(tallies []*Tally) (n int) {
	for _, t := range tallies {
		n += len(t.Fingerprints) + t.pending
	}
	return n
}

// limitTallies settles tallies, finds the highest limit for each that keeps all within maxTallied, and shortens
// those above it. That limit only falls as values are added, so it does not matter how often this is called.
func limitTallies(x *settler, tallies []*Tally) {
	sizes := make([]int, len(tallies))
	for i, t := range tallies {
		sizes[i] = math.MaxInt // a tally that is short already exceeds any limit
		if t.Dropped == 0 {
			x.settle(t)
			sizes[i] = len(t.Fingerprints)
		}
	}
	total := func(limit int) (n int) {
		for _, size := range sizes {
			n += min(size, limit)
		}
		return n
	}
	limit := maxTallied
	for limit > 2 && total(limit) > maxTallied {
		limit /= 2
	}
	for i, t := range tallies {
		if sizes[i] > limit {
			t.makeDense(uint8(bits.LeadingZeros64(uint64(limit - 1))))
		}
	}
}

// mergeTallies adds the tallies of another result whose series are merged already. Afterwards each
// group has either a tally, or its total and at most TallyAbove series of values. Beyond a number of series, all groups
// get a tally; that number leaves room for the candidates of a second pass.
func (l *FunctionResult) mergeTallies(o *FunctionResult, steps int) {
	if l.TallyAbove = max(l.TallyAbove, o.TallyAbove); l.TallyAbove == 0 {
		return
	}
	tallies, values := map[comparedGroup]*Tally{}, map[comparedGroup]int{}
	for _, t := range l.Tallies {
		tallies[t.group()] = t
	}
	tallyOf := func(g comparedGroup) *Tally {
		if tallies[g] == nil {
			tallies[g] = &Tally{Side: g.side, Attr: g.attr}
			l.Tallies = append(l.Tallies, tallies[g])
		}
		return tallies[g]
	}
	for _, from := range o.Tallies {
		tallyOf(from.group()).merge(from)
	}
	for i := range l.Series {
		if g, isValue := groupOf(&l.Series[i]); isValue {
			values[g]++
		}
	}
	fits := len(l.Series) <= 3*maxComparedSeries(steps)
	l.Series = slices.DeleteFunc(l.Series, func(s PartialSeries) bool {
		g, isValue := groupOf(&s)
		if g.side == "" || (fits && tallies[g] == nil && values[g] <= l.TallyAbove) {
			return false
		}
		if t := tallyOf(g); isValue { // the next pass counts the total of each group with a tally
			t.addSeries(&s)
		}
		l.index = nil
		return true
	})
	limitTallies(new(settler), l.Tallies)
}

// groupOf returns the group of a series of compare(), and whether the series counts one value.
func groupOf(s *PartialSeries) (g comparedGroup, isValue bool) {
	if len(s.Labels) < 2 {
		return g, false
	}
	for _, side := range sides {
		if kind := s.Labels[0].Value.Bytes; len(kind) >= len(side) && string(kind[:len(side)]) == side {
			return comparedGroup{side, s.Labels[1].Key}, len(kind) == len(side) && len(s.Labels) == 2
		}
	}
	return g, false
}
