package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

const tracesConfig = `multitenancy_enabled: true
tenants: {token_file: %q}
tls: {cert_path: %q, key_path: %q, ca_path: %q, server_name: %q}
server: {http_listen_address: 127.0.0.1, http_listen_port: 0, grpc_listen_address: 127.0.0.1, grpc_listen_port: 0, admin_listen_address: ""}
memberlist: {bind_addr: [127.0.0.1], bind_port: 0}
distributor: {receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:0"}}}}}
`

// TestTracesOnTempod finds both APIs through gossip, with TLS and a token, and copies traces from one tenant to another.
func TestTracesOnTempod(t *testing.T) {
	t.Parallel()
	program(t, "tempod") // skips the test with -short
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	pki, err := security.WriteCertificates(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	tokens := write("tokens.yaml", "[{token: 5b0c7d1e9a4f4c06, tenants: [a, b], access: [read, write]}]")
	write("tempod.yaml", fmt.Sprintf(tracesConfig, tokens, pki.CertPath, pki.KeyPath, pki.CAPath, pki.ServerName))
	var input []byte
	for n := range uint64(5) {
		if input, err = trace.AppendJSON(input, treetest.OTLP(treetest.ID(n+1), treetest.Checkout()...), trace.JSONOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	l := &processCluster{t: t, parent: t, dir: dir, home: t.TempDir()}
	l.add("all", "one", "")
	l.ringctl(0, "context", "set", "one", "--seeds", l.server("one").addrs["gossip"], "--label", "tempod", "--tenant", "a",
		"--tls-ca", pki.CAPath, "--tls-cert", pki.CertPath, "--tls-key", pki.KeyPath, "--tls-server-name", pki.ServerName,
		"--token-file", write("token", "5b0c7d1e9a4f4c06\n"))
	l.ringctl(0, "wait", "--for=healthy", "--max=2m", "--interval=200ms")

	exported := filepath.Join(dir, "exported.jsonl")
	l.ringctl(0, "traces", "import", write("input.json", string(input)))
	l.ringctl(0, "traces", "export", "{ status = error }", "--end=2026-01-02T15:30:00Z", "--page-size=2", "--file", exported)
	l.ringctl(4, "traces", "get", "1", "--tenant=b")
	l.ringctl(5, "traces", "import", exported, "--tenant=c")
	l.ringctl(0, "traces", "import", exported, "--tenant=b")
	if ids, _ := l.ringctl(0, "traces", "search", "--end=2026-01-02T15:30:00Z", "--tenant=b", "-o", "name"); len(strings.Fields(ids)) != 5 {
		t.Errorf("got the traces %q, want 5", ids)
	}
	want, _ := l.ringctl(0, "traces", "get", "3", "-o", "json")
	if got, _ := l.ringctl(0, "traces", "get", "3", "-o", "json", "--tenant=b"); got != want || !strings.Contains(got, "card declined") {
		t.Errorf("got the copy %s, want %s", got, want)
	}
}
