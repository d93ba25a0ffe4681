package origin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// survey records what the notes need to know about the sampled services.
func (r *Result) survey(traces []*Trace) {
	r.Deployments, r.idle = map[topology.Deployment]bool{}, map[string]bool{}
	for s := range spansOf(traces) {
		if s.isElsewhere || (s.parent != nil && !s.isRemote()) {
			continue
		}
		if s.instance != nil {
			r.Deployments[topology.Deployment{Service: s.service, Place: s.instance.Place}] = true
		}
		if s.role == topology.Receive {
			r.idle[s.service] = true
		}
	}
}

// dismiss returns the findings without an excuse. If there are none, a note names the clearest of the others.
func (r *Result) dismiss(found []Finding) (kept []Finding) {
	byScore(found)
	for _, f := range found {
		if f.excuse == noExcuse {
			kept = append(kept, f)
		} else {
			r.dismissed = append(r.dismissed, f)
		}
	}
	if len(kept) == 0 && len(found) > 0 {
		text := strings.TrimSuffix(found[0].describe(), ".")
		r.Notes = append(r.Notes, "Not an incident, because "+found[0].excuse.String()+": "+text+".")
	}
	return kept
}

// String returns the reason as a clause.
func (e excuse) String() string {
	if e == recurring {
		return "it recurs throughout the range"
	}
	return "it only concerns requests that are new or were always like this"
}

// Reconcile adds a note for the services that a list marks as worse, but that are neither origins nor victims.
// Otherwise the list and this result would contradict each other. within is the service of the [Request].
func (r *Result) Reconcile(worse map[string]*Worsening, within string) {
	factors, considered := map[string]float64{}, r.Map.below(within)
	for service, w := range worse {
		if (within == "" || considered[service]) && !slices.ContainsFunc(r.Items, concerning(service)) {
			factors[service] = w.Factor
		}
	}
	services := byCount(factors)
	for _, service := range services[:min(len(services), mostNotes)] {
		r.Notes = append(r.Notes, fmt.Sprintf("The list of services says %q for %s, but %s.", worse[service], service,
			r.reasonAgainst(service, worse[service])))
	}
	if len(services) > mostNotes {
		r.Notes = append(r.Notes, "No origin explains these services either: "+topology.Some(services[mostNotes:])+".")
	}
}

func (r *Result) reasonAgainst(service string, w *Worsening) string {
	switch i := slices.IndexFunc(r.dismissed, concerning(service)); {
	case i >= 0:
		return r.dismissed[i].excuse.String()
	case w.Failing:
		return "too few sampled traces show where the errors arise; limit the search to that service"
	case r.idle[service]:
		return "its requests include the wait for messages, which grows when there is less to do"
	}
	return "that is its 95th percentile, and no operation is clearly slower in the sampled traces; " +
		"limit the search to that service"
}

// concerning returns a test for the findings that have a service as their origin or as a victim.
func concerning(service string) func(Finding) bool {
	return func(f Finding) bool { return f.Service == service || slices.Contains(f.Victims, service) }
}
