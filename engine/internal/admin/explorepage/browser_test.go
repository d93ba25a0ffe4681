package explorepage_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
)

// proxyTo passes requests to a server.
func proxyTo(t testing.TB, server exploretest.Server) http.Handler {
	target, err := url.Parse(server.API)
	must(t, err)
	return httputil.NewSingleHostReverseProxy(target)
}

// TestInABrowser drives the page in Chromium. It runs when RINGCTL_TEST_BROWSER names a folder whose node_modules has
// playwright-core. CHROMIUM is the browser if it is not /usr/bin/chromium, and RINGCTL_TEST_PICTURES a folder for
// screenshots.
func TestInABrowser(t *testing.T) {
	dir := os.Getenv("RINGCTL_TEST_BROWSER")
	if dir == "" {
		t.Skip("RINGCTL_TEST_BROWSER does not name a folder with node_modules/playwright-core")
	}
	script, err := filepath.Abs(filepath.Join("testdata", "browser.mjs"))
	must(t, err)
	server := startWithTokens(t, "http_api_prefix: /tempo",
		`query_frontend: {page: {logs_url: "https://logs.example/?q={service}+{resource.service.version}+{trace_id}"}}`)
	send(t, server, "shop", shop)
	send(t, server, "hostile", hostile)
	send(t, server, "batch", batch)

	limited := exploretest.Start(t, "query_frontend: {max_response_series: 2}")
	send(t, limited, "shop", shop)
	ingress := httptest.NewServer(http.StripPrefix("/ingress", proxyTo(t, limited)))
	defer ingress.Close()

	settings, err := json.Marshal(map[string]string{"base": server.API + "/tempo", "limited": ingress.URL + "/ingress/",
		"otlp": server.OTLP, "adminToken": adminToken, "shopToken": shopToken, "markup": markup,
		"pictures": os.Getenv("RINGCTL_TEST_PICTURES")})
	must(t, err)
	cmd := exec.CommandContext(t.Context(), "node", script, string(settings))
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
}
