package ringadmin

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestWithoutCredentialsOnlyThisMachineIsAnOperator(t *testing.T) {
	c := &Console{auth: authorizer{cross: http.NewCrossOriginProtection()}}
	for _, tc := range []struct {
		remote, header, value string
		isAllowed             bool
	}{
		{"127.0.0.1:9", "Accept", "*/*", true},
		{"[::1]:9", "Accept", "*/*", true},
		{"192.0.2.1:9", "Accept", "*/*", false},
		{"127.0.0.1:9", "X-Scope-OrgID", "shop", false},
		{"127.0.0.1:9", "X-Forwarded-For", "192.0.2.1", false},
		{"127.0.0.1:9", "Sec-Fetch-Site", "cross-site", false},
	} {
		r := httptest.NewRequest(http.MethodPut, "/", http.NoBody)
		r.RemoteAddr = tc.remote
		r.Header.Set(tc.header, tc.value)
		if _, err := c.AuthorizeOperator(r); (err == nil) != tc.isAllowed {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}
