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
			removeOldIndexes(ctx, c.S3, log)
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

// removeOldIndexes tidies the prefix that every poll lists, if the bucket has versioning. Listings must skip the delete
// markers there. And an index is replaced for each new block, so within the days of a lifecycle rule it would pass the
// number of versions at which some stores refuse further writes. All objects below the prefix are derived from the
// blocks, so their old versions restore nothing.
func removeOldIndexes(ctx context.Context, c s3.Config, log *slog.Logger) {
	versions, err := s3.ReadVersions(ctx, c)
	if err != nil {
		log.Debug("cannot check the versioning of the bucket", "err", err)
		return
	}
	if versions == s3.Unversioned {
		return
	}
	err = s3.RemoveOldVersions(ctx, c, catalog.IndexPrefix)
	switch {
	case err == nil || ctx.Err() != nil:
	case versions == s3.VersionsStay:
		log.Warn("the bucket has versioning and keeps its delete markers, so its listings get slower every day; "+
			"add a lifecycle rule with NoncurrentVersionExpiration and ExpiredObjectDeleteMarker", "err", err)
	default:
		log.Info("cannot remove the old versions of indexes; if the store limits the versions of an object, "+
			"let a lifecycle rule remove them after one day", "prefix", catalog.IndexPrefix, "err", err)
	}
}
