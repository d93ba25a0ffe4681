package enginetest

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// releasedProgram returns the path of tempod or ringctl as they were last released.
func releasedProgram(t *testing.T, name string) string {
	t.Helper()
	dir := os.Getenv("RINGCTL_TEST_RELEASED")
	if dir == "" {
		t.Skip("RINGCTL_TEST_RELEASED names no folder with the released programs; see .ci/run")
	}
	return filepath.Join(dir, name)
}

// TestUpgradeNodeByNode upgrades three nodes while spans arrive on two write paths and queries run.
func TestUpgradeNodeByNode(t *testing.T) {
	c := newCluster(t)
	c.program = releasedProgram(t, "tempod")
	for _, zone := range []string{"a", "b", "c"} {
		c.add("all", "tempod-"+zone+"-0", zone)
	}
	awaitThreeNodes(c)
	var entry *node // takes the load; it changes only between two rounds
	otlp := func() string { return entry.addr("otlp-http") }
	paths := []*traffic{newTraffic(t, otlp, byRing, "upgrade"), newTraffic(t, otlp, byPartition, "upgrade")}
	for i, n := range c.nodes {
		entry = c.nodes[(i+1)%3]
		underLoad(t, paths, entry, func() {
			if code := n.stop(); code != 0 {
				t.Errorf("%s: exit code %d, want 0", n.name, code)
			}
			n.program = ""
			c.launch(n)
			awaitThreeNodes(c)
		})
		for _, tr := range paths { // through a frontend of each build
			tr.checkReplicated(n.http, 3)
			tr.checkReplicated(entry.http, 3)
		}
	}
}

func awaitThreeNodes(c *cluster) {
	for _, n := range c.nodes {
		until(c.t, n.name+" sees three nodes", func() error {
			return errors.Join(ringComplete(n, "/ingester/ring", 3), ringComplete(n, "/live-store/ring", 3),
				ringComplete(n, "/querier/ring", 3), partitionComplete(n, 3))
		})
		n.ready()
	}
}

// underLoad sends and counts spans while do runs. Every export must be accepted. A query may fail
// meanwhile, but is never wrong.
func underLoad(t *testing.T, paths []*traffic, frontend *node, do func()) {
	stop := make(chan struct{})
	var senders sync.WaitGroup
	defer senders.Wait()
	defer close(stop)
	for _, tr := range paths {
		senders.Go(func() {
			rng := rand.New(rand.NewPCG(1, uint64(tr.batch.Load())))
			for tick := time.Tick(20 * time.Millisecond); ; {
				select {
				case <-stop:
					return
				case <-tick:
				}
				if err := tr.send(t.Context(), rng, 3, 5); err != nil {
					t.Errorf("%s: got %v for an export, want it accepted", tr.tenant, err)
				}
				if _, err := (api{frontend.http, tr.tenant}).agrees(tr); err != nil {
					t.Errorf("%s: %v", tr.tenant, err)
				}
			}
		})
		tr.awaitAcks(10)
	}
	do()
	for _, tr := range paths {
		tr.awaitAcks(10)
	}
}
