package distributor

import (
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// admissionHalfLife is the age at which an export counts half.
	admissionHalfLife = 2 * time.Second
	// admissionLife is the silence after which a tenant no longer counts. Senders back off for up to 30 seconds.
	admissionLife = 30 * time.Second
	// maxSurplus bounds the remembered tenants beyond max_tenants, whose names are up to the senders.
	maxSurplus = 100
)

// admissions remembers how much of each tenant's latest exports its limits have refused, so that ringctl needs no two
// readings of counters to tell whether writes work. The zero value is ready, and safe for concurrent use.
type admissions struct {
	mu      sync.Mutex
	tenants map[string]admitted
	surplus map[string]bool // the tenants whose last export was refused by max_tenants
	pruned  time.Time
}

type admitted struct {
	exports, refused float64 // weighted by their age at last
	repeated         bool    // there was more than one export
	last             time.Time
}

// record adds an export, of which limits have refused a share between 0 and 1.
func (a *admissions) record(tenantID string, refused float64, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.surplus, tenantID)
	a.add(tenantID, refused, now)
}

// recordSurplus adds an export that max_tenants has refused. It returns false if there is no room for the tenant.
func (a *admissions) recordSurplus(tenantID string, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.surplus) >= maxSurplus && !a.surplus[tenantID] {
		return false
	}
	a.add(tenantID, 1, now)
	a.surplus[tenantID] = true
	return true
}

func (a *admissions) add(tenantID string, refused float64, now time.Time) {
	if a.tenants == nil {
		a.tenants, a.surplus = map[string]admitted{}, map[string]bool{}
	}
	if now.Sub(a.pruned).Abs() > admissionLife {
		a.prune(now)
	}
	t, known := a.tenants[tenantID]
	weight := math.Exp2(-now.Sub(t.last).Abs().Seconds() / admissionHalfLife.Seconds())
	a.tenants[tenantID] = admitted{t.exports*weight + 1, t.refused*weight + refused, known, now}
}

func (a *admissions) prune(now time.Time) {
	a.pruned = now
	maps.DeleteFunc(a.tenants, func(_ string, t admitted) bool { return now.Sub(t.last).Abs() > admissionLife })
	maps.DeleteFunc(a.surplus, func(id string, _ bool) bool { return a.tenants[id].exports == 0 })
}

// Admission returns how limits have treated the latest exports; nil if there were none. A single refused export is no
// evidence.
func (d *Distributor) Admission() *ringapi.Admission { return d.admissions.summary(d.deps.Now()) }

func (a *admissions) summary(now time.Time) *ringapi.Admission {
	a.mu.Lock()
	a.prune(now)
	tenants, surplus := maps.Clone(a.tenants), maps.Clone(a.surplus)
	a.mu.Unlock()
	var out ringapi.Admission
	for _, id := range slices.Sorted(maps.Keys(tenants)) {
		if t := tenants[id]; t.repeated || t.refused == 0 {
			out.Add(id, t.refused/t.exports)
		}
	}
	for _, id := range out.Limited {
		if surplus[id] {
			out.Surplus = append(out.Surplus, id)
		}
	}
	if out.Tenants == 0 {
		return nil
	}
	return &out
}
