package budget

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
)

// Bounds limits the memory of queries: of all queries of the process, of all queries of each tenant, and of each query.
type Bounds struct {
	All     *Budget       // of all queries together; nil: unlimited
	Tenants *Tenants      // of the queries of each tenant; nil: unlimited
	Query   int64         // bytes of one query; 0: unlimited
	Key     string        // configuration key of Query, for errors
	Refused *atomic.Int64 // counts queries that exceeded Query; may be nil
}

// Begin returns a context with the budget of one query over the spans of tenants. The caller releases the budget when
// the query has ended.
func (b Bounds) Begin(ctx context.Context, tenants ...string) (context.Context, *Budget) {
	own := newBudget(b.Query, func(limit int64) error { return tooLarge(limit, b.Key) })
	own.refused, own.isQuery, own.canceled = b.Refused, true, ctx.Done()
	if b.Tenants != nil {
		b.Tenants.begin(own, tenants)
	}
	own.parents = append(own.parents, b.All)
	return NewContext(ctx, own), own
}

// Tenants limits the memory of the queries of each tenant. Safe for concurrent use.
type Tenants struct {
	limit func(tenant string) int64
	key   string

	refused atomic.Int64
	mu      sync.Mutex
	budgets map[string]*tenantBudget
}

type tenantBudget struct {
	*Budget
	queries int // in progress
}

// NewTenants returns limits of limit(tenant) bytes, read when a query begins; 0 is unlimited. key names the setting in
// errors.
func NewTenants(limit func(tenant string) int64, key string) *Tenants {
	return &Tenants{limit: limit, key: key, budgets: make(map[string]*tenantBudget)}
}

// begin adds the budgets of the tenants to a query until it is released.
func (t *Tenants) begin(query *Budget, tenants []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, id := range tenants {
		limit := t.limit(id)
		h := t.budgets[id]
		if h == nil {
			h = &tenantBudget{Budget: newBudget(limit, func(limit int64) error {
				return &BusyError{fmt.Sprintf("the queries of tenant %q together need more than %s (%s); retry later or narrow the query", id, mebibytes(limit), t.key)}
			})}
			h.refused = &t.refused
			t.budgets[id] = h
		}
		h.max.Store(limit)
		h.queries++
		query.parents = append(query.parents, h.Budget)
		if have := query.Limit(); limit > 0 && (have == 0 || limit < have) { // the query could never have more than its tenant
			query.max.Store(limit)
			query.exceeded = func(limit int64) error {
				return tooLarge(limit, fmt.Sprintf("the limit for all queries of tenant %q: %s", id, t.key))
			}
		}
	}
	query.onRelease = func() { t.end(tenants) }
}

func (t *Tenants) end(tenants []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, id := range tenants {
		if h := t.budgets[id]; h != nil {
			if h.queries--; h.queries == 0 {
				delete(t.budgets, id)
			}
		}
	}
}

// Refused returns how often a query got no memory because of other queries of its tenant.
func (t *Tenants) Refused() int64 {
	if t == nil {
		return 0
	}
	return t.refused.Load()
}

// TenantUse reports the memory that the queries of a tenant use.
type TenantUse struct {
	Tenant  string
	Queries int
	Bytes   int64
}

// Use lists the tenants with queries in progress by name.
func (t *Tenants) Use() []TenantUse {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	list := make([]TenantUse, 0, len(t.budgets))
	for id, h := range t.budgets {
		list = append(list, TenantUse{id, h.queries, h.Used()})
	}
	slices.SortFunc(list, func(a, b TenantUse) int { return cmp.Compare(a.Tenant, b.Tenant) })
	return list
}
