package load

import (
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// bound is a limit with the settings of one tenant, or a limit of whole instances.
type bound struct {
	*product.Limit
	tenant        *Tenant
	layout        *layout
	size          int
	local, global float64
	assumed       bool
}

// bounds returns the limits of a tenant in a layout, or those of whole instances for nil.
func (r *Ring) bounds(t *Tenant, l *layout, shards model.Shards) (out []bound) {
	if t != nil && t.ID == ringapi.AllTenants { // no limit applies to the total
		return nil
	}
	for i := range r.intake.Limits {
		b, o := bound{Limit: &r.intake.Limits[i], tenant: t, layout: l}, r.report.overrides
		if b.OfTenant != (t != nil) {
			continue
		}
		if t != nil && b.Max.Metric == "" {
			b.size, b.local, b.global = shards.Size(t.ID), o.Number(t.ID, b.Setting), o.Number(t.ID, b.Global)
			b.assumed = o != nil && o.Partial
		}
		out = append(out, b)
	}
	return out
}

// used returns what an instance has now.
func (b *bound) used(m *Member) (v float64, known bool) {
	c := m.reading.get(&b.Used)
	if b.tenant == nil {
		return c.total, c.found
	}
	return c.of(b.tenant.index), c.found
}

// unlimited is below the value with which Go reports that GOMEMLIMIT is not set.
const unlimited = 1e18

// on returns the usage on an instance. ok is false if there is no limit, or if something is unknown.
func (b *bound) on(m *Member) (u Usage, ok bool) {
	u = Usage{Setting: b.Setting, What: b.What, Max: b.local, Instance: m.ID, Assumed: b.assumed, soft: b.Soft}
	if b.Max.Metric != "" {
		u.Max = m.reading.get(&b.Max).total
	}
	if b.global > 0 {
		if part := b.global * b.layout.localShare(m.ID, b.size, b.ByZone); u.Max <= 0 || part < u.Max {
			u.Setting, u.Max = b.Global, part
		}
	}
	if b.tenant != nil {
		u.Tenant = b.tenant.ID
	}
	u.Used, ok = b.used(m)
	return u, ok && u.Max > 0 && u.Max < unlimited
}

// fillLimits sets the nearest limit of each instance and each tenant.
func (r *Ring) fillLimits() {
	for _, b := range r.bounds(nil, r.layout, r.shards) {
		for _, m := range r.Instances {
			if u, ok := b.on(m); ok {
				keepNearest(&m.Limit, u)
			}
		}
	}
	for _, f := range r.flows {
		for i, b := range r.bounds(f.Tenant, r.layout, r.shards) {
			for _, m := range r.Instances {
				if f.ID == "" || f.shares[m.ID] == 0 { // outside of the shard, no limit refuses anything
					continue
				}
				if u, ok := b.on(m); ok {
					keepNearest(&m.Limit, u)
					keepNearest(&f.Limit, u)
					if i == 0 {
						keepNearest(&f.keyLimit, u)
					}
				}
			}
		}
	}
}
