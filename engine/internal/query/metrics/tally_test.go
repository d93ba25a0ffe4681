package metrics

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const frequent = 0xABCDEF0123456789

// tallyUnits merges units with many rare values in one attribute and few in another.
func tallyUnits(t *testing.T, units []int) (sum FunctionResult) {
	for _, unit := range units {
		random := rand.New(rand.NewPCG(uint64(unit), 0))
		many, few := &Tally{Attr: "many"}, &Tally{Attr: "few"}
		many.add(tallied{frequent, 2})
		for range 50_000 {
			many.add(tallied{random.Uint64(), 1})
		}
		few.add(tallied{uint64(unit), float64(unit)})
		sum.mergeTallies(&FunctionResult{Tallies: []*Tally{many, few}, TallyAbove: 1}, 1)
		if n := talliedValues(sum.Tallies); n > maxTallied {
			t.Fatalf("%d values, want at most %d", n, maxTallied)
		}
	}
	return sum
}

func TestTalliesBeyondTheirLimit(t *testing.T) {
	testsize.OnlyLong(t)
	random := rand.New(rand.NewPCG(1, 2))
	whole, order := tallyUnits(t, random.Perm(26)), random.Perm(26)
	first, second := tallyUnits(t, order[:3]), tallyUnits(t, order[3:])
	first.mergeTallies(&second, 1)
	many, few := whole.Tallies[0], whole.Tallies[1]
	if got, want := first.Tallies[0].top(20), many.top(20); !slices.Equal(got, want) {
		t.Errorf("in another order the top values are %x, want %x", got, want)
	}
	if got := many.top(1); many.Dropped == 0 || got[0] != frequent>>many.Dropped<<many.Dropped {
		t.Errorf("top value %x without %d bits, want a prefix of %x", got, many.Dropped, uint64(frequent))
	}
	if got, want := few.top(2), []uint64{25, 24}; !slices.Equal(got, want) {
		t.Errorf("top values of the small tally %v, want %v", got, want)
	}
}

// Only the distinct values decide which tallies are shortened, however many repeats are pending.
func TestTalliesAtTheirLimit(t *testing.T) {
	const half, quarter = maxTallied / 2, maxTallied / 4
	for _, c := range []struct{ distinct, want []int }{
		{[]int{half, half}, []int{half, half}},
		{[]int{half + 1, half}, []int{half, half}},
		{[]int{half + 1, half, 1}, []int{quarter, quarter, 1}},
		{[]int{maxTallied, quarter, quarter}, []int{half, quarter, quarter}},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		tallies := make([]*Tally, len(c.distinct))
		for i, n := range c.distinct {
			tallies[i] = new(Tally)
			for range n {
				v := tallied{random.Uint64(), 1}
				tallies[i].addAll([]tallied{v, v})
			}
		}
		limitTallies(new(settler), tallies)
		for i, got := range tallies {
			short, spans := c.want[i] < c.distinct[i], float64(2*c.distinct[i])
			if len(got.Fingerprints) != c.want[i] || (got.Dropped > 0) != short || sum(got.Counts) != spans {
				t.Errorf("tally %d of %v: got %d values without %d bits and %v spans, want %d values (shortened: %v) and %v",
					i, c.distinct, len(got.Fingerprints), got.Dropped, sum(got.Counts), c.want[i], short, spans)
			}
		}
	}
}

// A tally counts like a map, whenever it is settled or shortened.
func TestTallyAgainstMap(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 3))
		var tally Tally
		var memory settler
		all, values := map[uint64]float64{}, uint64(1)<<random.IntN(15)
		for range 8 {
			for range random.IntN(1 + 4<<(seed%14)) {
				v := tallied{random.Uint64N(values) * 0x9E3779B97F4A7C15, float64(1 + random.IntN(3))}
				tally.add(v)
				all[v.fingerprint] += v.count
			}
			switch random.IntN(8) {
			case 0:
				tally.shorten(uint8(random.IntN(60)))
			case 1:
				tally.makeDense(uint8(50 + random.IntN(10)))
			case 2, 3:
				memory.settle(&tally)
			}
		}
		memory.settle(&tally)
		got, want := map[uint64]float64{}, map[uint64]float64{}
		for f, count := range all {
			want[f>>tally.Dropped<<tally.Dropped] += count
		}
		for i, f := range tally.Fingerprints {
			if tally.Counts[i] > 0 {
				got[f] = tally.Counts[i]
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("seed %d: got %.200s, want %.200s", seed, fmt.Sprint(got), fmt.Sprint(want))
		}
	}
}

// A counter shortens its tallies less often than a merge of results does, stays within its memory, and
// ends with the same ones.
func TestCounterBeyondItsLimit(t *testing.T) {
	testsize.OnlyLong(t)
	p, err := Prepare(Request{Query: "{ } | compare({ true })", End: 1, Instant: true, Tally: true})
	if err != nil {
		t.Fatal(err)
	}
	little := budget.New(0, "").Query(sizeTallied*maxUnsettled, "limit")
	counter, random := p.comparison().newCounter(p, 0, little), rand.New(rand.NewPCG(1, 2))
	var merged, counted FunctionResult
	for range 7 {
		a, unit := &extractedAttr{name: "many"}, &Tally{Side: sides[0], Attr: "many"}
		var in countedRows
		for number := range uint32(maxTallied / 2) {
			v := tallied{random.Uint64(), float64(1 + random.IntN(1000))}
			a.fingerprints = append(a.fingerprints, v.fingerprint)
			in.rows, in.numbers = append(in.rows, comparedRow{weight: v.count}), append(in.numbers, number+1)
			unit.add(v)
		}
		merged.mergeTallies(&FunctionResult{Tallies: []*Tally{unit}, TallyAbove: 1}, 1)
		if _, err := counter.add(a, in); err != nil || talliedValues(counter.tallies) > maxUnsettled {
			t.Fatalf("got %d values and %v, want at most %d", talliedValues(counter.tallies), err, maxUnsettled)
		}
	}
	counter.finish(&counted)
	if got, want := counted.Tallies[0], merged.Tallies[0]; want.Dropped == 0 || !slices.Equal(got.Counts, want.Counts) {
		t.Errorf("got the top values %x, want the prefixes %x and the same counts", got.top(3), want.top(3))
	}
}
