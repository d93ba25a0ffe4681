package memory

import (
	"context"
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/lru"
)

func TestCachesGiveWayBeforeMemoryIsScarce(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		name                         string
		limit, ingest, queries, rest int64 // MiB; rest is the live heap without the caches
		wantCached, wantOther        int64
		tight, scarce                bool
	}{
		{"idle", 800, 0, 0, 20, 200, 20, false, false},
		{"no limit", math.MaxInt64 / mb, 4000, 4000, 9000, 200, 1000, false, false},
		{"reservations that the heap does not show yet", 800, 200, 200, 20, 150, 0, true, false},
		{"estimates that are too low", 800, 100, 50, 380, 170, 230, true, false},
		{"the heap is full", 800, 100, 50, 610, 50, 460, true, true},
		{"all shares are full", 800, 250, 400, 20, 50, 0, true, true},
	} {
		a := NewAccountant(200 * mb)
		cache := lru.NewCache[int, bool](a.Caches(), lru.Columns, nil)
		for i := range 300 {
			cache.Put(i, true, mb)
		}
		a.Count(Ingest, func() int64 { return c.ingest * mb })
		a.Count(Queries, func() int64 { return c.queries * mb })
		a.Count(Queries, func() int64 { return 1 << 40 })()
		var used [classes]int64
		for cycle := range uint64(2) { // the second collection no longer finds what was evicted
			live := uint64(c.rest*mb + cache.Stats().Bytes)
			a.readHeap = func() memoryUse { return memoryUse{live: live, limit: uint64(c.limit * mb), cycles: 1 + cycle} }
			a.settle()
			used = a.settle()
		}
		want := [classes]int64{c.ingest * mb, c.queries * mb, c.wantCached * mb, c.wantOther * mb}
		if used != want || a.IsTight() != c.tight || a.IsScarce() != c.scarce {
			t.Errorf("%s: got %v bytes, tight: %t, scarce: %t; want %v, %t, %t",
				c.name, used, a.IsTight(), a.IsScarce(), want, c.tight, c.scarce)
		}
	}
}

func TestTheRealHeapMakesMemoryScarce(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	a, held := NewAccountant(0), make([]byte, 80<<20)
	runtime.GC()
	for limit, want := range map[int64]bool{math.MaxInt64: false, 200 << 20: false, 100 << 20: true} {
		debug.SetMemoryLimit(limit)
		if a.settle(); a.IsScarce() != want {
			t.Errorf("80 MiB with a limit of %d MiB: got %t, want %t", limit>>20, !want, want)
		}
	}
	runtime.KeepAlive(held)
}

func TestScarcityEndsInAProcessThatMakesNoGarbage(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(100 << 20))
	synctest.Test(t, func(t *testing.T) {
		a, held := NewAccountant(0), make([]byte, 80<<20)
		runtime.GC()
		before := a.IsScarce()
		runtime.KeepAlive(held) // any collection after this line frees it
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if err := a.Run(ctx); err != nil || !before || a.IsScarce() {
			t.Errorf("got %v, scarce before: %t, and after: %t; want scarce only before", err, before, a.IsScarce())
		}
	})
}
