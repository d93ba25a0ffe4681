package buckets

import (
	"context"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// uploadBlock uploads a block of a replica or block-builder without the deleted traces. A damaged deletion does not
// stop it, because the disk would fill up; the queries of the tenant fail until that is repaired.
func (s *Storage) uploadBlock(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	marks, err := s.Marks.Within(ctx, tenantID, horizon.DeletionDelay(s.cfg))
	if err != nil && (marks == nil || !errors.Is(err, tracemarks.ErrDamaged)) {
		return fmt.Errorf("check which traces are deleted: %w", err)
	}
	return compactor.UploadWithout(ctx, s.Bucket, dir, m, marks.Deleted())
}

// UploadBesideReserve is uploadBlock for a writer that has not set space aside for the block on the disk of the bucket.
func (s *Storage) UploadBesideReserve(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	if err := s.BlocksDisk.Check(m.Bytes()); err != nil {
		s.BlocksDisk.Want(m.Bytes())
		return fmt.Errorf("the disk of the bucket: %w", err)
	}
	return s.uploadBlock(ctx, tenantID, dir, m)
}

// UploadOfReplica uploads a block of an ingester or live-store.
func (s *Storage) UploadOfReplica(ctx context.Context, tenantID, dir string, m *block.Meta) error {
	if s.BlocksDisk == s.WALDisk { // the store has kept room for it
		return s.uploadBlock(ctx, tenantID, dir, m)
	}
	return s.UploadBesideReserve(ctx, tenantID, dir, m)
}

// IsRemoved reports whether a block is missing from a local bucket. With object storage it reports false, because
// asking for each block would cost requests.
func (s *Storage) IsRemoved(ctx context.Context, tenantID string, id block.ID) bool {
	if s.BlocksDisk == nil {
		return false
	}
	_, err := s.Bucket.Stat(ctx, block.Path(tenantID, id)+block.MetaName)
	return errors.Is(err, bucket.ErrNotFound)
}
