package origin

import (
	"cmp"
	"slices"
	"time"
)

// These limit the suspects, each of which costs a sample.
const slowSuspects, failingSuspects, rareSuspects = 4, 3, 2

// activeWindow returns the part of a range that has requests, so that no slice of a sample is wasted.
func activeWindow(loads []Load, whole Window) Window {
	active := Window{whole.End, whole.Start}
	for _, l := range loads {
		for _, s := range l.Steps {
			if s.Requests > 0 {
				end := s.End.Add(fromSeconds(s.Seconds).Truncate(time.Second)) // requests count at their start
				active = Window{earlier(active.Start, s.Start), later(active.End, end)}
			}
		}
	}
	if active.length() <= 0 {
		return whole
	}
	return active.within(whole)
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
	// isHint is true if the general sample has proposed the suspect, and not the metrics.
	isHint bool
	// steps and the logarithm of the growth of their durations are set for a slower suspect.
	steps  []Step
	growth float64
	// before and during count the requests of a failing suspect.
	before, during Side
	// control is any requests in the window, beside a sample of failed or slow ones. It shows who is not affected.
	sample, control []*Trace
}

// isExplainedBy reports whether a clear finding makes the suspect's sample unnecessary.
func (s *suspect) isExplainedBy(f Finding) bool {
	return concerning(s.scope.Service)(f) && s.scope.Failed == (f.Kind == Errors) && f.After.Affected >= leastTraces &&
		s.isContemporary(f)
}

// isContemporary reports whether a finding is an incident of the suspect's time, and no much longer one around it.
func (s *suspect) isContemporary(f Finding) bool {
	return isIncident(f) && coincide(f.window, s.window) && f.window.length() <= muchLonger*s.window.length()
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
			requests[l.Service] += sum(l.Steps, Step.requests)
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

// findings judges the sample of a suspect apart from the others, and only below the spans of its scope. The sample is
// densest in the suspect's window, so mixed with other requests it would look like a change by itself.
func (s *suspect) findings(general []*Trace, known *model, r Request) []Finding {
	if len(s.sample) == 0 {
		return nil
	}
	m := measure(distinct(slices.Concat(s.sample, general)), s.scope, known, r.Window)
	if !s.scope.Failed {
		found, _ := m.changes(r)
		return found
	}
	return s.failure(m, measure(distinct(slices.Concat(general, s.control)), s.scope.whole(), known, r.Window))
}

// failure names the owner of most of a suspect's added failures. A sample of failed traces proves no change: the
// counts of requests have done that, and they stay the evidence.
func (s *suspect) failure(failed, fair measures) []Finding {
	var best *change
	var bestOwner owner
	for _, o := range failed.owners() {
		_, during := split(above(failed[o], 0), s.window)
		if o.kind != Errors || len(during) < leastBefore || (best != nil && !o.outweighs(len(during), best)) {
			continue
		}
		// An owner that always fails, such as the first attempt of a call, is in the failed traces too.
		if before, _ := split(fair[o], s.window); shareAbove(before, 0) <= max(s.during.Value, hardlyAny) {
			best, bestOwner = &change{window: s.window, before: before, during: during, affected: during}, o
		}
	}
	if best == nil || (s.score < strongEvidence && best.length() < leastLength) {
		return nil
	}
	f := best.finding(bestOwner)
	f.locateAmong(*best, fair[bestOwner])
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
	f.Counted, f.Score = s.scope.Service, score(clearEvidence)*failureEffect
	return []Finding{f}
}

// outweighs reports whether an owner with a number of affected traces says more than the best one so far. A pooled
// owner has the traces of the named ones too, so it needs many more.
func (o owner) outweighs(affected int, best *change) bool {
	if o.isPooled() {
		return affected > moreOften*len(best.affected)
	}
	return affected > len(best.affected)
}

// locateAmong sets the part of a change whose sample only has affected traces, with the help of a fair sample.
func (f *Finding) locateAmong(c change, fair []observation) {
	list := slices.Concat(below(fair, c.bound), c.affected)
	slices.SortStableFunc(list, observation.compare)
	c.window.Start = c.affected[0].span.start // the steps of the counts are coarser
	_, c.during = split(list, c.window)
	f.locate(&c, list)
}
