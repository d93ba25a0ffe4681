package origin

import (
	"math"
	"slices"
	"time"
)

const (
	// Evidence is a negative natural logarithm: chance gives these with probabilities of about 1e-3, 1e-5 and 1e-9.
	someEvidence, clearEvidence, strongEvidence = 6.0, 12.0, 20.0
	// leastDelay is the added time in seconds, for each trace, below which nothing is reported.
	leastDelay = 0.01
	// leastLength tells an incident from a pause, such as one of the GC, which also delays many traces in a row.
	// What is over or has happened before has to be longer, unless the user has named its time.
	leastLength, leastPastLength = 5 * time.Second, 30 * time.Second
	// moreOften is the factor by which the share of affected traces has to grow.
	moreOften = 3
	// failureEffect ranks errors and silence like a delay by a factor of 20.
	failureEffect = 3.0
)

// changes returns a finding for each owner whose values have changed in a way that matters.
//
// One test serves all kinds: is a value above some bound more often in a run of traces than in the others? Unlike a
// comparison of medians, it also finds a fault of one pod in ten. Real systems drift all the time, so significance is
// never enough: each kind also needs an effect, and the smaller that is, the more evidence.
func (m measures) changes(r Request) (found []Finding) {
	for _, o := range m.owners() {
		var best *change
		var bestEffect float64
		for _, bound := range bounds(o.kind, m[o]) {
			c := findChange(m[o], bound, r)
			if c == nil || !c.lasts(r) || (best != nil && c.evidence <= best.evidence) {
				continue
			}
			if effect := c.effect(o); effect > 0 {
				best, bestEffect = c, effect
			}
		}
		if best != nil {
			f := best.finding(o)
			f.Score = math.Sqrt(2*best.evidence) * bestEffect
			if o.kind.isDelay() {
				f.delay = shareAbove(best.during, best.bound) * (f.After.Value - f.Before.Value) * best.spansPerTrace()
			}
			if o.kind == Way {
				f.leaning = m.strain(o.caller, o, f.window) - m.strain(o.service, o, f.window)
			}
			found = append(found, f)
		}
	}
	return found
}

// strain counts the other ways of a service, and its work, that are much slower in a window. Each may have too few
// traces for a finding of its own, but together they tell which end of a slow way is at fault.
func (m measures) strain(service string, except owner, w Window) (n int) {
	for o, list := range m {
		isWay := o.kind == Way && o != except && (o.service == service || o.caller == service)
		if !isWay && o != (owner{kind: Work, service: service}) {
			continue
		}
		if before, during := split(list, w); len(before) > 0 && len(during) > 0 {
			n += int(oneIf(median(during, observation.value) >= 5*median(before, observation.value)+leastDelay))
		}
	}
	return n
}

// bounds returns the values that may separate affected observations from usual ones.
func bounds(kind Kind, list []observation) (all []float64) {
	low, high := quantile(list, 0.02, observation.value), quantile(list, 1, observation.value)
	distance := max(low/4, leastDelay/10)
	switch kind {
	case Errors, Silent:
		return []float64{0}
	case FewerCalls:
		return []float64{0.99}
	case MoreCalls:
		distance = 0.7
	case Queue:
		distance = leastDelay
	default:
	}
	for ; low+distance < high; distance *= 1.5 {
		all = append(all, low+distance)
	}
	return all
}

func (c *change) lasts(r Request) bool {
	first, last := c.affected[0].span, c.affected[len(c.affected)-1].span
	if !c.isNamed && first.start.Sub(c.before[0].span.start) < min(leastPastLength, r.length()/10) {
		return false // a few seconds do not show what is usual
	}
	least := leastLength
	isFamiliar := len(above(c.before, c.bound)) > 1 && c.evidence < 2*strongEvidence
	if (c.isOver || isFamiliar) && !c.isNamed {
		least = leastPastLength
	}
	return len(c.affected) > 1 && last.start.Sub(first.start) >= min(least, r.length()/4)
}

// breaksHabit reports whether calls were steady for long, and have been different ever since. Which calls a request
// makes depends on its data, and that comes in phases: a cache is warm, a product is sold out. So calls that come and
// go are no incident, however significant each phase is.
func (c *change) breaksHabit() bool {
	if c.isOver || (!c.isNamed && len(c.before) < len(c.during)/2) {
		return false
	}
	return !slices.ContainsFunc([]bool{false, true}, func(hit bool) bool {
		t := newTally(len(c.before), func(i int) (int, int) { return 1, int(oneIf((c.before[i].value() > c.bound) == hit)) })
		return t.bestRun(-1).evidence >= someEvidence
	})
}

// effect returns about the logarithm of the factor by which things have got worse; 0 if that does not matter.
func (c *change) effect(o owner) float64 {
	before, during := shareAbove(c.before, c.bound), shareAbove(c.during, c.bound)
	if o.kind == FewerCalls {
		always := before == 0 && len(c.before) >= leastTraces
		isClear := c.evidence >= 2*strongEvidence || (always && c.evidence >= clearEvidence-2*startCost)
		return oneIf(isClear && 1-during <= (1-before)/moreOften && !c.isRenaming(during-before) && c.breaksHabit())
	}
	if during < min(moreOften*before, before+0.5) {
		return 0
	}
	switch o.kind {
	case Errors:
		return failureEffect * oneIf(c.evidence >= clearEvidence)
	case Silent:
		return failureEffect * oneIf(c.evidence >= clearEvidence && during >= 0.9)
	case MoreCalls:
		return c.effectOfCalls()
	default:
		return c.effectOfDelay(o.kind, during)
	}
}

func childCount(o observation) float64   { return float64(len(o.span.children)) }
func spanSeconds(o observation) float64  { return o.span.duration.Seconds() }
func entrySeconds(o observation) float64 { return o.span.entry().duration.Seconds() }

// isRenaming reports whether other calls have taken the place of those that a share of the spans has lost.
func (c *change) isRenaming(lost float64) bool {
	return sum(c.before, childCount)/float64(len(c.before))-sum(c.during, childCount)/float64(len(c.during)) < lost/2
}

// effectOfCalls requires that the calls are additional ones, and that they are many or cost time.
func (c *change) effectOfCalls() float64 {
	usual, now := median(c.before, observation.value), median(c.affected, observation.value)
	fast, slow := median(c.before, spanSeconds), median(c.affected, spanSeconds)
	additional := median(c.affected, childCount) > median(c.before, childCount)
	costly := slow >= 1.5*fast && slow-fast >= leastDelay
	many := now >= max(moreOften*usual, quantile(c.before, 0.9, observation.value)+4)
	matters := many || ((costly || now >= usual+2) && c.breaksHabit())
	if c.evidence < strongEvidence || now < 2*usual || !additional || !matters {
		return 0
	}
	return max(math.Log((now+1)/(usual+1)), logFactor(fast, slow))
}

func (c *change) spansPerTrace() float64 {
	return median(c.affected, func(o observation) float64 { return float64(o.spans) })
}

func (c *change) effectOfDelay(kind Kind, share float64) float64 {
	usual, high := median(c.before, observation.value), quantile(c.before, 0.9, observation.value)
	now := median(c.affected, observation.value)
	if kind == Queue { // only differences are free of the clocks
		zero := quantile(c.before, 0, observation.value) - leastDelay
		usual, high, now = usual-zero, high-zero, now-zero
	}
	added := (now - usual) * c.spansPerTrace()
	// felt is the delay of an average request, as a share of its usual duration.
	felt := share * added / max(median(c.before, entrySeconds), 1e-6)
	var needed float64
	switch {
	case added < leastDelay:
		return 0
	case now >= 10*high && added >= 10*leastDelay && share >= 0.75:
		needed = someEvidence
	case now >= 5*usual && now >= 2*high && (felt >= 0.25 || share*added >= 2*leastDelay):
		needed = clearEvidence
	case now >= 2*high && added >= 10*leastDelay && felt >= 0.25 && share >= 0.75:
		needed = clearEvidence // a short quiet time cannot give the evidence of the next case
	case now >= 1.5*usual && felt >= 0.25 && share >= 0.75:
		needed = 2 * strongEvidence
	default:
		return 0
	}
	return logFactor(usual, usual+share*(now-usual)) * oneIf(c.evidence >= needed)
}

// logFactor compares two times in seconds. It adds a millisecond, because factors of microseconds mean nothing.
func logFactor(before, after float64) float64 { return math.Log((after + 0.001) / (before + 0.001)) }
