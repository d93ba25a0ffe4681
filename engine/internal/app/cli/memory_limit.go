package cli

import (
	"context"
	"log/slog"
	"math"
	"runtime/debug"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/memory"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// setMemoryLimit sets the soft memory limit of the Go runtime from the configuration or the control group. GOMEMLIMIT wins
// over both. Near the limit the runtime collects garbage more often; it never refuses memory.
func setMemoryLimit(c config.MemoryConfig, log *slog.Logger) {
	options := []memlimit.Option{memlimit.WithRatio(c.Ratio), memlimit.WithProvider(memory.FromCgroup)}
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

// memoryPoll is the time between two reads of the control group, whose limit changes when a pod is resized.
const memoryPoll = 5 * time.Second

// followMemoryLimit keeps a soft limit that comes from the control group up to date until ctx ends. Caches, ingest and
// queries give way at once, see [memory.Accountant].
func followMemoryLimit(ctx context.Context, c config.MemoryConfig, group memlimit.Provider, log *slog.Logger) {
	for c.Auto && c.Limit == 0 && clock.Sleep(ctx, memoryPoll) == nil {
		before := debug.SetMemoryLimit(-1)
		limit, err := memlimit.Set(memlimit.WithRatio(c.Ratio), memlimit.WithProvider(group))
		if err == nil && limit != before {
			log.Warn("the memory limit has changed, and the soft limit follows it; "+
				"the limits of caches, ingest and queries do not grow until a restart", "before", before, "bytes", limit)
		}
	}
}
