package membership

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// gossipMember is a node with an instance and a partition, on loopback.
type gossipMember struct {
	cluster *gossip.Cluster
	inst    *Instance
	part    *Partition
	cancel  context.CancelFunc
	done    chan error
}

func startGossipMember(t *testing.T, n int, join ...string) *gossipMember {
	t.Helper()
	g := gossip.DefaultConfig()
	g.ClusterLabel, g.BindAddr, g.BindPort, g.JoinMembers = "membership-test", []string{"127.0.0.1"}, 0, join
	g.NodeName, g.GossipInterval = fmt.Sprintf("node-%d", n), 20*time.Millisecond
	c, err := gossip.Open(g, gossipkv.Codecs(), quiet(), nil)
	if err != nil {
		t.Fatal(err)
	}
	m := &gossipMember{cluster: c, done: make(chan error, 3)}
	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	id := fmt.Sprintf("live-store-%d", n)
	cfg := configFrom(args{id, "tokens=8", "zone=z"})
	if m.inst, err = New(cfg, gossipkv.New(c, gossipkv.RingCodec{}), quiet(), nil); err != nil {
		t.Fatal(err)
	}
	pcfg := DefaultPartitionConfig()
	pcfg.Key, pcfg.Partition, pcfg.OwnerID, pcfg.Instances = "collectors/partitions", int32(n), id, m.inst.Ring
	if m.part, err = NewPartition(pcfg, gossipkv.New(c, gossipkv.PartitionCodec{}), quiet(), nil); err != nil {
		t.Fatal(err)
	}
	gctx, gcancel := context.WithCancel(context.Background())
	gdone := make(chan error, 1)
	go func() { gdone <- c.Run(gctx) }()
	<-c.Joined()
	go func() { m.done <- m.inst.Run(ctx) }()
	go func() { m.done <- m.part.Run(ctx) }()
	t.Cleanup(func() {
		m.cancel()
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		gcancel()
		if err := <-gdone; err != nil {
			t.Error(err)
		}
	})
	return m
}

// TestOverGossip runs three nodes with real gossip on loopback. Several changes within a second must reach
// all of them, and so must a shutdown immediately afterwards.
func TestOverGossip(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	a := startGossipMember(t, 0)
	b := startGossipMember(t, 1, a.cluster.Addr())
	c := startGossipMember(t, 2, a.cluster.Addr())
	members := []*gossipMember{a, b, c}
	all := func(what string, ok func(*ring.Ring) bool) {
		t.Helper()
		for n, m := range members {
			if err := waitFor(ctx, m.inst.Ring, ok); err != nil {
				t.Fatalf("%s: member %d: %v, its ring: %+v", what, n, err, m.inst.Ring().Instances())
			}
		}
	}
	all("joined", func(r *ring.Ring) bool { return len(r.Instances()) == 3 && r.TokenCount() == 24 })
	for _, on := range []bool{true, false, true} {
		if err := b.inst.SetReadOnly(ctx, on); err != nil {
			t.Fatal(err)
		}
	}
	all("read-only", func(r *ring.Ring) bool {
		i, ok := r.InstanceByID("live-store-1")
		return ok && i.ReadOnly
	})
	if err := waitFor(ctx, c.part.Ring, func(r *partition.Ring) bool {
		return len(r.OwnersOf(0)) > 0 && len(r.OwnersOf(1)) > 0 && len(r.OwnersOf(2)) > 0
	}); err != nil {
		t.Fatalf("partitions: %v, %v", err, c.part.Ring().Partitions())
	}
	if err := b.inst.Ready(); err != nil {
		t.Error(err)
	}
	b.cancel()
	for range 2 {
		if err := <-b.done; err != nil {
			t.Error(err)
		}
	}
	members = []*gossipMember{a, c}
	all("left", func(r *ring.Ring) bool {
		_, ok := r.InstanceByID("live-store-1")
		return !ok
	})
	if err := waitFor(ctx, c.part.Ring, func(r *partition.Ring) bool { return len(r.OwnersOf(1)) == 0 }); err != nil {
		t.Errorf("owner removed: %v", err)
	}
}

// waitFor polls the snapshots of a watcher until ok accepts one.
func waitFor[R any](ctx context.Context, snapshot func() R, ok func(R) bool) error {
	for !ok(snapshot()) {
		if err := clock.Sleep(ctx, time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}
