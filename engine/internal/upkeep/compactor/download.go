package compactor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
)

// Inputs are downloaded in parts, several at once. A part that is slow or fails is requested again
// alone, and the memory is bounded whatever the size of the blocks.
const (
	partSize        = 2 << 20
	concurrentParts = 8
)

// download copies the inputs that are in tempod's format to their folders below root. It leaves
// objects that end early for block.Open to report.
func download(ctx context.Context, b bucket.Bucket, tenantID string, inputs []*block.Meta, root string) error {
	outer := ctx
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentParts)
	for _, m := range inputs {
		if m.Format != "" {
			continue
		}
		folder := block.Path(tenantID, m.ID)
		group.Go(func() error {
			raw, err := bucket.ReadAll(ctx, b, folder+block.MetaName, block.MaxStoredMeta)
			if err != nil {
				return err
			}
			return writePart(filepath.Join(root, folder, block.MetaName), raw, 0)
		})
		for name, size := range map[string]int64{block.DataName: m.DataBytes, block.ResourcesName: m.ResourcesBytes} {
			if _, err := os.Stat(filepath.Join(root, folder, name)); err == nil { // see [linkBlock]
				continue
			}
			for off := int64(0); off < size && pause.Point(ctx) == nil; off += partSize {
				group.Go(func() error { return downloadPart(ctx, b, folder+name, off, min(partSize, size-off), root) })
			}
		}
	}
	if err := cmp.Or(group.Wait(), outer.Err()); err != nil { // a pause may have ended with no request under way
		return fmt.Errorf("download blocks: %w", err)
	}
	return nil
}

func downloadPart(ctx context.Context, b bucket.Bucket, name string, off, size int64, root string) error {
	part := make([]byte, size)
	n, err := b.ReadAt(ctx, name, part, off)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a response that broke off
		return err
	}
	return writePart(filepath.Join(root, name), part[:n], off)
}

func writePart(file string, part []byte, off int64) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(part, off)
	return errors.Join(err, f.Close())
}
