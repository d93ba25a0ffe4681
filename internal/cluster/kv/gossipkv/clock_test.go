package gossipkv

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestEntriesOfAWrongClockGiveWay stores a ring while the clock is three hours ahead, and then one correct heartbeat.
func TestEntriesOfAWrongClockGiveWay(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	ahead := now.Add(3 * time.Hour)
	s := gossip.NewStore(Codecs(), gossip.StoreOptions{MaxAhead: 10 * time.Minute})
	receive := func(at time.Time, ids ...string) {
		d := ring.NewDesc()
		for _, id := range ids {
			d.Instances[id] = ring.Instance{ID: id, Addr: id + ":9095", Timestamp: at.Unix()}
		}
		u, err := s.Decode(wire.Pair{Key: "ring", Codec: ring.Codec, Value: ring.EncodeValue(d)})
		if err == nil {
			_, _, err = s.Apply(u, at)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	receive(ahead, "a", "b")
	receive(now, "a")
	stored, err := ring.DecodeValue(s.Pairs()[0].Value)
	if err != nil {
		t.Fatal(err)
	}
	if a, b := stored.Instances["a"].Timestamp, stored.Instances["b"].Timestamp; a != now.Unix() || b != ahead.Unix() {
		t.Errorf("got heartbeats %d and %d, want %d for the one that was received and %d for the other",
			a, b, now.Unix(), ahead.Unix())
	}
}
