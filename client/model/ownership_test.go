package model_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestEffectiveOwnership compares the share of each instance with the keys that lose a copy while it is down.
func TestEffectiveOwnership(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	for seed := range uint64(100) {
		rng, d := rand.New(rand.NewPCG(seed, 99)), ring.NewDesc()
		zones := 1 + rng.IntN(4)
		for n := range 1 + rng.IntN(9) {
			id := fmt.Sprint("i-", n)
			d.Instances[id] = ring.Instance{ID: id, Zone: fmt.Sprint("z", n%zones), State: ring.Active,
				Timestamp: now.Unix(), Tokens: ring.RandomTokens(1+rng.IntN(8), nil, rng)}
		}
		options := model.Options{ReplicationFactor: 1 + rng.IntN(4), ZoneAware: new(rng.IntN(2) == 0)}
		build := func() *model.Ring {
			pairs := []wire.Pair{{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(d)}}
			return &model.Build(&gossip.View{At: now, Pairs: pairs}, options).Rings[0]
		}
		healthy, dead := build(), d.Instances["i-0"]
		dead.Timestamp -= 3600
		d.Instances["i-0"] = dead
		want := 0.0
		for _, share := range build().Copies {
			if share.Healthy < healthy.Copies[0].Healthy {
				want += share.Percent
			}
		}
		if got := healthy.Instances[0].EffectiveOwnership; math.Abs(got-want) > 1e-5 {
			t.Errorf("seed %d: got an ownership of %v %%, want %v %%", seed, got, want)
		}
	}
}
