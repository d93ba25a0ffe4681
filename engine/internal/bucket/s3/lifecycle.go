package s3

import (
	"context"
	"slices"
	"time"

	"github.com/minio/minio-go/v7"
	s3rules "github.com/minio/minio-go/v7/pkg/lifecycle"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// LifecycleRules returns the rules that apply to objects with the configured tags.
func LifecycleRules(ctx context.Context, c Config) ([]bucket.LifecycleRule, error) {
	b, err := Open(ctx, c)
	if err != nil {
		return nil, err
	}
	all, err := b.core.GetBucketLifecycle(ctx, b.name)
	if minio.ToErrorResponse(err).Code == "NoSuchLifecycleConfiguration" {
		return nil, nil
	}
	if err != nil {
		return nil, b.wrapError(ctx, "read the lifecycle rules of", "", err)
	}
	lacks := func(tag s3rules.Tag) bool { return tag.Key != "" && b.put.UserTags[tag.Key] != tag.Value }
	var rules []bucket.LifecycleRule
	for _, r := range all.Rules {
		filter := r.RuleFilter
		if r.Status != "Enabled" || lacks(filter.Tag) || slices.ContainsFunc(filter.And.Tags, lacks) {
			continue
		}
		add := func(days s3rules.ExpirationDays, date time.Time) {
			if !date.IsZero() { // from then on, it takes each new object too
				days = 0
			}
			prefix := r.Prefix + filter.Prefix + filter.And.Prefix // at most one is set
			rules = append(rules, bucket.LifecycleRule{Name: r.ID, Days: int(days), Prefix: prefix})
		}
		if e := r.Expiration; e.Days > 0 || !e.Date.IsZero() {
			add(e.Days, e.Date.Time)
		}
		if t := r.Transition; t.StorageClass == "GLACIER" || t.StorageClass == "DEEP_ARCHIVE" { // reads then fail
			add(t.Days, t.Date.Time)
		}
	}
	return rules, nil
}
