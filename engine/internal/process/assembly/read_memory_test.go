package assembly

import (
	"errors"
	"math"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/ringctl/ringctl/engine/internal/process/config"
)

func TestReadMemoryFollowsTheLimit(t *testing.T) {
	unknown := func() (uint64, error) { return 0, errors.New("unknown") }
	for _, tt := range []struct {
		name             string
		configured, soft int64
		machine          memlimit.Provider
		want             readMemory // MiB
	}{
		{"configured cache", 5 << 20, 1 << 30, unknown, readMemory{5, 128, 32, 256, 2}},
		{"soft limit", 0, 4 << 30, unknown, readMemory{512, 256, 96, 1024, 2}},
		{"small soft limit", 0, 400 << 20, unknown, readMemory{50, 50, 25, 100, 2}},
		{"tiny soft limit", 0, 40 << 20, unknown, readMemory{16, 16, 16, 32, 2}},
		{"machine", 0, math.MaxInt64, memlimit.Limit(16 << 30), readMemory{2048, 1024, 96, 4096, 2}},
		{"large machine", 0, math.MaxInt64, memlimit.Limit(1 << 40), readMemory{4096, 2048, 96, 8192, 2}},
		{"unknown machine", 0, math.MaxInt64, unknown, readMemory{256, 128, 96, 512, 2}},
	} {
		var storage config.StorageConfig
		storage.Trace.CacheBytes = tt.configured
		m := divideReadMemory(&storage, processMemory(tt.soft, tt.machine), 2)
		got := readMemory{m.cache >> 20, m.openBlocks >> 20, m.readAhead >> 20, m.room >> 20, m.threads}
		if got != tt.want {
			t.Errorf("%s: got %+v MiB, want %+v", tt.name, got, tt.want)
		}
	}
}

func TestThreadsFollowTheCoresAndTheMemory(t *testing.T) {
	for _, c := range []struct{ mebibytes, cores, want int }{{100, 1, 1}, {100, 32, 2}, {819, 32, 6}, {8192, 32, 32}} {
		if got := divideReadMemory(new(config.StorageConfig), int64(c.mebibytes)<<20, c.cores).threads; got != c.want {
			t.Errorf("%d MiB and %d cores: got %d threads, want %d", c.mebibytes, c.cores, got, c.want)
		}
	}
}
