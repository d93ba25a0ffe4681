package metrics

import (
	"cmp"
	"math/bits"
	"math/rand/v2"
	"runtime"
	"slices"

	"github.com/ringctl/ringctl/engine/query/eval"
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
	sizeTallied = 40
)

// Tally counts the values of an attribute on one side of compare(), without labels and steps.
type Tally struct {
	Side, Attr   string
	Fingerprints []uint64  // distinct; see [eval.Fingerprint]
	Counts       []float64 // parallel to Fingerprints; nil in a request
	// Dropped is the number of low bits that are cleared in all fingerprints.
	Dropped uint8

	// slots is a hash table with linear probing that is at most half full. It is nil until add needs it. A slot holds
	// 32 bits of a hash, whose first bits are its index, and a position plus 1. So a new value costs one miss of the
	// processor's cache, and growing none.
	slots []uint64
}

// comparedGroup is an attribute on one side of compare().
type comparedGroup struct{ side, attr string }

func (t *Tally) group() comparedGroup { return comparedGroup{t.Side, t.Attr} }

// add counts a value, and returns its position plus 1.
func (t *Tally) add(fingerprint uint64, count float64) int {
	if 2*len(t.Fingerprints) >= len(t.slots) {
		t.grow()
	}
	fingerprint = t.prefix(fingerprint)
	slot, hash := t.slot(fingerprint)
	if *slot == 0 {
		t.Fingerprints, t.Counts = append(t.Fingerprints, fingerprint), append(t.Counts, count)
		*slot = hash | uint64(len(t.Fingerprints))
	} else {
		t.Counts[uint32(*slot)-1] += count
	}
	return int(uint32(*slot))
}

func (t *Tally) grow() {
	old, size := t.slots, max(8, 2<<bits.Len(uint(len(t.Fingerprints))))
	t.slots = make([]uint64, size)
	t.Fingerprints = slices.Grow(t.Fingerprints, size/2-len(t.Fingerprints))
	t.Counts = slices.Grow(t.Counts, size/2-len(t.Counts))
	if old == nil {
		for i, f := range t.Fingerprints {
			slot, hash := t.slot(f)
			*slot = hash | uint64(i+1)
		}
	}
	for _, slot := range old {
		if slot == 0 {
			continue
		}
		i := t.home(slot)
		for t.slots[i] != 0 {
			i = (i + 1) & (size - 1)
		}
		t.slots[i] = slot
	}
}

// addSeries counts the value of a series.
func (t *Tally) addSeries(s *PartialSeries) {
	t.add(eval.Fingerprint(&s.Labels[1].Value), sum(s.Counts))
}

// count returns the count of a value in a tally that add has filled.
func (t *Tally) count(fingerprint uint64) float64 {
	if i := t.position(fingerprint); i > 0 {
		return t.Counts[i-1]
	}
	return 0
}

func (t *Tally) prefix(fingerprint uint64) uint64 { return fingerprint >> t.Dropped << t.Dropped }

// position returns the position of a value plus 1, or 0, in a tally that add has filled.
func (t *Tally) position(fingerprint uint64) int32 {
	if t.slots == nil {
		return 0
	}
	slot, _ := t.slot(t.prefix(fingerprint))
	return int32(*slot)
}

// newValueSet returns a tally in which to look up values.
func newValueSet(fingerprints []uint64, dropped uint8) *Tally {
	t := &Tally{Dropped: dropped}
	for _, f := range fingerprints {
		t.add(f, 0)
	}
	return t
}

// slotMultiplier is random, so that senders cannot choose values that collide.
var slotMultiplier = rand.Uint64() | 1

// slot returns the slot of a value, which holds 0 if the value is new, and the high bits of its hash.
func (t *Tally) slot(fingerprint uint64) (slot *uint64, hash uint64) {
	hash = slotHash(fingerprint)
	for i := t.home(hash); ; i = (i + 1) & (len(t.slots) - 1) {
		slot = &t.slots[i]
		if *slot == 0 || (*slot>>32<<32 == hash && t.Fingerprints[uint32(*slot)-1] == fingerprint) {
			return slot, hash
		}
	}
}

func slotHash(fingerprint uint64) uint64 {
	high, low := bits.Mul64(fingerprint, slotMultiplier)
	return (high ^ low) * slotMultiplier >> 32 << 32
}

// home returns the first slot to try for a hash.
func (t *Tally) home(hash uint64) int { return int(hash >> 32 * uint64(len(t.slots)) >> 32) }

func (t *Tally) reset() {
	if len(t.slots) > 256+16*len(t.Fingerprints) { // clearing them would cost more than the values did
		t.slots = nil
	}
	t.Fingerprints, t.Counts = t.Fingerprints[:0], t.Counts[:0]
	clear(t.slots)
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
		if x := t.at(i); len(best) < n || x.compare(best[n-1]) < 0 {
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

func (t *Tally) merge(o *Tally) {
	t.shorten(o.Dropped)
	const batch = 64
	for i, f := range o.Fingerprints {
		if i%batch == 0 && len(t.slots) > 1<<14 {
			t.touch(o.Fingerprints[i:min(i+batch, len(o.Fingerprints))])
		}
		t.add(f, o.Counts[i])
	}
}

// touch loads the slots of some values into the processor's cache. It waits for all misses at once, and add for one
// after the other.
func (t *Tally) touch(fingerprints []uint64) {
	var sum uint64
	for _, f := range fingerprints {
		sum += t.slots[t.home(slotHash(t.prefix(f)))]
	}
	runtime.KeepAlive(sum)
}

// shorten drops at least some bits of the fingerprints.
func (t *Tally) shorten(dropped uint8) {
	if long := *t; dropped > long.Dropped {
		*t = Tally{Side: t.Side, Attr: t.Attr, Dropped: dropped}
		t.merge(&long)
	}
}

func (l *FunctionResult) talliedValues() (n int) {
	for _, t := range l.Tallies {
		n += len(t.Fingerprints)
	}
	return n
}

// limitTallies finds the highest limit for each tally that keeps all within maxTallied, and shortens
// those above it. That limit only falls as results are merged.
func (l *FunctionResult) limitTallies() {
	exceeds := func(t *Tally, limit int) bool { return t.Dropped > 0 || len(t.Fingerprints) > limit }
	total := func(limit int) (n int) {
		for _, t := range l.Tallies {
			if exceeds(t, limit) {
				n += limit
			} else {
				n += len(t.Fingerprints)
			}
		}
		return n
	}
	limit := maxTallied
	for limit > 2 && total(limit) > maxTallied {
		limit /= 2
	}
	for _, t := range l.Tallies {
		if exceeds(t, limit) {
			t.shorten(uint8(bits.LeadingZeros64(uint64(limit - 1))))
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
	l.limitTallies()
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
