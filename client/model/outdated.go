package model

import "slices"

// outdatedSpans returns the reason against a stop that would leave counts to replicas that cannot count yet. A replica
// of tempod cannot for some minutes after a long outage, although it is ready and takes writes.
//
// It returns nothing if counts fail already. That happens while the bucket is down, and a restart may be the cure.
func (j *judge) outdatedSpans(a attempt) []Reason {
	ids := j.ring.idsWhere(func(i *Instance) bool {
		return i.process != nil && i.process.Report != nil && slices.Contains(i.process.Report.OutdatedIn, j.ring.Name)
	})
	failsWithout := func(c *scenario) bool { return len(j.allFailures(c.without(ids...))) > 0 }
	if len(ids) == 0 || failsWithout(a.before) || !failsWithout(a.after) {
		return nil
	}
	return []Reason{{Code: ReasonOutdated, Ring: j.ring.Name, Instances: ids,
		Text:   "counts would be partial, because spans from before a long outage are still on " + JoinSome(ids),
		Remedy: "wait until five minutes after their upload"}}
}
