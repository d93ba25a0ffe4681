package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

const (
	// maxStartTime bounds the start of an instance in a restarting zone.
	maxStartTime = 15 * time.Minute
	// maxSilentTimeouts and maxSilenceAfterTimeout bound how long it may send no heartbeats.
	maxSilentTimeouts      = 10
	maxSilenceAfterTimeout = 5 * time.Minute
)

// maxSilence returns how long instances of a ring may send no heartbeats during a restart.
func maxSilence(r *model.Ring) time.Duration {
	timeout := time.Duration(r.HeartbeatTimeout)
	return min(maxSilentTimeouts*timeout, timeout+maxSilenceAfterTimeout)
}

// restart collects the instances of one view that are stopping, down or starting.
type restart struct {
	zones map[string]bool
	// evidence describes the state of each instance, by "ring id".
	evidence map[string]string
	// left maps instances that left recently to their zone, by "key id".
	left map[string]string
	// crashed are the instances that have ended without a shutdown.
	crashed []string
	// forgotten are the owners whose instance has left its ring although no node is seen to shut down, and removal is
	// the command that removes the first.
	forgotten []string
	removal   string
}

// findRestart reports whether all problems of a view are in one zone, as during a restart.
func findRestart(v *model.Snapshot) (zone string, a restart, ok bool) {
	a = restart{zones: map[string]bool{}, evidence: map[string]string{}, left: map[string]string{}}
	for i := range v.Rings {
		r := &v.Rings[i]
		if !r.Unused && !a.ring(v, r) {
			return "", a, false
		}
	}
	for i := range v.PartitionRings {
		if !v.PartitionRings[i].Unused {
			a.owners(v, &v.PartitionRings[i])
		}
	}
	if len(a.zones) != 1 || a.zones[""] || len(a.evidence) == 0 {
		return "", a, false
	}
	for z := range a.zones {
		zone = z
	}
	return zone, a, otherZonesWork(v, zone)
}

// ring collects the instances of one ring. It returns false if one has been down for too long.
func (a *restart) ring(v *model.Snapshot, r *model.Ring) bool {
	for n := range r.Instances {
		i := &r.Instances[n]
		silent, limit := v.At.Sub(i.Heartbeat), maxSilence(r)
		switch {
		case i.Health == model.Future || i.Heartbeat.IsZero():
			return false
		case i.Health == model.Unhealthy && i.Readiness == model.Ready && i.HeartbeatAge <= r.HeartbeatTimeout:
			return false // it runs, and fails for a reason that waiting does not remove
		case i.Health == model.Unhealthy || i.Health == model.HealthUnknown:
			if i.State == "ACTIVE" && i.Health == model.Unhealthy && i.Process() == nil && !slices.Contains(a.crashed, i.ID) {
				a.crashed = append(a.crashed, i.ID)
			}
			a.evidence[r.Name+" "+i.ID] = i.State + ", " + i.Evidence
		case i.State == "LEAVING":
			a.evidence[r.Name+" "+i.ID] = "LEAVING"
		case i.State == "PENDING" || i.State == "JOINING":
			silent, limit = v.At.Sub(i.Registered), maxStartTime
			a.evidence[r.Name+" "+i.ID] = i.State
		default:
			continue
		}
		a.zones[i.Zone] = true
		if silent > limit {
			return false
		}
	}
	for _, t := range r.Tombstones {
		if v.At.Sub(t.At) < maxSilence(r) {
			a.left[r.Key+" "+t.ID] = t.Zone
		}
	}
	return true
}

// owners collects partition owners whose instance left recently.
func (a *restart) owners(v *model.Snapshot, r *model.PartitionRing) {
	for n := range r.Partitions {
		for m := range r.Partitions[n].Owners {
			o := &r.Partitions[n].Owners[m]
			zone, left := a.left[r.InstanceRing+" "+o.Instance]
			if o.Health != model.NoInstance || !left {
				continue
			}
			a.zones[zone] = true
			a.evidence[r.Name+" "+o.ID] = "its instance has left"
			shutDown := func(n model.Node) bool { return n.State == "left" && n.ProcessID() == o.Instance }
			if !slices.ContainsFunc(v.Nodes, shutDown) {
				a.forgotten = append(a.forgotten, o.ID)
				a.removal = cmp.Or(a.removal, partitionCommand(v, r, "owner remove", o.ID, "--dry-run"))
			}
		}
	}
}

// otherZonesWork reports whether every ring works without the zone, and there are other zones.
func otherZonesWork(v *model.Snapshot, zone string) bool {
	others := false
	for i := range v.Rings {
		if v.Rings[i].Verdict.Rank() > model.Warning.Rank() {
			return false
		}
		for _, z := range v.Rings[i].Zones {
			others = others || z.Name != zone && z.Healthy > 0
		}
	}
	fails := func(r model.PartitionRing) bool { return r.Verdict.Rank() > model.Warning.Rank() }
	return others && !slices.ContainsFunc(v.PartitionRings, fails)
}

// zoneRestart reports the restart of a zone as one finding instead of many.
func zoneRestart(p *diagnosis, r Rule, v *model.Snapshot) {
	zone, a, ok := findRestart(v)
	if !ok || slices.ContainsFunc(p.causes, func(c model.Cause) bool { return c.Scope == model.OfMachine }) {
		return // the rule node-down is more exact
	}
	p.add(r, v, p.restartFinding(zone, &a))
	p.explain(v, zone, &a)
}

// restartFinding describes the restart of a zone, in the words of the headline if that names the zone too.
func (p *diagnosis) restartFinding(zone string, a *restart) Finding {
	f := Finding{Subject: "zone " + zone, Cause: a.cause(), Fix: awaitRecovery}
	for _, who := range slices.Sorted(maps.Keys(a.evidence)) {
		ring, id, _ := strings.Cut(who, " ")
		f.Evidence = append(f.Evidence, ring+"/"+id+": "+a.evidence[who])
		p.restarting[f.Subject] = append(p.restarting[f.Subject], id)
	}
	if i := slices.IndexFunc(p.causes, func(c model.Cause) bool { return subjectOf(&c) == f.Subject }); i >= 0 {
		f.Cause = p.causes[i].String() + "; all other zones are healthy"
	}
	if len(a.forgotten) == len(a.evidence) { // no wait ends while the entries remain, unless the processes return
		f.Cause = "owner entries remain for instances that have left their ring: " + model.JoinSome(a.forgotten)
		f.Action = "If an instance was forgotten or is gone for good, remove its owner entry. " +
			"If it only restarts, stop nothing else until it is back."
		f.Fix = a.removal
	}
	if len(a.crashed) > 0 {
		f.Action = strings.ReplaceAll(actions[model.Down], "WHO", model.JoinSome(slices.Sorted(slices.Values(a.crashed))))
	}
	return f
}

// explain marks the findings that follow from a restart.
func (p *diagnosis) explain(v *model.Snapshot, zone string, a *restart) {
	mark := func(rule, ring, subject string) { p.explained[explanation{v.From, rule, ring, subject}] = true }
	for who := range a.evidence {
		ring, id, _ := strings.Cut(who, " ")
		for _, rule := range []string{"unhealthy-member", "unknown-health", "stuck-leaving", "stuck-joining", "partition-owner-orphan", "no-tokens", "token-count"} {
			mark(rule, ring, id)
		}
	}
	gone := map[string]bool{}
	for i := range v.Rings {
		r := &v.Rings[i]
		lost := slices.ContainsFunc(r.Instances, func(i model.Instance) bool { return a.evidence[r.Name+" "+i.ID] != "" })
		for who, z := range a.left {
			key, id, _ := strings.Cut(who, " ")
			if key == r.Key && z == zone {
				lost = true
				gone[id] = true
			}
		}
		for n := range r.Instances {
			if i := &r.Instances[n]; a.evidence[r.Name+" "+i.ID] != "" {
				gone[i.ID] = true
			}
		}
		if lost {
			for _, rule := range []string{"too-few-zones", "too-few-members", "zone-imbalance", "uneven-ownership",
				"empty-ring", "all-unhealthy"} {
				mark(rule, r.Name, "")
			}
		}
	}
	for _, m := range v.Nodes {
		if m.Zone == zone || slices.ContainsFunc(m.Instances, func(i string) bool { _, id, _ := strings.Cut(i, "/"); return gone[id] }) || gone[model.TrimNodeSuffix(m.Name)] {
			mark("gossip-not-alive", "", m.Name)
			mark("unreached-member", "", m.Name)
		}
	}
}

// cause counts each instance once, even if it is in several rings.
func (a *restart) cause() string {
	ids := map[string]bool{}
	for who := range a.evidence {
		_, id, _ := strings.Cut(who, " ")
		ids[id] = true
	}
	if len(ids) == 1 {
		return "one instance is restarting or down; all other zones are healthy"
	}
	return fmt.Sprintf("%d instances are restarting or down; all other zones are healthy", len(ids))
}
