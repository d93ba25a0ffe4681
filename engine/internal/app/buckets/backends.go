package buckets

import (
	"context"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/azure"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
)

// openTimeout bounds the first call to the bucket.
const openTimeout = 30 * time.Second

// OpenBucket opens a bucket for writing, and creates it if it is a folder.
func OpenBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	if env := virtual.EnvironmentOf(ctx); env != nil {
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

// OpenExisting opens a bucket as it is stored, and changes nothing in it.
func OpenExisting(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	if c.Backend == "local" {
		return local.OpenExisting(c.Local.Path)
	}
	return OpenBucket(ctx, c)
}

// ExistingBucket opens the bucket of the blocks as a tempod finds it, and changes nothing in it.
func ExistingBucket(ctx context.Context, cfg *config.Config) (bucket.Bucket, error) {
	b, err := OpenExisting(ctx, &cfg.Storage.Trace.BucketConfig)
	if err != nil {
		return nil, err
	}
	return backup.NewView(b, slog.New(slog.DiscardHandler)).Resolve(ctx)
}

// Address returns where the objects are, for people.
func Address(c *config.BucketConfig) string {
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

// Name tells a bucket from its copies. It leaves out what may differ between the nodes of one cluster: the endpoint of
// a store, and the place at which a shared directory is mounted.
func Name(cfg *config.Config) string {
	if cfg.Storage.Trace.Backend == "local" {
		return filepath.Base(cfg.Storage.Trace.Local.Path)
	}
	return Location(cfg)
}

// Location names an installation for people.
func Location(cfg *config.Config) string {
	place := Address(&cfg.Storage.Trace.BucketConfig)
	if abs, err := filepath.Abs(place); err == nil && cfg.Storage.Trace.Backend == "local" {
		return cfg.Instance.ID + ":" + abs
	}
	prefixes := map[string]string{
		"s3": cfg.Storage.Trace.S3.Prefix, "gcs": cfg.Storage.Trace.GCS.Prefix, "azure": cfg.Storage.Trace.Azure.Prefix,
	}
	if prefix := strings.Trim(prefixes[cfg.Storage.Trace.Backend], "/"); prefix != "" {
		return place + "/" + prefix
	}
	return place
}
