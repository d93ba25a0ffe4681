package model

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// limits returns the costs of a change. bases has the change under each placement, and pauses is true if it may stop
// the background work of the ring.
func (j *judge) limits(h *Hypothesis, bases []attempt, pauses bool) (out []Reason) {
	r := j.ring
	if len(h.Stop) > 0 {
		out = append(r.Limits(), j.view.uploadGap(r, h)...)
	}
	if pauses {
		out = append(out, Reason{Code: LimitWorkPauses, Ring: r.Name,
			Text: fmt.Sprintf("%s while ring %s has no working instance", r.background(), r.Name)})
	}
	if len(h.ReadOnly)+len(h.Remove) == 0 || r.Kind != KindQuorum {
		return out
	}
	if len(h.Remove) > 0 && j.view.keepsOwnCopies(r) {
		absent := slices.Clone(j.absent)
		for _, id := range h.Remove {
			if i, ok := r.Instance(id); ok {
				absent = append(absent, absence{id: id, zone: i.Zone})
			}
		}
		if len(bases[0].after.missingCopies(absent)) > 0 {
			out = append(out, Reason{Code: ReasonMissingCopies, Ring: r.Name, Instances: h.Remove,
				Text:   "queries would succeed without the recent data that only failed and removed ingesters have",
				Remedy: "if these ingesters can return with their disks, start them instead"})
		}
	}
	for _, a := range bases {
		placed := a.after.placed.Writable()
		if readOnly := r.idsWhere(func(i *Instance) bool { return i.ReadOnly }); len(readOnly) > 0 {
			placed = placed.Without(readOnly...) // those that have given up their tokens have no flag in their entry
		}
		cfg := placed.Config()
		places := len(placed.Instances())
		unit := "instance"
		if cfg.ZoneAwareness && !slices.Contains(placed.Zones(), "") {
			places = len(placed.Zones())
			unit = "zone"
		}
		if places < cfg.ReplicationFactor {
			return append(out, Reason{Code: LimitFewerCopies, Ring: r.Name, Text: fmt.Sprintf(
				"new data would have fewer copies: %s would receive writes, with replication factor %d",
				Plural(places, unit), cfg.ReplicationFactor)})
		}
	}
	return out
}

// Limits returns the ways in which requests suffer while an instance of the ring is stopped, although every quorum
// remains. They follow from the product and its settings; a setting that could not be read counts with its default.
func (r *Ring) Limits() (out []Reason) {
	if r.Unused || (r.spec().Ingesters != nil && r.Kind != KindQuorum) { // owners of partitions read from Kafka again
		return nil
	}
	if r.AcceptsOneOfSeveral() {
		out = append(out, Reason{Code: LimitSingleCopies, Ring: r.Name, Setting: r.spec().Config[0] + ".replication_factor",
			Text: fmt.Sprintf("with replication factor 2, %s stores some data only once, "+
				"and queries miss it while its ingester is down",
				r.known().Title),
			Remedy: "set the replication factor to 3"})
	}
	own := r.known().OwnRing(r.Key)
	if own == nil {
		return out
	}
	for _, cost := range own.Costs {
		limit := Reason{Code: LimitSetting, Ring: r.Name, Setting: cost.When.Path, Text: cost.Effect, Remedy: cost.Remedy}
		if limit.Setting == "" {
			limit.Code = LimitProduct
		}
		switch shown, responded := r.shows(cost); {
		case shown:
			out = append(out, limit)
		case !responded && cost.When.Default:
			limit.If = IfSettings
			limit.Text = fmt.Sprintf("with the default of %s, which could not be read, %s", limit.Setting, limit.Text)
			out = append(out, limit)
		}
	}
	return out
}

// costNeedingDrain returns the cost that a healthy ring has while an undrained ingester is out of it.
func (r *Ring) costNeedingDrain() (product.Cost, bool) {
	own := r.known().OwnRing(r.Key)
	if own == nil || r.Unused || r.Kind != KindQuorum {
		return product.Cost{}, false
	}
	i := slices.IndexFunc(own.Costs, func(c product.Cost) bool { return c.NeedsDrain })
	if i < 0 {
		return product.Cost{}, false
	}
	return own.Costs[i], true
}

// undrained returns the reason against a stop after which ingesters may not return, if they would leave the ring with
// copies that queries need. For a restart, the same cost is only a limit: it ends when they are back, and refusing it
// would also refuse the rollout that changes the setting.
func (r *Ring) undrained(ids []string) (Reason, bool) {
	cost, found := r.costNeedingDrain()
	if !found {
		return Reason{}, false
	}
	if shown, responded := r.shows(cost); responded && !shown {
		return Reason{}, false
	}
	return Reason{Code: ReasonNotDrained, Text: cost.Effect,
		Remedy: "to remove it for good, run " + Command("drain", ids[:1]) + "; for a restart, add --restart"}, true
}

// EntryNeededUntil returns the time until which queries need the entry of a failed ingester; zero if they do not. While
// the entry counts as the one failure that a query tolerates, the query waits for all other ingesters. Without the
// entry, it may skip the only one that has a trace with two copies.
func (s *Snapshot) EntryNeededUntil(r *Ring, id string) time.Time {
	i, isInRing := r.Instance(id)
	_, needsDrain := r.costNeedingDrain()
	takesWrites := isInRing && i.Tokens != 0
	if !takesWrites || !needsDrain || !s.keepsOwnCopies(r) {
		return time.Time{}
	}
	if r.Read == nil || !r.Read.OK { // failed queries are worse than incomplete ones
		return time.Time{}
	}
	if end := i.Heartbeat.Add(s.RecentData(r)); end.After(s.At) {
		return end
	}
	return time.Time{}
}

// shows reports whether a process of the ring has a cost, and whether any has shown the setting that decides.
func (r *Ring) shows(cost product.Cost) (shown, responded bool) {
	if cost.When.Path == "" && cost.Runs == "" {
		return true, true
	}
	for n := range r.Instances {
		if p := r.Instances[n].process; p != nil {
			holds, known := cost.When.Holds(p.Config)
			isConcerned := cost.Runs == "" || p.Runs(cost.Runs)
			if holds && known && isConcerned {
				shown = true
			}
			responded = responded || known
		}
	}
	return shown, responded
}

// StopLimits returns [Ring.Limits] as text.
func (r *Ring) StopLimits() (texts []string) {
	for _, limit := range r.Limits() {
		texts = append(texts, limit.String())
	}
	return texts
}
