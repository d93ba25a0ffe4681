package catalog

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// tempoCopies opens blocks that Tempo wrote for [Catalog.Open], which queries do not use.
// It converts each one on first use and keeps the copies in a local folder of limited size.
type tempoCopies struct {
	b     bucket.Bucket
	dir   string
	limit int64

	ctx  context.Context // of all conversions, ends with close
	stop context.CancelFunc
	wg   sync.WaitGroup
	turn sync.Mutex // one conversion at a time

	mu     sync.Mutex
	folder *local.Bucket
	copies map[blockKey]*tempoCopy
}

// tempoCopy is a converted block, or one being converted.
type tempoCopy struct {
	done chan struct{} // closed when meta or err is set
	meta *block.Meta
	err  error
	used time.Time
}

func newTempoCopies(b bucket.Bucket, dir string, limit int64) *tempoCopies {
	t := &tempoCopies{b: b, dir: dir, limit: limit, copies: map[blockKey]*tempoCopy{}}
	t.ctx, t.stop = context.WithCancel(context.Background())
	return t
}

// close ends conversions in progress.
func (t *tempoCopies) close() {
	t.stop()
	t.wg.Wait()
}

// open returns a converted block. If ctx ends first, the conversion continues for the next
// caller.
func (t *tempoCopies) open(ctx context.Context, m *block.Meta, cache *block.Cache) (*block.Block, error) {
	c, err := t.copyOf(blockKey{m.Tenant, m.ID})
	if err != nil {
		return nil, err
	}
	select {
	case <-c.done:
	case <-ctx.Done():
		return nil, fmt.Errorf("block %s of Tempo is being converted, retry later: %w", m.ID, ctx.Err())
	}
	if c.err != nil {
		return nil, c.err
	}
	return block.Open(ctx, t.folder, m.Tenant, m.ID, block.OpenOptions{Meta: c.meta, Cache: cache})
}

// copyOf returns the copy of a block and starts its conversion if necessary.
func (t *tempoCopies) copyOf(k blockKey) (*tempoCopy, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.dir == "" {
		return nil, fmt.Errorf("block %s was written by Tempo, and there is no directory for converted blocks", k.id)
	}
	if t.folder == nil {
		if err := os.RemoveAll(t.dir); err != nil { // copies of an earlier process
			return nil, fmt.Errorf("directory for converted blocks: %w", err)
		}
		var err error
		if t.folder, err = local.Open(t.dir); err != nil {
			return nil, fmt.Errorf("directory for converted blocks: %w", err)
		}
	}
	c := t.copies[k]
	if c == nil {
		c = &tempoCopy{done: make(chan struct{})}
		t.copies[k] = c
		t.wg.Go(func() { t.convert(k, c) })
	}
	c.used = time.Now()
	return c, nil
}

func (t *tempoCopies) convert(k blockKey, c *tempoCopy) {
	t.turn.Lock()
	defer t.turn.Unlock()
	defer close(c.done)
	dir := filepath.Join(t.dir, k.tenant, k.id)
	func() {
		defer panics.Recover(&c.err)
		c.meta, c.err = tempoblock.Convert(t.ctx, t.b, k.tenant, k.id, dir)
	}()
	t.mu.Lock()
	defer t.mu.Unlock()
	if c.err != nil {
		delete(t.copies, k) // the next caller tries again
		return
	}
	if err := t.evict(k); err != nil {
		c.err = fmt.Errorf("remove converted blocks: %w", err)
	}
}

// evict removes the least recently used copies beyond the limit, except one.
func (t *tempoCopies) evict(except blockKey) error {
	var errs []error
	for {
		size, oldest := int64(0), except
		for k, c := range t.copies {
			if c.meta == nil {
				continue
			}
			size += c.meta.Bytes()
			if k != except && (oldest == except || c.used.Before(t.copies[oldest].used)) {
				oldest = k
			}
		}
		if size <= t.limit || oldest == except {
			return errors.Join(errs...)
		}
		delete(t.copies, oldest)
		errs = append(errs, os.RemoveAll(filepath.Join(t.dir, oldest.tenant, oldest.id)))
	}
}
