package enginetest

import (
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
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

// TestUpgradeOpensStoredData lets one build leave blocks and an unflushed log, and the other one read them.
func TestUpgradeOpensStoredData(t *testing.T) {
	old, current := releasedProgram(t, "tempod"), tempod(t)
	for name, builds := range map[string][2]string{"upgrade": {old, current}, "rollback": {current, old}} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			tr := leaveBlocksAndLog(t, builds[0], dir)
			n := single(t, dir, flushing)
			n.program = builds[1]
			n.launch()
			tr.check(n.ready().http)
			n.stop()
			tr.check(restore(t, builds[1], dir, "blocks").http)
		})
	}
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

// underLoad sends and counts spans while do runs. A result may be partial meanwhile, but never wrong.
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
				if tr.send(t.Context(), rng, 3, 5) != nil {
					continue // recorded as doubtful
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

// TestUpgradeOpensFilesOfRingctl reads a context file and a history file that the released ringctl wrote.
func TestUpgradeOpensFilesOfRingctl(t *testing.T) {
	program, home := releasedProgram(t, "ringctl"), t.TempDir()
	old := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Env, cmd.Stderr = []string{"HOME=" + home}, t.Output()
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("released ringctl %v: %v", args, err)
		}
		return string(out)
	}
	n := single(t, t.TempDir(), calm)
	n.launch()
	history := filepath.Join(home, "rings.history")
	old("context", "set", "other", "--http", n.http(), "--product", "tempod")
	old("context", "set", "prod", "--seeds", n.ready().addr("gossip"), "--label", "tempod")
	old("context", "use", "prod")
	old("history", "record", history, "--observe", "--interval", "1s", "--for", "5s")
	for _, args := range [][]string{
		{"context", "list", "-o", "name"},
		{"members", "ingester", "-o", "name"},
		{"--context", "other", "members", "ingester", "-o", "name"},
		{"history", "replay", history, "-o", "jsonpath={.items[*].key} {.items[*].states}"},
	} {
		var got strings.Builder
		code := command.Run(t.Context(), command.Env{Args: args, Stdout: &got, Stderr: t.Output(),
			Getenv: func(name string) string { return map[string]string{"HOME": home}[name] }})
		if want := old(args...); code != 0 || got.String() != want || strings.TrimSpace(want) == "" {
			t.Errorf("ringctl %v: exit code %d and\n%s\nwant, not empty:\n%s", args, code, &got, want)
		}
	}
}
