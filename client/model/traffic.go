package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/ringapi"
)

// The ring is a claim, and traffic is the evidence: an ACTIVE and ready instance can still refuse every write, because
// its disk is full or its certificate is wrong. This file has the rules by which reports of traffic count.

const (
	// fewestFailures keeps a single failed request, as after a restart, from counting as evidence.
	fewestFailures = 2
	// Writes fail if at least one in failingWrites does. An instance fails if at least one call in failingCalls does.
	failingWrites = 20
	failingCalls  = 2
)

func fails(o ringapi.Outcomes, oneIn int) bool {
	return o.Failed >= fewestFailures && o.Failed*oneIn >= o.Total
}

func describeOutcomes(o ringapi.Outcomes, what string, from *Process) string {
	text := fmt.Sprintf("%d of the last %d %s of %s failed", o.Failed, o.Total, what, from.DisplayName())
	if o.Error != "" {
		text += ": " + Printable(o.Error)
	}
	return text
}

// call holds the report of one distributor about its calls to an instance.
type call struct {
	ringapi.Outcomes
	from *Process
}

// callsTo returns the reported calls to the instances of a ring, by the ID or address that the report has.
func (p *Probes) callsTo(r *Ring) map[string][]call {
	calls := map[string][]call{}
	for _, process := range p.Processes {
		for n := 0; r.spec().TakesWrites && process.Traffic != nil && n < len(process.Traffic.Calls); n++ {
			if o := process.Traffic.Calls[n]; o.Ring == "" || o.Ring == r.spec().Name {
				calls[o.Instance] = append(calls[o.Instance], call{o, process})
			}
		}
	}
	return calls
}

// refusal returns the evidence that an instance stores no writes; "" if there is none. The failures of one distributor
// are enough, because that one has no quorum without another replica.
func refusal(r *Ring, p *Process, calls []call) string {
	if p != nil && p.Report != nil && p.Report.CannotStore[r.spec().Name] != "" {
		return "cannot store: " + Printable(p.Report.CannotStore[r.spec().Name])
	}
	if i := slices.IndexFunc(calls, func(c call) bool { return fails(c.Outcomes, failingCalls) }); i >= 0 {
		return describeOutcomes(calls[i].Outcomes, "calls", calls[i].from)
	}
	return ""
}

// succeed reports whether an instance has received calls, and none has failed.
func succeed(calls []call) bool {
	return slices.ContainsFunc(calls, func(c call) bool { return c.Total > 0 }) &&
		!slices.ContainsFunc(calls, func(c call) bool { return c.Failed > 0 })
}

// trafficProblems returns the failures that distributors report about the writes to a ring.
func (p *Probes) trafficProblems(r *Ring) (out []Reason) {
	if !r.spec().TakesWrites {
		return nil
	}
	if i := slices.IndexFunc(p.Processes, func(from *Process) bool {
		return from.Traffic != nil && fails(from.Traffic.Writes, failingWrites)
	}); i >= 0 {
		from := p.Processes[i]
		out = append(out, Reason{Code: ReasonWritesFail, Verdict: Critical, Ring: r.Name,
			Text: describeOutcomes(from.Traffic.Writes, "writes", from)})
	}
	// Failed calls without an instance are explained by any that is known to be down. Otherwise one fails unseen.
	if r.HealthyCount < len(r.Instances) {
		return out
	}
	for _, c := range p.callsTo(r)[""] {
		if fails(c.Outcomes, failingCalls*len(r.Instances)) {
			return append(out, Reason{Code: ReasonCallsFail, Verdict: Warning, Ring: r.Name,
				Text: describeOutcomes(c.Outcomes, "calls", c.from) +
					", although all instances look healthy: its log names the instance"})
		}
	}
	return out
}
