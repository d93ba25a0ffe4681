package assembly

import (
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// The cache of decoded blocks takes an eighth of the memory, within these bounds.
const (
	minCache     = 64 << 20
	maxCache     = 4 << 30
	defaultCache = 256 << 20 // where the size of the memory is unknown
)

// cacheBytes returns the size of the cache of decoded blocks: as configured, or by the soft limit (math.MaxInt64 for none), or
// by the memory of the machine.
func cacheBytes(configured, softLimit int64, machine memlimit.Provider) int64 {
	switch {
	case configured > 0:
		return configured
	case softLimit < math.MaxInt64:
		return min(max(softLimit/8, minCache), maxCache)
	}
	memory, err := machine()
	if err != nil {
		return defaultCache
	}
	return int64(min(max(memory/8, minCache), maxCache))
}
