package gossip_test

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// beat lets each node renew its entry of a ring every 5 s for a minute, and returns the bytes that they have received.
func beat(t *testing.T, nodes []*gossip.Cluster) (bytes float64) {
	t.Helper()
	for _, node := range nodes {
		bytes -= node.ReceivedBytes()
	}
	for range 12 {
		for n, node := range nodes {
			id, tokens := fmt.Sprint("i", n), ring.RandomTokens(128, nil, rand.New(rand.NewPCG(1, uint64(n))))
			if err := node.CAS(t.Context(), "ring", ring.Codec, func(in gossip.Value) (gossip.Value, bool, error) {
				r, ok := in.(gossipkv.Ring)
				if !ok {
					r.Desc = ring.NewDesc()
				}
				r.Instances[id] = ring.Instance{ID: id, Addr: id, Tokens: tokens, Timestamp: time.Now().Unix()}
				return r, true, nil
			}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(5 * time.Second)
	}
	for _, node := range nodes {
		bytes += node.ReceivedBytes()
	}
	return bytes
}

// heard empties the events of a guest, and returns the number of different whole heartbeats and of other pairs.
func heard(g *gossip.Guest) (heartbeats, others int) {
	seen := map[string]bool{}
	for len(g.Events()) > 0 {
		e := <-g.Events()
		if e.Pair == nil || e.Full {
			continue
		}
		d, err := ring.DecodeValue(e.Pair.Value)
		if e.Pair.Codec != ring.Codec || err != nil {
			others++
			continue
		}
		for id, i := range d.Instances {
			if len(i.Tokens) == 128 {
				seen[fmt.Sprint(id, " ", i.Timestamp)] = true
			}
		}
	}
	return len(seen), others
}

func TestHeartbeatsAreShortWhileAllMembersReadThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lan, nodes := gossip.NewLAN(t), make([]*gossip.Cluster, 12)
		for n := range nodes {
			nodes[n] = lan.Start(gossipkv.RingCodec{})
		}
		measure := func(name string, g *gossip.Guest) float64 {
			beat(t, nodes) // until all know the guest
			heard(g)
			bytes, sent := beat(t, nodes), 12*len(nodes)
			if got, others := heard(g); got < sent*90/100 || others > 0 {
				t.Errorf("%s got %d of %d heartbeats and %d other pairs, want nearly all and none", name, got, sent, others)
			}
			return bytes
		}
		short := measure("a guest with codecs", lan.Visit(gossipkv.RingCodec{}))
		whole := measure("a guest without codecs", lan.Visit())
		if short > whole/3 {
			t.Errorf("got %.0f bytes with short heartbeats and %.0f without, want at most a third", short, whole)
		}
	})
}

func TestWatchersOfALargeClusterSeeFreshHeartbeats(t *testing.T) {
	testsize.OnlyLong(t)
	synctest.Test(t, func(t *testing.T) {
		lan, nodes := gossip.NewLAN(t), make([]*gossip.Cluster, 26)
		for n := range nodes {
			nodes[n] = lan.Start(gossipkv.RingCodec{})
		}
		watcher := lan.Start(gossipkv.RingCodec{}) // it has no heartbeat of its own that would notify it
		var last atomic.Pointer[ring.Desc]
		go watcher.Watch(t.Context(), "ring", func(v gossip.Value) bool {
			last.Store(v.(gossipkv.Ring).Desc)
			return true
		})
		beat(t, nodes)
		for n := range nodes {
			if age := time.Now().Unix() - last.Load().Instances[fmt.Sprint("i", n)].Timestamp; age > 25 {
				t.Errorf("the heartbeat of i%d is %d s old, want at most 25 s", n, age)
			}
		}
	})
}
