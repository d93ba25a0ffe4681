package metrics

import (
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// comparisonCounter adds up the extracts of units. A result for each unit would cost more than counting it: it has
// hundreds of series, and most of its tallied values are new. Safe for concurrent use.
//
// Each group is either tallied or has series, and a group that gets too many series is tallied from then on. So which
// groups are tallied does not depend on the order of the units.
type comparisonCounter struct {
	p       *Plan
	recount map[comparedGroup]*valueSet // see comparison
	keep    int                         // values of a group that get a series
	memory  *budget.Budget
	omitted atomic.Bool // there were too many attributes

	mu       sync.Mutex
	attrs    map[string]*[len(sides)]groupCounts
	names    keyCount // of attrs
	tallies  []*Tally
	settler  settler
	tallied  int   // at least the values in tallies
	series   int   // in attrs
	labels   int64 // bytes of their labels
	tallyAll bool  // there were too many series

	// Memory for the current attribute.
	chosen  [len(sides)][]uint32 // numbers; a part of all or some
	some    [len(sides)][]uint32
	all     []uint32  // 1, 2, 3, …
	counts  []float64 // by cell
	values  []tallied
	targets []int32     // positions in steps, by cell
	steps   [][]float64 // counts of series
	discard []float64
}

// maxUnsettled bounds the values in the tallies of a counter, with repeats. Settling sorts up to maxTallied earlier
// values again, so the lower this is, the more often each is sorted. A query settles earlier if its tallies take more
// memory than it has left.
const maxUnsettled = 3 * maxTallied

// These limits bound the memory of compare() if the keys of spans contain IDs or text. Beyond them, only attributes
// that are frequent enough for a column are added.
const (
	maxComparedAttrs    = 50_000
	maxComparedKeyBytes = 8 << 20
)

// keyCount counts distinct keys.
type keyCount struct{ keys, bytes int }

func (n *keyCount) add(key string) { n.keys, n.bytes = n.keys+1, n.bytes+len(key) }

func (n keyCount) isFull() bool { return n.keys >= maxComparedAttrs || n.bytes >= maxComparedKeyBytes }

// groupCounts holds the counts of an attribute on one side.
type groupCounts struct {
	comparedGroup
	skipped bool      // by a second pass
	only    *valueSet // values that may get a series; nil: all
	tally   *Tally    // replaces the fields below

	series map[uint64]*valueSeries // by fingerprint
	rest   []float64               // spans with other values, by step
	cut    bool                    // values are left out without a tally
}

// valueSeries counts the spans with one value by step.
type valueSeries struct {
	counts []float64
	label  *trace.Value // nil until it is read
}

// cell returns the position of a value and a side in the arrays of a counter.
func cell(number, side uint32) uint32 { return number*(outside+1) + side }

func cells(a *extractedAttr) uint32 { return cell(uint32(len(a.fingerprints)+1), 0) }

// newCounter returns a counter for units with at most some attributes.
func (c *comparison) newCounter(p *Plan, attrs int, memory *budget.Budget) *comparisonCounter {
	return &comparisonCounter{
		p: p, recount: c.recount, keep: c.seriesPerGroup(p, attrs), memory: memory.Part(),
		attrs: map[string]*[len(sides)]groupCounts{}, discard: make([]float64, p.v.n),
	}
}

// unlabelledSeries is a series whose label the extract lacks.
type unlabelledSeries struct {
	*valueSeries
	number uint32
}

// add counts rows with the numbers of their values. The caller reads the labels of the series that it returns, and
// passes them to setLabel.
func (c *comparisonCounter) add(a *extractedAttr, in countedRows) (unlabelled []unlabelledSeries, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if a.rare && c.names.isFull() && c.attrs[a.name] == nil {
		c.omitted.Store(true)
		return nil, nil
	}
	groups := c.groupsOf(a.name)
	c.counts = c.counts[:0]
	for side := range groups {
		c.chooseValues(&groups[side], a, in, uint32(side))
	}
	if c.hasSeries(&groups[0]) || c.hasSeries(&groups[1]) {
		unlabelled = c.addToSeries(groups, a, in)
	}
	c.limit(groups)
	series := int64(c.series) * (sizeSeries + 2*eval.SizeAttribute + 8*int64(c.p.v.n))
	attrs := 2*sizeTally*c.names.keys + c.names.bytes
	return unlabelled, c.memory.Set(series + c.labels + int64(attrs+sizeTallied*c.tallied))
}

func (c *comparisonCounter) groupsOf(attr string) *[len(sides)]groupCounts {
	groups := c.attrs[attr]
	if groups != nil {
		return groups
	}
	groups = new([len(sides)]groupCounts)
	for i, side := range sides {
		g := &groups[i]
		g.comparedGroup = comparedGroup{side, attr}
		g.only = c.recount[g.comparedGroup]
		g.skipped = c.recount != nil && g.only == nil
	}
	c.attrs[attr] = groups
	c.names.add(attr)
	return groups
}

func (c *comparisonCounter) hasSeries(g *groupCounts) bool {
	return !g.skipped && g.tally == nil && !c.tallyAll
}

// chooseValues sets the numbers that may get a series on a side, or adds its rows to the tally.
func (c *comparisonCounter) chooseValues(g *groupCounts, a *extractedAttr, in countedRows, side uint32) {
	if g.skipped {
		return
	}
	if g.only != nil {
		c.some[side] = g.only.appendNumbers(c.some[side][:0], a.fingerprints)
		c.chosen[side] = c.some[side]
	} else {
		for len(c.all) < len(a.fingerprints) {
			c.all = append(c.all, uint32(len(c.all)+1))
		}
		c.chosen[side] = c.all[:len(a.fingerprints)]
	}
	if len(c.chosen[side]) <= c.keep && c.hasSeries(g) {
		return
	}
	if len(c.counts) == 0 {
		c.counts = append(c.counts, make([]float64, cells(a))...)
		in.count(c.counts)
	}
	c.values = appendCounted(c.values[:0], a.fingerprints, c.chosen[side], c.counts[side:])
	values := c.values
	switch {
	case len(values) <= c.keep && c.hasSeries(g):
	case len(values) == 0 && g.only == nil: // with candidates, only a tally tells that the total is missing
	case c.p.req.Tally:
		c.startTally(g)
		c.tallied -= g.tally.pending
		g.tally.addAll(values)
		c.tallied += g.tally.pending
	default:
		var t Tally
		t.addAll(values)
		c.settler.settle(&t)
		c.chosen[side], g.cut = newValueSet(t.top(c.keep), 0).appendNumbers(nil, a.fingerprints), true
	}
}

// appendCounted appends the values with some numbers, unless their count is 0. counts starts at the cell of a side.
func appendCounted(dst []tallied, fingerprints []uint64, numbers []uint32, counts []float64) []tallied {
	n := len(dst)
	dst = slices.Grow(dst, len(numbers))[:n+len(numbers)]
	for _, number := range numbers {
		count := counts[cell(number, 0)]
		dst[n] = tallied{fingerprints[number-1], count}
		n += int(min(math.Float64bits(count), 1)) // a branch could not be predicted
	}
	return dst[:n]
}

// addToSeries adds the rows of the sides that have series.
func (c *comparisonCounter) addToSeries(
	groups *[len(sides)]groupCounts, a *extractedAttr, in countedRows,
) (unlabelled []unlabelledSeries) {
	// The first targets are for the values of each side that are not chosen, and the next for rows without a value.
	const discard, unknown = int32(outside), -1
	steps := append(c.steps[:0], c.discard, c.discard, c.discard)
	targets := append(c.targets[:0], make([]int32, cells(a))...)
	for side := range outside {
		targets[cell(0, side)] = discard
		g := &groups[side]
		if !c.hasSeries(g) {
			continue
		}
		if g.rest == nil && len(c.chosen[side]) < len(a.fingerprints) {
			g.rest = make([]float64, c.p.v.n)
			c.series++
		}
		steps[side] = g.rest
		for _, number := range c.chosen[side] {
			targets[cell(number, side)] = unknown
		}
	}
	for in = in.addTo(targets, steps); len(in.numbers) > 0; in = in.addTo(targets, steps) {
		number, side := in.numbers[0], in.rows[0].side
		s := c.seriesOf(&groups[side], a, number)
		if s.label == nil {
			unlabelled = append(unlabelled, unlabelledSeries{s, number})
		}
		targets[cell(number, side)], steps = int32(len(steps)), append(steps, s.counts)
	}
	c.steps, c.targets = steps, targets
	return unlabelled
}

// seriesOf returns the series of a value, with a label if it has one already or the extract has.
func (c *comparisonCounter) seriesOf(g *groupCounts, a *extractedAttr, number uint32) *valueSeries {
	s := g.series[a.fingerprints[number-1]]
	if s == nil {
		if g.series == nil {
			g.series = map[uint64]*valueSeries{}
		}
		s = &valueSeries{counts: make([]float64, c.p.v.n)}
		g.series[a.fingerprints[number-1]] = s
		c.series++
	}
	if s.label == nil {
		s.label = a.label(number)
		if s.label != nil {
			c.labels += int64(len(s.label.Bytes))
		}
	}
	return s
}

// setLabel sets the label of a series that add has returned.
func (c *comparisonCounter) setLabel(s *valueSeries, label trace.Value) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.label != nil || s.counts == nil { // another unit has set it, or has made the group a tally
		return nil
	}
	s.label = &label
	c.labels += int64(len(label.Bytes))
	return c.memory.Take(int64(len(label.Bytes)))
}

// limit keeps the series and the tallies within their limits, after some groups have grown.
func (c *comparisonCounter) limit(groups *[len(sides)]groupCounts) {
	if !c.p.req.Tally {
		return // the counter has only one unit
	}
	for i := range groups {
		if len(groups[i].series) > c.keep {
			c.startTally(&groups[i])
		}
	}
	most := maxComparedSeries(c.p.v.n)
	if c.recount != nil {
		most *= 3 // see mergeTallies
	}
	if c.series > most && !c.tallyAll {
		c.tallyAll = true
		for _, groups := range c.attrs {
			for i := range groups {
				if g := &groups[i]; g.series != nil || g.rest != nil {
					c.startTally(g)
				}
			}
		}
	}
	if c.tallied > maxUnsettled || c.tallied > maxTallied*5/4 && !c.memory.HasRoom(int64(sizeTallied*c.tallied)) {
		limitTallies(&c.settler, c.tallies)
		c.tallied = talliedValues(c.tallies)
	}
}

// startTally replaces the series of a group by a tally, unless it has one.
func (c *comparisonCounter) startTally(g *groupCounts) {
	if g.tally != nil {
		return
	}
	g.tally = &Tally{Side: g.side, Attr: g.attr}
	for f, s := range g.series {
		g.tally.add(tallied{f, sum(s.counts)})
		s.counts = nil
		if s.label != nil {
			c.labels -= int64(len(s.label.Bytes))
		}
	}
	c.tallies, c.tallied, c.series = append(c.tallies, g.tally), c.tallied+len(g.series), c.series-len(g.series)
	if g.rest != nil {
		c.series--
	}
	g.series, g.rest = nil, nil
}

// finishResult is finish for the result of a query, which also gets the gaps.
func (c *comparisonCounter) finishResult(r *Result) {
	c.finish(&r.Functions[0])
	if c.omitted.Load() {
		r.AddGaps(gap.New(gap.Rare,
			"compare() leaves out rare attributes, because the spans have more than %d keys, or %d MiB of keys",
			maxComparedAttrs, maxComparedKeyBytes>>20))
	}
}

// finish writes the series and the tallies to a result. The counter must not be used afterwards.
func (c *comparisonCounter) finish(out *FunctionResult) {
	if c.p.req.Tally {
		out.TallyAbove = c.keep
	}
	limitTallies(&c.settler, c.tallies)
	for _, name := range slices.Sorted(maps.Keys(c.attrs)) {
		for i := range sides {
			if g := &c.attrs[name][i]; g.tally != nil {
				out.Tallies = append(out.Tallies, g.tally)
			} else {
				out.Series = g.appendSeries(out.Series, c.p.v.n)
			}
		}
	}
}

// appendSeries appends the total, the values and the mark of further ones, if the group has spans.
func (g *groupCounts) appendSeries(dst []PartialSeries, steps int) []PartialSeries {
	if len(g.series) == 0 && sum(g.rest) == 0 {
		return dst
	}
	labels := func(kind string, value trace.Value) []eval.Attribute {
		return []eval.Attribute{{Key: labelType, Value: trace.StringValue([]byte(kind))}, {Key: g.attr, Value: value}}
	}
	total := make([]float64, steps)
	copy(total, g.rest)
	dst = append(dst, PartialSeries{Labels: labels(g.side+"_total", trace.Value{}), Counts: total})
	for _, f := range slices.Sorted(maps.Keys(g.series)) {
		s := g.series[f]
		for step, n := range s.counts {
			total[step] += n
		}
		if s.label != nil { // otherwise reading it has failed, and the result has a gap
			dst = append(dst, PartialSeries{Labels: labels(g.side, *s.label), Counts: s.counts})
		}
	}
	if g.cut {
		dst = append(dst, PartialSeries{Labels: cutLabels(g.side, g.attr), Counts: make([]float64, steps)})
	}
	return dst
}
