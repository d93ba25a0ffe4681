package probe

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// tenantCount has what a tenant has sent to a distributor, and what was refused there for any reason. late is what an
// ingester in the same process has refused, whichever distributor had received it.
type tenantCount struct {
	sent, refused, late       float64
	requests, refusedRequests float64 // see [product.RequestLimit]
}

type tenantCounts map[string]tenantCount

func countTenants(m transport.Metrics, p *model.Process) tenantCounts {
	l, out := &product.Named(p.Product).Load, tenantCounts{}
	each := func(wanted product.Series, add func(*tenantCount, transport.Series)) {
		for _, s := range matching(m, wanted) {
			c := out[s.Labels[l.TenantLabel]]
			add(&c, s)
			out[s.Labels[l.TenantLabel]] = c
		}
	}
	each(l.Received, func(c *tenantCount, s transport.Series) { c.sent += s.Value })
	if out[""].sent == 0 { // tempod has this series from its start, and it stands for no tenant
		delete(out, "")
	}
	each(l.Requests.Passed, func(c *tenantCount, s transport.Series) { c.requests += s.Value })
	each(l.Requests.Refused, func(c *tenantCount, s transport.Series) {
		c.requests, c.refusedRequests = c.requests+s.Value, c.refusedRequests+s.Value
	})
	each(l.Discarded, func(c *tenantCount, s transport.Series) {
		switch refusal := l.Refusal(s.Labels["reason"], p.Runs); {
		case refusal.Fault || refusal.Unrelated:
		case refusal.ByReplicas:
			c.late += s.Value
		case refusal.Unreceived:
			c.sent, c.refused = c.sent+s.Value, c.refused+s.Value
		default:
			c.refused += s.Value
		}
	})
	return out
}

func (t tenantCounts) anyRefused() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t)), func(c tenantCount) bool {
		return c.refused+c.late+c.refusedRequests > 0
	})
}

// since returns how limits have treated the tenants since earlier counts. Many a tenant sends nothing in so short a
// time. One that was never refused then counts as served, so that a single blocked tenant does not look like all.
func (t tenantCounts) since(before tenantCounts) *ringapi.Admission {
	const some = 0.5 // bounds a share that is only an estimate, so that it never means a blocked tenant
	var a ringapi.Admission
	for _, id := range slices.Sorted(maps.Keys(t)) {
		now, then := t[id], before[id]
		sent, share := now.sent-then.sent, 0.0
		if sent > 0 {
			share = (now.refused - then.refused) / sent
		}
		if requests := now.requests - then.requests; requests > 0 {
			share = max(share, (now.refusedRequests-then.refusedRequests)/requests)
		}
		if late := now.late - then.late; late > 0 {
			share = max(share, min(late/max(sent, late), some))
		}
		if share > 0 || sent > 0 || now.refused+now.refusedRequests == 0 {
			a.Add(id, share)
		}
	}
	return &a
}
