package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// The ring is a claim, and traffic is the evidence: an ACTIVE and ready instance can still refuse every write, because
// its disk is full or its certificate is wrong. This file has the rules by which reports of traffic count.

const (
	// fewestFailures keeps a single failed request, as after a restart, from counting as evidence.
	fewestFailures = 2
	// Writes fail if at least one in failingWrites does. An instance fails if at least one call in failingCalls does.
	failingWrites = 20
	failingCalls  = 2
	// Queries fail if at least one in failingQueries does. Single ones also fail because they ask for too much.
	failingQueries = 2
)

func fails(o ringapi.Outcomes, oneIn int) bool {
	return o.Failed >= fewestFailures && o.Failed*oneIn >= o.Total
}

func describeOutcomes(o ringapi.Outcomes, what string, from *Process) string {
	text := fmt.Sprintf("%d of the last %d %s of %s failed", o.Failed, o.Total, what, from.DisplayName())
	if o.Check {
		text = fmt.Sprintf("the %s of %s fail in its check", what, from.DisplayName())
	}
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
	for _, from := range p.Processes {
		if o := from.writesTo(r.spec().Name); fails(o, failingWrites) {
			out = append(out, Reason{Code: ReasonWritesFail, Verdict: Critical, Ring: r.Name,
				Text: describeOutcomes(o, "writes", from)})
			break
		}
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

// unplacedWriteProblems returns the failed writes of a cluster in which no visible ring takes writes, for example
// because each process keeps its ingester ring in memory.
func (s *Snapshot) unplacedWriteProblems() []Reason {
	if slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().TakesWrites }) {
		return nil
	}
	for _, from := range s.Probes().Processes {
		if failing := from.failingRequests(product.Writes); len(failing) > 0 {
			return []Reason{{Code: ReasonWritesFail, Verdict: Critical, Text: describeOutcomes(failing[0], "writes", from)}}
		}
	}
	return nil
}

// writesTo returns the latest writes of a distributor on the path through a ring. If it does not tell its paths apart,
// all writes count for the rings in which its calls fail, or for every ring if no such call is known.
func (p *Process) writesTo(ringName string) ringapi.Outcomes {
	t := p.Traffic
	if t == nil {
		return ringapi.Outcomes{}
	}
	inRing := func(o ringapi.Outcomes) bool { return o.Ring == ringName }
	if i := slices.IndexFunc(t.Paths, inRing); i >= 0 {
		return t.Paths[i]
	}
	namesRings := slices.ContainsFunc(t.Calls, func(o ringapi.Outcomes) bool { return o.Ring != "" })
	if len(t.Paths) > 0 || (namesRings && !slices.ContainsFunc(t.Calls, inRing)) {
		return ringapi.Outcomes{}
	}
	return t.Writes
}

// failingRequests returns the outcomes of the requests of its clients that fail, of some kinds.
func (p *Process) failingRequests(requests product.Requests) (out []ringapi.Outcomes) {
	if t := p.Traffic; t != nil && requests&product.Writes != 0 {
		out = slices.DeleteFunc(append(slices.Clone(t.Paths), t.Writes), func(o ringapi.Outcomes) bool {
			return !fails(o, failingWrites)
		})
	}
	if p.Queries != nil && requests&product.Queries != 0 && fails(*p.Queries, failingQueries) {
		out = append(out, *p.Queries)
	}
	return out
}

// queryProblems returns what processes report about the failure of queries.
func (p *Probes) queryProblems() (out []Reason) {
	for _, from := range p.Processes {
		reason := Reason{Verdict: Critical, Instances: []string{from.DisplayName()}}
		if from.Report != nil && from.Report.LostSpans != "" {
			reason.Code = ReasonSpansLost
			reason.Text = from.DisplayName() + ": " + Printable(from.Report.LostSpans)
			out = append(out, reason)
		}
		if from.Queries != nil && fails(*from.Queries, failingQueries) {
			reason.Code = ReasonQueriesFail
			reason.Text = describeOutcomes(*from.Queries, "queries", from)
			out = append(out, reason)
		}
	}
	if reason, isStale := p.StaleIndex(); isStale {
		out = append(out, reason)
	}
	return out
}
