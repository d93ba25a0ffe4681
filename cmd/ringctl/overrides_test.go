package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/release"
)

const overridesConfig = `multitenancy_enabled: true
overrides: {per_tenant_override_config: %q, defaults: {read: {max_query_bytes: 9000000}}}
server: {http_listen_address: 127.0.0.1, http_listen_port: 0, grpc_listen_address: 127.0.0.1, grpc_listen_port: 0}
memberlist: {cluster_label: test, bind_addr: [127.0.0.1], bind_port: 0}
distributor: {receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:0"}}}}}
`

const overridesFile = `overrides:
  "*": {ingestion: {max_traces_per_user: 500}}
  a: {ingestion: {burst_size_bytes: 70000}}
`

// TestActingOnTempod makes its changes at one query-frontend, and sees their effect at another.
func TestActingOnTempod(t *testing.T) {
	t.Parallel()
	program(t, "tempod") // skips the test with -short
	l := &processCluster{t: t, parent: t, dir: t.TempDir(), home: t.TempDir()}
	for name, text := range map[string]string{
		"overrides.yaml": overridesFile,
		"tempod.yaml":    fmt.Sprintf(overridesConfig, filepath.Join(l.dir, "overrides.yaml")),
	} {
		if err := os.WriteFile(filepath.Join(l.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l.add("all", "one", "")
	l.add("query-frontend", "two", "")
	cluster := []string{"--seeds", l.server("one").addrs["gossip"], "--label", "test"}
	at := func(name string, exit int, args ...string) string {
		t.Helper()
		l.flags = []string{"--api", "http://" + l.server(name).addrs["http"]}
		stdout, stderr := l.ringctl(exit, args...)
		return stdout + stderr
	}
	l.flags = cluster
	l.ringctl(0, "wait", "--for=healthy", "--for=converged", "--max=2m", "--interval=200ms")

	t.Run("wait", func(t *testing.T) {
		l.t = t
		l.ringctl(0, "wait", "--for=restarted=one", "--since=10m", "--for=release="+release.Number, "--max=1m")
		if _, stderr := l.ringctl(7, "wait", "--for=restarted=one", "--max=1s"); !strings.Contains(stderr, "has run") {
			t.Errorf("got %q, want the start of the process", stderr)
		}
		l.ringctl(7, "wait", "--for=release=0.0.1", "--max=1s")
	})
	t.Run("block", func(t *testing.T) {
		l.t = t
		at("two", 0, "traces", "search", `{ span.a = 1 }`, "--tenant=a")
		var recent struct{ Data traceapi.QueryFormList }
		if err := json.Unmarshal([]byte(at("one", 0, "queries", "--recent", "-o", "json")), &recent); err != nil {
			t.Fatal(err)
		}
		var id string
		for _, form := range recent.Data.Forms {
			if strings.HasPrefix(form.Form, "{ span.a = ? }") {
				id = form.ID
			}
		}
		at("one", 2, "queries", "block", id)
		at("one", 0, "queries", "block", id, "--reason=too slow")
		if got := at("two", 2, "traces", "search", `{ span.a = 2 }`, "--tenant=a"); !strings.Contains(got, "too slow") {
			t.Errorf("got %q, want the reason", got)
		}
		at("two", 0, "traces", "search", `{ span.a = 2 }`, "--tenant=b")
		if got := at("two", 0, "queries", "block", "-o", "name"); got != id+"\n" {
			t.Errorf("got the blocks %q, want %s", got, id)
		}
		at("one", 0, "queries", "block", id, "--lift")
		at("two", 0, "traces", "search", `{ span.a = 2 }`, "--tenant=a")
	})
	t.Run("limit", func(t *testing.T) {
		l.t = t
		at("one", 0, "tenants", "limit", "a", "rate_limit_bytes=100", "--reason=a loop")
		got := at("two", 0, "tenants", "limit", "a", "-o", "csv")
		for _, want := range []string{
			"rate_limit_bytes,100,temporary", "burst_size_bytes,70000,file,", "max_traces_per_user,500,file-wildcard",
			"max_query_bytes,9000000,configuration", "max_bytes_per_trace,0,default",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("the limits lack %s:\n%s", want, got)
			}
		}
		at("two", 0, "tenants", "limit", "a", "--lift")
		at("one", 4, "tenants", "limit", "a", "--lift")
	})
}
