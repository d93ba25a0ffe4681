package receiver

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestForeignHostsAndPagesAreRefused(t *testing.T) {
	const hosts, origins = "server.http_allowed_hosts", "cors.allowed_origins"
	for _, c := range []struct {
		name               string
		onLoopback         bool
		host, origin, site string
		setting            string // that the refusal names; "" if the request passes
	}{
		{"sender", true, "localhost:4318", "", "", ""},
		{"name of the endpoint", true, "tempo:4318", "", "", ""},
		{"listed proxy", true, "proxy.example", "", "", ""},
		{"other proxy", true, "news.example", "", "", hosts},
		{"sender in the network", false, "otel.example:4318", "", "", ""},
		{"allowed page", true, "localhost:4318", "https://shop.example", "cross-site", ""},
		{"foreign page", true, "localhost:4318", "https://news.example", "cross-site", origins},
		{"foreign page in an old browser", false, "localhost:4318", "https://news.example", "", origins},
		{"page without an origin", true, "localhost:4318", "null", "same-origin", origins},
		{"rebinding", true, "news.example:4318", "http://news.example:4318", "same-origin", hosts},
		{"rebinding to an open port", false, "news.example:4318", "http://news.example:4318", "same-origin", origins},
		{"page behind its ingress", false, "app.example", "https://app.example", "same-origin", ""},
		{"page of a development server", true, "localhost:5173", "http://localhost:5173", "same-origin", ""},
	} {
		e := Endpoint{Protocol: Zipkin, Address: "tempo:4318", AllowedHosts: []string{"proxy.example"},
			CORS: CORS{AllowedOrigins: []string{"https://shop.example"}}, onLoopback: c.onLoopback}
		passed := false
		h := withKnownHost(e, withCORS(e, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { passed = true })))
		r, w := httptest.NewRequest(http.MethodPost, "http://"+c.host+"/api/v2/spans", nil), httptest.NewRecorder()
		r.Header["Origin"], r.Header["Sec-Fetch-Site"] = strings.Fields(c.origin), strings.Fields(c.site)
		h.ServeHTTP(w, r)
		if passed != (c.setting == "") || !strings.Contains(w.Body.String(), c.setting) {
			t.Errorf("%s: got status %d: %s", c.name, w.Code, w.Body)
		}
	}
}
