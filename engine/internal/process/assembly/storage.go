package assembly

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/azure"
	"github.com/ringctl/ringctl/engine/bucket/gcs"
	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/bucket/s3"
	"github.com/ringctl/ringctl/engine/internal/process/config"
)

// openTimeout bounds the first call to the bucket.
const openTimeout = 30 * time.Second

func openBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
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
