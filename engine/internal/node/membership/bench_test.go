package membership

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// bigRing returns a ring of 1000 instances with 512 tokens each.
func bigRing(now time.Time) *ring.Desc {
	d := ring.NewDesc()
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range 1000 {
		id := fmt.Sprintf("i-%03d", i)
		d.Instances[id] = ring.Instance{ID: id, Addr: id + ":1", Zone: string(rune('a' + i%3)), Timestamp: now.Unix(),
			RegisteredTimestamp: now.Unix(), Tokens: ring.RandomTokens(512, nil, rng)}
	}
	return d
}

// BenchmarkBeat measures one heartbeat in a ring of 1000 instances, without a store.
func BenchmarkBeat(b *testing.B) {
	cfg := configFrom(args{"i-007", "tokens=512", "forget=2"})
	now := time.Now()
	d, rng := bigRing(now), rand.New(rand.NewPCG(1, 1))
	m, _, err := instanceState{cfg: &cfg}.step(tick{}, d, now, rng)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		now = now.Add(5 * time.Second)
		if m, _, err = m.step(tick{}, d, now, rng); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkBeatStored measures the same with a store of encoded values.
func BenchmarkBeatStored(b *testing.B) {
	store := memkv.New()
	cfg := configFrom(args{"i-007", "tokens=512", "forget=2"})
	inst, err := New(cfg, store, quiet(), nil)
	if err != nil {
		b.Fatal(err)
	}
	err = inst.store.CAS(context.Background(), cfg.Key, func(*ring.Desc) (*ring.Desc, bool, error) { return bigRing(time.Now()), false, nil })
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if err := inst.apply(context.Background(), tick{}); err != nil {
			b.Fatal(err)
		}
	}
}
