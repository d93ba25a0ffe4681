package limits

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Effective lists the limits that an operator can change for a while, with their values and sources. It leaves out the
// tenants that a viewer does not see.
func (o *Overrides) Effective(sees func(tenantID string) bool) *traceapi.LimitList {
	o.mu.Lock()
	adjusted := o.adjusted
	temporary := o.temporary
	o.mu.Unlock()
	builtIn := config.Default(o.process.Target, "")
	list := &traceapi.LimitList{Tenants: map[string][]traceapi.Limit{}}
	keys := tenant.AdjustableKeys()
	shared := withFallbacks(adjusted.Defaults(), o.process)
	usual := withFallbacks(builtIn.Overrides.Defaults, &builtIn)
	for _, key := range keys {
		limit := traceapi.Limit{Key: key, Value: shared.Value(key), Source: traceapi.SourceDefault}
		if adjusted.Sets(tenant.Wildcard, key) {
			limit.Source = traceapi.SourceWildcard
		} else if limit.Value != usual.Value(key) {
			limit.Source = traceapi.SourceConfig
		}
		list.Shared = append(list.Shared, limit)
	}
	for _, id := range adjusted.Tenants() {
		if !sees(id) {
			continue
		}
		own := adjusted.For(id)
		inForce := withFallbacks(own, o.process)
		for _, key := range keys {
			limit := traceapi.Limit{Key: key, Value: inForce.Value(key), Source: traceapi.SourceFile}
			at := slices.IndexFunc(temporary, func(t traceapi.Override) bool { return t.Tenant == id && t.Key == key })
			if at >= 0 && !o.isIgnored(id, temporary) {
				limit.Source = traceapi.SourceTemporary
				limit.Until = temporary[at].Until
				limit.Reason = temporary[at].Reason
			} else if !adjusted.Sets(id, key) {
				continue
			}
			list.Tenants[id] = append(list.Tenants[id], limit)
		}
	}
	return list
}

// isIgnored reports whether the temporary limits of a tenant are not in force, because they are not valid together with
// an overrides file that has changed since.
func (o *Overrides) isIgnored(tenantID string, temporary []traceapi.Override) bool {
	isOther := func(t traceapi.Override) bool { return t.Tenant != tenantID }
	_, err := o.OfOperator().WithTemporary(slices.DeleteFunc(slices.Clone(temporary), isOther))
	return err != nil
}

// withFallbacks replaces the limits whose 0 selects a setting of the query-frontend by that setting.
func withFallbacks(l tenant.Limits, cfg *config.Config) tenant.Limits {
	if l.Read.MaxSearchDuration == 0 {
		l.Read.MaxSearchDuration = tenant.Duration(cfg.Frontend.MaxSearchTime)
	}
	if l.Read.MaxMetricsDuration == 0 {
		l.Read.MaxMetricsDuration = tenant.Duration(cfg.Frontend.MaxMetricsTime)
	}
	return l
}
