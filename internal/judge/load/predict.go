package load

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

// Prediction is the load of a ring after a change, if tenants go on sending the same.
type Prediction struct {
	Unit string `json:"unit"`
	// Before and After have the rates by instance. They are empty if the rates are unknown.
	Before map[string]float64 `json:"before,omitempty"`
	After  map[string]float64 `json:"after,omitempty"`
	// Limits has the nearest limit of the instances and of each tenant, the nearest afterwards first.
	Limits   []LimitChange `json:"limits,omitempty"`
	Warnings []string      `json:"warnings,omitempty"`
}

// LimitChange is the use of a limit on the instance that is nearest to it, before and after.
type LimitChange struct {
	Before *Usage `json:"before"`
	After  *Usage `json:"after"`
}

// Busiest describes the largest of some rates of the prediction.
func (p *Prediction) Busiest(rates map[string]float64) string {
	if len(rates) == 0 {
		return Unknown
	}
	id, most := amounts(rates).peak()
	if most == 0 {
		return perSecond(0, p.Unit)
	}
	return fmt.Sprintf("%s on %s (%.2fx)", perSecond(most, p.Unit), id, most*float64(len(rates))/amounts(rates).sum())
}

// Predict applies a change to the measured load; nil if its ring takes no writes.
//
// An instance that is killed keeps its keys, so nothing moves. One that shuts down hands them to others. It is unknown
// beforehand which it will be, so the prediction is the one with the busier instance, with the warnings of both.
func (r *Report) Predict(w model.WhatIf) *Prediction {
	ring := r.Ring(w.Ring)
	if ring == nil {
		return nil
	}
	var lost []string
	for _, i := range ring.of.Instances {
		if slices.Contains(w.Lose, i.ID) || slices.Contains(w.LoseZones, i.Zone) {
			lost = append(lost, i.ID)
		}
	}
	h := model.Hypothesis{Stop: lost, Remove: w.Remove, Add: w.Add, ReplicationFactor: w.ReplicationFactor,
		Tokens: w.Tokens}
	p, peak := ring.predict(ring.changed(h), w.Resize(ring.shards))
	if len(lost) > 0 {
		h.Remove = slices.Concat(h.Remove, lost)
		other, otherPeak := ring.predict(ring.changed(h), w.Resize(ring.shards))
		if otherPeak > peak*1.001 {
			p, other = other, p
		}
		if len(p.Warnings) == 0 {
			p.Warnings = other.Warnings
		}
	}
	if rates := expected(ring.flows); slices.ContainsFunc(ring.Instances, func(m *Member) bool {
		return ring.IsHot(m) && *m.Rate > hotRatio*rates[m.ID]
	}) {
		p.Warnings = append(p.Warnings, "the load does not follow the ring, so the prediction is rough; see ringctl doctor")
	}
	return p
}

// changed returns the layout after a change. New owners of partitions bring a new partition for each zone's worth.
func (r *Ring) changed(h model.Hypothesis) *layout {
	if len(h.Stop)+len(h.Remove)+h.Add+h.ReplicationFactor+h.Tokens == 0 {
		return r.layout
	}
	l, view := *r.layout, r.report.view
	l.down = maps.Clone(l.down)
	for _, id := range slices.Concat(h.Stop, h.Remove) {
		l.down[id] = true
	}
	if l.partitions == nil {
		l.instances = view.Rearranged(r.of, h)
		return l.prepared()
	}
	d := view.PartitionDesc(r.PartitionKey).Clone()
	l.owners = maps.Clone(l.owners)
	for n := range h.Add {
		id := l.partitions.MaxID() + 1 + int32(n/max(len(r.of.Zones), 1))
		if _, err := partition.AddPartition(d, id, partition.Active, view.At); err == nil {
			l.owners[id] = append(l.owners[id], fmt.Sprintf("new-%d", n))
		}
	}
	l.partitions = partition.New(d)
	return l.prepared()
}

// mostWarnings bounds the limits that a prediction warns about.
const mostWarnings = 5

// predict returns the prediction for a layout and shard sizes, and the load of its busiest instance.
func (r *Ring) predict(l *layout, shards model.Shards) (p *Prediction, peak float64) {
	flows := r.moved(l, shards.Size)
	before, after := expected(r.flows), expected(flows)
	p = &Prediction{Unit: r.Unit, Before: r.measured(), After: amounts{}}
	for id := range l.whole {
		if len(p.Before) > 0 {
			p.After[id] = after[id]
		}
	}
	p.addLimit(r, nil, l, shards, before, after)
	for i, f := range flows {
		if f.ID != "" {
			p.addLimit(r, f.Tenant, l, shards, r.flows[i].shares, f.shares)
		}
	}
	slices.SortStableFunc(p.Limits, func(a, b LimitChange) int { return cmp.Compare(b.After.Share(), a.After.Share()) })
	for _, c := range p.Limits {
		if c.After.Share() > max(1, 1.01*c.Before.Share()) && len(p.Warnings) < mostWarnings {
			p.Warnings = append(p.Warnings, "a limit would refuse writes: "+c.After.String())
		}
	}
	_, peak = after.peak()
	return p, peak
}

// addLimit adds the nearest limit of a tenant, or of whole instances for nil, as their load goes from before to after.
//
// What an instance has, such as live traces, is taken to change in proportion to its load. Where keys linger, an
// instance keeps those that it loses, while its part of a global limit shrinks at once.
func (p *Prediction) addLimit(r *Ring, t *Tenant, l *layout, shards model.Shards, before, after amounts) {
	var nearest LimitChange
	old := r.bounds(t, r.layout, r.shards)
	for i, b := range r.bounds(t, l, shards) {
		var change LimitChange
		var used, load float64
		for _, m := range r.Instances {
			if before[m.ID] == 0 || b.Soft {
				continue
			}
			if u, ok := old[i].on(m); ok {
				used, load = used+u.Used, load+before[m.ID]
				keepNearest(&change.Before, u)
			}
		}
		if used == 0 {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(after)) {
			u, known := b.on(cmp.Or(r.byID[id], &Member{}))
			if !known { // a new instance has the settings of its peers
				u, _ = b.on(&Member{ID: id, reading: r.byID[change.Before.Instance].reading})
				u.Used = 0
			}
			switch gain := after[id] - before[id]; {
			case gain >= 0:
				u.Used = math.Round(u.Used + gain*used/load)
			case !r.intake.Lingers:
				u.Used = math.Round(u.Used * after[id] / before[id])
			}
			keepNearest(&change.After, u)
		}
		if change.After.Share() > nearest.After.Share() {
			nearest = change
		}
	}
	if nearest.After != nil {
		p.Limits = append(p.Limits, nearest)
	}
}
