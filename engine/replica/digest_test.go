package replica

import (
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/ring"
)

func TestTenantsWithoutAShardShareTheirOwners(t *testing.T) {
	desc, current := ring.NewDesc(), (*ring.Ring)(nil)
	shardSize := map[string]int{"sharded": 2}
	placement := NewPlacement(func() *ring.Ring { return current }, func(id string) int { return shardSize[id] })
	d, cfg := newDigests("i0", time.Now), Config{Placement: placement}
	for n := range 6 {
		id := fmt.Sprint("i", n)
		desc.Instances[id] = ring.Instance{ID: id, Addr: id, Tokens: []uint32{uint32(n+1) << 28}}
		current = ring.New(desc, ring.Config{ReplicationFactor: 2})
		for _, tenantID := range []string{"a", "sharded", "b"} {
			d.add(new(cfg.snapshot()), tenantID, time.Now(), nil)
		}
		a, b, sharded := d.tenants["a"].owners, d.tenants["b"].owners, d.tenants["sharded"].owners
		if a != b || len(a.ring.Instances()) != n+1 || len(sharded.ring.Instances()) != min(n+1, 2) {
			t.Errorf("%d instances: got tables for %d and %d, shared: %v; want one for all, and one for at most 2",
				n+1, len(a.ring.Instances()), len(sharded.ring.Instances()), a == b)
		}
	}
}
