package workers

import (
	"context"
	"log/slog"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// lifecyclePoll is half of the shortest time of a lifecycle rule.
const lifecyclePoll = 12 * time.Hour

// WatchLifecycleRules warns about rules by which the store removes what tempod keeps, until ctx ends. Azure shows its
// rules only to the managers of the account. longestRetention returns the longest retention of the tenants whose names
// start with a text.
func WatchLifecycleRules(
	ctx context.Context, c *config.BucketConfig, longestRetention func(prefix string) time.Duration, log *slog.Logger,
) error {
	for {
		var rules []bucket.LifecycleRule
		var root string
		var err error
		switch c.Backend {
		case "s3":
			root = c.S3.Prefix
			rules, err = s3.LifecycleRules(ctx, c.S3)
			removeDeleteMarkers(ctx, c.S3, log)
		case "gcs":
			root = c.GCS.Prefix
			rules, err = gcs.LifecycleRules(ctx, c.GCS)
		}
		if err != nil && ctx.Err() == nil {
			log.Info("cannot check the lifecycle rules of the bucket; make sure that none removes objects of tempod",
				"err", err)
		}
		for _, r := range rules {
			if harm := r.Harm(root, longestRetention); harm != "" {
				log.Warn("a lifecycle rule of the bucket loses data: "+harm+
					"; remove the rule, because tempod applies the retention itself", "rule", r.Name)
			}
		}
		if clock.Sleep(ctx, lifecyclePoll) != nil {
			return nil
		}
	}
}

// removeDeleteMarkers tidies the prefix that every poll lists, if the bucket keeps a marker for each deleted object.
// Listings must skip these markers. All objects below the prefix are derived from the blocks, so their old versions
// restore nothing.
func removeDeleteMarkers(ctx context.Context, c s3.Config, log *slog.Logger) {
	collects, err := s3.CollectsDeleteMarkers(ctx, c)
	if err != nil {
		log.Debug("cannot check the versioning of the bucket", "err", err)
	}
	if !collects {
		return
	}
	if err := s3.RemoveOldVersions(ctx, c, catalog.IndexPrefix); err != nil && ctx.Err() == nil {
		log.Warn("the bucket has versioning and keeps its delete markers, so its listings get slower every day; "+
			"add a lifecycle rule with NoncurrentVersionExpiration and ExpiredObjectDeleteMarker", "err", err)
	}
}
