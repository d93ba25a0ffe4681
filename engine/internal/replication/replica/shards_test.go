package replica

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// The shard grows from one replica to both. The former owner and a distributor learn of that later than the new one.
func TestNewOwnersOfAShardCountEarlierSpans(t *testing.T) {
	testsize.OnlyLong(t)
	for _, size := range []int64{2, 0} {
		peers, sizes := open(t, 1, "a", "b"), map[*Replica]*atomic.Int64{}
		for _, r := range peers {
			own := new(atomic.Int64)
			own.Store(1)
			sizes[r] = own
			r.cfg.Overrides = func() Overrides {
				size := own.Load()
				return Overrides{Shards: uint64(size) + 1, ShardSize: func(string) int { return int(size) }}
			}
			r.Reconciler.cfg.Overrides = r.cfg.Overrides
		}
		former, next := peers["a"], peers["b"]
		placed := next.cfg.snapshot()
		if _, ok := placed.of("t").InstanceByID("b"); ok {
			former, next = next, former
		}
		gained, want := ownedBy(next.cfg.ID, next.cfg.Placement.Ring()), 0.0
		push := func(round byte) {
			for i := range byte(100) {
				id := trace.ID{round, i}
				if err := former.Push(t.Context(), "t", export(id, 1), time.Now(), nil); err != nil {
					t.Fatal(err)
				}
				if tokenset.Has(gained, trace.Token("t", id)) {
					want++
				}
			}
		}
		check := func(when string) {
			if got := count(t, next); got != want || want == 0 {
				t.Errorf("size %d, %s: got %v spans, want %v and some", size, when, got, want)
			}
		}
		push(1)
		_ = next.Confirm(t.Context(), "t", nil) // the first comparison copies what it owns so far
		sizes[next].Store(size)
		check("after the change")
		push(2)
		check("while the sizes differ")
		push(3)
		sizes[former].Store(size)
		check("once they agree")
	}
}
