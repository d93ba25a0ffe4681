package assembly

import (
	"errors"
	"math"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestCacheBytes(t *testing.T) {
	unknown := func() (uint64, error) { return 0, errors.New("unknown") }
	for _, tt := range []struct {
		name             string
		configured, soft int64
		machine          memlimit.Provider
		want             int64
	}{
		{"configured", 5 << 20, 1 << 30, unknown, 5 << 20},
		{"soft limit", 0, 4 << 30, unknown, 512 << 20},
		{"small soft limit", 0, 100 << 20, unknown, minCache},
		{"machine", 0, math.MaxInt64, memlimit.Limit(16 << 30), 2 << 30},
		{"large machine", 0, math.MaxInt64, memlimit.Limit(1 << 40), maxCache},
		{"unknown machine", 0, math.MaxInt64, unknown, defaultCache},
	} {
		if got := cacheBytes(tt.configured, tt.soft, tt.machine); got != tt.want {
			t.Errorf("%s: %d, want %d", tt.name, got, tt.want)
		}
	}
}
