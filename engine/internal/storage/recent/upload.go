package recent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/durable"
)

func (s *Store) uploadLoop(ctx context.Context) {
	tick := time.NewTicker(s.cfg.Tick)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.uploadNow:
		case <-tick.C:
		}
		s.uploadAndTidy(ctx)
	}
}

// uploadAndTidy uploads the new blocks of all tenants, and removes those that are no longer needed.
func (s *Store) uploadAndTidy(ctx context.Context) {
	var group errgroup.Group
	group.SetLimit(s.cfg.FlushConcurrency)
	for _, t := range s.allTenants() {
		if ctx.Err() != nil {
			break
		}
		s.removeUploaded(t, s.obsoleteCopies(ctx, t)...)
		if s.cfg.Upload == nil || !t.hasNewBlock() {
			continue
		}
		group.Go(func() error {
			if err := s.uploadAll(ctx, t); err != nil && ctx.Err() == nil {
				s.logFailure("upload", t.id, err)
			}
			return nil
		})
	}
	_ = group.Wait() // the errors are logged
}

func (t *tenantState) hasNewBlock() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.blocks, func(b *localBlock) bool { return b.uploaded.IsZero() })
}

// UploadedBlocks returns the blocks of all tenants that the store has uploaded, and still has on its disk. Callers must
// not change them.
func (s *Store) UploadedBlocks() (metas []*block.Meta) {
	for _, t := range s.allTenants() {
		s.eachBlock(t.id, func(b *localBlock) {
			if s.cfg.Upload != nil && !b.uploaded.IsZero() {
				metas = append(metas, b.meta)
			}
		})
	}
	return metas
}

// uploadedName is the file that marks an uploaded block.
const uploadedName = "shipped"

// uploadAll uploads the tenant's blocks that are not in the bucket yet.
func (s *Store) uploadAll(ctx context.Context, t *tenantState) error {
	if s.cfg.Upload == nil {
		return nil
	}
	if err := t.uploadMu.LockContext(ctx); err != nil {
		return fmt.Errorf("wait for an earlier upload: %w", err)
	}
	defer t.uploadMu.Unlock()
	t.mu.Lock()
	list := t.blocks
	t.mu.Unlock()
	for _, b := range list {
		if !b.uploadedAt(t).IsZero() {
			continue
		}
		dir, began := s.BlockDir(t.id, b.meta.ID), s.cfg.Now()
		if err := s.upload(ctx, t.id, dir, b.toUpload); err != nil {
			return fmt.Errorf("upload block %s: %w", b.meta.ID, err)
		}
		if err := s.markUploaded(dir); err != nil {
			return err
		}
		t.mu.Lock()
		b.uploaded, b.toUpload = s.cfg.Now(), nil
		t.mu.Unlock()
		s.m.uploaded.Inc()
		s.log.Info("uploaded block", "tenant", t.id, "block", b.meta.ID, "spans", b.meta.Spans, "bytes", b.meta.Bytes(),
			"took", b.uploadedAt(t).Sub(began).Round(time.Millisecond))
	}
	return nil
}

// smallBlock is the size up to which blocks are uploaded concurrently. Their uploads mostly wait for round trips, while
// that of a large block holds a buffer of many megabytes.
const smallBlock = 1 << 20

func (s *Store) upload(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	if s.cfg.FlushConcurrency == 1 || m.Bytes() > smallBlock {
		if err := s.uploadMu.LockContext(ctx); err != nil {
			return err
		}
		defer s.uploadMu.Unlock()
	}
	return s.cfg.Upload(ctx, tenantID, dir, m)
}

func (b *localBlock) uploadedAt(t *tenantState) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return b.uploaded
}

func (s *Store) markUploaded(dir string) error {
	if s.cfg.isScratch() {
		return nil
	}
	f, err := durable.Create(filepath.Join(dir, uploadedName))
	if err != nil {
		return fmt.Errorf("record uploaded block: %w", err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("record uploaded block: %w", err)
	}
	return durable.SyncDir(dir)
}

// grace delays the removal of a block's files after queries no longer use it.
const grace = time.Minute

// removeUploaded removes blocks that every querier finds in the bucket: first from
// queries, later from the disk, and never before the log has dropped their spans.
// Obsolete blocks wait only for the log.
func (s *Store) removeUploaded(t *tenantState, obsolete ...*localBlock) {
	now, floor := s.cfg.Now(), uint64(0)
	unused := func(b *localBlock) bool { return !b.hidden.IsZero() && now.Sub(b.hidden) >= grace }
	t.mu.Lock()
	due := len(obsolete) > 0 || slices.ContainsFunc(t.blocks, unused)
	t.mu.Unlock()
	if due { // finding the floor visits all tenants, and each tick calls this for each of them
		floor = s.oldestSegment()
		if err := s.trimLog(); err != nil { // after a restart, no seal may have done it
			s.logFailure("tidy", t.id, err)
			return
		}
	}
	t.mu.Lock()
	var keep, drop []*localBlock
	for _, b := range t.blocks {
		switch {
		case slices.Contains(obsolete, b) && floor >= b.after:
			drop = append(drop, b)
			continue
		case b.uploaded.IsZero() || now.Sub(b.uploaded) < s.cfg.KeepLocal:
		case b.hidden.IsZero():
			b.hidden = now
			s.noteHidden(b.uploaded)
		case unused(b) && floor >= b.after:
			drop = append(drop, b)
			continue
		}
		keep = append(keep, b)
	}
	t.blocks = keep
	t.mu.Unlock()
	for _, b := range drop {
		s.cache.Forget(b.meta.ID)
		if err := os.RemoveAll(s.BlockDir(t.id, b.meta.ID)); err != nil {
			s.logFailure("tidy", t.id, err)
			continue
		}
		s.log.Info("deleted local copy of block", "tenant", t.id, "block", b.meta.ID, "reason", "uploaded",
			"early_for_space", slices.Contains(obsolete, b))
	}
}

func (s *Store) noteHidden(uploaded time.Time) {
	for {
		last := s.hiddenUntil.Load()
		if (last != nil && !uploaded.After(*last)) || s.hiddenUntil.CompareAndSwap(last, &uploaded) {
			return
		}
	}
}

// HiddenUntil returns the latest upload of a block that [Store.Sources] no longer returns, or the zero time.
func (s *Store) HiddenUntil() time.Time { return *cmp.Or(s.hiddenUntil.Load(), new(time.Time)) }
