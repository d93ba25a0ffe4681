package sharedbucket

import (
	"bytes"
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// renamers is the number of blocks that are renamed at once.
const renamers = 16

// Exposed returns the folders of tempod's blocks that Tempo sees. Like Hide and Unhide, it takes the unwrapped bucket.
func Exposed(ctx context.Context, b bucket.Bucket) ([]string, error) {
	return foldersWith(ctx, b, block.MetaName)
}

// Hide hides all blocks of tempod and returns the number that it changed. It may run beside tempod, and be
// repeated after an error. It must not run beside Unhide.
func Hide(ctx context.Context, b bucket.Bucket) (int, error) {
	return rename(ctx, b, block.MetaName, hiddenName)
}

// Unhide reverses Hide.
func Unhide(ctx context.Context, b bucket.Bucket) (int, error) {
	return rename(ctx, b, hiddenName, block.MetaName)
}

// foldersWith returns the folders of tempod's blocks that have their meta under a name. Tempo writes no
// resources.parquet, which is listed after both names.
func foldersWith(ctx context.Context, b bucket.Bucket, meta string) (folders []string, err error) {
	candidate := ""
	err = b.List(ctx, "", func(o bucket.Object) error {
		if folder, object := split(o.Name); object == meta {
			candidate = folder
		} else if object == block.ResourcesName && folder == candidate {
			folders = append(folders, folder)
		}
		return nil
	})
	return folders, err
}

// rename makes all copies before it deletes an original, so that each block has a meta at all times.
func rename(ctx context.Context, b bucket.Bucket, from, to string) (int, error) {
	folders, err := foldersWith(ctx, b, from)
	if err != nil {
		return 0, err
	}
	err = forEach(ctx, folders, func(ctx context.Context, folder string) error { return copyMeta(ctx, b, folder, from, to) })
	if err != nil {
		return 0, err
	}
	return len(folders), forEach(ctx, folders, func(ctx context.Context, folder string) error {
		_, err := b.Stat(ctx, folder+block.ResourcesName)
		if errors.Is(err, bucket.ErrNotFound) { // a backend worker has deleted the block meanwhile
			err = b.Delete(ctx, folder+to)
		}
		if err != nil {
			return err
		}
		return b.Delete(ctx, folder+from)
	})
}

func copyMeta(ctx context.Context, b bucket.Bucket, folder, from, to string) error {
	raw, err := bucket.ReadAll(ctx, b, folder+from, block.MaxStoredMeta)
	if errors.Is(err, bucket.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	return b.Put(ctx, folder+to, bytes.NewReader(raw), int64(len(raw)))
}

func forEach(ctx context.Context, folders []string, do func(context.Context, string) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(renamers)
	for _, folder := range folders {
		group.Go(func() error { return do(ctx, folder) })
	}
	return group.Wait()
}
