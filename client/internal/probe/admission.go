package probe

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/engine/ringapi"
	"github.com/ringctl/ringctl/internal/product"
)

// tenantCount has what a tenant has sent to a distributor, and what limits have refused there. late is what they have
// refused on an ingester in the same process, whichever distributor had received it.
type tenantCount struct{ sent, refused, late float64 }

type tenantCounts map[string]tenantCount

func countTenants(m transport.Metrics, l *product.Load) tenantCounts {
	out := tenantCounts{}
	for _, s := range matching(m, l.Received) {
		c := out[s.Labels[l.TenantLabel]]
		c.sent += s.Value
		out[s.Labels[l.TenantLabel]] = c
	}
	for _, s := range matching(m, l.Discarded) {
		c := out[s.Labels[l.TenantLabel]]
		switch refusal := l.Refusals[s.Labels["reason"]]; {
		case refusal.Setting == "":
			continue
		case refusal.ByReplicas:
			c.late += s.Value
		case refusal.Unreceived:
			c.sent, c.refused = c.sent+s.Value, c.refused+s.Value
		default:
			c.refused += s.Value
		}
		out[s.Labels[l.TenantLabel]] = c
	}
	return out
}

func (t tenantCounts) anyRefused() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t)), func(c tenantCount) bool { return c.refused+c.late > 0 })
}

// since returns how limits have treated the tenants since earlier counts. Many a tenant sends nothing in so short a
// time. One that was never refused then counts as served, so that a single blocked tenant does not look like all.
func (t tenantCounts) since(before tenantCounts) *ringapi.Admission {
	const some = 0.5 // stands for a share that cannot be computed
	var a ringapi.Admission
	for _, id := range slices.Sorted(maps.Keys(t)) {
		now, then := t[id], before[id]
		switch {
		case now.sent > then.sent && now.refused > then.refused:
			a.Add(id, (now.refused-then.refused)/(now.sent-then.sent))
		case now.late > then.late:
			a.Add(id, some)
		case now.sent > then.sent || now.refused == 0:
			a.Add(id, 0)
		}
	}
	return &a
}
