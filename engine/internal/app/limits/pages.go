package limits

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Publish shows the limits of tenants under Tempo's paths, and on distributors also under its metric names.
func (o *Overrides) Publish(routes *server.Router, reg prometheus.Registerer) {
	routes.HandleFunc("GET "+server.OverridesPath, o.serveTenants)
	routes.HandleFunc("GET "+server.OverridesPath+"/{tenant}", o.serveTenant)
	routes.HandleFunc("GET /status/runtime_config", o.serveWriteLimits)
	reg.MustRegister(collector{o})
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
func (o *Overrides) sources() (*tenant.Overrides, map[string]tenant.Settings) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.operator, o.settings
}

func (o *Overrides) serveTenants(w http.ResponseWriter, r *http.Request) {
	operator, settings := o.sources()
	inFile := operator.Tenants()
	ids := slices.AppendSeq(slices.Clone(inFile), maps.Keys(settings))
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if !wantsJSON(r) {
		fmt.Fprintf(server.TextResponse(w), "# tenants with overrides; see %s/TENANT\n%s\n",
			server.OverridesPath, strings.Join(ids, "\n"))
		return
	}
	list := make([]overriddenTenant, len(ids))
	for i, id := range ids {
		list[i].Name = id
		_, list[i].ByOperator = slices.BinarySearch(inFile, id)
		_, list[i].ByTenant = settings[id]
	}
	server.WriteJSON(w, map[string]any{"now": time.Now(), "tenants": list})
}

func (o *Overrides) serveTenant(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("tenant")
	if err := tenant.Valid(id); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if !wantsJSON(r) {
		fmt.Fprint(server.TextResponse(w), yamlText(o.For(id)))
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
	server.WriteJSON(w, map[string]any{"now": time.Now(), "tenant": id,
		"runtime_overrides":                           yamlText(operator.For(id)),
		"using_default_or_wildcard_runtime_overrides": source, "user_configurable_overrides": own})
}

// serveWriteLimits lists the limits on writes, of the tenants that the viewer may see. Like /metrics it needs no token,
// so it leaves out the other sections, which can name attributes and their values.
func (o *Overrides) serveWriteLimits(w http.ResponseWriter, r *http.Request) {
	viewer := server.ViewerOf(r.Context())
	all := o.withTemporary()
	byTenant := map[string]any{}
	of := func(id string) any {
		l := all.For(id)
		return map[string]any{"ingestion": l.Ingestion, "global": l.Global}
	}
	for _, id := range all.Tenants() {
		if viewer.Sees(id) {
			byTenant[id] = of(id)
		}
	}
	fmt.Fprint(server.TextResponse(w), yamlText(map[string]any{"defaults": of(tenant.Wildcard), "overrides": byTenant}))
}

func yamlText(v any) string {
	text, err := yaml.Marshal(v)
	if err != nil {
		return "# " + err.Error() + "\n"
	}
	return string(text)
}
