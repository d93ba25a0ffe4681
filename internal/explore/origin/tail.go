package origin

import (
	"context"
	"math"
	"slices"
	"time"
)

// slowTail finds a delay of so few requests that a fair sample hardly has any, as with one pod of fifty. It treats
// the very slow requests of the first suspect like failed ones: their counts prove the change, and a sample of only
// such requests names the owner of the added time.
func (s *sampler) slowTail(ctx context.Context, all []*suspect, general []*Trace, known callees) ([]Finding, error) {
	const slower, leastTailLength = 5, time.Minute
	if len(all) == 0 || all[0].steps == nil {
		return nil, nil
	}
	l := Load{Scope: all[0].scope, Steps: slices.Clone(all[0].steps)}
	calm := slices.DeleteFunc(slices.Clone(l.Steps), func(s Step) bool {
		return s.Requests == 0 || s.End.After(all[0].window.Start)
	})
	l.SlowerThan = fromSeconds(slower * (median(calm, func(s Step) float64 { return s.Seconds }) + leastDelay))
	counts, err := s.source.Count(ctx, l.Scope)
	if err != nil {
		return nil, err
	}
	for i := range l.Steps {
		l.Steps[i].Failed = counts[i]
	}
	x := l.failing(s.At)
	if x == nil || x.window.length() < leastTailLength {
		return nil, nil
	}
	if err := s.investigate(ctx, []*suspect{x}, false); err != nil {
		return nil, err
	}
	slow := measure(x.sample, x.scope, known, x.window)
	fair := measure(distinct(slices.Concat(general, all[0].sample)), all[0].scope, known, s.Window)
	var found []Finding
	most := leastBefore - 1
	for _, o := range slow.owners() {
		before, _ := split(fair[o], x.window)
		if !o.kind.isDelay() || len(before) < leastBefore {
			continue
		}
		c := &change{bound: median(before, observation.value) + l.SlowerThan.Seconds()/2, window: x.window,
			before: before, during: slow[o]}
		c.affected = above(c.during, c.bound)
		if n := len(c.affected); n > most && 2*n > len(c.during) && c.lasts(s.Request) {
			f := c.finding(o)
			f.Before.Total, f.Before.Affected = x.before.Total, x.before.Affected
			f.After.Total, f.After.Affected = x.during.Total, x.during.Affected
			f.Counted, f.Score = l.Service, math.Sqrt(2*strongEvidence)
			found, most = []Finding{f}, n
		}
	}
	return found, nil
}

// isDelay reports whether a caller waits for the values of a kind.
func (k Kind) isDelay() bool { return k == Work || k == Way || k == Dependency }
