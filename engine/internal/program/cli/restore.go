package cli

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/internal/components/backup"
	"github.com/ringctl/ringctl/engine/internal/program/assembly"
	"github.com/ringctl/ringctl/engine/internal/program/config"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/internal/humanize"
)

const restoreHelp = `Copy a backup into the empty bucket that --data.dir or --config.file names.

  tempod restore --from DIR --data.dir NEW [FLAG...]

With --merge, give it the flags of a tempod, which may be running. It gets back
the spans and pins that it has lost. The copy is only read.

The exit code is 3 if something could not be restored, and 1 after a failure.

`

func (b *backupCommand) restore(ctx context.Context, cfg *config.Config, from *backup.Copy) (int, error) {
	to, err := b.openTarget(ctx, cfg)
	if err != nil {
		return 0, err
	}
	if b.Merge && !b.bucketOnly && !b.Stopped { // replicas may have spans of the backup that are in no block yet
		missing, err := b.flush(ctx, cfg, to)
		if err == nil && len(missing) > 0 {
			err = fmt.Errorf("the backup cannot be compared with %s", missing[0])
		}
		if err != nil {
			return 0, err
		}
	}
	r, err := from.Restore(ctx, b.id, to, b.Options)
	if err != nil {
		return 0, err
	}
	fmt.Fprintf(b.stdout, "backup %s: %d of %s restored (%s)\n",
		r.ID, r.Copied, humanize.Count(r.Blocks, "block"), megabytes(r.Bytes))
	return b.report(r, "the restored data"), nil
}

// openTarget opens the bucket into which a restore writes.
func (b *backupCommand) openTarget(ctx context.Context, cfg *config.Config) (to bucket.Bucket, err error) {
	storage := &cfg.Storage.Trace
	b.Stopped, err = hasStopped(storage.WAL.Path)
	if err != nil && !b.Merge {
		return nil, fmt.Errorf("%w (%w)", backup.ErrNotEmpty, err)
	}
	isLocal := storage.Backend == "local"
	info, absent := os.Stat(storage.Local.Path)
	switch {
	case isLocal && absent == nil && b.Merge && !b.DryRun && isOfAnotherUser(info):
		return nil, fmt.Errorf("run the command as the owner of %s, or tempod could not read the blocks", storage.Local.Path)
	case isLocal && absent != nil && !b.Merge && b.DryRun:
		return emptyBucket{}, nil
	case b.Merge || b.DryRun:
		to, err = assembly.OpenExisting(ctx, &storage.BucketConfig)
	default:
		to, err = assembly.OpenBucket(ctx, &storage.BucketConfig)
	}
	to = sharedbucket.Wrap(to, storage.SharedWithTempo)
	if b.Merge && !isLocal {
		to = catalog.Announcing(to)
	}
	return to, err
}

// emptyBucket stands for a directory that a dry run does not create. That only lists and gets.
type emptyBucket struct{ bucket.Bucket }

// List implements bucket.Bucket.
func (emptyBucket) List(context.Context, string, func(bucket.Object) error) error { return nil }

// Get implements bucket.Bucket.
func (emptyBucket) Get(context.Context, string) (io.ReadCloser, error) {
	return nil, bucket.ErrNotFound
}
