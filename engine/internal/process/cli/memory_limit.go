package cli

import (
	"log/slog"
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/ringctl/ringctl/engine/internal/process/config"
)

// setMemoryLimit sets the soft memory limit of the Go runtime from the configuration or the control group. GOMEMLIMIT wins
// over both. Near the limit the runtime collects garbage more often; it never refuses memory.
func setMemoryLimit(c config.MemoryConfig, log *slog.Logger) {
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
