package membership

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestAPartitionKeepsItsStateOnlyIfTheRingWasLost(t *testing.T) {
	for _, ringIsLost := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			cfg, store := DefaultPartitionConfig(), memkv.New()
			cfg.Key, cfg.OwnerID, cfg.Partition = "partitions", "owner-1", 1
			cfg.StateFile = filepath.Join(t.TempDir(), "state")
			edit := func(change func(*partition.Desc)) {
				t.Helper()
				if err := PartitionRings(store).CAS(t.Context(), cfg.Key, func(d *partition.Desc) (*partition.Desc, bool, error) {
					if d == nil {
						d = partition.NewDesc()
					}
					change(d)
					return d, true, nil
				}); err != nil {
					t.Fatal(err)
				}
			}
			run := func() partition.Partition {
				t.Helper()
				p, err := NewPartition(cfg, store, quiet(), nil)
				if err != nil {
					t.Fatal(err)
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				if err := p.Run(ctx); err != nil {
					t.Fatal(err)
				}
				_ = clock.Sleep(t.Context(), time.Second) // virtual, so that the next change has a later timestamp
				return p.state.last
			}
			edit(func(d *partition.Desc) {
				now := time.Now().Unix()
				d.Partitions[0] = partition.Partition{State: partition.Active, StateTimestamp: now}
				d.Partitions[1] = partition.Partition{
					ID: 1, State: partition.Inactive, StateTimestamp: now, StateChangeLocked: true,
				}
			})
			run()
			want := partition.Inactive
			if ringIsLost {
				store = memkv.New()
			} else {
				want = partition.Active
				edit(func(d *partition.Desc) { delete(d.Partitions, 1) })
			}
			if got := run(); got.State != want || got.StateChangeLocked != ringIsLost {
				t.Errorf("ring lost %t: got %s with lock %t, want %s with lock %t", ringIsLost, got.State,
					got.StateChangeLocked, want, ringIsLost)
			}
		})
	}
}

// After a power cut, owners return in a random order and at random times. Some have lost their disks.
func TestAPartitionKeepsItsStateInAnyOrderOfItsOwners(t *testing.T) {
	for seed := range uint64(testsize.Of(100)) {
		synctest.Test(t, func(t *testing.T) {
			rng, store, dir := rand.New(rand.NewPCG(seed, 0)), memkv.New(), t.TempDir()
			saved := savedPartition{Partition: 1, Inactive: rng.IntN(2) == 0, At: time.Now().Unix()}
			saved.Locked = !saved.Inactive || rng.IntN(2) == 0
			text, _ := json.Marshal(saved)
			_ = clock.Sleep(t.Context(), time.Minute)
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()
			start := func(n int, hasDisk bool) *Partition {
				cfg := DefaultPartitionConfig()
				cfg.Key, cfg.OwnerID, cfg.Partition = "partitions", fmt.Sprint("owner-", n), 1
				cfg.StateFile = filepath.Join(dir, cfg.OwnerID)
				if hasDisk {
					if err := os.WriteFile(cfg.StateFile, text, 0o600); err != nil {
						t.Fatal(err)
					}
				}
				p, err := NewPartition(cfg, store, quiet(), nil)
				if err != nil {
					t.Fatal(err)
				}
				running.Go(func() { _ = p.Run(ctx) })
				_ = clock.Sleep(ctx, time.Duration(rng.IntN(40_000))*time.Millisecond)
				return p
			}
			var p *Partition
			for n, withDisk := 0, rng.IntN(3); n < 3; n++ {
				p = start(n, n == withDisk || rng.IntN(2) == 0)
			}
			_ = clock.Sleep(ctx, time.Minute)
			got, _ := p.Current()
			if (got.State == partition.Inactive) != saved.Inactive || got.StateChangeLocked != saved.Locked {
				t.Fatalf("seed %d: got %s with lock %t, want %+v", seed, got.State, got.StateChangeLocked, saved)
			}
			if saved.Locked {
				return
			}
			if err := p.ChangeState(ctx, partition.Active); err != nil {
				t.Fatal(err)
			}
			late := start(3, true)
			_ = clock.Sleep(ctx, time.Minute)
			if got, _ := late.Current(); got.State != partition.Active {
				t.Errorf("seed %d: a late owner has undone the change of an operator", seed)
			}
		})
	}
}
