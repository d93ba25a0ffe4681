package engine

import (
	"log/slog"
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// setMemoryLimit sets the soft memory limit of the Go runtime from the configuration or the control group. GOMEMLIMIT wins
// over both. Near the limit the runtime collects garbage more often; it never refuses memory.
func setMemoryLimit(c MemoryConfig, log *slog.Logger) {
	options := []memlimit.Option{memlimit.WithRatio(c.Ratio)}
	switch {
	case c.Limit > 0:
		options = []memlimit.Option{memlimit.WithRatio(1), memlimit.WithProvider(memlimit.Limit(uint64(c.Limit)))}
	case !c.Auto:
		return
	}
	if limit, err := memlimit.Set(options...); err != nil {
		log.Info("no memory limit was found; set GOMEMLIMIT if this process has one", "err", err)
	} else if limit > 0 && limit < math.MaxInt64 {
		log.Info("soft memory limit", "bytes", limit)
	}
}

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
