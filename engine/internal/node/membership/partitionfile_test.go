package membership

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/clock"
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
