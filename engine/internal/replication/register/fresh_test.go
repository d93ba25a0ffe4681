package register

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

// slowLists counts the listings of a bucket, and lets each take some time.
type slowLists struct {
	bucket.Bucket
	takes time.Duration
	count atomic.Int64
}

func (b *slowLists) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	b.count.Add(1)
	time.Sleep(b.takes)
	return b.Bucket.List(ctx, prefix, f)
}

func TestOnlyTheFirstQueryAfterAPauseWaitsForTheBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stored, err := local.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		b := &slowLists{Bucket: stored, takes: 50 * time.Millisecond}
		cfg := Config{Bucket: b, File: filepath.Join(t.TempDir(), "records"), View: func() View { return View{} }}
		r := Open(cfg, slog.New(slog.DiscardHandler))
		var running sync.WaitGroup
		defer running.Wait()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		running.Go(func() { _ = r.Run(ctx) })

		for i, step := range []struct{ pause, wait time.Duration }{
			{time.Minute, b.takes}, {time.Second, 0}, {2 * time.Second, 0}, {100 * time.Millisecond, 0},
			{1300 * time.Millisecond, 0}, {time.Minute, b.takes},
		} {
			time.Sleep(step.pause)
			began := time.Now()
			r.Elsewhere(ctx, time.Time{}, began)
			if got := time.Since(began); got != step.wait {
				t.Errorf("query %d has waited %s, want %s", i, got, step.wait)
			}
			if readAt, _ := r.lastRead(); began.Sub(readAt) >= freshFor {
				t.Errorf("query %d relies on a read that is %s old", i, began.Sub(readAt))
			}
		}
		b.count.Store(0)
		time.Sleep(time.Hour)
		if got := b.count.Load(); got != readsAhead {
			t.Errorf("got %d listings in the hour after the last query, want %d", got, readsAhead)
		}
	})
}
