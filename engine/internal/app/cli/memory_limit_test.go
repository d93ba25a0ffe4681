package cli

import (
	"context"
	"log/slog"
	"math"
	"runtime/debug"
	"testing"
	"testing/synctest"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

func TestTheSoftLimitFollowsAResizedContainer(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		sizes := make(chan uint64)
		group := func() (uint64, error) {
			if size := <-sizes; size > 0 {
				return size, nil
			}
			return 0, memlimit.ErrNoLimit
		}
		go followMemoryLimit(ctx, config.MemoryConfig{Auto: true, Ratio: 0.5}, group, slog.New(slog.DiscardHandler))
		for _, step := range [][2]int64{{8 << 30, 4 << 30}, {2 << 30, 1 << 30}, {0, math.MaxInt64}} {
			sizes <- uint64(step[0])
			synctest.Wait()
			if got := debug.SetMemoryLimit(-1); got != step[1] {
				t.Errorf("container of %d bytes: got the soft limit %d, want %d", step[0], got, step[1])
			}
		}
	})
}
