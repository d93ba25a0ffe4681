package origin

import (
	"math"
	"slices"
	"sync"
	"time"
)

// run is the consecutive elements from one index until before another, in which hits are more frequent than elsewhere.
type run struct {
	from, to int
	// evidence is the negative logarithm of the probability that chance puts as many hits there, less the costs.
	evidence float64
}

// tally holds the running sums of trials and hits.
type tally struct{ trials, hits []int }

func newTally(n int, element func(i int) (trials, hits int)) tally {
	t := tally{make([]int, n+1), make([]int, n+1)}
	for i := range n {
		trials, hits := element(i)
		t.trials[i+1], t.hits[i+1] = t.trials[i]+trials, t.hits[i]+min(hits, trials)
	}
	return t
}

func (t tally) between(from, to int) (trials, hits int) {
	return t.trials[to] - t.trials[from], t.hits[to] - t.hits[from]
}

func (t tally) side(from, to int) Side {
	trials, hits := t.between(from, to)
	return Side{Value: float64(hits) / float64(max(trials, 1)), Total: trials, Affected: hits}
}

// dispersion returns how much more the first n elements differ among themselves than independent trials would, by
// Pearson's statistic; at least 1. Where hits come in bursts, that many hits count as one.
func (t tally) dispersion(n int) float64 {
	share := t.side(0, n).Value
	var statistic, elements float64
	for i := range n {
		if s := t.side(i, i+1); s.Total > 0 && share > 0 && share < 1 {
			statistic += float64(s.Total) * (s.Value - share) * (s.Value - share) / (share * (1 - share))
			elements++
		}
	}
	return max(statistic/max(elements, 1), 1)
}

// burstiness is the dispersion of groups of neighbouring elements. Traces that arrive together share their fate, so
// what has already come in bursts before a change is much less surprising than its count suggests.
func (t tally) burstiness(from, to int) float64 {
	n := (to - from + leastPerStep - 1) / leastPerStep
	return newTally(n, func(i int) (int, int) {
		return t.between(from+i*leastPerStep, min(from+(i+1)*leastPerStep, to))
	}).dispersion(n)
}

// surprise is the leading term of Fisher's exact test, which holds for small counts too.
func (t tally) surprise(from, to int) float64 {
	all, allHits := t.between(0, len(t.trials)-1)
	trials, hits := t.between(from, to)
	if float64(hits)*float64(all) <= float64(allHits)*float64(trials) {
		return 0
	}
	return logChoose(all, allHits) - logChoose(trials, hits) - logChoose(all-trials, allHits-hits)
}

// bestRun returns the run with the most evidence. named is the index at which the user expects it; it does not start
// before that. A negative one stands for none.
//
// The start and the end are improved in turn, which takes linear time.
func (t tally) bestRun(named int) run {
	n := len(t.trials) - 1
	best := run{n, n, math.Inf(-1)}
	try := func(from, to int) {
		if from >= to || from < named || t.trials[from] < leastBefore {
			return
		}
		evidence := t.surprise(from, to) - startCost*oneIf(from != named) - endCost*oneIf(to < n)
		if evidence > best.evidence {
			best = run{from, to, evidence}
		}
	}
	if t.hits[n] == 0 {
		return best
	}
	isHit := func(i int) bool { return t.hits[i+1] > t.hits[i] }
	for range 2 {
		for i, to := 0, best.to; i < to; i++ {
			if i == named || isHit(i) {
				try(i, to)
			}
		}
		for i, from := best.from, best.from; i < n; i++ {
			if i == n-1 || isHit(i) {
				try(from, i+1)
			}
		}
	}
	return best
}

func logChoose(n, k int) float64 { return logFactorial(n) - logFactorial(k) - logFactorial(n-k) }

// logFactorials covers the sizes of samples, for which most of the time would go into computing them.
var logFactorials = sync.OnceValue(func() []float64 {
	table := make([]float64, 1024)
	for n := 2; n < len(table); n++ {
		table[n] = table[n-1] + math.Log(float64(n))
	}
	return table
})

func logFactorial(n int) float64 {
	if table := logFactorials(); n < len(table) {
		return table[n]
	}
	value, _ := math.Lgamma(float64(n + 1))
	return value
}

// change is a time in which the observations of an owner are above a bound more often than at other times.
type change struct {
	bound, evidence float64
	window          Window
	// isNamed is true if it starts when the user has said, and isOver if it ends within the range.
	isNamed, isOver bool
	cause           string // of its view
	// isNovel is true for a kind of failure that did not occur before, and isRelease if it starts with a version.
	isNovel, isRelease bool
	// affected are those of during that are above the bound.
	before, during, affected []observation
}

// findChange returns the clearest change for a bound; nil if it has too little evidence for any kind.
func findChange(v view, bound float64, r Request) *change {
	list, named := v.list, -1
	if !r.At.IsZero() {
		named = indexAt(list, r.At)
	}
	t := newTally(len(list), func(i int) (int, int) { return 1, int(oneIf(list[i].value() > bound)) })
	best, isRelease := t.bestRun(named), false
	if first := indexAt(list, v.release); first > max(named, 0) && t.surprise(first, len(list)) >= best.evidence {
		best, isRelease = run{first, len(list), t.surprise(first, len(list))}, true // this start is no free choice
	}
	if best.evidence >= someEvidence && t.hits[best.from] > leastAffected {
		best.evidence /= (t.burstiness(0, best.from) + t.burstiness(best.from, best.to)) / 2
	}
	best.evidence -= v.cost
	if best.evidence < someEvidence {
		return nil
	}
	c := &change{bound: bound, evidence: best.evidence, before: list[:best.from], during: list[best.from:best.to],
		window: Window{list[best.from].span.start.Truncate(time.Second), r.End}}
	c.affected, c.isNamed, c.isOver = above(c.during, bound), best.from == named, best.to < len(list)
	c.cause, c.isNovel, c.isRelease = v.cause, v.cause != "" && t.hits[best.from] == 0, isRelease
	if c.isNamed {
		c.window.Start = r.At
	}
	if c.isOver {
		c.window.End = list[best.to-1].span.start.Truncate(time.Second).Add(time.Second)
	}
	return c
}

// length returns the time from the first affected trace to the last.
func (c *change) length() time.Duration {
	return c.affected[len(c.affected)-1].span.start.Sub(c.affected[0].span.start)
}

func split(list []observation, w Window) (before, during []observation) {
	return list[:indexAt(list, w.Start)], list[indexAt(list, w.Start):indexAt(list, later(w.Start, w.End))]
}

func indexAt(list []observation, at time.Time) int {
	i, _ := slices.BinarySearchFunc(list, at, func(o observation, at time.Time) int { return o.span.start.Compare(at) })
	return i
}

func above(list []observation, bound float64) []observation {
	return slices.DeleteFunc(slices.Clone(list), func(o observation) bool { return o.value() <= bound })
}

func below(list []observation, bound float64) []observation {
	return slices.DeleteFunc(slices.Clone(list), func(o observation) bool { return o.value() > bound })
}

// shareAbove returns the share of the observations above a bound, weighted by how they were sampled.
func shareAbove(list []observation, bound float64) float64 {
	weight := func(o observation) float64 { return o.span.weight }
	return sum(above(list, bound), weight) / max(sum(list, weight), 1)
}

func sum[T any](list []T, of func(T) float64) (total float64) {
	for _, element := range list {
		total += of(element)
	}
	return total
}

// quantile returns a quantile of the values of a list that is not empty.
func quantile[T any](list []T, q float64, of func(T) float64) float64 {
	values := make([]float64, len(list))
	for i, element := range list {
		values[i] = of(element)
	}
	slices.Sort(values)
	return values[int(q*float64(len(values)-1)+0.49)]
}

func median[T any](list []T, of func(T) float64) float64 { return quantile(list, 0.5, of) }
