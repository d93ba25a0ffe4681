package origin

import (
	"math"
	"slices"
	"time"
)

// changes returns a finding for each owner whose values have changed in a way that matters.
//
// One test serves all kinds: is a value above some bound more often in a run of traces than in the others? Unlike a
// comparison of medians, it also finds a fault of one pod in ten. Real systems drift all the time, so significance is
// never enough: each kind also needs an effect, and the smaller that is, the more evidence.
//
// hint, unless it is nil, proposes a sample for the clearest recent change that has too little evidence.
func (m measures) changes(r Request) (found []Finding, hint *suspect) {
	for _, o := range m.owners() {
		f, c := m.judge(o, r)
		if f != nil {
			found = append(found, *f)
		} else if c != nil && (hint == nil || c.evidence > hint.score) {
			hint = &suspect{scope: Scope{Service: o.service}, window: c.window, score: c.evidence, isHint: true}
		}
	}
	return found, hint
}

// judge returns the clearest change in any view of an owner. If none matters, it may return a promising one.
func (m measures) judge(o owner, r Request) (_ *Finding, hint *change) {
	var best *change
	var bestView view
	var bestEffect float64
	all := bounds(o.kind, m[o])
	if len(all) == 0 {
		return nil, nil
	}
	for _, v := range views(o, m[o]) {
		for _, bound := range all {
			c := findChange(v, bound, r)
			if c == nil || !c.lasts(r) || (best != nil && c.evidence <= best.evidence) {
				continue
			}
			if o.kind.isDelay() && c.isPastBurst(r) {
				continue
			}
			effect := c.effect(o)
			if effect > 0 && v.isPart && c.part(onlyCause(m[o], v.cause), o.service, o.isAtServer()) == nil {
				effect = 0 // the part is not clearly worse than the others, so it may be a lucky half of the sample
			}
			if effect > 0 {
				best, bestView, bestEffect = c, v, effect
			} else if (hint == nil || c.evidence > hint.evidence) && r.isNearEnd(c.window.Start) && c.isPromising(o) {
				hint = c
			}
		}
	}
	if best == nil {
		return nil, hint
	}
	f := best.finding(o)
	f.Score, f.excuse = score(best.evidence)*bestEffect, best.excuse(o, bestView.list, r.Window)
	_, alike := commonOperation(best.affected)
	f.witness = best.witness(f.Spans, typical(alike, nil).span)
	if o.kind.isDelay() {
		f.delay = shareAbove(best.during, best.bound) * (f.After.Value - f.Before.Value) * best.spansPerTrace()
	}
	if o.kind == Way {
		f.blamesCaller = m.strain(o.caller, o, f.window) > m.strain(o.service, o, f.window)
	}
	return &f, nil
}

// isPromising reports whether a change that still lasts only lacks evidence.
func (c *change) isPromising(o owner) bool {
	clearer := *c
	clearer.evidence = clearEvidence
	return !c.isOver && o.service != "" && clearer.effect(o) > 0
}

// score converts evidence to about the number of standard deviations that has the same probability.
func score(evidence float64) float64 { return math.Sqrt(2 * evidence) }

// strain counts the other ways of a service, and its work, that are much slower in a window. Each may have too few
// traces for a finding of its own, but together they tell which end of a slow way is at fault.
func (m measures) strain(service string, except owner, w Window) (n int) {
	for o, list := range m {
		isWay := o.kind == Way && o != except && (o.service == service || o.caller == service)
		if !isWay && o != (owner{kind: Work, service: service}) {
			continue
		}
		if before, during := split(list, w); len(before) > 0 && len(during) > 0 {
			n += int(oneIf(median(during, observation.value) >= muchSlower*median(before, observation.value)+leastDelay))
		}
	}
	return n
}

// bounds returns the values that may separate affected observations from usual ones.
func bounds(kind Kind, list []observation) (all []float64) {
	if !slices.ContainsFunc(list, func(o observation) bool { return o.value() != list[0].value() }) {
		return nil
	}
	low, high := quantile(list, lowQuantile, observation.value), quantile(list, 1, observation.value)
	distance := max(firstBound*low, resolution)
	switch kind {
	case Errors, Silent:
		return []float64{0}
	case FewerCalls:
		return []float64{neverCalled}
	case MoreCalls:
		distance = firstCallBound
	case Queue:
		distance = leastDelay
	default:
	}
	for ; low+distance < high; distance *= boundGrowth {
		all = append(all, low+distance)
	}
	return all
}

func (c *change) lasts(r Request) bool {
	baseline := c.affected[0].span.start.Sub(c.before[0].span.start)
	if !c.isNamed && baseline < min(leastPastLength, r.length()/baselinePart) {
		return false // a few seconds do not show what is usual
	}
	least := leastLength
	isFamiliar := len(above(c.before, c.bound)) > 1 && c.evidence < overwhelmingEvidence
	if (c.isOver || isFamiliar) && !c.isNamed {
		least = leastPastLength
	}
	return len(c.affected) > 1 && c.length() >= min(least, r.length()/changePart)
}

// isPastBurst reports whether a delay that seems to go on has faded, and was mostly one short burst. A few later slow
// traces would otherwise spare it the length that a past change needs. In a long range the slices of the sample look
// like bursts themselves, so counts decide there.
func (c *change) isPastBurst(r Request) bool {
	late := c.during[len(c.during)/2:]
	hasFaded := !c.isOver && 2*shareAbove(late, c.bound) <= shareAbove(c.during[:len(c.during)/2], c.bound)
	if c.isNamed || !hasFaded || r.length() > recentPart*leastPastLength {
		return false
	}
	half := len(c.affected) / 2
	for i, o := range c.affected[half:] {
		if 2*o.span.start.Sub(c.affected[i].span.start) < min(leastPastLength, r.length()/changePart) {
			return true
		}
	}
	return false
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
		isClear := c.evidence >= overwhelmingEvidence || (always && c.evidence >= novelEvidence)
		return oneIf(isClear && 1-during <= (1-before)/moreOften && !c.isRenaming(during-before) && c.breaksHabit())
	}
	if !isMuchMore(during, before) {
		return 0
	}
	switch o.kind {
	case Errors:
		isNew := c.isNovel && !c.isOver && len(c.affected) > leastAffected
		return failureEffect * oneIf(c.evidence >= clearEvidence || (isNew && (c.evidence >= novelEvidence || c.isRelease)))
	case Silent:
		return failureEffect * oneIf(c.evidence >= clearEvidence && during >= nearlyAll)
	case MoreCalls:
		return c.effectOfCalls()
	default:
		return c.effectOfDelay(o.kind, during)
	}
}

// isMuchMore compares two shares of affected traces.
func isMuchMore(share, usual float64) bool { return share >= min(moreOften*usual, usual+largeGrowth) }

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
	costly := slow >= somewhatSlower*fast && slow-fast >= leastDelay
	many := now >= max(moreOften*usual, quantile(c.before, nearlyAll, observation.value)+manyCalls)
	matters := many || ((costly || now >= usual+someCalls) && c.breaksHabit())
	if c.evidence < strongEvidence || now < callFactor*usual || !additional || !matters {
		return 0
	}
	return max(math.Log((now+1)/(usual+1)), logFactor(fast, slow))
}

func (c *change) spansPerTrace() float64 {
	return median(c.affected, func(o observation) float64 { return float64(o.spans) })
}

// effectOfDelay grades a delay of a share of the traces. The further it is from the usual values, the less evidence
// it needs.
func (c *change) effectOfDelay(kind Kind, share float64) float64 {
	usual, high := median(c.before, observation.value), quantile(c.before, nearlyAll, observation.value)
	now := median(c.affected, observation.value)
	if kind == Queue { // only differences are free of the clocks
		zero := quantile(c.before, 0, observation.value) - leastDelay
		usual, high, now = usual-zero, high-zero, now-zero
	}
	added := (now - usual) * c.spansPerTrace()
	// felt is the delay of an average request, as a share of its usual duration.
	felt := share * added / max(median(c.before, entrySeconds), time.Microsecond.Seconds())
	var needed float64
	switch {
	case added < leastDelay:
		return 0
	case now >= farSlower*high && added >= largeDelay && share >= most:
		needed = someEvidence
	case now >= muchSlower*usual && now >= clearlySlower*high &&
		(felt >= leastFelt || share*added >= clearlySlower*leastDelay):
		needed = clearEvidence
	case now >= clearlySlower*high && added >= largeDelay && felt >= leastFelt && share >= most:
		needed = clearEvidence // a short quiet time cannot give the evidence of the next case
	case now >= somewhatSlower*usual && felt >= leastFelt && share >= most:
		needed = overwhelmingEvidence
	default:
		return 0
	}
	return logFactor(usual, usual+share*(now-usual)) * oneIf(c.evidence >= needed)
}

// logFactor compares two times in seconds. It adds a millisecond, because factors of microseconds mean nothing.
func logFactor(before, after float64) float64 {
	return math.Log((after + resolution) / (before + resolution))
}
