package assembly

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/internal/spans/auth"
)

// openPaths need no token. SECURITY.md names what they reveal.
var openPaths = []string{"/", "/ready", "/metrics", "/status", "/status/", "/api/status/", "/api/echo", "/api/ring/v1/", "/static/", "/memberlist", "/ring-admin",
	"/partition-ring", "/distributor/ring", "/ingester/ring", "/live-store/ring", "/querier/ring", "/backend-worker/ring", "/compactor/ring",
	"/metrics-generator/ring", "/process",
	"/live-store/prepare-downscale", "/live-store/prepare-partition-downscale"}

func isOpen(path string) bool {
	if strings.HasPrefix(path, server.OverridesPath) {
		return false
	}
	for _, p := range openPaths {
		if path == p || len(p) > 1 && strings.HasSuffix(p, "/") && strings.HasPrefix(path, p) {
			return true
		}
	}
	return false
}

// TestEveryRouteNeedsTheTokenOfItsTenant requests all routes of a process with tokens.
func TestEveryRouteNeedsTheTokenOfItsTenant(t *testing.T) {
	const tokens = "- {token: reader-of-team-a-00, tenants: [team-a], access: [read]}\n- {token: reader-of-everything, access: [read]}\n"
	file := filepath.Join(t.TempDir(), "tokens.yaml")
	if err := os.WriteFile(file, []byte(tokens), 0o600); err != nil {
		t.Fatal(err)
	}
	e := opened(t)
	var err error
	e.ports.Tokens, err = auth.Open(auth.Config{File: file, MultiTenant: true}, e.log)
	if err != nil {
		t.Fatal(err)
	}
	e.cfg.MultiTenant = true
	h := e.api().Handler()
	// The process does not run, so its replica would wait for the check of the bucket as long as a request lasts.
	ended, end := context.WithCancel(t.Context())
	end()
	code := func(path, token, orgID string) int {
		r, w := httptest.NewRequestWithContext(ended, http.MethodGet, path, http.NoBody), httptest.NewRecorder()
		r.Header.Set("X-Scope-OrgID", orgID)
		if token != "" {
			r.Header.Set("Authorization", "Bearer "+token)
		}
		h.ServeHTTP(w, r)
		return w.Code
	}
	for _, pattern := range e.routes.Patterns() {
		path := strings.TrimSuffix(pattern[strings.Index(pattern, "/"):], "{$}")
		if got := code(path, "", "team-a"); (got == http.StatusUnauthorized) == isOpen(path) {
			t.Errorf("%s without a token: %d", path, got)
		}
	}
	const trace = "/traces/2f3e0cee77ae5dc9c17ade3689eb2e54"
	for _, c := range []struct {
		path, token string
		allowed     bool
	}{
		{"/api/ring/v1/tenants/team-a" + trace, "", false},
		{"/api/ring/v1/tenants/team-a" + trace, "reader-of-team-a-00", true},
		{"/api/ring/v1/tenants/team-b" + trace, "reader-of-team-a-00", false},
		{"/api/ring/v1/tenants/team%2Db" + trace, "reader-of-team-a-00", false},
		{"/api/ring/v1/tenants/team-b" + trace, "reader-of-everything", true},
		{"/status/overrides", "reader-of-team-a-00", false},
		{"/status/overrides", "reader-of-everything", true},
		{"/status/overrides/team-a", "reader-of-team-a-00", true},
		{"/status/overrides/team-b", "reader-of-team-a-00", false},
		{"/metrics/generated", "reader-of-team-a-00", true},
		{"/metrics/generated?tenant=team-a", "reader-of-team-a-00", true},
		{"/metrics/generated?tenant=team-b", "reader-of-team-a-00", false},
		{"/metrics/generated", "reader-of-everything", true},
	} {
		if got := code(c.path, c.token, ""); (got == http.StatusOK) != c.allowed {
			t.Errorf("%s with token %q: %d", c.path, c.token, got)
		}
		isOfOthers := !strings.Contains(c.path, "team-a") && c.path != "/metrics/generated"
		if got := code(c.path, c.token, "team-a"); (got == http.StatusOK) != (c.allowed && !isOfOthers) {
			t.Errorf("%s with token %q and the header of team-a: %d", c.path, c.token, got)
		}
	}
}
