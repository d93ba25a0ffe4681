package client

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// activationGrace covers the interval at which owners check their partition, and the gossip after the change.
const activationGrace = 30 * time.Second

// Describe returns the outlook in full, and briefly for a column of about 30 characters. Times are shown in the
// location of now. A problem of the partition comes first.
func (o *Outlook) Describe(now time.Time) (full, brief string) {
	full, brief = o.next(now)
	problem, briefProblem := o.problem()
	switch {
	case problem == "":
		return full, brief
	case o.Code == OutlookServes && o.of.CanLose != nil && *o.of.CanLose == 0:
		return problem + "; cannot lose another owner", briefProblem
	case o.Code == OutlookServes:
		return problem, briefProblem
	}
	return problem + "; " + full, briefProblem
}

// problem describes what is wrong with the partition; "" if nothing is, or if it is part of the next step.
func (o *Outlook) problem() (full, brief string) {
	p := &o.of
	if p.Verdict == model.Critical || p.Verdict == model.Unknown {
		full = p.Problem
	}
	failed := slices.DeleteFunc(slices.Clone(p.Owners), func(owner model.Owner) bool { return owner.Readable() })
	switch {
	case o.Code == OutlookRemoveOwners:
	case len(failed) == 1:
		brief = failed[0].Instance + " " + ownerTrouble(&failed[0])
	case len(failed) > 1:
		brief = fmt.Sprintf("%d owners are not healthy", len(failed))
	case o.Code == OutlookServes:
		brief = p.Problem
	}
	switch {
	case full == "":
		return brief, brief
	case brief == "":
		return full, full
	}
	return full, brief
}

func ownerTrouble(o *model.Owner) string {
	switch o.Health {
	case model.Unhealthy:
		return "is down"
	case model.NoInstance:
		return "is in no ring"
	case model.HealthUnknown:
		return "may be down"
	default:
		return "is " + o.State
	}
}

func (o *Outlook) next(now time.Time) (full, brief string) {
	both := func(text string) (string, string) { return text, text }
	at := timeOfDay(o.At, now)
	switch o.Code {
	case OutlookNeedsOwners:
		return "waits for " + o.Detail + " to become ACTIVE", "waits for " + o.Detail
	case OutlookLocked:
		return "stays PENDING until it is unlocked", "waits to be unlocked"
	case OutlookActivation:
		full, brief = o.activation(now)
		return strings.TrimSuffix(full+", "+o.Detail, ", "), brief
	case OutlookServes:
		return both("takes writes")
	case OutlookUnused:
		return "no request depends on its owners", "holds no data"
	case OutlookQueries:
		return strings.TrimSuffix("queries need its owners until "+at+"; "+o.Detail, "; "), "owners needed until " + at
	case OutlookBlocks:
		return "waits for blocks: " + o.Detail, "waits for blocks"
	case OutlookQueriers:
		return "queriers may not see its last block until " + at, "owners needed until " + at
	case OutlookStopRefused:
		return "its owners cannot stop yet: " + o.Detail, "its owners cannot stop yet"
	case OutlookStopOwners:
		return both("safe to stop its owners")
	case OutlookRemoveOwners:
		return "its owners have stopped; remove their entries", "remove its stopped owners"
	case OutlookRemove:
		return o.removal(now)
	default:
		return both("unknown: " + o.Detail)
	}
}

func (o *Outlook) activation(now time.Time) (full, brief string) {
	switch left := o.At.Sub(now); {
	case o.At.IsZero():
		return "becomes ACTIVE at an unknown time", "ACTIVE at an unknown time"
	case left >= time.Second:
		in := "ACTIVE in about " + model.FormatAge(left.Round(time.Second))
		return "becomes " + in, in
	case left > -activationGrace:
		return "becomes ACTIVE at any moment", "ACTIVE at any moment"
	}
	return "should have become ACTIVE at " + timeOfDay(o.At, now), "activation is overdue"
}

func (o *Outlook) removal(now time.Time) (full, brief string) {
	switch {
	case len(o.of.Owners) > 0:
		return "safe to remove; stop its owners only after that", "remove it, then stop owners"
	case o.of.Locked:
		return "safe to remove once it is unlocked", "unlock it, then remove it"
	case o.At.After(now):
		return "safe to remove; the cluster removes it after " + timeOfDay(o.At, now), "safe to remove"
	}
	return "safe to remove", "safe to remove"
}

// timeOfDay formats a time in the location of now, with its date if it is far from now. It rounds up, so that a wait
// is over at the time shown.
func timeOfDay(t, now time.Time) string {
	t = t.Add(time.Second - 1).In(now.Location())
	if t.Sub(now).Abs() > 20*time.Hour {
		return t.Format("Jan 2 15:04")
	}
	return t.Format(time.TimeOnly)
}

// zonesOfOwners says so if the healthy owners of a partition do not cover all zones.
func zonesOfOwners(r *model.PartitionRing, p *model.Partition) string {
	zones := map[string]bool{}
	for _, o := range p.Owners {
		if o.Readable() {
			zones[o.Zone] = true
		}
	}
	switch {
	case len(zones) >= len(r.Zones):
		return ""
	case len(zones) == 1:
		return "with an owner in only one zone"
	}
	return fmt.Sprintf("with owners in %d of %d zones", len(zones), len(r.Zones))
}
