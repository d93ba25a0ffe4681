package enginetest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// sharded is a tenant that uses a part of the ingesters.
const sharded = "sharded"

// unevenCluster starts ingesters with random tokens, and one node for everything else. Spans stay
// recent data until they are flushed.
func unevenCluster(t *testing.T, factor int, zones ...string) (*cluster, *node) {
	c := newCluster(t)
	c.edit("max_block_duration: 3s", "max_block_duration: 1h", "flush_all_on_shutdown: true", "flush_all_on_shutdown: false",
		"blocklist_poll: 1s", "blocklist_poll: 500ms",
		"replication_factor: 3, zone_awareness_enabled: true", fmt.Sprintf("replication_factor: %d, zone_awareness_enabled: %t", factor, factor > 1))
	overrides := fmt.Sprintf("overrides: {%s: {ingestion: {tenant_shard_size: %d}}}", sharded, max(2, factor))
	err := os.WriteFile(filepath.Join(c.dir, "overrides.yaml"), []byte(overrides), 0o600)
	for n, zone := range zones {
		name := fmt.Sprint("ingester-", n)
		tokens := ring.RandomTokens(32, nil, rand.New(rand.NewPCG(uint64(n), 3)))
		text, _ := json.Marshal(map[string]any{"tokens": tokens})
		wal := filepath.Join(c.dir, name, "wal")
		if err := errors.Join(err, os.MkdirAll(wal, 0o700), os.WriteFile(filepath.Join(wal, "ingester-tokens.json"), text, 0o600)); err != nil {
			t.Fatal(err)
		}
		c.add("ingester", name, zone)
	}
	front := c.add("distributor,querier,query-frontend,backend-worker", "front", "a")
	until(t, "the ring is complete", func() error { return ringComplete(front, "/ingester/ring", len(zones)) })
	front.ready()
	return c, front
}

// TestRebalanceAndDrain moves keys under load. With one copy of each span, any span that a move overlooks is missing.
func TestRebalanceAndDrain(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	for factor, zones := range map[int][]string{1: {"", "", ""}, 3: {"a", "a", "b", "c"}} {
		t.Run(fmt.Sprint("factor ", factor), func(t *testing.T) {
			t.Parallel()
			c, front := unevenCluster(t, factor, zones...)
			o := newOperator(t, front)
			o.await("", "wait", "--for=healthy", "--for=converged", "--max=5s")
			finish := steadyLoad(t, front, new(sync.RWMutex), byRing, sharded)

			shard := strings.Fields(o.run(0, "", "members", "ingester", "--tenant", sharded, "-o", "name"))
			if len(shard) != max(2, factor) {
				t.Fatalf("got the shard %v, want %d instances", shard, max(2, factor))
			}
			o.run(1, "tenant sharded", "simulate", "ingester", "--lose", shard[0]+","+shard[1])

			o.run(0, "of the replicas get another owner", "rebalance", "--dry-run")
			o.run(6, "--yes", "rebalance")
			o.interrupt("rebalance", "rebalance", "--yes", "--step", "1")
			o.run(0, "the spread is 1.", "rebalance", "--yes", "--step", "4")
			o.run(0, "in 0 moves", "rebalance")

			if factor > 1 {
				o.run(5, "fewer copies", "drain", "ingester-2", "--yes")
			}
			o.run(0, "writable", "drain", "ingester-0", "--dry-run")
			o.interrupt("drain-instance", "drain", "ingester-0", "--yes")
			o.run(0, "ingester-0 receives writes", "drain", "ingester-0", "--undo", "--yes")
			o.run(0, "ingester-0 can stop now", "drain", "ingester-0", "--yes")
			c.node("ingester-0").kill() // its entry remains, and nothing needs it
			o.run(0, "ACTIVE,drained", "members", "ingester")
			finish()
		})
	}
}

// interrupt ends a job after its first change, which the audit log must have under an action.
func (o *operator) interrupt(action string, args ...string) {
	o.t.Helper()
	ctx, cancel := context.WithCancel(o.t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() {
		if code, _, stderr := o.try(ctx, args...); code != 130 && code != 0 { // it may have been done by then
			o.t.Errorf("ringctl %s: got exit code %d, want 130:\n%s", strings.Join(args, " "), code, stderr)
		}
	})
	until(o.t, "the audit log has "+action, func() error {
		text, err := os.ReadFile(filepath.Join(o.home, ".local", "state", "ringctl", "audit.jsonl"))
		if !strings.Contains(string(text), `"action":"`+action+`"`) {
			return errors.Join(err, fmt.Errorf("got %s", text))
		}
		return nil
	})
}

// TestNewIngestersOwnEvenShares starts ingesters at the same time.
func TestNewIngestersOwnEvenShares(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	first := c.add("ingester", "ingester-0", "a")
	for n := 1; n < 4; n++ {
		name := fmt.Sprint("ingester-", n)
		newNode(t, name, "--config.file", c.config, "--target", "ingester", "--instance.id", name, "--instance.zone", "a",
			"--data.dir", filepath.Join(c.dir, name), "--storage.local-path", filepath.Join(c.dir, "blocks"),
			"--memberlist.join", first.addr("gossip")).exec()
	}
	until(t, "the ring is complete", func() error { return ringComplete(first, "/ingester/ring", 4) })
	newOperator(t, first).await("in 0 moves", "rebalance", "--dry-run", "--spread", "0.5")
}
