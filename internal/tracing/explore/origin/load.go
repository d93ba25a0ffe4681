package origin

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Load is the requests of a scope over time. All loads of a [Source] have the same steps.
type Load struct {
	Scope
	Steps []Step
	// Partial means that requests may be missing. Durations and shares still guide the samples.
	Partial bool
}

// Step counts the requests that start in a window. Seconds is their mean duration, or a percentile.
type Step struct {
	Window
	Requests, Failed int
	Seconds          float64
}

func (s Step) requests() float64 { return float64(s.Requests) }
func (s Step) seconds() float64  { return s.Seconds }

// busy returns the steps that have requests.
func busy(steps []Step) []Step {
	return slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return s.Requests == 0 })
}

// isJob reports whether all work of a service comes in runs of many requests, with long pauses between them.
func isJob(loads []Load, service string) bool {
	return !slices.ContainsFunc(loads, func(l Load) bool {
		if l.Service != service || topology.IsProbe(l.Operation) {
			return false
		}
		steps := busy(l.Steps)
		return len(steps) > 0 && (longestPause(steps) < denseLength || median(steps, Step.requests) < leastAffected)
	})
}

// longestPause returns the longest time between two of some busy steps.
func longestPause(steps []Step) (pause time.Duration) {
	for i := 1; i < len(steps); i++ {
		pause = max(pause, steps[i].Start.Sub(steps[i-1].End))
	}
	return pause
}

// FoldLoads adds up the loads whose operations only differ in an ID. Their durations must be means.
func FoldLoads(loads []Load) (folded []Load) {
	names := map[string]bool{}
	for _, l := range loads {
		names[l.Operation] = true
	}
	families, index := topology.Families(slices.Collect(maps.Keys(names))), map[Scope]int{}
	for _, l := range loads {
		if name := topology.Fold(l.Operation); families[name] > 0 {
			l.Operation = name
		}
		at, isKnown := index[l.Scope]
		if !isKnown {
			index[l.Scope], folded = len(folded), append(folded, l)
			continue
		}
		for i, s := range l.Steps {
			total := &folded[at].Steps[i]
			total.Requests, total.Failed = total.Requests+s.Requests, total.Failed+s.Failed
			total.Seconds += (s.Seconds - total.Seconds) * s.requests() / max(total.requests(), 1)
		}
	}
	return folded
}

// Worsening says that the requests of a load have become slower, or fail more often.
type Worsening struct {
	// Since is the start of the first step that is worse.
	Since time.Time `json:"since"`
	// Factor is the growth of the share of errors if Failing is true, and otherwise the growth of the duration.
	Factor  float64 `json:"factor"`
	Failing bool    `json:"failing"`
	// New is true if nothing failed before. Factor then counts from one failure.
	New bool `json:"new,omitempty"`
}

// String describes the change without its time.
func (w *Worsening) String() string {
	if w.New {
		return "has new errors"
	}
	if w.Failing {
		return fmt.Sprintf("fails %.0fx as often", w.Factor)
	}
	return fmt.Sprintf("%.0fx slower", w.Factor)
}

// Worsening returns the change that makes the load a suspect for [Find], if it is large on average from its start to
// the end of the range; otherwise nil.
func (l Load) Worsening() *Worsening {
	sides := func(x *suspect) (before, after Step, ok bool) {
		if x == nil {
			return before, after, false
		}
		i := slices.IndexFunc(l.Steps, func(s Step) bool { return s.End.After(x.window.Start) })
		before, after = joined(l.Steps[:i]), joined(l.Steps[i:])
		after.Start = x.window.Start
		return before, after, min(before.Requests, after.Requests) >= leastRequests
	}
	if before, after, ok := sides(l.failing(time.Time{})); ok {
		factor := float64(after.Failed) / after.requests() * before.requests() / float64(max(before.Failed, 1))
		if factor >= worseFactor {
			return &Worsening{Since: after.Start, Factor: factor, Failing: true, New: before.Failed == 0}
		}
	}
	x := l.slower(time.Time{})
	before, after, ok := sides(x)
	if ok && after.Seconds >= worseFactor*before.Seconds && !slownessRecurs(l.Steps, x.window) {
		return &Worsening{Since: after.Start, Factor: after.Seconds / before.Seconds}
	}
	return nil
}

// joined adds up steps. Their duration is the geometric mean, which one slow step does not dominate.
func joined(steps []Step) (all Step) {
	for _, s := range steps {
		all.Requests, all.Failed = all.Requests+s.Requests, all.Failed+s.Failed
		all.Seconds += s.requests() * math.Log(max(s.Seconds, time.Microsecond.Seconds()))
	}
	all.Seconds = math.Exp(all.Seconds / max(all.requests(), 1))
	return all
}

// slower returns the steps whose durations stand out most, by a t-test of their logarithms; nil if none do.
func (l Load) slower(at time.Time) (best *suspect) {
	steps := busy(l.Steps)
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
			needed := leastScore
			if to < len(steps) {
				needed = leastPastScore
			}
			if growth >= leastGrowth && score >= needed && (best == nil || score > best.score) {
				best = &suspect{scope: l.Scope, window: Window{later(steps[from].Start, at), steps[to-1].End}, score: score}
				best.steps, best.growth = l.Steps, inside/k-outside/(n-k)
			}
		}
	}
	return best
}

// failing returns the steps in which clearly more requests fail; nil if there are none.
func (l Load) failing(at time.Time) *suspect {
	t := newTally(len(l.Steps), func(i int) (int, int) { return l.Steps[i].Requests, l.Steps[i].Failed })
	best := t.bestRun(slices.IndexFunc(l.Steps, func(s Step) bool { return !at.IsZero() && s.End.After(at) }))
	before, during := t.side(0, best.from), t.side(best.from, best.to)
	evidence := best.evidence / t.dispersion(best.from)
	needed := clearEvidence
	if best.to < len(l.Steps) && before.Affected > 0 { // it may be the largest of the usual bursts
		needed = strongEvidence
	}
	if evidence < needed || during.Value < max(moreOften*before.Value, leastFailing) {
		return nil
	}
	window := Window{later(l.Steps[best.from].Start, at), l.Steps[best.to-1].End}
	if failuresRecur(l.Steps, window) {
		return nil
	}
	l.Failed = l.SlowerThan == 0
	return &suspect{scope: l.Scope, score: evidence, before: before, during: during, window: window}
}
