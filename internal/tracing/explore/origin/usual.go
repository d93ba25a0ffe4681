package origin

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Traces that arrive together are not independent, and many systems are slow at regular times. So a change that is
// significant in a sample may still be what the system does all day. This file dismisses such changes.

// excuse is the reason why a change is no incident.
type excuse int

const (
	noExcuse  excuse = iota
	recurring        // it happens throughout the range
	otherWork        // it only concerns a kind of request that is new, or that was always like this
)

// recurs reports whether the level of some steps is reached in every period of a range.
//
// A burst may fall into one step or into two, so the levels are sums of two steps. The level of the change is their
// mean, weighted by themselves, so that calm steps between its bursts do not lower it.
func recurs(values []float64, isInside func(step int) bool) bool {
	if len(values) <= 2*periods {
		return false
	}
	var total, squares float64
	for i := range len(values) - 1 {
		if pair := values[i] + values[i+1]; isInside(i) || isInside(i+1) {
			total, squares = total+pair, squares+pair*pair
		}
	}
	level := comparableLevel
	if !isInside(len(values) - 1) {
		level = comparablePastLevel
	}
	var reached [periods]float64
	var inside, before, outside float64
	var insideSteps, beforeSteps, pause, longest int
	for i := range len(values) - 1 {
		pair := values[i] + values[i+1]
		pause++
		if pair > 0 && pair*total >= level*squares {
			reached[i*periods/(len(values)-1)] += pair
			pause = 0
		} else {
			pair = 0
		}
		switch {
		case isInside(i) || isInside(i+1):
			inside, insideSteps = inside+pair, insideSteps+1
			longest = max(longest, min(pause, insideSteps))
		case insideSteps == 0:
			before, outside, beforeSteps = before+pair, outside+pair, beforeSteps+1
		default:
			outside += pair
		}
	}
	// A lasting fault that began early is in every period too. It differs in that the time before it was calm, and
	// was much longer than any of its pauses.
	wasCalm := moreOften*before*float64(insideSteps) <= inside*float64(beforeSteps)
	if inside > outside && wasCalm && beforeSteps >= 2*longest {
		return false
	}
	return slices.Max(reached[:]) > 0 && slices.Min(reached[:]) >= comparableTime*slices.Max(reached[:])
}

// failuresRecur reports whether the share of failed requests in a window recurs. A step with few requests, such as
// the unfinished last one, counts as if it had the usual number. Only what exceeds the calm steps counts, unless the
// window is so short that it may be one of the bursts that every step has.
func failuresRecur(steps []Step, w Window) bool {
	steps = busy(steps)
	if len(steps) == 0 {
		return false
	}
	usual, shares := max(median(steps, Step.requests), leastPerStep), make([]float64, len(steps))
	calm := quantile(steps, 1-most, func(s Step) float64 { return float64(s.Failed) / s.requests() })
	if w.length() < min(leastPastLength, steps[0].length()) {
		calm = 0
	}
	for i, s := range steps {
		shares[i] = max(float64(s.Failed)-calm*s.requests(), 0) / max(s.requests(), usual)
	}
	return recurs(shares, func(i int) bool { return steps[i].overlaps(w) })
}

// isLevel reports whether the steps of a window have hardly more failures than the earlier steps let expect. The
// window may cover only a part of its steps, and then has to explain their excess alone.
func isLevel(steps []Step, w Window) bool {
	var before, during []Step
	var covered float64
	for _, s := range steps {
		if s.overlaps(w) {
			during = append(during, s)
			covered += s.requests() * s.within(w).length().Seconds() / s.length().Seconds()
		} else if s.Start.Before(w.Start) {
			before = append(before, s)
		}
	}
	usual, now := float64(joined(before).Failed)/max(joined(before).requests(), 1), joined(during)
	return float64(now.Failed)-usual*now.requests() < leastExcess*usual*covered
}

// slownessRecurs reports whether the time that the requests of a window take beyond the calm steps recurs.
func slownessRecurs(steps []Step, w Window) bool {
	steps = busy(steps)
	calm, usual := quantile(steps, hardlyAny, Step.seconds), median(steps, Step.requests)
	excess := make([]float64, len(steps))
	for i, s := range steps {
		excess[i] = max(s.Seconds-calm, 0) * min(s.requests()/usual, 1)
	}
	return recurs(excess, func(i int) bool { return steps[i].overlaps(w) })
}

// excuse returns what the sample itself says against a change.
func (c *change) excuse(o owner, list []observation, whole Window) excuse {
	switch {
	case c.recursIn(list, whole):
		return recurring
	case o.kind != Errors && o.kind != Silent && c.isOtherWork(o):
		return otherWork
	}
	return noExcuse
}

func (c *change) recursIn(list []observation, whole Window) bool {
	const sampleSteps = 60
	steps, length := make([]Step, sampleSteps), whole.length()/sampleSteps+1
	for _, o := range list {
		i := o.span.start.Sub(whole.Start) / length
		steps[i].Window = Window{whole.Start.Add(i * length), whole.Start.Add((i + 1) * length)}
		steps[i].Requests++
		steps[i].Failed += int(oneIf(o.value() > c.bound))
	}
	return isLevel(busy(steps), c.window) || failuresRecur(steps, c.window)
}

// isCommonIn reports whether the delay of a finding is common at other times in all samples, although the smaller
// sample of a suspect has missed it there. A job that runs a few times meets a busy moment in only some of its runs.
func (f *Finding) isCommonIn(list []observation) bool {
	c := f.change
	others := slices.DeleteFunc(slices.Clone(list), func(o observation) bool { return c.window.has(o.span.start) })
	before, _ := split(list, c.window)
	bound := max(c.bound, f.After.Value/moreOften)
	return f.Kind.isDelay() && len(above(before, bound)) >= leastBefore+moreOften*len(above(c.before, bound)) &&
		shareAbove(others, bound) >= hardlyAny
}

// isOtherWork reports whether the change vanishes when like is compared with like. A report that starts to run has
// slow queries, but that is no incident while the requests that were fast before stay fast.
func (c *change) isOtherWork(of owner) bool {
	entryOf := func(o observation) Scope {
		return Scope{Service: o.span.entry().service, Operation: o.span.entry().name}
	}
	wasFine, fine, during := map[Scope]bool{}, map[Scope]int{}, map[Scope]int{}
	high := quantile(c.before, nearlyAll, observation.value)
	for _, o := range below(c.before, c.bound) {
		entry := entryOf(o)
		fine[entry]++
		wasFine[entry] = wasFine[entry] || o.value() <= high || fine[entry] >= leastBefore
	}
	for _, o := range c.during {
		during[entryOf(o)]++
	}
	isOther := func(o observation) bool { // a name that occurs once probably has an ID
		return !wasFine[entryOf(o)] && (during[entryOf(o)] > 1 || len(during) < leastTraces)
	}
	like := *c
	like.before = slices.DeleteFunc(slices.Clone(c.before), isOther)
	like.during = slices.DeleteFunc(slices.Clone(c.during), isOther)
	like.affected = above(like.during, c.bound)
	work := func(o observation) float64 { return oneIf(!topology.IsProbe(o.span.entry().name)) }
	switch {
	case float64(len(like.affected)) >= most*float64(len(c.affected)) || len(like.before) == 0:
		return false
	case !c.isOver && sum(like.during, work) == 0 && len(c.during) >= leastTraces:
		return false // the familiar requests have made way for others, so the operations may have been renamed
	}
	sides := [][]observation{like.before, like.during}
	t := newTally(len(sides), func(i int) (int, int) { return len(sides[i]), len(above(sides[i], c.bound)) })
	like.evidence = min(c.evidence, t.surprise(1, 2))
	return len(like.affected) == 0 || like.effect(of) == 0
}

// dismissRecurring checks findings against the counts of all spans. A slice of a sample may cover only a few seconds,
// so the sample can miss every earlier burst. Counting scans the range, so it is left out where the loads already show
// a change that does not recur.
func (s *sampler) dismissRecurring(ctx context.Context, found []Finding, loads []Load) error {
	const mostCounted = 6
	byScore(found)
	var checked []*Finding
	counted := 0
	for i := range found {
		f := &found[i]
		if f.excuse != noExcuse || f.restsOnPart(s.Window) || len(loads) == 0 ||
			slices.ContainsFunc(loads, f.isConfirmedBy) {
			continue
		}
		if slices.ContainsFunc(loads, f.isRefutedBy) {
			f.excuse, checked = recurring, append(checked, f)
			continue
		}
		if counted == mostCounted || f.witness == nil || !f.witness.isCountable {
			// It shares the fate of a stronger finding of its time.
			isAlike := func(g *Finding) bool { return f.Kind.isDelay() && g.Kind.isDelay() && coincide(f.window, g.window) }
			if j := slices.IndexFunc(checked, isAlike); j >= 0 {
				f.excuse = checked[j].excuse
			}
			continue
		}
		checked, counted = append(checked, f), counted+1
		hits, badHits := s.source.Count(ctx, f.witness.spans)
		all, badAll := s.source.Count(ctx, f.witness.spans.whole())
		if err := cmp.Or(badHits, badAll); err != nil {
			return err
		}
		steps := slices.Clone(loads[0].Steps)
		for i := range steps {
			steps[i].Requests, steps[i].Failed = all[i], hits[i]
		}
		if isLevel(steps, f.window) || failuresRecur(steps, f.window) {
			f.excuse = recurring
		}
	}
	return nil
}

// witness selects spans whose counts show a change, and the requests that contain them.
// isCountable is false if neither their duration nor their status tells the affected spans from the earlier ones.
type witness struct {
	spans, requests Scope
	isCountable     bool
}

func (c *change) witness(symptom Scope, example *span) *witness {
	request := example
	for request.parent != nil && !request.isRemote() {
		request = request.parent
	}
	symptom.Service, symptom.Operation = example.service, example.name
	share := func(list []observation) float64 {
		alike := sum(list, func(o observation) float64 { return oneIf(symptom.whole().selects(o.span)) })
		return sum(list, func(o observation) float64 { return oneIf(symptom.selects(o.span)) }) / max(alike, 1)
	}
	return &witness{symptom, Scope{Service: request.service, Operation: request.name},
		share(c.during) > (1+leastExcess)*share(c.before)}
}

// isIn reports whether a load has the requests of the witness, which may be nil.
func (w *witness) isIn(l Load) bool {
	return w != nil && l.Service == w.requests.Service && (l.Operation == "" || l.Operation == w.requests.Operation)
}

// isRefutedBy reports whether a delay that had also occurred before has added hardly any of its time to the mean of
// all requests. The means only tell that for a change of several steps.
func (f *Finding) isRefutedBy(l Load) bool {
	var seconds, requests [2]float64 // before and during
	for _, s := range l.Steps {
		if side := int(oneIf(s.overlaps(f.window))); s.Start.Before(f.window.End) {
			seconds[side], requests[side] = seconds[side]+s.Seconds*s.requests(), requests[side]+s.requests()
		}
	}
	isTelling := f.witness.isIn(l) && l.Operation != "" && f.window.length() >= leastAffected*l.Steps[0].length() &&
		min(requests[0], requests[1]) >= leastRequests
	return isTelling && f.delay > 0 && f.Before.Affected > 1 && f.change.evidence < overwhelmingEvidence &&
		seconds[1]/requests[1]-seconds[0]/requests[0] < hardlyAny*f.delay
}

func (f *Finding) isConfirmedBy(l Load) bool {
	if !f.witness.isIn(l) {
		return false
	}
	if f.Kind == Errors {
		x := l.failing(time.Time{})
		return x != nil && coincide(x.window, f.window)
	}
	x := l.slower(time.Time{})
	return x != nil && x.growth >= math.Log(clearlySlower) && 2*x.window.within(f.window).length() >= f.window.length() &&
		!slownessRecurs(l.Steps, f.window)
}
