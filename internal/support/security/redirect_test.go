package security_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/security"
)

func TestRedirectsKeepTLS(t *testing.T) {
	redirect := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("to") {
			w.Header().Set("Location", r.URL.Query().Get("to"))
			w.WriteHeader(http.StatusTemporaryRedirect)
		}
	})
	plain := httptest.NewServer(redirect)
	defer plain.Close()
	secure := httptest.NewTLSServer(redirect)
	defer secure.Close()
	client := secure.Client()
	client.CheckRedirect = security.KeepTLS
	for url, want := range map[string]string{
		secure.URL + "?to=" + secure.URL:                     "<nil>",
		plain.URL + "?to=" + plain.URL:                       "<nil>",
		secure.URL + "?to=" + plain.URL:                      "plain HTTP",
		plain.URL + "?to=" + secure.URL + "?to=" + plain.URL: "plain HTTP",
		plain.URL + strings.Repeat("?to=/", 11):              "10 redirects",
	} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := client.Do(req)
		if err == nil {
			resp.Body.Close()
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", url, err, want)
		}
	}
}
