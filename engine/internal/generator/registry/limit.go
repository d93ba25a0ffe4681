package registry

import (
	"hash/maphash"
	"math"
	"slices"
	"time"
)

// full reports whether n more series exceed a limit of the tenant.
func (r *Registry) full(n int) bool {
	c := &r.cfg
	return c.MaxSeries > 0 && r.series+n > c.MaxSeries || c.MaxEntities > 0 && r.entities >= c.MaxEntities
}

// labelUse tracks the values of one label in all groups.
type labelUse struct {
	demand  demand
	values  map[string]struct{} // those in use, while there is a limit
	limited int
}

// limitLabels replaces the values that exceed the limit of their label, and reports whether there were any.
func (r *Registry) limitLabels(labels []Label) (limited bool) {
	for i, l := range labels {
		if l.Value == "" || l.Value == OverflowValue {
			continue
		}
		use := r.labels[l.Name]
		if use == nil {
			use = &labelUse{values: map[string]struct{}{}}
			r.labels[l.Name] = use
		}
		use.demand.add(l.Value)
		most := r.cfg.MaxLabelValues
		if most <= 0 {
			continue
		}
		if _, ok := use.values[l.Value]; ok {
			continue
		}
		if len(use.values) >= most {
			labels[i].Value = OverflowValue
			use.limited++
			limited = true
			continue
		}
		use.values[l.Value] = struct{}{}
	}
	return limited
}

// renewDemand expires old demand estimates. If changed is set, it also drops unused label values.
func (r *Registry) renewDemand(changed bool) {
	old := r.now.Sub(r.demand.since) > r.cfg.StaleAfter
	if !changed && !old {
		return
	}
	for _, l := range r.labels {
		clear(l.values)
		if old {
			l.demand.renew(r.now)
		}
	}
	if old {
		r.demand.renew(r.now)
	}
	for _, g := range r.groups {
		for _, s := range g.all {
			if old {
				r.demand.addHash(g.hash(s.key))
			}
			for _, l := range s.appendLabels(make([]Label, 0, 16)) {
				use := r.labels[l.Name]
				if use == nil || l.Value == OverflowValue {
					continue
				}
				if old {
					use.demand.add(l.Value)
				}
				if r.cfg.MaxLabelValues > 0 {
					use.values[l.Value] = struct{}{}
				}
			}
		}
	}
}

// demand estimates how many distinct values it was given, from the smallest of their hashes (a KMV sketch; the error is
// about 6 %). Up to smallest values it counts exactly.
type demand struct {
	hashes []uint64 // the smallest ones, ascending
	before int      // estimate of the period before since
	since  time.Time
}

const smallest = 256

var seed = maphash.MakeSeed()

func (d *demand) add(v string) { d.addHash(maphash.String(seed, v)) }

func (d *demand) addHash(h uint64) {
	if len(d.hashes) == smallest && h >= d.hashes[smallest-1] {
		return
	}
	i, found := slices.BinarySearch(d.hashes, h)
	if found {
		return
	}
	if len(d.hashes) == smallest {
		d.hashes = d.hashes[:smallest-1]
	}
	d.hashes = slices.Insert(d.hashes, i, h)
}

func (d *demand) current() int {
	if len(d.hashes) < smallest {
		return len(d.hashes)
	}
	return int((smallest - 1) / (float64(d.hashes[smallest-1]) / math.MaxUint64))
}

func (d *demand) estimate() int { return max(d.current(), d.before) }

// renew starts a new period.
func (d *demand) renew(now time.Time) {
	d.before = d.current()
	if d.since.IsZero() {
		d.before = 0
	}
	d.hashes, d.since = d.hashes[:0], now
}
