package catalog

import (
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/clock"
)

func TestBlocksWithMuchMetadataOpenInTurn(t *testing.T) {
	for _, x := range []struct {
		manyKeys bool
		memory   int64
		want     time.Duration // for six blocks that take a second each
	}{{false, 1, time.Second}, {true, 11 << 20, 3 * time.Second}, {true, 2 << 20, 6 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			_, b, metas := openReal(t, Config{}, 6)
			c, err := Open(b, Config{OpenBytes: x.memory}, slog.New(slog.DiscardHandler), nil)
			if err != nil {
				t.Fatal(err)
			}
			listed := map[blockKey]*block.Meta{}
			for _, m := range metas {
				m.FieldsTruncated, listed[blockKey{"t", m.ID}] = x.manyKeys, m
			}
			c.snapshot.Store(&snapshot{listed: listed})
			b.Before = func(string, string) error {
				return clock.Sleep(t.Context(), time.Second/2) // for meta.json and for the tail
			}
			began, done := time.Now(), make(chan error)
			for _, m := range metas {
				go func() {
					_, err := c.OpenSource(t.Context(), "t", m.ID)
					done <- err
				}()
			}
			for range metas {
				err = errors.Join(err, <-done)
			}
			if got := time.Since(began); err != nil || got != x.want {
				t.Errorf("%+v: got %v and %v", x, got, err)
			}
		})
	}
}
