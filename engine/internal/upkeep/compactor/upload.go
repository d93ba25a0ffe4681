package compactor

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// UploadWithout is [block.Upload] without some traces, whose IDs must ascend. dir is the folder <tenant>/<id> of a
// local bucket. The block keeps its ID, by which queries tell that a replica and the bucket have the same spans.
//
// A block that is damaged is uploaded as it is, so that its sound pages are not lost. The backend worker then counts it
// as pending.
func UploadWithout(ctx context.Context, b bucket.Bucket, dir string, m *block.Meta, without []trace.ID) error {
	if len(without) == 0 {
		return block.Upload(ctx, b, dir, m)
	}
	// Readers may know the sizes of an earlier upload, so it must not change. The backend worker rewrites it if need be.
	if _, err := b.Stat(ctx, block.Path(m.Tenant, m.ID)+block.MetaName); !errors.Is(err, bucket.ErrNotFound) {
		return err
	}
	scratch := dir + ".clean.tmp" // a store removes such folders at its start
	defer os.RemoveAll(scratch)   //nolint:errcheck // see above
	clean, err := rewriteWithout(ctx, dir, m, without, scratch)
	if _, isDamaged := errors.AsType[*block.CorruptError](err); isDamaged || (err == nil && clean == nil) {
		return block.Upload(ctx, b, dir, m)
	}
	if err != nil {
		return err
	}
	cleanDir := filepath.Join(scratch, m.Tenant, clean.ID)
	clean.ID, clean.Level = m.ID, m.Level
	return Publish(ctx, b, cleanDir, clean, m.Created)
}

// rewriteWithout writes the block without the traces below scratch. It returns nil if the block has none of them.
func rewriteWithout(
	ctx context.Context, dir string, m *block.Meta, without []trace.ID, scratch string,
) (*block.Meta, error) {
	folder, err := local.OpenExisting(filepath.Dir(filepath.Dir(dir)))
	if err != nil {
		return nil, err
	}
	open, err := block.Open(ctx, folder, m.Tenant, m.ID, block.OpenOptions{Meta: m})
	if err != nil {
		return nil, err
	}
	var found []trace.ID
	for _, segment := range open.Segments() {
		err := columnar.EachTrace(ctx, segment, without, func(id trace.ID, _ []uint32) { found = append(found, id) })
		if err != nil {
			return nil, err
		}
	}
	if len(found) == 0 {
		return nil, nil
	}
	return Rewrite(ctx, folder, Job{Tenant: m.Tenant, Inputs: []*block.Meta{m}}, found, scratch)
}
