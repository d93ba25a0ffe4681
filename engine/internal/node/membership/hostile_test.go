package membership

import (
	"context"
	"math"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// FuzzHostileEntries merges arbitrary ring entries under arbitrary keys into a gossip member. Whatever they hold, metrics
// can be scraped, and the snapshots contain valid entries only.
func FuzzHostileEntries(f *testing.F) {
	const key = "collectors/ring"
	cfg := gossip.DefaultConfig()
	cfg.ClusterLabel, cfg.BindAddr, cfg.BindPort = "hostile", []string{"127.0.0.1"}, 0
	reg := prometheus.NewRegistry()
	c, err := gossip.Open(cfg, gossipkv.Codecs(), quiet(), reg)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() {
		if err := c.Close(); err != nil {
			f.Error(err)
		}
	})
	rings, err := NewWatcher(key, "ingester", ring.Config{HeartbeatTimeout: time.Minute}, gossipkv.New(c, gossipkv.RingCodec{}), quiet(), reg)
	if err != nil {
		f.Fatal(err)
	}
	partitions, err := NewPartitionWatcher("partitions", "partitions", gossipkv.New(c, gossipkv.PartitionCodec{}), quiet(), reg)
	if err != nil {
		f.Fatal(err)
	}
	now := time.Now().Unix()
	f.Add(key, "ingester-0", "10.0.0.1:9095", "a", int32(0), now, uint32(7))
	f.Add(key, "x\xff", "\x1b[2J", "a\nb", int32(99), now, uint32(7))
	f.Add(key, "ahead", "", "\xff", int32(-1), now+7200, uint32(0))
	f.Add("x\xff", "x", "", "", int32(0), now+7200, uint32(0))
	f.Add(key, "", "", "", int32(math.MaxInt32), int64(math.MaxInt64), uint32(math.MaxUint32))
	f.Fuzz(func(t *testing.T, key, id, addr, zone string, state int32, at int64, token uint32) {
		d := ring.NewDesc()
		d.Instances[id] = ring.Instance{ID: id, Addr: addr, Zone: zone, State: ring.State(state), Timestamp: at,
			RegisteredTimestamp: at, ReadOnlyUpdatedTimestamp: at, Tokens: []uint32{token, token}}
		p := partition.NewDesc()
		p.Partitions[state] = partition.Partition{ID: state, State: partition.State(state), StateTimestamp: at, Tokens: []uint32{token}}
		p.Owners[id] = partition.Owner{OwnedPartition: state, State: partition.OwnerState(state), UpdatedTimestamp: at}
		// An error refuses the whole pair, as for an invalid key.
		_ = c.Merge(wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d)})
		_ = c.Merge(wire.Pair{Key: "partitions", Codec: partition.Codec, Value: partition.EncodeValue(p)})

		ctx, cancel := context.WithCancel(t.Context())
		cancel() // each Run takes the current value and returns
		if err := rings.Run(ctx); err != nil {
			t.Fatal(err)
		}
		if err := partitions.Run(ctx); err != nil {
			t.Fatal(err)
		}
		for _, i := range rings.Ring().Instances() {
			if err := i.Validate(i.ID, time.Now().Add(cfg.MaxHeartbeatAhead)); err != nil {
				t.Errorf("%+v entered the ring: %v", i, err)
			}
		}
		if _, err := reg.Gather(); err != nil {
			t.Fatal(err)
		}
	})
}
