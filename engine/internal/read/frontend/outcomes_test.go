package frontend

import (
	"net/http"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestOnlyFaultsOfTheClusterAreReported(t *testing.T) {
	for code, reported := range map[codes.Code]bool{
		codes.Unavailable: true, codes.Internal: true,
		codes.InvalidArgument: false, codes.ResourceExhausted: false, codes.DeadlineExceeded: true,
	} {
		f, routes := frontendOf(respond(nil, status.Error(code, "a block of secret-tenant")), Config{}), http.NewServeMux()
		f.Routes(routes)
		for range 3 {
			call(routes, http.MethodGet, "/api/search?q={}")
		}
		got := f.Failures()
		if (got != nil) != reported || (reported && (got.Failed != 3 || strings.Contains(got.Error, "secret-tenant"))) {
			t.Errorf("%s: got %+v, want a report of three failures without the tenant: %t", code, got, reported)
		}
	}
}
