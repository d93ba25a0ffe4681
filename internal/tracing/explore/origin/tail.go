package origin

import (
	"context"
	"slices"
)

// slowTail finds a delay of so few requests that a fair sample hardly has any, as with one pod of fifty. It treats
// the very slow requests of the first suspect like failed ones: their counts prove the change, and a sample of only
// such requests names the owner of the added time.
func (s *sampler) slowTail(ctx context.Context, all []*suspect, general []*Trace) ([]Finding, error) {
	if len(all) == 0 || all[0].steps == nil {
		return nil, nil
	}
	l := Load{Scope: all[0].scope, Steps: slices.Clone(all[0].steps)}
	calm := slices.DeleteFunc(slices.Clone(l.Steps), func(s Step) bool {
		return s.Requests == 0 || s.End.After(all[0].window.Start)
	})
	l.SlowerThan = fromSeconds(muchSlower * (median(calm, Step.seconds) + leastDelay))
	counts, err := s.source.Count(ctx, l.Scope)
	if err != nil {
		return nil, err
	}
	for i := range l.Steps {
		l.Steps[i].Failed = counts[i]
	}
	x := l.failing(s.At)
	if x == nil || x.score < strongEvidence || x.window.length() < leastTailLength {
		return nil, nil
	}
	if err := s.investigate(ctx, []*suspect{x}, false); err != nil {
		return nil, err
	}
	known := s.learn()
	slow := measure(x.sample, x.scope, known, x.window)
	fair := measure(distinct(slices.Concat(general, all[0].sample, x.control)), all[0].scope, known, s.Window)
	var found []Finding
	best := &change{}
	for _, o := range slow.owners() {
		before, _ := split(fair[o], x.window)
		if !o.kind.isDelay() || len(before) < leastBefore {
			continue
		}
		c := &change{bound: median(before, observation.value) + l.SlowerThan.Seconds()/2, window: x.window,
			before: before, during: slow[o]}
		c.affected = above(c.during, c.bound)
		if n := len(c.affected); n >= leastBefore && o.outweighs(n, best) && 2*n > len(c.during) && c.lasts(s.Request) {
			f := c.finding(o)
			f.Before.Total, f.Before.Affected = x.before.Total, x.before.Affected
			f.After.Total, f.After.Affected = x.during.Total, x.during.Affected
			f.Counted, f.Score = l.Service, score(strongEvidence)
			f.locateAmong(*c, fair[o])
			_, control := split(fair[o], x.window)
			c.during = slices.Concat(c.affected, below(control, c.bound))
			c.evidence = x.score
			if c.isOtherWork(o) {
				f.excuse = otherWork
			}
			found, best = []Finding{f}, c
		}
	}
	return found, nil
}

// isDelay reports whether a caller waits for the values of a kind.
func (k Kind) isDelay() bool { return k == Work || k == Way || k == Dependency || k == Pool }
