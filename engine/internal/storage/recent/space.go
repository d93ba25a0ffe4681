package recent

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// The log shrinks only after its spans are in a block, and that block needs space first. A store that filled its disk
// with the log could therefore never free a byte. So it accepts spans only while the disk has room for the blocks of
// all that it holds, besides its reserve. A block takes at most about the OTLP bytes of its spans.

// spacePoll separates the measurements of a push that waits for space.
const spacePoll = 20 * time.Millisecond

// maxBlock returns the OTLP bytes at which the store cuts heads for the sake of small disks.
func (s *Store) maxBlock() int64 {
	return min(s.cfg.Disk.Recent().MaxBlock(), s.cfg.BucketDisk.Recent().MaxBlock())
}

// checkSpace returns an error unless the disk has room for n more bytes, in the log and in a block.
func (s *Store) checkSpace(n int64) error {
	if err := s.cfg.Disk.Check(2*n + s.bytes.Load()); err != nil {
		return fmt.Errorf("%w: %w", wal.ErrFull, err)
	}
	return nil
}

// awaitSpace is checkSpace that gives seals and the retention a moment to free some. Once that has failed, further
// pushes are refused at once until there is room.
func (s *Store) awaitSpace(ctx context.Context, n int64) error {
	if s.bytes.Load()+n > s.maxBlock() {
		signal(s.work)
	}
	err := s.checkSpace(n)
	for left := 2 * s.cfg.PushWait; err != nil; left -= spacePoll {
		s.lacksSpace.Store(true)
		if left <= 0 || s.walFailing.Load() {
			s.logWALState(ctx, err)
			return err
		}
		signal(s.work)
		signal(s.uploadNow)
		if err := clock.Sleep(ctx, spacePoll); err != nil {
			return err
		}
		err = s.checkSpace(n)
	}
	return nil
}

// freeLog cuts all heads if a push has lacked space, or if the log takes an eighth of the disk. A head keeps the whole
// log from its first span on, also the records of other tenants, and blocks are several times smaller.
func (s *Store) freeLog(ctx context.Context) {
	size := s.cfg.Disk.Recent().Size.Bytes
	if size == 0 || (!s.lacksSpace.Swap(false) && s.wal.Stats().Bytes <= size/8) {
		return
	}
	if s.cuts.Load() > 0 { // while earlier cuts cannot be sealed, further ones free nothing
		return
	}
	tenants := slices.DeleteFunc(s.allTenants(), func(t *tenantState) bool { return t.unsealedBytes() == 0 })
	for some := range slices.Chunk(tenants, maxCutTogether) {
		for i, err := range s.cutTogether(ctx, some, false) {
			if err != nil {
				s.logFailure("cut", some[i].id, err)
			}
		}
	}
}

// obsoleteCopies returns the uploaded blocks of a tenant that have left the bucket again, while the disk is short of
// space. Otherwise their copies would keep it full for Config.KeepLocal.
//
// Copies exist for queriers that have not yet found a block in the bucket. A backend worker removes a block only when
// its spans are meant to go, or when every querier knows the block that replaces it. So no query needs these copies.
func (s *Store) obsoleteCopies(ctx context.Context, t *tenantState) (obsolete []*localBlock) {
	if s.cfg.Removed == nil || !s.cfg.Disk.Recent().BelowTarget().Any() {
		return nil
	}
	t.mu.Lock()
	blocks := t.blocks
	t.mu.Unlock()
	for _, b := range blocks {
		if !b.uploadedAt(t).IsZero() && s.cfg.Removed(ctx, t.id, b.meta.ID) {
			obsolete = append(obsolete, b)
		}
	}
	return obsolete
}
