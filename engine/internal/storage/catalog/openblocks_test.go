package catalog

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
)

func openReal(t *testing.T, cfg Config, blocks int) (*Catalog, *catalogtest.Bucket, []*block.Meta) {
	t.Helper()
	b := new(catalogtest.Bucket)
	var metas []*block.Meta
	for i := range blocks {
		metas = append(metas, catalogtest.UploadBlock(t, b, "t", time.Unix(1e9, 0), time.Unix(1e9, 0), []catalogtest.Span{{Trace: 1 + i, Number: 1 + i}}))
	}
	e := &environment{b: b, ops: map[string]int{}}
	e.restart(t)
	e.c.cfg.Unlisted = cfg.Unlisted
	if cfg.OpenBytes > 0 {
		e.c.open = newOpenBlocks(lru.NewPool(cfg.OpenBytes), e.c.cache.Forget)
	}
	return e.c, b, metas
}

// TestOpenOnce checks that concurrent callers open a block once and that it stays
// open.
func TestOpenOnce(t *testing.T) {
	c, b, metas := openReal(t, Config{}, 1)
	var gets atomic.Int32
	waiting := make(chan struct{})
	b.Before = func(op, _ string) error {
		if op == "get" && gets.Add(1) == 1 {
			<-waiting
		}
		return nil
	}
	var wg sync.WaitGroup
	got := make([]columnar.Source, 8)
	for i := range got {
		wg.Go(func() {
			var err error
			if got[i], err = c.OpenSource(t.Context(), "t", metas[0].ID); err != nil {
				t.Error(err)
			}
		})
	}
	close(waiting)
	wg.Wait()
	for _, one := range got {
		if one != got[0] {
			t.Fatal("readers have different blocks")
		}
	}
	if gets.Load() != 1 {
		t.Fatalf("meta.json was read %d times", gets.Load())
	}
	if len(got[0].(*block.Block).Meta().Groups) == 0 {
		t.Fatal("an open block has no row groups in its meta")
	}
}

// TestOpenAgainAfterError checks that a cancelled caller does not affect others,
// and that errors are not cached.
func TestOpenAgainAfterError(t *testing.T) {
	c, b, metas := openReal(t, Config{}, 1)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := c.OpenSource(ctx, "t", metas[0].ID); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	strike := errors.New("strike")
	b.Before = func(string, string) error { return strike }
	if _, err := c.OpenSource(t.Context(), "t", metas[0].ID); !errors.Is(err, strike) {
		t.Fatal(err)
	}
	b.Before = nil
	if _, err := c.OpenSource(t.Context(), "t", metas[0].ID); err != nil {
		t.Fatal(err)
	}
	if _, err := c.OpenSource(t.Context(), "t", idOf("a")); !errors.Is(err, bucket.ErrNotFound) {
		t.Fatal(err)
	}
}

// TestOpenIsBounded checks that the size of open blocks is limited, that evicted
// blocks still work, and that deleted blocks are removed.
func TestOpenIsBounded(t *testing.T) {
	c, b, metas := openReal(t, Config{OpenBytes: 1}, 3)
	first, err := c.OpenSource(t.Context(), "t", metas[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range metas {
		if _, err := c.OpenSource(t.Context(), "t", m.ID); err != nil {
			t.Fatal(err)
		}
	}
	if n, _ := c.open.stats(); n != 0 {
		t.Fatalf("%d blocks are open", n)
	}
	if otlp, err := first.(*block.Block).Find(t.Context(), catalogtest.TraceID(1)); err != nil || len(otlp) == 0 {
		t.Fatal("an evicted block does not work", err)
	}
	if again, err := c.OpenSource(t.Context(), "t", metas[0].ID); again != first {
		t.Fatalf("got %p, %v, want the evicted block that is still in use, %p", again, err, first)
	}
	for _, m := range metas {
		if err := block.Delete(t.Context(), b, "t", m.ID); err != nil {
			t.Fatal(err)
		}
	}
	for range maxMissedPolls {
		if err := c.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if n, size := c.open.stats(); n != 0 || size != 0 {
		t.Fatalf("%d blocks of %d bytes are still open", n, size)
	}
}

// TestRepairedBlockIsReadAgain checks that a block is opened again after a failed read.
func TestRepairedBlockIsReadAgain(t *testing.T) {
	c, b, metas := openReal(t, Config{}, 1)
	name := block.Path("t", metas[0].ID) + block.DataName
	read := func() error {
		o, err := c.OpenSource(t.Context(), "t", metas[0].ID)
		if err != nil {
			return err
		}
		_, err = o.(*block.Block).Find(t.Context(), catalogtest.TraceID(1))
		return err
	}
	var original []byte
	damage := func(data []byte) []byte {
		original = bytes.Clone(data)
		clear(data[4:metas[0].DataIndex])
		return data
	}
	if _, err := c.OpenSource(t.Context(), "t", metas[0].ID); err != nil {
		t.Fatal(err)
	}
	if err := b.Damage(name, damage); err != nil {
		t.Fatal(err)
	}
	if err := read(); err == nil {
		t.Fatal("the damage was not noticed")
	}
	if err := b.Damage(name, func([]byte) []byte { return original }); err != nil {
		t.Fatal(err)
	}
	if err := read(); err != nil {
		t.Fatal(err)
	}
}

// A process without the block list keeps a block open as long as it uses it.
func TestUnlisted(t *testing.T) {
	c, _, metas := openReal(t, Config{Unlisted: true}, 2)
	for i := range 1 + maxMissedPolls {
		m := metas[min(i, 1)]
		_, err := c.OpenSource(t.Context(), m.Tenant, m.ID)
		if err = errors.Join(err, c.Refresh(t.Context()), c.Ready()); err != nil {
			t.Fatal(err)
		}
	}
	if open, _ := c.open.stats(); open != 1 || len(c.Tenants()) > 0 {
		t.Errorf("%d blocks are open, tenants %v are listed; want 1 and none", open, c.Tenants())
	}
}
