package security_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/security"
)

func TestAnotherSecretIsNamed(t *testing.T) {
	fromSecret := func(text string) *tls.Config {
		conf, err := security.FromSecret([]byte(strings.Repeat(text, 16)))
		if err != nil {
			t.Fatal(err)
		}
		return conf
	}
	for conf, wantSecret := range map[*tls.Config]bool{fromSecret("b"): true, nil: false} {
		server := httptest.NewUnstartedServer(http.NotFoundHandler())
		server.TLS = conf // nil: a certificate of another authority
		server.StartTLS()
		dialer := tls.Dialer{Config: fromSecret("a")}
		_, err := dialer.DialContext(t.Context(), "tcp", server.Listener.Addr().String())
		got := fmt.Sprint(security.ExplainHandshake(err))
		if err == nil || strings.Contains(got, "another cluster secret") != wantSecret {
			t.Errorf("got %s, want an error that names the secret: %v", got, wantSecret)
		}
		server.Close()
	}
}
