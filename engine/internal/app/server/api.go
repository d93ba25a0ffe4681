package server

import (
	"errors"
	"net/http"
	"net/url"
	"path"
	"strings"

	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// API describes the handler of the HTTP port.
type API struct {
	Routes *Router
	Prefix string       // http_api_prefix
	Tokens *auth.Tokens // nil if clients need none
	// MultiTenant is multitenancy_enabled. Without it, there is no other tenant to hide.
	MultiTenant bool
	// Pass takes the place of a token for all tenants on the pages that need no token. See ringapi.Node.
	Pass string
	// Tenants knows the tenants that the file system would confuse.
	Tenants interface{ Check(tenantID string) error }
	// Streaming registers the streaming query API. It is nil without a query-frontend.
	Streaming func(grpc.ServiceRegistrar)
}

// Handler returns the handler of the HTTP port. Paths are checked after the prefix has been removed from them.
func (a API) Handler() http.Handler {
	pages := a.withSlashAfterPrefix(withPrefix(a.Prefix, a.withViewer(withTenantOfPath(a.Guarded()))))
	streaming := func(r *http.Request) auth.Access { return accessOfMethod(r.URL.Path) }
	return a.Tokens.Handler(streaming, a.withStreaming(pages))
}

// Guarded returns the routes behind the checks of tokens and tenants.
func (a API) Guarded() http.Handler {
	return a.Tokens.Handler(accessOfPath, withVisibleTenant(a.withDistinctTenants(a.Routes)))
}

// withDistinctTenants refuses the requests of a tenant that the file system would confuse with another. They would
// change the pins and limits of the other tenant.
func (a API) withDistinctTenants(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ids, _ := tenant.Split(r.Header.Get("X-Scope-OrgID")) // next explains a mistake
		for _, id := range ids {
			if err := a.Tenants.Check(id); errors.Is(err, tenant.ErrInvalid) {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// withPrefix serves the paths of h also below a prefix, as http_api_prefix of Tempo does.
func withPrefix(prefix string, h http.Handler) http.Handler {
	prefix = strings.Trim(prefix, "/")
	if prefix == "" {
		return h
	}
	below := http.StripPrefix("/"+prefix, h)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/"+prefix+"/") {
			below.ServeHTTP(w, r)
			return
		}
		h.ServeHTTP(w, r)
	})
}

// withSlashAfterPrefix redirects the bare prefix to the first page below it, unless that path has another meaning.
func (a API) withSlashAfterPrefix(next http.Handler) http.Handler {
	prefix := strings.Trim(a.Prefix, "/")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if prefix != "" && r.URL.Path == "/"+prefix {
			if _, pattern := a.Routes.Handler(r); pattern == "" {
				target := url.URL{Path: "./" + path.Base(prefix) + "/", RawQuery: r.URL.RawQuery}
				w.Header().Set("Location", target.String()) // relative, for a proxy that adds a further prefix
				w.WriteHeader(http.StatusFound)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// withStreaming adds the streaming query API to the HTTP port, where Grafana expects it.
func (a API) withStreaming(h http.Handler) http.Handler {
	if a.Streaming == nil {
		return h
	}
	streaming := grpc.NewServer(panics.ServerOptions()...)
	a.Streaming(streaming)
	return withGRPC(h, streaming)
}
