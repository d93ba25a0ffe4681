package assembly

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// opened is a whole process in a folder of the test that is never run.
func opened(t *testing.T) *Engine {
	t.Helper()
	e := openedIn(t, t.TempDir())
	t.Cleanup(func() {
		ended, end := context.WithCancel(context.Background())
		end()
		if err := e.Run(ended); err != nil { // starts and stops every part, so that nothing is left
			t.Error(err)
		}
	})
	return e
}

// openedIn opens a process with its data in dir. The caller runs it.
func openedIn(t *testing.T, dir string) *Engine {
	t.Helper()
	c := config.Default(config.TargetAll, dir)
	c.Instance.ID = "node-1"
	c.Server.HTTPPort, c.Server.GRPCPort, c.Memberlist.BindPort = 0, 0, 0
	c.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, c.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint = "127.0.0.1:0", "127.0.0.1:0"
	e, err := Open(t.Context(), c, slog.New(slog.DiscardHandler), Process{Build: BuildInfo{Version: "dev", GoVersion: "go1.26"}})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// read returns a page of a process.
func read(t *testing.T, e *Engine, path string) string {
	t.Helper()
	w := httptest.NewRecorder()
	e.routes.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
	if w.Code != http.StatusOK {
		t.Errorf("%s: %d %s", path, w.Code, w.Body)
	}
	return w.Body.String()
}

// TestStatusPages lists what runs and what is served, and whatever is listed is served.
func TestStatusPages(t *testing.T) {
	e := opened(t)
	endpoints := read(t, e, "/status/endpoints")
	for _, want := range []string{"     /", "     /api/search", "     /api/ring/v1/", "     /ingester/ring", "GET  /ready", "GET  /status", "GET  /status/services"} {
		if !strings.Contains("\n"+endpoints, "\n"+want+"\n") {
			t.Errorf("%q is not listed in\n%s", want, endpoints)
		}
	}
	for line := range strings.Lines(endpoints) {
		method, path, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		path = strings.TrimSpace(path)
		request := httptest.NewRequest(cmp.Or(method, http.MethodGet), path, http.NoBody)
		if _, pattern := e.routes.Handler(request); pattern == "" {
			t.Errorf("%s is listed and not served", path)
		}
	}
	services := read(t, e, "/status/services")
	for _, name := range e.life.Services() {
		if !strings.Contains("\n"+services, "\n"+name+"  ") {
			t.Errorf("%s is not listed in\n%s", name, services)
		}
	}
	if !strings.Contains(services, "Running\n") || !strings.Contains(services, "not ready:\n  ") {
		t.Errorf("services:\n%s", services)
	}
	whole := read(t, e, "/status")
	for _, section := range []string{"version", "services", "endpoints", "config"} {
		if !strings.Contains(whole, "--- "+section+"\n"+read(t, e, "/status/"+section)) {
			t.Errorf("/status lacks %s", section)
		}
	}
	for _, l := range e.home().Links {
		if strings.HasPrefix(l.Path, "http://"+e.ports.Admin.Addr().String()) {
			continue
		}
		if _, pattern := e.routes.Handler(httptest.NewRequest(http.MethodGet, l.Path, http.NoBody)); pattern == "" {
			t.Errorf("the first page links %s, which is not served", l.Path)
		}
	}
	e.life.Ready.Drain()
	services = read(t, e, "/status/services")
	if !strings.Contains(services, "http server  ") || strings.Contains(services, "Running") ||
		!strings.Contains(services, "Stopping\n") {
		t.Errorf("services:\n%s", services)
	}
}

// TestKeepPolledBlocks checks that replicas keep a block longer than any querier may use a list of blocks without it.
func TestKeepPolledBlocks(t *testing.T) {
	for _, poll := range []time.Duration{time.Second, 30 * time.Second, 5 * time.Minute} {
		c := config.Default("all", t.TempDir())
		c.Ingester.Recent.KeepBlocks, c.Storage.Trace.Poll = time.Second, poll
		horizon.KeepPolledBlocks(&c)
		poll = c.Storage.Trace.Poll
		if c.Ingester.Recent.KeepBlocks <= catalog.StaleAfter(poll)+poll || poll > horizon.LongestPoll {
			t.Errorf("polls every %s, keeps blocks for %s", poll, c.Ingester.Recent.KeepBlocks)
		}
	}
}

// TestRequestsAreMeasured reads the metrics that Tempo's recording rules and dashboards use.
func TestRequestsAreMeasured(t *testing.T) {
	e := opened(t)
	e.routes.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("INVENTED", "/api/traces/1", http.NoBody))
	read(t, e, "/api/echo")
	metrics := read(t, e, "/metrics")
	for _, want := range []string{
		`tempo_request_duration_seconds_count{method="GET",route="api_echo",status_code="200"} 1`,
		`tempo_request_duration_seconds_count{method="other",route="api_traces_traceid",status_code="405"} 1`,
		`tempo_build_info{goversion="go`,
	} {
		if !strings.Contains(metrics, want) {
			t.Errorf("no metric %s", want)
		}
	}
}
