package model

import (
	"fmt"
	"slices"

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
		cfg, places, unit := placed.Config(), len(placed.Instances()), "instance"
		if cfg.ZoneAwareness && !slices.Contains(placed.Zones(), "") {
			places, unit = len(placed.Zones()), "zone"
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

// shows reports whether a process of the ring has a cost, and whether any has shown the setting that decides.
func (r *Ring) shows(cost product.Cost) (shown, responded bool) {
	if cost.When.Path == "" && cost.Runs == "" {
		return true, true
	}
	for n := range r.Instances {
		if p := r.Instances[n].process; p != nil {
			holds, known := cost.When.Holds(p.Config)
			shown = shown || (holds && known && (cost.Runs == "" || p.Runs(cost.Runs)))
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
