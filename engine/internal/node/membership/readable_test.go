package membership

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

func TestOnlyAReadablePartitionIsActivated(t *testing.T) {
	for _, from := range []partition.State{partition.Pending, partition.Inactive} {
		synctest.Test(t, func(t *testing.T) {
			var readable atomic.Bool
			cfg := DefaultPartitionConfig()
			cfg.Key, cfg.OwnerID, cfg.Partition, cfg.ActivateOnStartup = "partitions", "owner-0", 0, true
			cfg.Readable = func() error {
				if !readable.Load() {
					return errors.New("the topic has no such partition")
				}
				return nil
			}
			p, err := NewPartition(cfg, memkv.New(), quiet(), nil)
			if err != nil {
				t.Fatal(err)
			}
			if err := p.store.CAS(t.Context(), cfg.Key, func(*partition.Desc) (*partition.Desc, bool, error) {
				d := &partition.Desc{}
				_, err := partition.AddPartition(d, 0, from, time.Now())
				return d, true, err
			}); err != nil {
				t.Fatal(err)
			}
			go func() { _ = p.Run(t.Context()) }()
			expect := func(after time.Duration, want partition.State) {
				t.Helper()
				time.Sleep(after)
				synctest.Wait()
				if got, _ := p.Current(); got.State != want {
					t.Fatalf("got a partition that is %s, want %s", got.State, want)
				}
			}
			expect(time.Minute+time.Second, from)
			readable.Store(true)
			expect(2*readablePoll, partition.Active)
		})
	}
}
