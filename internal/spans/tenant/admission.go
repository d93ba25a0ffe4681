package tenant

import (
	"sync"
	"time"
)

// Admission bounds the number of tenants, so that a client that invents tenant IDs cannot exhaust memory. The zero
// value admits all. It is safe for concurrent use.
type Admission struct {
	// Max is the number of tenants; 0 is no limit.
	Max int
	// Forget is called for a tenant that makes room for another one.
	Forget func(id string)

	mu   sync.Mutex
	used map[string]time.Time // last use of each tenant
}

// admittedFor keeps a tenant admitted after its last use.
const admittedFor = time.Hour

// Admit reports whether a tenant can be used. Tenants in use are always admitted.
func (a *Admission) Admit(id string, now time.Time) bool {
	if a.Max == 0 {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.used == nil {
		a.used = map[string]time.Time{}
	}
	if _, known := a.used[id]; !known && len(a.used) >= a.Max && !a.makeRoom(now) {
		return false
	}
	a.used[id] = now
	return true
}

// makeRoom forgets the tenants that have not been used lately, and reports whether there are any.
func (a *Admission) makeRoom(now time.Time) bool {
	found := false
	for id, last := range a.used {
		if now.Sub(last) > admittedFor {
			delete(a.used, id)
			found = true
			if a.Forget != nil {
				a.Forget(id)
			}
		}
	}
	return found
}
