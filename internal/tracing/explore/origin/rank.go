package origin

import (
	"cmp"
	"slices"
	"time"
)

// rank turns the changes of owners into origins, the best first.
//
// A range may hold several incidents, and only changes of the same time can explain each other. So they are grouped
// into incidents first. The latest incident leads, or the first one from the moment that the user has named, unless it
// is minor beside the others.
func rank(found []Finding, services Map, r Request) []Finding {
	byScore(found)
	var incidents [][]Finding
	type sighting struct {
		owner
		isShared bool
	}
	seen := map[sighting]bool{}
	for _, f := range found {
		if seen[sighting{f.owner, f.Outside}] { // in another sample
			continue
		}
		seen[sighting{f.owner, f.Outside}] = true
		if i := slices.IndexFunc(incidents, func(all []Finding) bool { return coincide(all[0].window, f.window) }); i >= 0 {
			incidents[i] = append(incidents[i], f)
		} else {
			incidents = append(incidents, []Finding{f})
		}
	}
	distance := func(f Finding) time.Duration {
		switch {
		case f.Score*minorScore < found[0].Score:
			return r.length()
		case r.At.IsZero():
			return r.End.Sub(f.window.End)
		}
		return f.window.Start.Sub(r.Start)
	}
	slices.SortStableFunc(incidents, func(a, b []Finding) int { return cmp.Compare(distance(a[0]), distance(b[0])) })
	items := []Finding{}
	for _, incident := range incidents {
		items = append(items, origins(joinWays(incident), services)...)
	}
	for i := range items {
		f, w := &items[i], items[i].window
		f.Since, f.Summary = &w.Start, f.describe()
		if w.End.Before(r.End) {
			f.Until = &w.End
		}
	}
	return items[:min(len(items), mostFindings)]
}

func byScore(all []Finding) {
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(b.Score, a.Score) })
}

// coincide reports whether half of the shorter window lies in the other.
func coincide(a, b Window) bool {
	return 2*a.within(b).length() >= min(a.length(), b.length())
}

// joinWays gives slow ways to their common end. A service with a slow network, or without CPU time to read responses,
// slows down the calls to it and from it. A single way goes to the callee, unless the caller shows more strain.
func joinWays(found []Finding) []Finding {
	ways := slices.DeleteFunc(slices.Clone(found), func(f Finding) bool { return f.Kind != Way })
	found = slices.DeleteFunc(found, func(f Finding) bool { return f.Kind == Way })
	for len(ways) > 0 {
		ends := map[string]float64{}
		for _, w := range ways {
			ends[w.Service] += w.Score
			ends[w.owner.caller] += w.Score * (callerShare + oneIf(w.blamesCaller))
		}
		end := byCount(ends)[0]
		touches := func(w Finding) bool { return w.Service == end || w.owner.caller == end }
		joined := ways[slices.IndexFunc(ways, touches)]
		joined.Service, joined.Callers, joined.Score = end, nil, 0
		if joined.Part != nil && joined.Part.service != end {
			joined.Part = nil
		}
		for _, w := range ways {
			if w.Service == end {
				joined.Callers, joined.Score = append(joined.Callers, w.owner.caller), joined.Score+w.Score
			} else if touches(w) {
				joined.Callees, joined.Score = append(joined.Callees, w.Service), joined.Score+callerShare*w.Score
			}
			if touches(w) {
				joined.addVictims(w.Victims...)
				joined.delay = max(joined.delay, w.delay)
			}
		}
		found, ways = append(found, joined), slices.DeleteFunc(ways, touches)
	}
	byScore(found)
	return found
}

func (f *Finding) addVictims(services ...string) {
	all := []string{}
	for _, s := range slices.Concat(f.Victims, services) {
		if s != f.Service && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	f.Victims = all
}

// origins removes the findings of one incident that others explain. A cause inherits the score of its effect.
func origins(found []Finding, services Map) []Finding {
	for i := len(found) - 1; i >= 0; i-- {
		effect := found[i]
		for j := range found {
			if cause := &found[j]; j != i && cause.explains(effect, services) {
				cause.Score = max(cause.Score, effect.Score)
				if effect.Kind == Silent {
					cause.addVictims(effect.Service)
				} else if effect.Service == cause.Service || cause.Outside {
					cause.adopt(effect)
					cause.addVictims(effect.Victims...)
				}
				found = slices.Delete(found, i, i+1)
				break
			}
		}
	}
	// Scores compare factors, which are largest where little time was spent before. A service that mostly waits for
	// another one must not lead because of a small delay of its own.
	for i, small := range found {
		for _, f := range found {
			if small.delay > 0 && f.delay >= muchLonger*small.delay && slices.Contains(f.Victims, small.Service) {
				found[i].Score = min(found[i].Score, f.Score*small.delay/f.delay)
			}
		}
	}
	byScore(found)
	return found[:min(len(found), mostPerIncident)]
}

// adopt takes over what a finding that repeats this one has seen in another sample or operation.
func (f *Finding) adopt(other Finding) {
	if f.Kind != other.Kind || f.Service != other.Service || f.Target != other.Target {
		return
	}
	f.Part = cmp.Or(f.Part, other.Part)
	if f.Outside {
		f.Callers = slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.Callers, other.Callers))))
		f.Clients = max(f.Clients, other.Clients, len(f.Callers))
	}
}

// explains reports whether another finding of the same time follows from this one, or only repeats it.
func (f *Finding) explains(other Finding, services Map) bool {
	for _, rule := range explanations {
		if explains, applies := rule(f, &other, services); applies {
			return explains
		}
	}
	suffers := slices.Contains(f.Victims, other.Service)
	// Where a span is missing, its time or its error falls to a victim. That is rare, so it has much less evidence.
	return suffers && (f.Kind == Errors) == (other.Kind == Errors) && f.Score >= weakerScore*other.Score
}
