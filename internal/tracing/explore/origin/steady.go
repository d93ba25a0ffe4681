package origin

import (
	"maps"
	"slices"
)

// slowest returns the owner of the most time that the slowest tenth of each entry point's requests takes beyond the
// faster half; nil if none owns a third of it. An owner in which requests queue takes precedence, and is an incident
// even if it has lasted for the whole range.
func (m measures) slowest() (best *Finding, queues bool) {
	excess := m.excess()
	largest := leastOwned * sum(slices.Collect(maps.Values(excess)), func(s float64) float64 { return s })
	for _, o := range m.owners() {
		if !o.kind.isDelay() || o.service == "" || len(m[o]) < leastTraces {
			continue
		}
		if c := queueing(m[o]); c != nil {
			f := c.finding(o)
			f.Summary = f.describeQueue()
			return &f, true
		}
		c := &change{}
		for _, x := range m[o] {
			if extra, ok := excess[x.span.entry()]; extra > 0 && x.span.onPath {
				c.during = append(c.during, x)
			} else if ok && extra == 0 {
				c.before = append(c.before, x)
			}
		}
		if len(c.before) < leastBefore {
			continue
		}
		usual := median(c.before, observation.value)
		c.bound = quantile(c.before, nearlyAll, observation.value)
		c.affected = above(c.during, c.bound)
		owned := sum(c.affected, func(x observation) float64 {
			return min(x.sum-usual*float64(x.spans), excess[x.span.entry()])
		})
		if len(c.affected) >= leastAffected && owned > largest {
			f := c.finding(o)
			f.Summary = f.describeSlowest()
			best, largest = &f, owned
		}
	}
	return best, false
}

// excess returns the seconds that slow requests take beyond the median of their entry point, and 0 for fast ones.
func (m measures) excess() map[*span]float64 {
	excess := map[*span]float64{}
	for o, list := range m {
		entries := slices.DeleteFunc(slices.Clone(list), func(x observation) bool { return x.span.entry() != x.span })
		if o.kind != Errors || len(entries) < leastTraces || entries[0].span.name != o.operation { // one owner per entry
			continue
		}
		usual, high := median(entries, spanSeconds), quantile(entries, nearlyAll, spanSeconds)
		for _, x := range entries {
			if s := spanSeconds(x); s <= usual || s >= max(high, usual+leastDelay) {
				excess[x.span] = max(s-usual, 0)
			}
		}
	}
	return excess
}

// queueing compares the spans of a queue with the fastest ones; it returns nil if they form none. Spans queue if they
// take most of their requests' time, overlap, and end in the order of their starts although their durations vary.
func queueing(list []observation) *change {
	fastest, usual := quantile(list, 0, observation.value), median(list, observation.value)
	var overlapping, overtaking float64
	for i, x := range list[2:] {
		overlapping += oneIf(x.span.start.Before(list[i].span.end()))
		overtaking += oneIf(x.span.end().Before(list[i+1].span.end()))
	}
	if usual < max(queueFactor*fastest, largeDelay, median(list, entrySeconds)/2) ||
		overlapping < float64(len(list))/2 || overtaking > mostOvertaking*overlapping {
		return nil
	}
	bound := somewhatSlower * fastest
	return &change{bound: bound, before: below(list, bound), during: list, affected: above(list, bound)}
}
