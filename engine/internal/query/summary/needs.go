package summary

import (
	"cmp"
	"slices"
)

// Needs lists the demands of a request on summaries.
type Needs struct {
	Start, End int64 // the spans that start in (Start, End] count
	Step       int64 // steps begin at Start; 0 for a request that only lists the series of whole hours
	Measures   []Measure
	Names      bool // it uses the names of spans
	RootTest   bool // it tells root spans from others
	// WholeWeights is set for extrapolated histograms. A scan rounds their weights in the order of its rows, which a
	// summary does not know.
	WholeWeights bool
}

// Measure is a kind of rows that a request reads.
type Measure struct {
	Kind      Kind
	OnlyRoots bool
}

// Clip returns the part (from, to] of an hour that is within the range. It may be empty.
func (n *Needs) Clip(h Hour) (from, to int64) { return max(n.Start, h.Start()), min(n.End, h.End()) }

// Choose returns a summary for each hour that one can answer, and those hours.
func (n *Needs) Choose(offered []string) (names []Name, hours Hours) {
	for _, text := range offered {
		if name, ok := ParseName(text); ok && n.fits(name) {
			names = append(names, name)
		}
	}
	slices.SortStableFunc(names, func(a, b Name) int { return cmp.Compare(a.Hour, b.Hour) })
	names = slices.CompactFunc(names, func(a, b Name) bool { return a.Hour == b.Hour })
	for _, name := range names {
		hours = append(hours, name.Hour)
	}
	return names, hours
}

func (n *Needs) fits(name Name) bool {
	from, to := n.Clip(name.Hour)
	switch {
	case name.contents == 0, from >= to, n.Step == 0 && to-from < hour:
		return false
	case n.Names && name.contents&hasNames == 0, n.WholeWeights && name.contents&wholeWeights == 0:
		return false
	}
	return !slices.ContainsFunc(n.Measures, func(m Measure) bool { return n.table(name, m) < 0 })
}

// manyHours is the range from which one exemplar for each hour and series fills a chart.
const manyHours = 48 * hour

// table returns the table to read for a measure, or -1. It is the coarsest of which no slot lies in two steps.
func (n *Needs) table(name Name, m Measure) int {
	found := -1
	for i, t := range tables {
		switch {
		case name.contents>>i&1 == 0, t.kind != m.Kind, t.onlyRoots() && !m.OnlyRoots:
		case t.kind == Exemplars && n.End-n.Start < manyHours:
			found = i // they have their own times, so the finest is the best
		case t.kind == Exemplars, n.aligned(name.Hour, t.slot):
			return i
		}
	}
	return found
}

// aligned reports whether every bound of a step within an hour is a multiple of a length.
func (n *Needs) aligned(h Hour, length int64) bool {
	from, to := n.Clip(h)
	toNext := n.Step - (from-n.Start)%n.Step
	switch {
	case from%length != 0 || to%length != 0:
		return false
	case toNext >= to-from:
		return true
	}
	return toNext%length == 0 && (n.Step >= to-from-toNext || n.Step%length == 0)
}

// Holds reports whether the request reads every block whose spans the summary counts. reads returns true for a block
// that is read with all its rows. The caller must also check that no other source touches the hour.
//
// A block may be absent if none of its spans counts. But if blocks decided together which spans are roots, a scan
// would agree only if it saw them all.
func (n *Needs) Holds(s *Summary, reads func(block string) bool) bool {
	h, needsAll := s.Name.Hour, s.joined && n.RootTest
	if needsAll && (n.Step == 0 || n.Start > h.Start()-margin || n.End < h.End()+margin) {
		return false
	}
	from, to := n.Clip(h)
	for id, x := range s.Blocks {
		if x.Hours.Has(h) && !reads(id) && (needsAll || (x.Last > from && x.First <= to)) {
			return false
		}
	}
	return true
}
