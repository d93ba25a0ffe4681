package server

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// The pages that show something of all tenants.
const (
	GeneratedPath = "/metrics/generated" // the metrics made of spans
	UsagePath     = "/usage_metrics"     // cost attribution, with attribute values
	OverridesPath = "/status/overrides"
)

// everyTenant stands for all tenants in the place of a name.
const everyTenant = "*"

// accessOfPath returns the access that a request to the HTTP port needs if clients have tokens: all paths of the API
// that concern tenants need one. Health checks, metrics and ring pages, which checks and Prometheus read, do not, and
// ring changes have their own check. These pages show only the tenants that their [Viewer] may see.
func accessOfPath(r *http.Request) auth.Access {
	if access := accessOfMethod(r.URL.Path); access != "" {
		return access
	}
	path, isAPI := strings.CutPrefix(r.URL.Path, "/api/")
	switch {
	case tenantOfPath(r) != "":
		return auth.Read
	case !isAPI, path == "echo", strings.HasPrefix(path, "status/"), strings.HasPrefix(path, "ring/"):
		return ""
	case strings.HasPrefix(r.URL.Path, traceapi.Prefix) && r.Method != http.MethodGet && r.Method != http.MethodHead:
		return "" // these take the credential of ring changes
	case path == "overrides" && r.Method != http.MethodGet && r.Method != http.MethodHead:
		return auth.Admin
	case strings.HasPrefix(r.URL.Path, traceapi.Queries) && r.Method != http.MethodGet && r.Method != http.MethodHead:
		return auth.Admin
	}
	return auth.Read
}

// tenantOfPath returns the tenant whose spans a path names instead of the X-Scope-OrgID. "*" is every tenant, which
// only a token without a list of tenants permits.
func tenantOfPath(r *http.Request) string {
	if r.URL.Path == GeneratedPath {
		return cmp.Or(r.URL.Query().Get("tenant"), everyTenant)
	}
	if r.URL.Path == UsagePath || r.URL.Path == OverridesPath {
		return everyTenant
	}
	if id, ok := strings.CutPrefix(r.URL.Path, OverridesPath+"/"); ok {
		return cmp.Or(id, everyTenant)
	}
	rest, _ := strings.CutPrefix(r.URL.Path, ringapi.Prefix+"/tenants/")
	if rest == r.URL.Path {
		return ""
	}
	id, _, _ := strings.Cut(rest, "/")
	return cmp.Or(id, everyTenant)
}

// withTenantOfPath lets the tokens of next apply to the tenant that a path names.
func withTenantOfPath(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if id := tenantOfPath(r); id != "" {
			r.Header.Set("X-Scope-OrgID", id)
		}
		next.ServeHTTP(w, r)
	})
}

// accessOfMethod returns the access that a gRPC method needs. Nodes authenticate with TLS.
func accessOfMethod(method string) auth.Access {
	method = "/" + strings.TrimPrefix(method, "/") // gRPC accepts both forms
	if strings.HasPrefix(method, "/tempopb.") && method != traceadmin.RedactionMethod {
		return auth.Read
	}
	return ""
}
