package backup

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/elsewhere"
)

// meta returns what an entry knows of the meta.json of its block.
func (e *entry) meta() *block.Meta {
	return &block.Meta{Tenant: e.Tenant, ID: e.ID, Start: e.Start, End: e.End, Format: e.Format, Spans: e.Spans,
		Replaces: e.replaces, Level: e.level}
}

// soundNear returns the candidates that are sound and may have spans of a block.
func soundNear(e *entry, blocks []*entry) (metas []*block.Meta) {
	for _, o := range blocks {
		if !o.Damaged && (o.overlaps(e) || (o.Tenant == e.Tenant && slices.Contains(o.replaces, e.ID))) {
			metas = append(metas, o.meta())
		}
	}
	return metas
}

// writeRemainder uploads the spans that other blocks lack as a new block.
func writeRemainder(
	ctx context.Context, rest *elsewhere.Result, to bucket.Bucket, id block.ID, scratch string,
) (*entry, error) {
	dir, err := os.MkdirTemp(scratch, "tempod-backup-*.tmp")
	if err != nil {
		return nil, err
	}
	m, err := rest.Write(ctx, undeletable{to}, id, dir, time.Now())
	if err != nil {
		return nil, err
	}
	e := newEntry(m)
	written, err := list(ctx, to, e.folder())
	e.Objects = written.sizesOf(e.blockKey)
	return e, err
}

// undeletable leaves the rest of a failed upload to pruning, or to the backend worker.
type undeletable struct{ bucket.Bucket }

// Delete implements bucket.Bucket.
func (undeletable) Delete(context.Context, string) error { return nil }
