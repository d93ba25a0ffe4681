package recent

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/durable"
)

// tmpSuffix ends the names of folders with unfinished blocks.
const tmpSuffix = ".tmp"

// blockWriter returns the block writer, creating it on first use. The caller holds
// sealMu.
func (s *Store) blockWriter() (*block.Writer, error) {
	s.writerUsed = s.cfg.Now().UnixNano()
	if s.writer != nil {
		return s.writer, nil
	}
	var err error
	s.writer, err = block.NewWriter(block.WriterOptions{Level: s.cfg.Level})
	return s.writer, err
}

// releaseIdleWriter frees the block writer, whose buffers are as large as the
// largest block, when it is idle.
func (s *Store) releaseIdleWriter(now int64) error {
	s.sealMu.Lock()
	defer s.sealMu.Unlock()
	if s.writer == nil || now-s.writerUsed <= idleAfter {
		return nil
	}
	err := s.writer.Close()
	s.writer = nil
	return err
}

// sealAll turns the cuts of a tenant into blocks.
func (s *Store) sealAll(t *tenantState) error {
	s.sealMu.Lock()
	defer s.sealMu.Unlock()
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
	w, err := s.blockWriter()
	if err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	received := c.head.newest
	if s.isOutdated(c.head.oldest, s.cfg.Now()) { // newest may be the time of a replay
		received = c.head.oldest
	}
	m, err := w.Seal(tmp, c.cols, block.SealOptions{Tenant: tenantID, ID: c.id, Created: s.cfg.Now(), Received: time.Unix(0, received)})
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
	if err := durable.SyncDir(filepath.Dir(final)); err != nil {
		return nil, err
	}
	if err := durable.SyncDir(s.blocksDir()); err != nil {
		return nil, err
	}
	open, err := block.Open(context.Background(), s.bucket, tenantID, c.id, block.OpenOptions{Meta: m, Cache: s.cache})
	if err != nil {
		return nil, err
	}
	s.m.sealed.Inc()
	return &localBlock{meta: m, open: open, after: c.after, newest: c.head.newest}, nil
}

// replaceCut replaces a cut with its block.
func (s *Store) replaceCut(t *tenantState, c *cutHead, b *localBlock) {
	t.mu.Lock()
	t.cuts = slices.Delete(t.cuts, 0, 1) // a slice from 1 would keep the head alive
	if b != nil {
		t.blocks = append(t.blocks[:len(t.blocks):len(t.blocks)], b)
	}
	// Only a tenant that fills its heads soon needs the memory again.
	// A spare head is not counted, so a store that is short of memory keeps none.
	if !c.shared && t.spareHead == nil && 4*c.cols.Rows >= s.cfg.MaxRows && s.bytes.Load() <= s.cfg.NodeBytes/2 {
		c.head.reset()
		t.spareHead = c.head
	}
	t.mu.Unlock()
	s.release(c.bytes)
	signal(s.uploadNow)
}
