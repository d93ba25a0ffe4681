package distributor

import (
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/ringapi"
)

const (
	// admissionHalfLife is the age at which an export counts half.
	admissionHalfLife = 2 * time.Second
	// admissionLife is the silence after which a tenant no longer counts. Senders back off for up to 30 seconds.
	admissionLife = 30 * time.Second
)

// admissions remembers how much of each tenant's latest exports its limits have refused, so that ringctl needs no two
// readings of counters to tell whether writes work. The zero value is ready, and safe for concurrent use.
type admissions struct {
	mu      sync.Mutex
	tenants map[string]admitted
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
	if a.tenants == nil {
		a.tenants = map[string]admitted{}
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
}

// Admission returns how limits have treated the latest exports; nil if there were none. A single refused export is no
// evidence.
func (d *Distributor) Admission() *ringapi.Admission { return d.admissions.summary(d.deps.Now()) }

func (a *admissions) summary(now time.Time) *ringapi.Admission {
	a.mu.Lock()
	a.prune(now)
	tenants := maps.Clone(a.tenants)
	a.mu.Unlock()
	var out ringapi.Admission
	for _, id := range slices.Sorted(maps.Keys(tenants)) {
		if t := tenants[id]; t.repeated || t.refused == 0 {
			out.Add(id, t.refused/t.exports)
		}
	}
	if out.Tenants == 0 {
		return nil
	}
	return &out
}
