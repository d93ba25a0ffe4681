package assembly

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/metric"
)

const overridesPath = "/status/overrides"

// serveTenantStatus publishes the limits of tenants under Tempo's paths and metric names.
func (e *Engine) serveTenantStatus() {
	e.mux.HandleFunc("GET "+overridesPath, e.limits.serveTenants)
	e.mux.HandleFunc("GET "+overridesPath+"/{tenant}", e.limits.serveTenant)
	e.mux.HandleFunc("GET /status/runtime_config", e.limits.serveWriteLimits)
	e.reg.MustRegister(tenantCollector{e})
}

// overriddenTenant is an entry of /status/overrides.
type overriddenTenant struct {
	Name       string `json:"name"`
	ByOperator bool   `json:"has_runtime_overrides"`
	ByTenant   bool   `json:"has_user_configurable_overrides"`
}

func wantsJSON(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Accept"), "application/json")
}

// sources returns the limits of the operator and the settings of tenants. Both are read-only.
func (o *overrides) sources() (*tenant.Overrides, map[string]tenant.Settings) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.operator, o.settings
}

func (o *overrides) serveTenants(w http.ResponseWriter, r *http.Request) {
	operator, settings := o.sources()
	inFile := operator.Tenants()
	ids := slices.AppendSeq(slices.Clone(inFile), maps.Keys(settings))
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if !wantsJSON(r) {
		fmt.Fprintf(textResponse(w), "# tenants with overrides; see %s/TENANT\n%s\n", overridesPath, strings.Join(ids, "\n"))
		return
	}
	list := make([]overriddenTenant, len(ids))
	for i, id := range ids {
		list[i].Name = id
		_, list[i].ByOperator = slices.BinarySearch(inFile, id)
		_, list[i].ByTenant = settings[id]
	}
	writeJSON(w, map[string]any{"now": time.Now(), "tenants": list})
}

func (o *overrides) serveTenant(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("tenant")
	if err := tenant.Valid(id); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if !wantsJSON(r) {
		fmt.Fprint(textResponse(w), yamlText(o.limits(id)))
		return
	}
	operator, settings := o.sources()
	source, own := "default overrides", ""
	if slices.Contains(operator.Tenants(), id) {
		source = id
	} else if yamlText(operator.For(id)) != yamlText(o.cfg.Defaults) {
		source = tenant.Wildcard
	}
	if s, ok := settings[id]; ok {
		own = yamlText(s)
	}
	writeJSON(w, map[string]any{"now": time.Now(), "tenant": id, "runtime_overrides": yamlText(operator.For(id)),
		"using_default_or_wildcard_runtime_overrides": source, "user_configurable_overrides": own})
}

// serveWriteLimits lists the limits on writes of all tenants. Like /metrics it needs no token, so it leaves out the
// other sections, which can name attributes and their values.
func (o *overrides) serveWriteLimits(w http.ResponseWriter, _ *http.Request) {
	all, byTenant := o.ofOperator(), map[string]any{}
	of := func(id string) any {
		l := all.For(id)
		return map[string]any{"ingestion": l.Ingestion, "global": l.Global}
	}
	for _, id := range all.Tenants() {
		byTenant[id] = of(id)
	}
	fmt.Fprint(textResponse(w), yamlText(map[string]any{"defaults": of(tenant.Wildcard), "overrides": byTenant}))
}

func yamlText(v any) string {
	text, err := yaml.Marshal(v)
	if err != nil {
		return "# " + err.Error() + "\n"
	}
	return string(text)
}

var (
	defaultLimitsDesc = prometheus.NewDesc("tempo_limits_defaults",
		"Default limits on writes, on distributors.", []string{"limit_name"}, nil)
	tenantLimitsDesc = prometheus.NewDesc("tempo_limits_overrides",
		"Limits on writes that differ from the default, on distributors.", []string{"limit_name", "user"}, nil)
	storedBytesDesc = prometheus.NewDesc("tempodb_backend_bytes_total",
		"Size of the blocks that queries read, on query-frontends. It is a gauge.", []string{"tenant"}, nil)
)

// tenantCollector exports the limits and the stored bytes of tenants.
type tenantCollector struct{ engine *Engine }

// Describe implements prometheus.Collector.
func (tenantCollector) Describe(out chan<- *prometheus.Desc) {
	out <- defaultLimitsDesc
	out <- tenantLimitsDesc
	out <- storedBytesDesc
}

// Collect implements prometheus.Collector.
func (c tenantCollector) Collect(out chan<- prometheus.Metric) {
	e := c.engine
	if e.cfg.Has(config.TargetFrontend) && e.catalog != nil && e.catalog.Ready() == nil {
		if len(e.catalog.Tenants()) == 0 { // an empty bucket must not look like an unknown one
			out <- metric.NewConst(storedBytesDesc, prometheus.GaugeValue, 0, "")
		}
		for _, id := range e.catalog.Tenants() {
			var size int64
			for _, m := range e.catalog.Blocks(id) {
				size += m.Bytes()
			}
			out <- metric.NewConst(storedBytesDesc, prometheus.GaugeValue, float64(size), id)
		}
	}
	if !e.cfg.Has(config.TargetDistributor) {
		return
	}
	all := e.limits.ofOperator()
	defaults := limitsByName(all.For(tenant.Wildcard))
	for name, value := range defaults {
		out <- metric.NewConst(defaultLimitsDesc, prometheus.GaugeValue, float64(value), name)
	}
	for _, id := range all.Tenants() {
		for name, value := range limitsByName(all.For(id)) {
			if value != defaults[name] {
				out <- metric.NewConst(tenantLimitsDesc, prometheus.GaugeValue, float64(value), name, id)
			}
		}
	}
}

func limitsByName(l tenant.Limits) map[string]int {
	in := l.Ingestion
	return map[string]int{
		"ingestion_rate_limit_bytes": in.RateLimitBytes, "ingestion_burst_size_bytes": in.BurstSizeBytes,
		"max_local_traces_per_user": in.MaxTracesPerUser, "max_global_traces_per_user": in.MaxGlobalTracesPerUser,
		"max_bytes_per_trace": l.Global.MaxBytesPerTrace, "ingestion_tenant_shard_size": in.TenantShardSize,
	}
}
