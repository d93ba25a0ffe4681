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
		{"configured cache", 5 << 20, 1 << 30, unknown, readMemory{5, 128, 32, 256}},
		{"soft limit", 0, 4 << 30, unknown, readMemory{512, 256, 96, 1024}},
		{"small soft limit", 0, 400 << 20, unknown, readMemory{50, 50, 25, 100}},
		{"tiny soft limit", 0, 40 << 20, unknown, readMemory{16, 16, 16, 32}},
		{"machine", 0, math.MaxInt64, memlimit.Limit(16 << 30), readMemory{2048, 1024, 96, 4096}},
		{"large machine", 0, math.MaxInt64, memlimit.Limit(1 << 40), readMemory{4096, 2048, 96, 8192}},
		{"unknown machine", 0, math.MaxInt64, unknown, readMemory{256, 128, 96, 512}},
	} {
		var storage config.StorageConfig
		storage.Trace.CacheBytes = tt.configured
		m := divideReadMemory(&storage, processMemory(tt.soft, tt.machine), 2)
		if got := (readMemory{m.cache >> 20, m.openBlocks >> 20, m.readAhead >> 20, m.room >> 20}); got != tt.want {
			t.Errorf("%s: got %+v MiB, want %+v", tt.name, got, tt.want)
		}
	}
}
