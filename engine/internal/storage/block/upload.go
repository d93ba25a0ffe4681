package block

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// Upload copies a block from its local folder to a bucket. It writes meta.json
// last, so that the block appears whole. It may be repeated.
func Upload(ctx context.Context, b bucket.Bucket, dir string, m *Meta) error {
	for _, name := range []string{DataName, ResourcesName} {
		if err := uploadFile(ctx, b, filepath.Join(dir, name), Path(m.Tenant, m.ID)+name); err != nil {
			return fmt.Errorf("upload block %s: %w", m.ID, err)
		}
	}
	if err := uploadMeta(ctx, b, dir, m); err != nil {
		return fmt.Errorf("upload block %s: %w", m.ID, err)
	}
	return nil
}

// maxSkew bounds the normal difference between the clocks of a sender, a replica and the bucket.
const maxSkew = 10 * time.Minute

// uploadMeta writes the last object of a block.
//
// Spans expire by the time of their arrival, see [Meta.KeptSince]. If they end after it, the clock of the replica may
// be behind, and they would then be deleted early. For a new block with such spans, the bucket's time of the upload
// therefore counts as their arrival.
func uploadMeta(ctx context.Context, b bucket.Bucket, dir string, m *Meta) error {
	folder := Path(m.Tenant, m.ID)
	if len(m.Replaces) == 0 && m.Received.Unix() > 0 && m.End.Sub(m.Received) > maxSkew {
		data, err := b.Stat(ctx, folder+DataName)
		if err != nil {
			return err
		}
		if data.Modified.Sub(m.Received) > maxSkew {
			dated := *m
			dated.Received = data.Modified.UTC()
			text, err := dated.Encode()
			if err != nil {
				return err
			}
			return b.Put(ctx, folder+MetaName, bytes.NewReader(text), int64(len(text)))
		}
	}
	return uploadFile(ctx, b, filepath.Join(dir, MetaName), folder+MetaName)
}

func uploadFile(ctx context.Context, b bucket.Bucket, path, name string) error {
	f, err := durable.Open(path, os.O_RDONLY)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // only read
	st, err := f.Stat()
	if err != nil {
		return err
	}
	return b.Put(ctx, name, f, st.Size())
}

// Download copies a block from a bucket to a new local folder.
func Download(ctx context.Context, b bucket.Bucket, tenantID string, id ID, dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("download block %s: %w", id, err)
	}
	for _, name := range []string{DataName, ResourcesName, MetaName} {
		if err := downloadFile(ctx, b, Path(tenantID, id)+name, filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("download block %s: %w", id, err)
		}
	}
	return nil
}

func downloadFile(ctx context.Context, b bucket.Bucket, name, path string) error {
	r, err := b.Get(ctx, name)
	if err != nil {
		return err
	}
	defer r.Close()
	f, err := durable.Create(path)
	if err != nil {
		return err
	}
	if _, err = f.ReadFrom(r); err != nil {
		_ = f.Close()
		return err
	}
	return f.Close()
}

// Delete removes a block from a bucket. It removes meta.json first, so that the block
// disappears whole.
func Delete(ctx context.Context, b bucket.Bucket, tenantID string, id ID) error {
	err := b.Delete(ctx, Path(tenantID, id)+MetaName)
	if err == nil {
		_, err = bucket.DeletePrefix(ctx, b, Path(tenantID, id))
	}
	if err != nil {
		return fmt.Errorf("delete block %s: %w", id, err)
	}
	return nil
}
