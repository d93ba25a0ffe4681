package model

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// GuardState describes whether a guard acts.
type GuardState string

// The states of a guard.
const (
	GuardReporting GuardState = "reporting"
	GuardEnforcing GuardState = "enforcing"
	// GuardPaused starts no stop, and still refuses unsafe ones.
	GuardPaused GuardState = "paused"
	// GuardOff does nothing, because its namespace has the label ringctl/guard=off.
	GuardOff GuardState = "off"
	// GuardGone has no running replica.
	GuardGone GuardState = "gone"
)

// Guard is the state and the progress of the guard in a namespace.
type Guard struct {
	Name      string     `json:"name"`
	Namespace string     `json:"namespace"`
	State     GuardState `json:"state"`
	// Enforces lists the flags of its optional tasks that are set to enforce, such as "scale-downs".
	Enforces []string `json:"enforces,omitempty"`
	// PausedBy names the user who has paused it; "" if it is not paused.
	PausedBy string `json:"pausedBy,omitempty"`
	// Unflushed names a pod that has ended without a confirmed upload, and UnflushedReason says what was seen. Until a
	// user resumes it, the guard then stops no pod whose data depends on an upload.
	Unflushed       string `json:"unflushed,omitempty"`
	UnflushedReason string `json:"unflushedReason,omitempty"`
	// Departed has for each instance of a recent scale-down the time since which queries find its upload. Its tombstone
	// then holds up no other stop.
	Departed map[string]time.Time `json:"departed,omitempty"`
	// Done of Total pods of the current rollouts and scale-downs are finished. Without the guard, Kubernetes would stop
	// Held of the others by itself.
	Done  int `json:"done"`
	Total int `json:"total"`
	Held  int `json:"held,omitempty"`
	// Ends is the expected end. If that is unknown, Waits has the reason.
	Ends  time.Time `json:"ends,omitzero"`
	Waits string    `json:"waits,omitempty"`
	// At is its latest heartbeat. Listed is true if its pods start with its name, so that their absence shows at once.
	At     time.Time `json:"at,omitzero"`
	Listed bool      `json:"listed,omitempty"`
}

// Guard returns the guard of the namespace; nil if none is known, or if it has been gone for an hour.
func (s *Snapshot) Guard() *Guard {
	if g := s.Probes().Guard; g != nil && s.At.Sub(g.At) < refusalLife {
		return g
	}
	return nil
}

// Acts reports whether a guard runs and is switched on.
func (g *Guard) Acts() bool { return g != nil && !g.inactive() }

// inactive reports whether a guard is known not to act, so that what it has stored describes the past.
func (g *Guard) inactive() bool { return g != nil && (g.State == GuardOff || g.State == GuardGone) }

// Halt returns the reason why the guard no longer relies on uploads; "" if it does.
func (g *Guard) Halt() string {
	if g.Unflushed == "" {
		return ""
	}
	// A halt stays in the cluster until a user resumes the guard. One that is stored without a reason had this one.
	return UnconfirmedText("pod "+g.Unflushed, cmp.Or(g.UnflushedReason, "it has used up its grace period")) +
		"; check that the bucket accepts uploads, then run ringctl guard resume"
}

// Progress returns a text such as "3 of 6 pods, done at about 14:20 UTC"; "" if there is no work.
func (g *Guard) Progress(now time.Time) string {
	text := fmt.Sprintf("%d of %s", g.Done, Plural(g.Total, "pod"))
	layout := "15:04 UTC"
	switch {
	case g.Total == 0 || g.inactive():
		return ""
	case g.State == GuardPaused:
		return text + " done"
	case g.Ends.IsZero():
		return text + ", end unknown: " + g.Waits
	case g.Ends.Sub(now) > 12*time.Hour:
		layout = "Jan 2 " + layout
	}
	ends := now.Add(max(g.Ends.Sub(now), 0) + time.Minute/2).Round(time.Minute) // never in the past
	return text + ", done at about " + ends.UTC().Format(layout)
}

// GuardText describes the guard in one line, with the command that changes its state; "" if there is none.
func (s *Snapshot) GuardText() string {
	g := s.Guard()
	if g == nil {
		return ""
	}
	text := "the guard is " + string(g.State)
	command := "ringctl --kube " + g.Namespace + " guard "
	if g.State == GuardPaused {
		text += " by " + g.PausedBy
	}
	if progress := g.Progress(s.At); progress != "" {
		text += ": " + progress
	}
	if left := s.abandoned(); g.inactive() && len(left) > 0 {
		text += ", and has not finished with " + JoinSome(left) + " (use ringctl drain --undo, or forget if it is dead)"
	}
	switch {
	case g.State == GuardGone:
		return text + "; it last ran " + FormatAge(max(s.At.Sub(g.At), 0)) + " ago"
	case g.State == GuardOff:
		return text + ", so ingesters without a persistent volume can lose their recent data when they stop" +
			"; to switch it on: kubectl label namespace " + g.Namespace + " ringctl/guard-"
	case g.Unflushed != "":
		return "the guard is " + string(g.State) + ", and has halted: " + g.Halt()
	case g.State == GuardPaused:
		return text + "; to go on: " + command + "resume"
	case g.Total > 0:
		return text + "; to pause: " + command + "pause"
	}
	return text
}

// abandoned returns the instances of stored scale-downs that are still in their ring, and read-only or unhealthy.
func (s *Snapshot) abandoned() (ids []string) {
	for _, h := range s.Probes().Handovers {
		if r, ok := s.Ring(h.Ring); ok && h.Final {
			i, isInRing := r.Instance(h.ID)
			if !isInRing {
				continue
			}
			if i.ReadOnly || h.ClosesPartition || i.Health != Healthy {
				ids = including(ids, h.ID)
			}
		}
	}
	return ids
}

// ShownLeases returns the leases for display. Those of a guard that no longer acts still count until they expire,
// because they may cover a gap in queries. Their reason says so.
func (s *Snapshot) ShownLeases() []Lease {
	leases := MergeEvictions(s.Probes().Leases)
	g := s.Guard()
	if i := slices.IndexFunc(leases, func(l Lease) bool { return g.inactive() && l.Holder == g.Name }); i >= 0 {
		leases[i].Reason = "the guard is " + string(g.State) + ", so it expires then"
	}
	return leases
}
