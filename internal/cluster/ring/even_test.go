package ring

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// measuredSpread derives the spread from [Ring.Ownership]: the reference for the arithmetic on circles.
func measuredSpread(r *Ring) float64 {
	worst := 0.0
	for _, zone := range r.Zones() {
		var shares []float64
		for _, o := range r.Ownership() {
			if o.Zone == zone {
				shares = append(shares, o.Percent)
			}
		}
		worst = max(worst, (slices.Max(shares)-slices.Min(shares))*float64(len(shares))/100)
	}
	return worst
}

func TestEvenTokensKeepTheSpread(t *testing.T) {
	for _, c := range []struct{ tokens, instances int }{{32, 24}, {128, 100}, {512, 20}} {
		d := NewDesc()
		var peers []Instance
		for n := range c.instances {
			i := Instance{ID: fmt.Sprint("ingester-", n)}
			i.Tokens = EvenTokens(i.ID, c.tokens, peers, d.Tokens())
			peers, d.Instances[i.ID] = append(peers, i), i
			r := New(d, Config{})
			if got := measuredSpread(r); got > 0.02 || r.TokenCount() != c.tokens*(n+1) {
				t.Fatalf("%d instances of %d tokens: spread %.4f and %d distinct tokens, want at most 0.02 and all", n+1, c.tokens, got, r.TokenCount())
			}
		}
	}
}

func TestEvenTokensAmongPeersWithFewTokens(t *testing.T) {
	old := Instance{ID: "old", Tokens: []uint32{7}}
	added := Instance{ID: "new", Tokens: EvenTokens("new", 64, []Instance{old}, old.Tokens)}
	r := New(&Desc{Instances: map[string]Instance{"old": old, "new": added}}, Config{})
	if got := measuredSpread(r); got > 0.02 || r.TokenCount() != 65 {
		t.Errorf("got spread %.4f and %d tokens, want at most 0.02 and 65", got, r.TokenCount())
	}
}

func TestRebalance(t *testing.T) {
	const goal, step = 0.02, 0.02
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 0))
		zones, tokens := [][]string{{""}, {"a", "b", "c"}}[seed%2], []int{16, 32, 128}[seed%3]
		d := NewDesc()
		for n := range len(zones) * (2 + rng.IntN(12)) {
			d.Instances[fmt.Sprint(n)] = Instance{Zone: zones[n%len(zones)], Tokens: RandomTokens(tokens, d.Tokens(), rng)}
		}
		cfg := Config{ReplicationFactor: len(zones), ZoneAwareness: len(zones) > 1}
		first := New(d, cfg)
		r, moved := first, 0.0
		for _, m := range first.Rebalance(goal, step, 10_000) {
			i := d.Instances[m.ID]
			i.Tokens = m.Tokens
			d.Instances[m.ID] = i
			next := New(d, cfg)
			got := MovedKeys(r, next).Replicas * float64(len(zones))
			if got > step+1e-6 || next.TokenCount() != first.TokenCount() || got > Percent(m.Moved)/100+1e-6 {
				t.Fatalf("seed %d: %s moves %.4f of the keys and leaves %d tokens, want at most %v and %d", seed, m.ID, got, next.TokenCount(), step, first.TokenCount())
			}
			r, moved = next, moved+got
		}
		even := 0.0 // the keys above the mean, which must move for a spread of zero
		for _, o := range first.Ownership() {
			even += max(0, o.Percent/100-float64(len(zones))/float64(len(d.Instances)))
		}
		if got := measuredSpread(r); got > goal || moved > 1.1*even {
			t.Errorf("seed %d: spread %.4f after moving %.4f, want at most %v after %.4f", seed, got, moved, goal, even)
		}
		if again := r.Rebalance(goal, step, 1); len(again) > 0 {
			t.Errorf("seed %d: an even ring moves %s", seed, again[0].ID)
		}
	}
}

func TestReadOnlyAndDrained(t *testing.T) {
	d := &Desc{Instances: map[string]Instance{"a": {Tokens: []uint32{1}}, "b": {Tokens: []uint32{2}}}}
	first := New(d, Config{})
	b := d.Instances["b"]
	b.ReadOnly, b.ReadOnlyUpdatedTimestamp = true, 5
	d.Instances["b"] = b
	r := WithHeartbeats(first, d)
	if r.Writable().Owner(1).ID != "a" || len(r.Undrained().Instances()) != 2 || r.SameRanges(first) || r.OwnersHash() == first.OwnersHash() {
		t.Errorf("a read-only instance: got writers %v and readers %v, want other owners and both as readers", r.Writable().Instances(), r.Undrained().Instances())
	}
	b.SetDrained()
	d.Instances["b"] = b
	drained := WithHeartbeats(r, d)
	if len(drained.Undrained().Instances()) != 1 || !drained.Writable().SameRanges(r.Writable()) || drained.OwnersHash() != r.OwnersHash() {
		t.Errorf("a drained instance: got readers %v, want a, with the same owners as before", drained.Undrained().Instances())
	}
	if b.ReadOnlyUpdatedTimestamp++; b.Drained() {
		t.Error("the mark of an earlier drain counts")
	}
}

func TestInstancesDecideZoneAwareness(t *testing.T) {
	d := NewDesc()
	mark := func(id string, value uint64) {
		d.Instances[id] = Instance{Zone: "z", Tokens: []uint32{uint32(id[0])}, Versions: map[uint64]uint64{MarkZones: value}}
	}
	mark("a", ZonesUsed)
	mark("b", ZonesIgnored)
	for _, configured := range []bool{false, true} {
		mark("b", ZonesIgnored)
		mixed := New(d, Config{ReplicationFactor: 2, ZoneAwareness: configured})
		mark("b", ZonesUsed)
		aware := WithHeartbeats(mixed, d)
		set, _ := mixed.Get(0, Write, time.Time{}, nil)
		if len(set.Instances) != 2 || !aware.Config().ZoneAwareness || aware.OwnersHash() == mixed.OwnersHash() {
			t.Errorf("configured %t: got %d replicas in one zone, then awareness %t; want 2, then true with another hash", configured, len(set.Instances), aware.Config().ZoneAwareness)
		}
	}
}
