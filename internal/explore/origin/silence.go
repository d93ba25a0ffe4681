package origin

import (
	"maps"
	"math"
	"slices"
	"time"
)

// leastSilence is longer than spans usually take to arrive.
const leastSilence = 45 * time.Second

// silences returns the services whose steady requests have ended while those of others go on. That also finds a
// service without callers, which leaves no gap in any trace.
//
// Jobs and batches pause all the time. So the silence must be several times as long as any earlier pause, and the
// service must have been there from the start or for longer than it is silent.
func silences(loads []Load, traces []*Trace, r Request) (found []Finding) {
	byService := map[string][]Step{}
	for _, l := range loads {
		if byService[l.Service] == nil {
			byService[l.Service] = make([]Step, len(l.Steps))
		}
		for i, s := range l.Steps {
			total := &byService[l.Service][i]
			total.Window, total.Requests = s.Window, total.Requests+s.Requests
		}
	}
	for _, service := range slices.Sorted(maps.Keys(byService)) {
		steps := slices.DeleteFunc(byService[service], func(s Step) bool { return s.Requests == 0 })
		if len(steps) < 3 {
			continue
		}
		active := Window{steps[0].Start, steps[len(steps)-1].End}
		silent, pause := Window{active.End, r.End}, time.Duration(0)
		for i, s := range steps[1:] {
			pause = max(pause, s.Start.Sub(steps[i].End))
		}
		requests := sum(steps, func(s Step) float64 { return float64(s.Requests) })
		evidence := requests * math.Log1p(silent.length().Seconds()/active.length().Seconds())
		established := active.length() >= silent.length() || active.Start.Sub(r.Start) <= pause+steps[0].length()
		if !established || silent.length() < max(leastSilence, 4*pause) || evidence < 2*strongEvidence ||
			active.End.Add(leastSilence+pause).Before(r.At) {
			continue
		}
		f := Finding{Service: service, Kind: Silent, Unit: "requests/s", Counted: service, Spans: Scope{Service: service},
			Before: Side{Value: requests / active.length().Seconds(), Total: int(requests)}, Victims: []string{},
			Score: math.Sqrt(2 * strongEvidence), owner: owner{kind: Silent, service: service}, window: silent}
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
