package ringapi

// Admission describes how the limits of tenants have treated the latest writes to one distributor.
type Admission struct {
	// Tenants counts those that have sent lately, and Blocked those of which limits refuse nearly everything.
	Tenants int `json:"tenants"`
	Blocked int `json:"blocked,omitempty"`
	// Limited names up to 100 tenants of which limits refuse at least a twentieth.
	Limited []string `json:"limited,omitempty"`
	// Surplus names the limited tenants that are refused because the distributor has too many tenants already.
	Surplus []string `json:"surplus,omitempty"`
}

// Add counts a tenant, of whose writes limits have refused a share between 0 and 1.
func (a *Admission) Add(tenant string, refused float64) {
	a.Tenants++
	if refused >= 0.9 {
		a.Blocked++
	}
	if refused >= 0.05 && len(a.Limited) < 100 {
		a.Limited = append(a.Limited, tenant)
	}
}
