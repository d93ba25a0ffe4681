package model

import (
	"slices"
	"strings"
	"time"
)

// EvictionReason is the reason of the guard's leases. Their holder is the name of the guard, a slash, and the pod.
const EvictionReason = "eviction"

// refusalLife is the time for which a refusal is shown. Kubernetes keeps its events as long.
const refusalLife = time.Hour

// Refusal is a no of the guard to an eviction.
type Refusal struct {
	Pod string    `json:"pod"`
	At  time.Time `json:"at"`
	// Ring is the ring that speaks against the eviction; "" if the reason concerns no single one.
	Ring   string `json:"ring,omitempty"`
	Reason string `json:"reason"`
	// Enforced is false if the guard only reports, and has let the pod go.
	Enforced bool `json:"enforced"`
	// Deletion is true if the request was to delete the pod.
	Deletion bool `json:"deletion,omitempty"`
}

// LastRefusal returns the last refusal of the guard within an hour; nil if none is known, or if its pod has gone.
func (s *Snapshot) LastRefusal() *Refusal {
	if r := s.Probes().Refusal; r != nil && s.At.Sub(r.At) < refusalLife && !s.Guard().inactive() {
		pod := s.Pod(r.Pod)
		isSamePod := pod != nil && (pod.Lifecycle == nil || pod.Lifecycle.Created.Before(r.At))
		if s.Guard() == nil || isSamePod {
			return r
		}
	}
	return nil
}

// Text describes the refusal at a time.
func (r *Refusal) Text(now time.Time) string {
	verb := "refused"
	if !r.Enforced {
		verb = "would have refused"
	}
	what := " to evict "
	if r.Deletion {
		what = " to delete "
	}
	return "the guard " + verb + what + r.Pod + " " + FormatAge(max(now.Sub(r.At), 0)) + " ago: " + r.Reason
}

// callerOf returns the holder of a lease, without the pod if it is a guard.
func callerOf(l Lease) string {
	if l.Reason != EvictionReason {
		return l.Holder
	}
	name, _, _ := strings.Cut(l.Holder, "/")
	return name
}

// MergeEvictions prepares leases for display. A guard holds one for each pod; they become one with the latest expiry.
func MergeEvictions(leases []Lease) []Lease {
	var out []Lease
	guards := map[string]int{} // indexes in out
	for _, l := range leases {
		if l.Reason != EvictionReason {
			out = append(out, l)
			continue
		}
		name := callerOf(l)
		if _, known := guards[name]; !known {
			guards[name] = len(out)
			out = append(out, Lease{Holder: name, Reason: l.Reason})
		}
		merged := &out[guards[name]]
		merged.Instances = append(merged.Instances, l.Instances...)
		if l.Expires.After(merged.Expires) {
			merged.Expires = l.Expires
		}
	}
	for _, i := range guards {
		out[i].Instances = slices.Compact(slices.Sorted(slices.Values(out[i].Instances)))
	}
	return out
}
