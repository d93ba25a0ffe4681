package load

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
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
	offers := make([]column, len(b.Distributors))
	for i, m := range b.Distributors {
		offers[i] = b.offeredTo(m)
	}
	for _, t := range b.Tenants {
		limit := b.overrides.Number(t.ID, l.Rate.Setting) * l.Rate.Scale / b.rateDivisor(t)
		if t.ID == ringapi.AllTenants { // no limit applies to the total
			limit = 0
		}
		for i, m := range b.Distributors {
			offered := offers[i].of(t.index)
			t.offered, t.mostOffered = t.offered+offered, max(t.mostOffered, offered)
			if limit > 0 && (offers[i].found || valueOr(m.Rate, 1) == 0) {
				u := Usage{Setting: l.Rate.Setting, What: l.Rate.Unit + "/s", Used: offered, Max: limit,
					Instance: m.ID, Tenant: t.ID, Assumed: b.overrides.Partial}
				keepNearest(&t.rateLimit, u)
				keepNearest(&b.Distributors[i].Limit, u)
			}
		}
		t.Limit = t.rateLimit
	}
}

// rateOn returns the growth of a counter per second in the process of a reading, which may be nil.
func (b *builder) rateOn(now *reading, key columnKey) column {
	if now == nil {
		return column{}
	}
	return now.rate(b.before[now.process.URL], key)
}

// offeredTo returns what each tenant sends to a distributor, as the rate limit counts it.
func (b *builder) offeredTo(m *Member) (offered column) {
	l := &b.product.Load
	for i := range l.Rate.Offered {
		offered.addAll(b.rateOn(m.reading, columnKey{series: &l.Rate.Offered[i]}), 1)
	}
	if offered.found {
		return offered
	}
	// This version counts only the bytes that have passed. The refused spans are taken to have the same mean size.
	refused := b.rateOn(m.reading, columnKey{series: &l.Discarded, reason: rateLimited})
	for t, passed := range b.rateOn(m.reading, columnKey{series: &l.Rate.Passed}).tenants {
		if taken := m.taken.of(t); taken > 0 {
			offered.add(t, passed*(taken+refused.of(t))/taken)
		}
	}
	return offered
}

// rateLimited is the reason with which every product counts what its rate limit refuses.
const rateLimited = "rate_limited"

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

// discards returns what is discarded per second and by reason, without replication. received is the part that
// distributors had counted as received.
func (b *builder) discards() (byReason map[string]*column, received column) {
	l, byReason, copies := &b.product.Load, map[string]*column{}, 1.0
	for _, r := range b.Rings {
		copies = max(copies, r.layout.whole.sum())
	}
	for _, now := range b.now {
		for key := range now.columns {
			if key.series != &l.Discarded {
				continue
			}
			kind, rate, share := l.Refusal(key.reason, now.process.Runs), b.rateOn(now, key), 1.0
			if kind.Unrelated {
				continue
			}
			if kind.ByReplicas {
				share /= copies
			}
			byReason[key.reason] = cmp.Or(byReason[key.reason], &column{})
			byReason[key.reason].addAll(rate, share)
			if !kind.Unreceived {
				received.addAll(rate, share)
			}
		}
	}
	return byReason, received
}

// addRefusedRequests adds the requests that are refused before their data is counted.
func (b *builder) addRefusedRequests() {
	limit := &b.product.Load.Requests
	var passed, refused column
	for _, now := range b.now {
		passed.addAll(b.rateOn(now, columnKey{series: &limit.Passed}), 1)
		refused.addAll(b.rateOn(now, columnKey{series: &limit.Refused}), 1)
	}
	for _, t := range b.Tenants {
		if rate := refused.of(t.index); rate > 0 {
			t.Refusals = append(t.Refusals, Refusal{Reason: rateLimited, Rate: rate, Unit: "requests",
				Setting: limit.Setting, sent: rate + passed.of(t.index)})
		}
	}
}

// addRates sets what is accepted and refused of each tenant.
func (b *builder) addRates() {
	discarded, received := b.discards()
	known := slices.ContainsFunc(b.Distributors, func(m *Member) bool { return m.Rate != nil })
	partial := known && slices.ContainsFunc(b.Distributors, func(m *Member) bool { return m.Rate == nil })
	for _, t := range b.Tenants {
		accepted, refused := -received.of(t.index), 0.0
		for _, m := range b.Distributors {
			accepted += m.taken.of(t.index)
		}
		for reason, c := range discarded {
			if rate := c.of(t.index); rate > 0 {
				refused += rate
				t.Refusals = append(t.Refusals,
					Refusal{Reason: reason, Rate: rate, Setting: b.product.Load.Refusals[reason].Setting})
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
