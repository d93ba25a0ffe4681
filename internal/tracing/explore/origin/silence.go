package origin

import (
	"maps"
	"math"
	"slices"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// silences returns the services whose steady requests have ended while those of others go on. That also finds a
// service without callers, which leaves no gap in any trace.
//
// Jobs and batches pause all the time. So the silence must be several times as long as any earlier pause, and the
// service must have been there from the start or for longer than it is silent. Health checks are no sign of work.
// Requests count at their start but arrive after their end, so the last ones of a slow worker are always missing.
func silences(loads []Load, traces []*Trace, r Request) (found []Finding) {
	byService := map[string][]Step{}
	for _, l := range loads {
		if topology.IsProbe(l.Operation) {
			continue
		}
		if byService[l.Service] == nil {
			byService[l.Service] = make([]Step, len(l.Steps))
		}
		for i, s := range l.Steps {
			total := &byService[l.Service][i]
			total.Window, total.Requests = s.Window, total.Requests+s.Requests
			total.Seconds = max(total.Seconds, s.Seconds)
		}
	}
	for _, service := range slices.Sorted(maps.Keys(byService)) {
		steps := busy(byService[service])
		if len(steps) < leastAffected {
			continue
		}
		active := Window{steps[0].Start, steps[len(steps)-1].End}
		silent, pause := Window{active.End, r.End}, longestPause(steps)
		requests := sum(steps, Step.requests)
		running := fromSeconds(somewhatSlower * quantile(steps, nearlyAll, Step.seconds))
		evidence := requests * math.Log1p(silent.length().Seconds()/active.length().Seconds())
		wasThere := active.Start.Sub(r.Start) <= pause+steps[0].length() && active.length() >= r.length()/baselinePart
		established := wasThere || active.length() >= silent.length()
		if !established || silent.length() < running+max(leastSilence, longerPause*pause) ||
			evidence < overwhelmingEvidence || active.End.Add(leastSilence+pause).Before(r.At) {
			continue
		}
		f := Finding{Service: service, Kind: Silent, Unit: "requests/s", Counted: service, Spans: Scope{Service: service},
			Before: Side{Value: requests / active.length().Seconds(), Total: int(requests)}, Victims: []string{},
			Score: score(strongEvidence), owner: owner{kind: Silent, service: service}, window: silent}
		for _, t := range traces {
			if i := slices.IndexFunc(t.spans, func(s span) bool { return s.service == service }); i >= 0 {
				f.Before.TraceID, f.Before.SpanID = t.id, t.spans[i].id
				break
			}
		}
		found = append(found, f)
	}
	return found
}
