package enginetest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// awaitRefusal waits until /ready gives a reason, and checks that the process refuses spans for the same one.
func awaitRefusal(t *testing.T, n *node, tenantID string, status int, reason string) {
	t.Helper()
	until(t, "/ready gives the reason", func() error {
		code, body, err := n.get("/ready")
		if err == nil && (code != status || !strings.Contains(body, reason)) {
			err = fmt.Errorf("%d %s", code, body)
		}
		return err
	})
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, tenantID, "refused")
	err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 1, 1)
	if err == nil ||
		!strings.Contains(err.Error(), reason) {
		t.Fatalf("got %v for an export, want a refusal with %q", err, reason)
	}
}

func TestANodeWithAnotherDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.add("ingester", "ingester-a", "a").ready()
	other := c.add("all", "tempod-1", "b", "--storage.local-path", t.TempDir())
	awaitRefusal(t, other, byRing, http.StatusServiceUnavailable, "another bucket")
}

func TestAGrownClusterDoesNotFallToOneCopy(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.edit("replication_factor: 3, ", "")
	last := c.add("all", "tempod-0", "a").ready()
	tr := newTraffic(t, func() string { return last.addr("otlp-http") }, byRing, "grown")
	rng := rand.New(rand.NewPCG(1, 2))
	must(t, tr.send(t.Context(), rng, 1, 1))
	second, third := c.add("ingester", "ingester-b", "b").ready(), c.add("ingester", "ingester-c", "c").ready()
	until(t, "the growth is noted", func() error {
		_, err := os.Stat(filepath.Join(c.dir, "tempod-0", "wal", "three-ingesters"))
		return err
	})
	second.stop()
	third.stop()
	awaitRefusal(t, last, byRing, http.StatusOK, "replication_factor: 1")

	last.stop()
	must(t, os.RemoveAll(filepath.Join(c.dir, "tempod-0")))
	last.launch()
	awaitRefusal(t, last, byRing, http.StatusOK, "replication_factor: 1")

	last.stop()
	last.args = append(last.args, "--ingester.replication-factor", "1")
	last.launch()
	last.ready()
	must(t, tr.send(t.Context(), rng, 1, 1))
}
