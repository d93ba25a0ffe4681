package server

import (
	"context"
	"crypto/subtle"
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Viewer says which tenants the sender of a request may learn about. No response may have the name, the limits or the
// data of another tenant. Queries keep this rule by themselves, because they read only the tenants of the request.
// Every page about the whole process must ask the viewer.
//
// The zero value sees all tenants.
type Viewer struct {
	confined bool
	tenants  []string
}

type viewerKey struct{}

// ViewerOf returns the viewer of the request that has this context. A request that has not passed [API.Handler] comes
// from the process itself, and sees all tenants.
func ViewerOf(ctx context.Context) Viewer {
	v, _ := ctx.Value(viewerKey{}).(Viewer)
	return v
}

// SeesAll reports whether the viewer may learn about every tenant.
func (v Viewer) SeesAll() bool { return !v.confined }

// Tenants returns the tenants of a viewer who does not see all.
func (v Viewer) Tenants() []string { return v.tenants }

// Sees reports whether the viewer may learn about a tenant.
func (v Viewer) Sees(tenantID string) bool {
	return !v.confined || slices.Contains(v.tenants, tenant.WithoutMetadata(tenantID))
}

// Errors name a tenant after the word "tenant", or in the path of a file or an object.
var (
	tenantsInBrackets = regexp.MustCompile(`\(tenant [^)]*\)`)
	tenantAsObject    = regexp.MustCompile(`\b(of|for|describes) tenant [^\s:;,]+`)
	tenantAsSubject   = regexp.MustCompile(`\btenant [^\s:;,]+(:| has | sends )`)
	pathOrURL         = regexp.MustCompile(`\S*\w/\S*[a-z][^\s:;,]*`)
)

// Text returns a message about the whole process, such as the reason why it is not ready. For a viewer who may not see
// all tenants, it lacks the parts that can name one.
func (v Viewer) Text(message string) string {
	if v.SeesAll() {
		return message
	}
	return WithoutTenants(message)
}

// WithoutTenants returns a message without the parts that can name a tenant. The log has the whole message.
func WithoutTenants(message string) string {
	message = tenantsInBrackets.ReplaceAllString(message, "(some tenants)")
	message = tenantAsObject.ReplaceAllString(message, "$1 a tenant")
	message = tenantAsSubject.ReplaceAllString(message, "a tenant$1")
	return pathOrURL.ReplaceAllString(message, "…")
}

// viewerOf returns what both the token and the X-Scope-OrgID of a request permit. Without tokens, a gateway sets that
// header for every tenant, so a request that lacks it comes from an operator. With tokens, a tenant could simply leave
// out its token, so a request without one sees no tenant.
func (a API) viewerOf(r *http.Request) Viewer {
	if !a.MultiTenant {
		return Viewer{}
	}
	var v Viewer
	hasPass := a.Pass != "" && subtle.ConstantTimeCompare([]byte(r.Header.Get(ringapi.PassHeader)), []byte(a.Pass)) == 1
	if a.Tokens != nil && !hasPass {
		tenants, all := a.Tokens.Readable(r.Header.Get("Authorization"))
		v = Viewer{confined: !all, tenants: tenants}
	}
	orgID := r.Header.Get("X-Scope-OrgID")
	if orgID == "" {
		return v
	}
	named, _ := tenant.Split(orgID) // an invalid header names no tenant
	return Viewer{confined: true, tenants: slices.DeleteFunc(named, func(id string) bool { return !v.Sees(id) })}
}

// withViewer notes the viewer of each request. A viewer of one tenant need not name it to get its generated metrics.
func (a API) withViewer(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := a.viewerOf(r)
		if v.SeesAll() {
			next.ServeHTTP(w, r)
			return
		}
		r = r.Clone(context.WithValue(r.Context(), viewerKey{}, v))
		if r.URL.Path == GeneratedPath && len(v.tenants) == 1 {
			if query := r.URL.Query(); query.Get("tenant") == "" {
				query.Set("tenant", v.tenants[0])
				r.URL.RawQuery = query.Encode()
			}
		}
		next.ServeHTTP(w, r)
	})
}

// withVisibleTenant refuses a path that concerns a tenant which the viewer may not see.
func withVisibleTenant(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v, id := ViewerOf(r.Context()), tenantOfPath(r)
		// The asterisk is also a valid name of a tenant. That tenant must not get the data of all tenants.
		if id == "" || v.SeesAll() || (id != everyTenant && v.Sees(id)) {
			next.ServeHTTP(w, r)
			return
		}
		about := fmt.Sprintf("the tenant %.150q", id)
		if id == everyTenant {
			about = "all tenants"
		}
		http.Error(w, "this page is about "+about+", which the header X-Scope-OrgID does not permit; "+
			"operators send no such header", http.StatusForbidden)
	})
}
