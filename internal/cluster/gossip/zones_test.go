package gossip_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// oldestHeartbeat returns the age of the oldest heartbeat that any of the nodes has of the first ones.
func oldestHeartbeat(nodes []*gossip.Cluster, instances int) (oldest time.Duration) {
	for _, node := range nodes {
		r := node.Get("ring").(gossipkv.Ring)
		for n := range instances {
			oldest = max(oldest, time.Since(time.Unix(r.Instances[fmt.Sprint("i", n)].Timestamp, 0)))
		}
	}
	return oldest
}

func TestHeartbeatsSeldomCrossZonesAndStayFresh(t *testing.T) {
	testsize.OnlyLong(t)
	for name, zoneOf := range map[string]func(n int) string{
		"three zones":          func(n int) string { return string(rune('a' + n%3)) },
		"a zone with one node": func(n int) string { return string(rune('a' + min(n, 1+n%2))) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lan, nodes := gossip.NewLAN(t), make([]*gossip.Cluster, 33)
				for n := range nodes {
					nodes[n] = lan.StartIn(zoneOf(n), gossipkv.RingCodec{})
				}
				withoutZone := lan.Start(gossipkv.RingCodec{})
				beat(t, nodes)
				same, other := lan.Traffic("same"), lan.Traffic("other")
				beat(t, nodes)
				same, other = lan.Traffic("same")-same, lan.Traffic("other")-other
				share, age := other/(same+other), oldestHeartbeat(append(nodes, withoutZone), len(nodes))
				t.Logf("%.2f of the bytes cross zones, and the oldest heartbeat is %s old", share, age)
				if share > 0.3 {
					t.Errorf("got %.2f of the bytes between zones, want at most 0.3", share)
				}
				if age > 30*time.Second {
					t.Errorf("got a heartbeat of %s, want at most half the timeout of a minute", age)
				}
			})
		})
	}
}
