package recent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// tmpSuffix ends the names of folders with unfinished blocks.
const tmpSuffix = ".tmp"

// Writing a small block mostly waits for the disk, so up to maxSmallSeals are written at once, each by a writer of
// its own. Larger ones take turns with one writer, whose buffers grow with them.
const (
	smallCut      = 1 << 20 // OTLP bytes
	maxSmallSeals = 8
)

// writerPool limits the block writers that are in use, and keeps them for the next block.
type writerPool struct {
	turns chan struct{}
	mu    sync.Mutex
	idle  []*block.Writer
	used  int64 // Unix ns
}

func newWriterPool(size int) *writerPool { return &writerPool{turns: make(chan struct{}, size)} }

// with calls f with a writer, once one is free.
func (p *writerPool) with(cfg *Config, f func(*block.Writer) error) (err error) {
	p.turns <- struct{}{}
	defer func() { <-p.turns }()
	var w *block.Writer
	p.mu.Lock()
	if n := len(p.idle); n > 0 {
		w = p.idle[n-1]
		p.idle = slices.Delete(p.idle, n-1, n)
	}
	p.mu.Unlock()
	if w == nil {
		if w, err = block.NewWriter(block.WriterOptions{Level: cfg.Level, Scratch: cfg.isScratch()}); err != nil {
			return fmt.Errorf("seal block: %w", err)
		}
	}
	err = f(w)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle, p.used = append(p.idle, w), cfg.Now().UnixNano()
	return err
}

// release frees the idle writers, unless one was used since a time.
func (p *writerPool) release(since int64) (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.used >= since {
		return nil
	}
	for _, w := range p.idle {
		err = errors.Join(err, w.Close())
	}
	p.idle = nil
	return err
}

func (s *Store) releaseWriters(since int64) error {
	return errors.Join(s.smallWriters.release(since), s.largeWriter.release(since))
}

// sealAll turns the cuts of a tenant into blocks.
func (s *Store) sealAll(t *tenantState) error {
	t.sealMu.Lock()
	defer t.sealMu.Unlock()
	for {
		t.mu.Lock()
		if len(t.cuts) == 0 {
			t.mu.Unlock()
			return nil
		}
		c := t.cuts[0]
		t.mu.Unlock()
		b, err := s.seal(t.id, c)
		if err != nil {
			return err
		}
		s.replaceCut(t, c, b)
		if err := s.trimLog(); err != nil {
			return err
		}
	}
}

// seal writes one block and gives it its name. It returns nil if every trace was
// held back.
func (s *Store) seal(tenantID string, c *cutHead) (*localBlock, error) {
	if c.cols.Rows == 0 { // a replayed cut whose spans have left the log; the disk may be full
		return nil, nil
	}
	final := filepath.Join(s.blocksDir(), tenantID, c.id)
	tmp := final + tmpSuffix
	if err := os.RemoveAll(tmp); err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	received := c.head.newest
	if s.isOutdated(c.head.oldest, s.cfg.Now()) { // newest may be the time of a replay
		received = c.head.oldest
	}
	writers := s.largeWriter
	if c.bytes <= smallCut {
		writers = s.smallWriters
	}
	var m *block.Meta
	err := writers.with(&s.cfg, func(w *block.Writer) (err error) {
		o := block.SealOptions{Tenant: tenantID, ID: c.id, Created: s.cfg.Now(), Received: time.Unix(0, received)}
		o.Fields = &c.head.summary.set
		m, err = w.Seal(tmp, c.cols, o)
		return err
	})
	if s.cfg.Scarce() { // its buffers have the size of the largest column so far
		err = errors.Join(err, s.largeWriter.release(math.MaxInt64))
	}
	if err != nil {
		return nil, err
	}
	if m.Spans == 0 {
		return nil, os.RemoveAll(tmp)
	}
	if err := markPart(tmp, c.partOf); err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	if err := os.Rename(tmp, final); err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	if !s.cfg.isScratch() {
		if err := cmp.Or(durable.SyncDir(filepath.Dir(final)), durable.SyncDir(s.blocksDir())); err != nil {
			return nil, err
		}
	}
	open, err := block.Open(context.Background(), s.bucket, tenantID, c.id, block.OpenOptions{Meta: m, Cache: s.cache})
	if err != nil {
		return nil, err
	}
	s.m.sealed.Inc()
	b := s.newLocalBlock(open, c.head.latest)
	b.after, b.oldest = c.after, c.head.oldest
	return b, nil
}

// replaceCut replaces a cut with its block.
func (s *Store) replaceCut(t *tenantState, c *cutHead, b *localBlock) {
	t.mu.Lock()
	t.cuts = slices.DeleteFunc(t.cuts, func(other *cutHead) bool { return other == c })
	if b != nil {
		t.blocks = append(t.blocks[:len(t.blocks):len(t.blocks)], b)
	}
	// Only a tenant that fills its heads soon needs the memory again.
	// A spare head is not counted, so a store that is short of memory keeps none.
	room := s.bytes.Load()-c.bytes <= s.cfg.NodeBytes/2 && !s.cfg.Scarce()
	large := 4*c.cols.Rows >= s.cfg.MaxRows || c.head.columnBytes.isFull()
	if !c.shared && t.spareHead == nil && large && room {
		c.head.reset()
		t.spareHead = c.head
	}
	t.mu.Unlock()
	s.cuts.Add(-1)
	s.lent.add(c, s.cfg.Now())
	s.release(c.bytes)
	signal(s.uploadNow)
}
