package backup

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestSmallBlocksAreCopiedManyAtOnce(t *testing.T) {
	const blocks = 40
	for size, want := range map[int64]int32{1000: 16, smallBlock: 4, 1 << 30: 4, 0: 4} {
		synctest.Test(t, func(t *testing.T) {
			var begun atomic.Int32
			release, done := make(chan struct{}), make(chan error)
			go func() {
				done <- inParallel(t.Context(), slices.Repeat([]int64{size}, blocks), func(size int64) int64 { return size },
					func(context.Context, int64) error {
						begun.Add(1)
						<-release
						return nil
					})
			}()
			synctest.Wait()
			if got := begun.Load(); got != want {
				t.Errorf("%d bytes: got %d blocks at once, want %d", size, got, want)
			}
			close(release)
			if err := <-done; err != nil || begun.Load() != blocks {
				t.Errorf("%d bytes: got %d copies and %v, want %d", size, begun.Load(), err, blocks)
			}
		})
	}
}
