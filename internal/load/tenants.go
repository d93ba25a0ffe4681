package load

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/product"
)

// addDistributors adds the load of the distributors, and the rate limits that they apply.
func (b *builder) addDistributors() {
	l, processes, named := &b.product.Load, map[string]*model.Process{}, map[*model.Process]bool{}
	if of, ok := b.view.Ring(distributor); ok {
		for n := range of.Instances {
			if i := &of.Instances[n]; i.Process() != nil || i.Health != model.Unhealthy {
				processes[i.ID], named[i.Process()] = i.Process(), true
			}
		}
	}
	for _, p := range b.view.Probes().Processes {
		if p.Runs(distributor) && !named[p] {
			processes[p.DisplayName()] = p
		}
	}
	b.Distributors = b.members(processes, &l.Received, &product.Series{}, l.Unit)
	setRatios(b.Distributors, func(string) bool { return true })
	offers := b.members(processes, &l.Rate.Offered, &product.Series{}, l.Rate.Unit)
	for _, t := range b.Tenants {
		limit := b.overrides.Number(t.ID, l.Rate.Setting) * l.Rate.Scale / b.rateDivisor(t)
		for i, m := range offers {
			t.offered += m.taken.of(t.index)
			t.mostOffered = max(t.mostOffered, m.taken.of(t.index))
			if limit > 0 && m.Rate != nil {
				u := Usage{Setting: l.Rate.Setting, What: l.Rate.Unit + "/s", Used: m.taken.of(t.index), Max: limit,
					Instance: m.ID, Tenant: t.ID, Assumed: b.overrides.Partial}
				keepNearest(&t.rateLimit, u)
				keepNearest(&b.Distributors[i].Limit, u)
			}
		}
		t.Limit = t.rateLimit
	}
}

// rateDivisor returns the number of distributors that divide a tenant's rate limit among them.
func (r *Report) rateDivisor(t *Tenant) float64 {
	path := r.product.Load.Rate.Strategy
	strategy := r.overrides.Value(t.ID, path)
	if r.overrides != nil && r.overrides.Replaces { // only the default counts there
		strategy = r.overrides.Defaults.Value(path)
	}
	if path == "" || strategy == "global" {
		return float64(max(len(r.Distributors), 1))
	}
	return 1
}

// addRates sets what is accepted and refused of each tenant.
func (b *builder) addRates() {
	l, discarded := &b.product.Load, map[string]*column{}
	for url, now := range b.now {
		for key := range now.columns {
			if key.series != &l.Discarded {
				continue
			}
			discarded[key.reason] = cmp.Or(discarded[key.reason], &column{})
			for t, v := range now.rate(b.before[url], key).tenants {
				discarded[key.reason].add(t, v)
			}
		}
	}
	copies := 1.0
	for _, r := range b.Rings {
		copies = max(copies, r.layout.whole.sum())
	}
	known := slices.ContainsFunc(b.Distributors, func(m *Member) bool { return m.Rate != nil })
	partial := known && slices.ContainsFunc(b.Distributors, func(m *Member) bool { return m.Rate == nil })
	for _, t := range b.Tenants {
		accepted, refused := 0.0, 0.0
		for _, m := range b.Distributors {
			accepted += m.taken.of(t.index)
		}
		for reason, c := range discarded {
			rate, kind := c.of(t.index), l.Refusals[reason]
			if kind.ByReplicas {
				rate /= copies
			}
			if !kind.Unreceived {
				accepted -= rate
			}
			if rate > 0 {
				refused, t.Refusals = refused+rate, append(t.Refusals, Refusal{reason, rate, kind.Setting})
			}
		}
		slices.SortFunc(t.Refusals, func(a, b Refusal) int {
			return cmp.Or(cmp.Compare(b.Rate, a.Rate), cmp.Compare(a.Reason, b.Reason))
		})
		if known || t.offered > 0 {
			t.Rate, t.Partial = new(max(accepted, 0)), partial
		}
		if known || refused > 0 {
			t.Refused = &refused
		}
	}
}

// complete sets what needs the rings and their limits first.
func (b *builder) complete(t *Tenant) {
	for _, r := range b.now {
		if stored := r.get(&b.product.Load.Stored); stored.found {
			t.StoredBytes = new(max(stored.of(t.index), valueOr(t.StoredBytes, 0)))
		}
	}
	for _, r := range b.Rings {
		if t.ShardSize == nil && r.shards.Known {
			t.ShardSize = new(r.shards.Size(t.ID))
		}
		for i := range t.Refusals { // the local and the global limit on keys have one reason
			keys, setting := r.intake.Limits[0], &t.Refusals[i].Setting
			if t.keyLimit != nil && *setting != "" && (*setting == keys.Setting || *setting == keys.Global) {
				*setting = t.keyLimit.Setting
			}
		}
	}
}

func (t *Tenant) sent() float64 { return valueOr(t.Rate, 0) + valueOr(t.Refused, 0) }

// Orders names the ways to sort tenants.
var Orders = []string{"rate", "refused", "limit", "stored", "tenant"}

// Order returns the comparison for one of [Orders]. Numbers go from the largest down.
func Order(name string) func(a, b *Tenant) int {
	return map[string]func(a, b *Tenant) int{
		"rate":    func(a, b *Tenant) int { return cmp.Compare(b.sent(), a.sent()) },
		"refused": func(a, b *Tenant) int { return Descending(a.Refused, b.Refused) },
		"limit":   func(a, b *Tenant) int { return cmp.Compare(b.Limit.Share(), a.Limit.Share()) },
		"stored":  func(a, b *Tenant) int { return Descending(a.StoredBytes, b.StoredBytes) },
		"tenant":  func(a, b *Tenant) int { return cmp.Compare(a.ID, b.ID) },
	}[name]
}
