package ring_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestRangesAgreeWithGet compares the owners of each range with those that Get finds for keys of the range.
func TestRangesAgreeWithGet(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	now := time.Unix(1_800_000_000, 0)
	for range 50 {
		d := ring.NewDesc()
		for i := range 1 + rng.IntN(9) {
			id := string(rune('a' + i))
			instance := ring.Instance{ID: id, Zone: string(rune('x' + i%3)), State: ring.Active, Timestamp: now.Unix()}
			if rng.IntN(5) == 0 {
				instance.State = ring.Leaving
			}
			for range 1 + rng.IntN(6) {
				instance.Tokens = append(instance.Tokens, uint32(rng.IntN(40))*100_000_000)
			}
			d.Instances[id] = instance
		}
		r := ring.New(d, ring.Config{ReplicationFactor: 3, ZoneAwareness: rng.IntN(2) == 0})
		next := uint64(0)
		for keys, owners := range r.Ranges(ring.Write) {
			if uint64(keys.First) != next || keys.Last < keys.First {
				t.Fatalf("range %v does not follow %d", keys, next)
			}
			next = uint64(keys.Last) + 1
			healthy := map[string]bool{}
			for _, o := range owners {
				if o.State == ring.Active {
					healthy[o.ID] = true
				}
			}
			for _, key := range []uint32{keys.First, keys.Last} {
				var byIndex []*ring.Instance
				for _, n := range r.OwnerIndexes(key, ring.Write, nil) {
					byIndex = append(byIndex, &r.Instances()[n])
				}
				within := maps.Collect(r.RangesIn(ring.TokenRange{First: key, Last: keys.Last}, ring.Write))
				if !slices.Equal(byIndex, owners) || len(within) != 1 || !slices.Equal(within[keys], owners) {
					t.Fatalf("key %d: OwnerIndexes finds %v and RangesIn %v, want %v in %v", key, byIndex, within, owners, keys)
				}
				set, err := r.Get(key, ring.Write, now, nil)
				if err != nil {
					if len(healthy) >= r.Need(len(owners)) {
						t.Fatalf("%v: %v", keys, err)
					}
					continue
				}
				if len(set.Instances) != len(healthy) {
					t.Fatalf("%v: Get finds %d instances, want %v", keys, len(set.Instances), healthy)
				}
				for _, i := range set.Instances {
					if !healthy[i.ID] {
						t.Fatalf("%v: Get finds %s, want %v", keys, i.ID, healthy)
					}
				}
			}
		}
		if next != 1<<32 {
			t.Fatalf("the ranges end at %d", next)
		}
	}
}
