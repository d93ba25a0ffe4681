package cli

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

const restoreHelp = `Copy a backup to the storage that --config.file and --data.dir name.

  tempod restore --from DIR [FLAG...]                      into empty storage; then start tempod
  tempod restore --from DIR --merge [FLAG...]              into a tempod that has data
  tempod restore --from DIR --merge --tenant ID [FLAG...]  the same, for one tenant

DIR is the location that you passed to tempod backup --to. Add the flags with
which the restored tempod will start, and run the command as the user that runs
tempod. Try --dry-run first. tempod backup list --from DIR shows the backups and
their tenants.

With --merge, tempod may be running. It gets back the spans, pins and deletions
that it lacks, and no span is duplicated.

The newest blocks are copied first. If the disk is too small, the oldest are
left out, and tempod still starts.

The exit code is 3 if something was not restored, and 1 after a failure. After a
failure, repeat the command.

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
	fmt.Fprintf(b.stdout, "restoring into %s\n", b.Location) // a forgotten --data.dir shows here
	r, err := from.Restore(ctx, b.id, to, b.Options)
	if err != nil {
		return 0, err
	}
	fmt.Fprintf(b.stdout, "backup %s: %d of %s restored (%s)\n",
		r.ID, r.Copied, humanize.Count(r.Blocks, "block"), backup.Megabytes(r.Bytes))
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
		return nil, fmt.Errorf(
			"run the command as the owner of %s, because otherwise tempod cannot read the restored blocks", storage.Local.Path)
	case isLocal && absent != nil && !b.Merge && b.DryRun:
		return emptyBucket{}, nil
	case b.Merge || b.DryRun:
		to, err = buckets.OpenExisting(ctx, &storage.BucketConfig)
	default:
		to, err = buckets.OpenBucket(ctx, &storage.BucketConfig)
	}
	to = sharedbucket.Wrap(to, config.HidesBlocks(cfg))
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
