package multikv

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const key = "ring"

var discard = slog.New(slog.DiscardHandler)

// put writes an instance with a heartbeat, or removes it for 0.
func put(t *testing.T, s kv.Store, id string, heartbeat int64) {
	t.Helper()
	err := membership.Rings(s).CAS(t.Context(), key, func(d *ring.Desc) (*ring.Desc, bool, error) {
		if d == nil {
			d = ring.NewDesc()
		}
		d = d.Clone()
		if d.Instances[id] = (ring.Instance{ID: id, Addr: id + ":1", Timestamp: heartbeat}); heartbeat == 0 {
			delete(d.Instances, id)
		}
		return d, true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func checkIDs(t *testing.T, s kv.Store, want string) {
	t.Helper()
	if d, err := membership.Rings(s).Get(t.Context(), key); err != nil || fmt.Sprint(d.EntryNames()) != want {
		t.Errorf("got %v and %v, want %s", d.EntryNames(), err, want)
	}
}

func TestEitherStoreMayBePrimary(t *testing.T) {
	x, y := memkv.New(), memkv.New()
	first, second := New(x, y, key, Instances{}, discard), New(y, x, key, Instances{}, discard)
	put(t, y, "gone", 5) // a lagging view must not restore it in the other store
	put(t, first, "a", 10)
	put(t, second, "b", 10)
	put(t, first, "c", 10)
	put(t, second, "a", 0)
	checkIDs(t, x, "[b c]")
	checkIDs(t, y, "[b c gone]")
}

// settle runs a store for some comparisons, and returns its problem.
func settle(t *testing.T, s *Store) string {
	ctx, cancel := context.WithTimeout(t.Context(), 3*comparePeriod+time.Second)
	defer cancel()
	if err := s.Run(ctx); err != nil {
		t.Fatal(err)
	}
	return s.Problem()
}

func TestComparisonsRemoveOnlyDeadInstances(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y, now := memkv.New(), memkv.New(), time.Now().Unix()
		put(t, x, "unmirrored", now)
		put(t, y, "alive", now)
		put(t, y, "dead", now-3600)
		if got, want := settle(t, New(x, y, key, Instances{time.Minute}, discard)), "the stores differ in alive, unmirrored"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		checkIDs(t, y, "[alive]")
	})
}

func TestPartitionsAreCopiedAndMirrored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, y := memkv.New(), memkv.New()
		edit := func(s kv.Store, f func(*partition.Desc)) {
			err := membership.PartitionRings(s).CAS(t.Context(), key, func(d *partition.Desc) (*partition.Desc, bool, error) {
				if d == nil {
					d = partition.NewDesc()
				}
				f(d)
				return d, true, nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		edit(x, func(d *partition.Desc) {
			d.Partitions[0] = partition.Partition{State: partition.Active, StateTimestamp: 1}
			d.Owners["a-0"] = partition.Owner{State: partition.OwnerActive, UpdatedTimestamp: 1}
		})
		s := New(x, y, key, Partitions{}, discard)
		if problem := settle(t, s); problem != "" {
			t.Fatalf("got %q, want equal stores", problem)
		}
		edit(s, func(d *partition.Desc) {
			d.Partitions[0] = partition.Partition{State: partition.Inactive, StateTimestamp: 2}
			delete(d.Owners, "a-0")
		})
		if d, err := membership.PartitionRings(y).Get(t.Context(), key); err != nil || d.Partitions[0].State != partition.Inactive || len(d.Owners) > 0 {
			t.Errorf("got %+v and %v, want partition 0 INACTIVE without owners", d, err)
		}
	})
}
