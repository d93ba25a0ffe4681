package s3

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestErrorsOfTLSNameTheSetting(t *testing.T) {
	for setting, start := range map[string]func(http.Handler) *httptest.Server{
		"s3.insecure": httptest.NewServer, "s3.tls_ca_path": httptest.NewTLSServer,
	} {
		server := start(http.NotFoundHandler())
		_, err := Open(t.Context(), Config{Bucket: "traces", Endpoint: server.Listener.Addr().String(),
			Region: "us-east-1", AccessKey: "a", SecretKey: "b", MaxRetries: 1})
		if !strings.Contains(fmt.Sprint(err), setting) {
			t.Errorf("got %v, want an error that names %s", err, setting)
		}
		server.Close()
	}
}
