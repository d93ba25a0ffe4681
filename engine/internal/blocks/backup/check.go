package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/columnar"
)

var errDiffers = errors.New("the destination returns other bytes than it was given")

// check reads a block back, compares it with what was read from the source, and decodes each span. The last step finds
// damage that the source has too, so that such a block does not displace its sound inputs from the copy.
func (r *run) check(ctx context.Context, k blockKey, rec *record) error {
	m, err := block.ReadMeta(ctx, r.dst, k.tenant, k.id)
	if err != nil || m.Format != "" { // blocks of Tempo, and of later releases, are only compared
		return compare(ctx, r.dst, k, rec)
	}
	stored := r.dst
	if _, isFolder := stored.(*local.Bucket); !isFolder { // decoding would take a request for each page
		dir, err := os.MkdirTemp(r.Scratch, "tempod-backup-*.tmp")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary folder
		if err := block.Download(ctx, r.dst, k.tenant, k.id, filepath.Join(dir, k.tenant, k.id)); err != nil {
			return err
		}
		if stored, err = local.OpenExisting(dir); err != nil {
			return err
		}
	}
	if err := compare(ctx, stored, k, rec); err != nil {
		return err
	}
	return decode(ctx, stored, m)
}

// compare returns an error that wraps errDiffers unless the objects of a block are those of its record.
func compare(ctx context.Context, b bucket.Bucket, k blockKey, rec *record) error {
	for _, want := range rec.Objects {
		name, got := block.Path(k.tenant, k.id)+want.Name, objectSum{Name: want.Name}
		from, err := b.Get(ctx, name)
		if err == nil {
			_, err = io.Copy(&got, from)
			err = errors.Join(err, from.Close())
		}
		if errors.Is(err, bucket.ErrNotFound) || (err == nil && got != want) {
			return fmt.Errorf("%s: %w", name, errDiffers)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func decode(ctx context.Context, b bucket.Bucket, m *block.Meta) error {
	open, err := block.Open(ctx, b, m.Tenant, m.ID, block.OpenOptions{Meta: m})
	if err != nil {
		return err
	}
	for _, segment := range open.Segments() {
		rows := make([]uint32, segment.Info().Rows)
		for i := range rows {
			rows[i] = uint32(i)
		}
		if err := segment.Spans(ctx, rows, func(columnar.RawSpan) error { return nil }); err != nil {
			return err
		}
	}
	return nil
}

// matchesRecord reports whether a block is still what an earlier run has checked. If so, it renews the record.
func (r *run) matchesRecord(ctx context.Context, k blockKey) (bool, error) {
	rec := new(record)
	if readJSON(ctx, r.dst, recordName(k), rec) != nil || len(rec.Objects) == 0 {
		return false, ctx.Err()
	}
	switch err := compare(ctx, r.dst, k, rec); {
	case errors.Is(err, errDiffers):
		return false, nil
	case err != nil || r.recorded[k]:
		return err == nil, err
	}
	return true, writeJSON(ctx, r.dst, recordName(k), rec)
}
