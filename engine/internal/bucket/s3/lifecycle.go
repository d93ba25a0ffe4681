package s3

import (
	"context"
	"slices"
	"strings"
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

// CollectsDeleteMarkers reports whether the bucket has versioning, and no rules that remove the old versions and the
// delete markers of all objects of tempod.
func CollectsDeleteMarkers(ctx context.Context, c Config) (bool, error) {
	b, err := Open(ctx, c)
	if err != nil {
		return false, err
	}
	versioning, err := b.core.GetBucketVersioning(ctx, b.name)
	if err != nil {
		return false, b.wrapError(ctx, "read the versioning of", "", err)
	}
	if !versioning.Enabled() && !versioning.Suspended() { // a deletion leaves a marker in both states
		return false, nil
	}
	all, err := b.core.GetBucketLifecycle(ctx, b.name)
	if code := minio.ToErrorResponse(err).Code; code == "NoSuchLifecycleConfiguration" || code == "NotImplemented" {
		return true, nil
	}
	if err != nil {
		return false, b.wrapError(ctx, "read the lifecycle rules of", "", err)
	}
	var removesVersions, removesMarkers bool
	for _, r := range all.Rules {
		if r.Status == "Enabled" && strings.HasPrefix(b.prefix, r.Prefix+r.RuleFilter.Prefix+r.RuleFilter.And.Prefix) {
			removesVersions = removesVersions || r.NoncurrentVersionExpiration.NoncurrentDays > 0
			removesMarkers = removesMarkers || r.Expiration.DeleteMarker.IsEnabled() || r.Expiration.Days > 0
		}
	}
	return !removesVersions || !removesMarkers, nil
}
