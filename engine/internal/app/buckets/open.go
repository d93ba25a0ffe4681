package assembly

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/azure"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// openTimeout bounds the first call to the bucket.
const openTimeout = 30 * time.Second

// outageTimeout is the time after which a process that takes spans starts without a response of the bucket.
const outageTimeout = 10 * time.Second

// openDespiteOutage opens a bucket. A process that takes spans starts although the store is down, because it keeps them
// on its disk meanwhile. Wrong credentials or a missing bucket stop every process.
func (e *Engine) openDespiteOutage(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	if !e.takesSpans() {
		return openBucket(ctx, c)
	}
	limited, cancel := context.WithTimeout(ctx, outageTimeout)
	defer cancel()
	b, err := openBucket(limited, c)
	if errors.Is(err, bucket.ErrDown) && ctx.Err() == nil {
		e.log.Error("starting without the bucket; blocks are uploaded when it is back", "err", err)
		e.noBucket = true
		return b, nil
	}
	return b, err
}

// viewBackup protects the backups, if the bucket is a copy. While the store is down, the first request finds that out.
func (e *Engine) viewBackup(ctx context.Context) (err error) {
	view := backup.NewView(e.bucket, e.log)
	e.bucket = view
	if !e.noBucket {
		ctx, cancel := context.WithTimeout(ctx, outageTimeout)
		defer cancel()
		e.bucket, err = view.Resolve(ctx)
	}
	if errors.Is(err, backup.ErrUnusable) {
		return err
	}
	return nil
}

// readIdentity tells gossip which bucket this process has. Without that, only the label keeps other clusters out.
func (e *Engine) readIdentity(ctx context.Context) {
	if e.noBucket || !e.cfg.Clustered() || !gossips(&e.cfg) || e.cfg.Memberlist.ClusterLabelVerificationDisabled {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, outageTimeout)
	defer cancel()
	ids, err := bucket.EnsureClusterID(ctx, e.bucket, time.Now())
	if err != nil {
		e.log.Warn("cannot read or write the ID of the cluster in the bucket; only the label keeps other clusters out",
			"err", err)
		return
	}
	e.cfg.Memberlist.Identity = &gossip.Identity{IDs: ids, Shared: e.cfg.Storage.Trace.Backend != "local",
		Reread: func(ctx context.Context) ([]string, error) { return bucket.ClusterIDs(ctx, e.bucket) }}
}

// takesSpans reports whether the process is on the write path.
func (e *Engine) takesSpans() bool {
	return e.cfg.Has(config.TargetDistributor) || e.cfg.Has(config.TargetIngester) || e.cfg.Has(config.TargetLiveStore)
}

func openBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	if env := environmentOf(ctx); env != nil {
		return env.OpenBucket(ctx, c)
	}
	switch c.Backend {
	case "s3":
		return s3.Open(ctx, c.S3)
	case "gcs":
		return gcs.Open(ctx, c.GCS)
	case "azure":
		return azure.Open(ctx, c.Azure)
	}
	return local.Open(c.Local.Path)
}

// bucketLocation returns where the objects are, for people.
func bucketLocation(c *config.BucketConfig) string {
	switch c.Backend {
	case "s3":
		return "s3://" + c.S3.Bucket
	case "gcs":
		return "gs://" + c.GCS.Bucket
	case "azure":
		return "azure://" + c.Azure.Container
	}
	return c.Local.Path
}

// nameForeignEntries logs what the folder of a local bucket has besides tenants and the folders of tempod.
func (e *Engine) nameForeignEntries(c *config.BucketConfig) {
	if c.Backend != "local" {
		return
	}
	if _, err := os.Stat(filepath.Join(c.Local.Path, "blocks", "~backup")); err == nil {
		e.log.Warn("the storage path is the directory of a backup, whose traces are one level below and are not shown; "+
			"copy them to another directory with tempod restore --from, "+
			"or pass this directory as --data.dir to test the backup",
			"path", c.Local.Path, "backup", filepath.Join(c.Local.Path, "blocks"))
	}
	entries, _ := os.ReadDir(c.Local.Path) // the catalog reports an error
	for _, entry := range entries {
		if name := entry.Name(); !entry.IsDir() || (tenant.Valid(name) != nil && !strings.HasPrefix(name, "~")) {
			e.log.Warn("an entry of the bucket is not a tenant and is skipped", "path", filepath.Join(c.Local.Path, name))
		}
	}
}
