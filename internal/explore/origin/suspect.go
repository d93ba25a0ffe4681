package origin

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// These limit the suspects, each of which costs a sample.
const slowSuspects, failingSuspects, rareSuspects = 4, 3, 2

// Load is the requests of a scope over time. All loads of a [Source] have the same steps.
type Load struct {
	Scope
	Steps []Step
	// Partial means that requests may be missing. Durations and shares still guide the samples.
	Partial bool
}

// Step counts the requests of a window. Seconds is their mean duration.
type Step struct {
	Window
	Requests, Failed int
	Seconds          float64
}

// activeWindow returns the part of a range that has requests, so that no slice of a sample is wasted.
func activeWindow(loads []Load, whole Window) Window {
	active := Window{whole.End, whole.Start}
	for _, l := range loads {
		for _, s := range l.Steps {
			if s.Requests > 0 {
				active = Window{earlier(active.Start, s.Start), later(active.End, s.End)}
			}
		}
	}
	if active.length() <= 0 {
		return whole
	}
	return Window{later(active.Start, whole.Start), earlier(active.End, whole.End)}
}

func loadsOf(loads []Load, services map[string]bool) []Load {
	return slices.DeleteFunc(slices.Clone(loads), func(l Load) bool { return !services[l.Service] })
}

// suspect is a scope whose requests have got worse. Metrics count all requests, so they show what is too rare or too
// short for the general sample. They cannot tell an origin from a victim, so a suspect only gets a sample.
type suspect struct {
	scope  Scope
	window Window
	score  float64
	steps  []Step // of a slower suspect
	// before and during count the requests of a failing suspect.
	before, during Side
	sample         []*Trace
}

// isExplainedBy reports whether a clear finding makes the suspect's sample unnecessary.
func (s *suspect) isExplainedBy(f Finding) bool {
	concerns := f.Service == s.scope.Service || slices.Contains(f.Victims, s.scope.Service)
	return concerns && s.scope.Failed == (f.Kind == Errors) && f.After.Affected >= leastTraces &&
		coincide(f.window, s.window)
}

func suspectsOf(loads []Load, at time.Time) []*suspect {
	best := func(n int, of func(Load, time.Time) *suspect) (all []*suspect) {
		for _, l := range loads {
			if s := of(l, at); s != nil {
				all = append(all, s)
			}
		}
		slices.SortStableFunc(all, func(a, b *suspect) int { return cmp.Compare(b.score, a.score) })
		seen := map[string]bool{}
		all = slices.DeleteFunc(all, func(s *suspect) bool {
			repeated := seen[s.scope.Service]
			seen[s.scope.Service] = true
			return repeated
		})
		return all[:min(len(all), n)]
	}
	return append(best(slowSuspects, Load.slower), best(failingSuspects, Load.failing)...)
}

// rareServices returns the busiest services of which the general sample has too few traces, such as a checkout. The
// sample of one also covers the services that it calls.
func rareServices(loads []Load, general []*Trace, services Map, r Request) (rare []*suspect) {
	requests, traces := map[string]float64{}, map[string]int{}
	for _, t := range general {
		seen := map[string]bool{}
		for i := range t.spans {
			seen[t.spans[i].service] = true
		}
		for service := range seen {
			traces[service]++
		}
	}
	for _, l := range loads {
		if traces[l.Service] < 2*leastTraces {
			requests[l.Service] += sum(l.Steps, func(s Step) float64 { return float64(s.Requests) })
		}
	}
	late := Window{r.Start.Add(r.length() / 2).Truncate(time.Second), r.End}
	if r.has(r.At) {
		late.Start = r.At
	}
	for _, service := range byCount(requests) {
		isCovered := slices.ContainsFunc(services.Calls, func(c Call) bool { return c.To == service && requests[c.From] > 0 })
		if !isCovered && len(rare) < rareSuspects {
			rare = append(rare, &suspect{scope: Scope{Service: service}, window: late})
		}
	}
	return rare
}

// slower returns the steps whose durations stand out most, by a t-test of their logarithms; nil if none do.
func (l Load) slower(at time.Time) (best *suspect) {
	const leastGrowth, leastDeviation, leastScore = 0.2, 0.1, 3
	steps := slices.DeleteFunc(slices.Clone(l.Steps), func(s Step) bool { return s.Requests == 0 })
	sums, squares, n := make([]float64, len(steps)+1), 0.0, float64(len(steps))
	for i, s := range steps {
		y := math.Log(max(s.Seconds, 0) + leastDelay)
		sums[i+1], squares = sums[i]+y, squares+y*y
	}
	for from := 1; from < len(steps); from++ {
		for to := from + 1; to <= len(steps) && steps[from].End.After(at); to++ {
			k, inside := float64(to-from), sums[to]-sums[from]
			outside := sums[len(steps)] - inside
			growth := inside/k - outside/(n-k)
			if to == len(steps) { // requests that leave out their calls get faster
				growth = math.Abs(growth)
			}
			deviation := math.Sqrt(max(squares-inside*inside/k-outside*outside/(n-k), 0) / n)
			score := growth * math.Sqrt(k*(n-k)/n) / (deviation + leastDeviation)
			// There are many more windows in the past, so chance gives them higher scores.
			needed := leastScore + 2*oneIf(to < len(steps))
			if growth >= leastGrowth && score >= needed && (best == nil || score > best.score) {
				best = &suspect{scope: l.Scope, window: Window{later(steps[from].Start, at), steps[to-1].End}, score: score}
				best.steps = l.Steps
			}
		}
	}
	return best
}

// failing returns the steps in which clearly more requests fail; nil if there are none.
func (l Load) failing(at time.Time) *suspect {
	const leastShare = 0.002
	t := newTally(len(l.Steps), func(i int) (int, int) { return l.Steps[i].Requests, l.Steps[i].Failed })
	best := t.bestRun(slices.IndexFunc(l.Steps, func(s Step) bool { return !at.IsZero() && s.End.After(at) }))
	side := func(from, to int) Side {
		requests, failed := t.between(from, to)
		return Side{Value: float64(failed) / float64(max(requests, 1)), Total: requests, Affected: failed}
	}
	before, during := side(0, best.from), side(best.from, best.to)
	if best.evidence < strongEvidence || during.Value < max(moreOften*before.Value, leastShare) {
		return nil
	}
	l.Failed = l.SlowerThan == 0
	return &suspect{scope: l.Scope, score: best.evidence, before: before, during: during,
		window: Window{later(l.Steps[best.from].Start, at), l.Steps[best.to-1].End}}
}

// findings judges the sample of a suspect apart from the others, and only below the spans of its scope. The sample is
// densest in the suspect's window, so mixed with other requests it would look like a change by itself.
func (s *suspect) findings(general []*Trace, known callees, r Request) []Finding {
	if len(s.sample) == 0 {
		return nil
	}
	m := measure(distinct(slices.Concat(s.sample, general)), s.scope, known, r.Window)
	if !s.scope.Failed {
		return m.changes(r)
	}
	return s.failure(m, measure(general, Scope{Service: s.scope.Service, Operation: s.scope.Operation}, known, r.Window))
}

// failure names the owner of most of a suspect's added failures. A sample of failed traces proves no change: the
// counts of requests have done that, and they stay the evidence.
func (s *suspect) failure(failed, fair measures) []Finding {
	const leastTraces = 5
	var best *change
	var bestOwner owner
	for _, o := range failed.owners() {
		_, during := split(above(failed[o], 0), s.window)
		if o.kind != Errors || len(during) < leastTraces || (best != nil && len(during) <= len(best.affected)) {
			continue
		}
		// An owner that always fails, such as the first attempt of a call, is in the failed traces too.
		if before, _ := split(fair[o], s.window); shareAbove(before, 0) <= max(s.during.Value, 0.1) {
			best, bestOwner = &change{window: s.window, before: before, during: during, affected: during}, o
		}
	}
	if best == nil {
		return nil
	}
	f := best.finding(bestOwner)
	// A sampler that keeps all failed traces gives them less weight than the others.
	weight, kept := func(o observation) float64 { return o.span.weight }, 1.0
	if len(best.before) > 0 {
		kept = median(best.affected, weight) / median(best.before, weight)
	}
	count := func(into *Side, from Side) {
		into.Total, into.Affected = from.Total, from.Affected
		into.Value = from.Value * kept / (from.Value*kept + 1 - from.Value)
	}
	count(&f.Before, s.before)
	count(&f.After, s.during)
	f.Counted, f.Score = s.scope.Service, math.Sqrt(2*clearEvidence)*failureEffect
	return []Finding{f}
}
