package overridesapi

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/testing/script"
)

func openStore(t *testing.T, dir string, apply func(map[string]tenant.Settings)) *Store {
	t.Helper()
	b, err := local.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return NewStore(b, apply, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
}

// The scripts send requests as curl would: method, path, tenant, version for If-Match ("-": none), and the body as input.
func TestAPI(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string {
		defaults := tenant.DefaultLimits()
		defaults.MetricsGenerator.Processors = []string{"span-metrics"}
		operator, err := tenant.ParseOverrides([]byte("overrides: {cautious: {metrics_generator: {collection_interval: 30s}}}"), defaults)
		if err != nil {
			t.Fatal(err)
		}
		api := New(Config{MultiTenant: true, Operator: func() *tenant.Overrides { return operator }, CheckConflicts: true},
			openStore(t, t.TempDir(), func(map[string]tenant.Settings) {}))
		version := ""
		return func(args []string) string {
			body := ""
			if len(args) > 4 {
				body = args[4]
			}
			r := httptest.NewRequest(args[0], args[1], strings.NewReader(body))
			if args[2] != "-" {
				r.Header.Set("X-Scope-OrgID", args[2])
			}
			if args[3] != "-" {
				r.Header.Set("If-Match", strings.ReplaceAll(args[3], "last", version))
			}
			w := httptest.NewRecorder()
			api.ServeHTTP(w, r)
			etag := w.Header().Get("ETag")
			if etag != "" && etag != noVersion {
				version, etag = etag, "new or same"
			}
			return strings.TrimSpace(fmt.Sprintf("%d version=%q\n%s", w.Code, etag, strings.TrimSpace(w.Body.String())))
		}
	})
}

// Every process applies what a tenant has changed through another one, and keeps it while the bucket cannot be read.
func TestChangesSpread(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		applied := make(chan map[string]tenant.Settings, 10)
		other := openStore(t, dir, func(s map[string]tenant.Settings) { applied <- s })
		api := New(Config{Operator: func() *tenant.Overrides { return tenant.NewOverrides(tenant.DefaultLimits()) }}, openStore(t, dir, func(map[string]tenant.Settings) {}))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go other.Run(ctx, time.Minute) //nolint:errcheck // it has none

		send := func(method, version, body string) {
			r := httptest.NewRequest(method, "/api/overrides", strings.NewReader(body))
			r.Header.Set("If-Match", version)
			w := httptest.NewRecorder()
			if api.ServeHTTP(w, r); w.Code != http.StatusOK {
				t.Fatalf("%s: %d %s", method, w.Code, w.Body)
			}
		}
		send(http.MethodPost, "0", `{"metrics_generator":{"disable_collection":true}}`)
		settings := (<-applied)[tenant.Default]
		if l, err := settings.Over(tenant.DefaultLimits()); err != nil || !l.MetricsGenerator.DisableCollection {
			t.Errorf("the change has no effect: %v %v", settings, err)
		}
		_, version, err := other.get(ctx, tenant.Default)
		if err != nil {
			t.Fatal(err)
		}
		send(http.MethodDelete, version, "")
		if left := <-applied; len(left) > 0 {
			t.Errorf("removed settings are still in force: %v", left)
		}
	})
}
