package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/security"
	"go.yaml.in/yaml/v3"
)

// TestQuickstart runs the first commands of docs/recipes/install.md: tempod without configuration, and ringctl
// without flags. It uses
// a network namespace, in which the default ports are free.
func TestQuickstart(t *testing.T) {
	if os.Getenv("RINGCTL_TEST_NETNS") == "" {
		t.Skip("set RINGCTL_TEST_NETNS=1 and run as root")
	}
	if os.Geteuid() != 0 {
		t.Skip("network namespaces need root")
	}
	tempod, ringctl := program(t, "tempod"), program(t, "ringctl")
	dir := t.TempDir()
	script := `ip link set lo up && cd "$1" || exit 1
"$2" >ready 2>log &
trap 'kill $!; wait $!' EXIT
for i in $(seq 300); do grep -q '^tempod ready' ready && break; sleep 0.1; done
"$3" wait --for=healthy --max 60s --interval 500ms && "$3" status -o wide &&
  "$3" members ingester && "$3" doctor --fail-on=warning && "$3" status --all-views --fail-on warning`
	cmd := exec.Command("unshare", "-n", "sh", "-c", script, "sh", dir, tempod, ringctl)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}
	out, err := cmd.CombinedOutput()
	if err != nil {
		log, _ := os.ReadFile(filepath.Join(dir, "log"))
		t.Fatalf("%v\n%s\ntempod:\n%s", err, out, log)
	}
	for _, want := range []string{"label tempod", "ingester", "no findings in 1 view with"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}

// TestQuickstartIsDocumented checks that docs/recipes/install.md contains the commands of TestQuickstart.
func TestQuickstartIsDocumented(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(repository, "docs", "recipes", "install.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"\nringctl status\n", "\nringctl members ingester\n"} {
		if !strings.Contains(string(page), line) {
			t.Errorf("the page has no line %q", strings.TrimSpace(line))
		}
	}
}

// TestGossipTLS connects to a member that requires client certificates.
func TestGossipTLS(t *testing.T) {
	t.Parallel()
	program(t, "tempod") // skips the test with -short
	dir := t.TempDir()
	pki, err := security.WriteCertificates(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	config, err := yaml.Marshal(map[string]any{
		"server": map[string]any{"http_listen_address": "127.0.0.1", "http_listen_port": 0, "grpc_listen_address": "127.0.0.1", "grpc_listen_port": 0},
		"memberlist": map[string]any{"cluster_label": "secret", "bind_addr": []string{"127.0.0.1"}, "bind_port": 0, "tls_enabled": true, "tls_cert_path": pki.CertPath, "tls_key_path": pki.KeyPath,
			"tls_ca_path": pki.CAPath, "tls_server_name": pki.ServerName, "tls_require_client_certificate": true},
		"distributor": map[string]any{"receivers": map[string]any{"otlp": map[string]any{"protocols": map[string]any{
			"grpc": map[string]any{"endpoint": "127.0.0.1:0"}, "http": map[string]any{"endpoint": "127.0.0.1:0"}}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "tempod.yaml"), config, 0o600); err != nil {
		t.Fatal(err)
	}
	l := &processCluster{t: t, parent: t, dir: dir, home: t.TempDir()}
	l.add("all", "one", "")
	seeds := []string{"--seeds", l.server("one").addrs["gossip"], "--timeout", "30s"}
	secure := append(seeds, "--tls-ca", pki.CAPath, "--tls-server-name", pki.ServerName)
	for _, c := range []struct {
		flags []string
		want  string
	}{
		{append(seeds, "--label", "secret"), "TLS"},
		{append(secure, "--label", "secret"), "certificate"},
		{append(secure, "--label", "other", "--tls-cert", pki.CertPath, "--tls-key", pki.KeyPath), "--label"},
		{append(seeds, "--label", "secret", "--tls", "--tls-cert", pki.CertPath, "--tls-key", pki.KeyPath), "certificate"},
	} {
		l.flags = c.flags
		if _, stderr := l.ringctl(3, "status"); !strings.Contains(stderr, c.want) {
			t.Errorf("%v: %s", c.flags, stderr)
		}
	}
	l.flags = append(secure, "--label", "secret", "--tls-cert", pki.CertPath, "--tls-key", pki.KeyPath)
	l.ringctl(0, "wait", "--for=joined=one", "--ring=ingester", "--max=60s", "--interval=500ms")
	l.ringctl(5, "forget", "ingester", "one", "--yes")
	l.ringctl(0, "views")
	l.flags = nil
	l.ringctl(0, "context", "set", "secret", "--seeds", l.server("one").addrs["gossip"], "--label", "secret",
		"--tls-ca", pki.CAPath, "--tls-cert", pki.CertPath, "--tls-key", pki.KeyPath, "--tls-server-name", pki.ServerName)
	l.ringctl(0, "--context", "secret", "members", "ingester", "-o", "name")
}
