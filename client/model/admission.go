package model

import (
	"maps"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// LimitedTenants returns the tenants of which limits refuse writes, sorted. blocked is true if they refuse nearly
// everything of nearly all tenants that send.
//
// A limit that refuses one tenant works as intended, however much that tenant sends. So tenants are counted, not bytes.
// Neither result is a reason of a ring, because no stop makes it worse, and raising the limit may need a restart.
func (p *Probes) LimitedTenants() (tenants []string, blocked bool) {
	limited := set{}
	sending := 0
	refused := 0
	for _, process := range p.Processes {
		if a := process.Admission; a != nil {
			sending = sending + a.Tenants
			refused = refused + a.Blocked
			for _, id := range a.Limited {
				limited[Printable(id)] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(limited)), refused > 0 && refused*10 >= sending*9
}

// TenantCap returns the setting that limits the number of tenants, if that limit refuses a tenant; otherwise "".
func (p *Probes) TenantCap(tenant string) string {
	for _, process := range p.Processes {
		if a := process.Admission; a != nil && slices.Contains(a.Surplus, tenant) {
			return product.Named(process.Product).Load.MaxTenants
		}
	}
	return ""
}

// writesRefused is the problem of a cluster whose tenants are all blocked. Like the rest of a headline it names no
// tenant, because the users of the others see it in the web UI.
const writesRefused = "tenant limits refuse nearly all writes"

// addLimits adds what the limits of tenants refuse.
func (h *Headline) addLimits(s *Snapshot) {
	limited, blocked := s.Probes().LimitedTenants()
	h.LimitedTenants = len(limited)
	h.blocked = blocked
	if blocked {
		h.Verdict = Critical
		h.Writes = Failing
	}
}

// refusals describes what distributors and the limits of tenants refuse; "" if nothing.
func (h *Headline) refusals() string {
	switch {
	case h.blocked:
		return writesRefused
	case h.Refused == Critical:
		return "distributors refuse nearly all writes"
	case h.Refused == Warning:
		return "distributors refuse some writes"
	case h.LimitedTenants > 0:
		return "limits refuse writes of " + Plural(h.LimitedTenants, "tenant")
	}
	return ""
}
