package server

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/auth"
)

func TestUsageNeedsTheTokenOfAllTenants(t *testing.T) {
	r := httptest.NewRequest(http.MethodGet, UsagePath+"?tenant=a", http.NoBody)
	if id, access := tenantOfPath(r), accessOfPath(r); id != "*" || access != auth.Read {
		t.Errorf("got access %q to tenant %q, want read to *", access, id)
	}
}
