package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTenantOfASingleTenantClusterIsRefused(t *testing.T) {
	t.Parallel()
	program(t, "tempod") // skips the test with -short
	dir := t.TempDir()
	_, ports, _ := strings.Cut(tracesConfig, "\nserver:")
	if err := os.WriteFile(filepath.Join(dir, "tempod.yaml"), []byte("server:"+ports), 0o600); err != nil {
		t.Fatal(err)
	}
	l := &processCluster{t: t, parent: t, dir: dir, home: t.TempDir()}
	l.add("all", "one", "")
	l.ringctl(0, "context", "set", "one", "--seeds", l.server("one").addrs["gossip"], "--label", "tempod")
	l.ringctl(0, "wait", "--for=healthy", "--max=2m", "--interval=200ms")
	const want = "--tenant has no effect, because multitenancy_enabled is false"
	if _, got := l.ringctl(2, "traces", "search", "--tenant=a", "--since=2d"); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
