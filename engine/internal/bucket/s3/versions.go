package s3

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
)

// RemoveOldVersions removes the old versions and the delete markers below a prefix for good. No object changes.
//
// Removing the last marker of an object would bring its old versions back. So a marker goes only after all of these.
func RemoveOldVersions(ctx context.Context, c Config, prefix string) error {
	b, err := Open(ctx, c)
	if err != nil {
		return err
	}
	versioning, err := b.core.GetBucketVersioning(ctx, b.name)
	if err != nil {
		return b.wrapError(ctx, "read the versioning of", "", err)
	}
	if !versioning.Enabled() { // a new object would take the version ID of a marker that is about to be removed
		return errors.New("the versioning of the bucket is suspended")
	}
	old, markers, err := b.listVersions(ctx, prefix)
	if err != nil {
		return err
	}
	// Object lock releases versions in the order of their age. So the oldest go first, and the first refusal ends the
	// attempt. That also spares a bucket thousands of requests for which tempod lacks the permission.
	slices.SortStableFunc(old, func(a, b minio.ObjectInfo) int { return a.LastModified.Compare(b.LastModified) })
	kept, oldErr := b.removeVersions(ctx, old)
	hasOldVersion := map[string]bool{}
	for _, v := range kept {
		hasOldVersion[v.Key] = true
	}
	markers = slices.DeleteFunc(markers, func(m minio.ObjectInfo) bool { return hasOldVersion[m.Key] })
	_, markerErr := b.removeVersions(ctx, markers)
	if err := cmp.Or(oldErr, markerErr); err != nil {
		return b.wrapError(ctx, "remove old versions of", prefix, err)
	}
	return ctx.Err()
}

// listVersions returns the old versions below a prefix, and the delete markers that are the latest version of their
// object. A version counts as old only if the store has named another one as the latest. Otherwise a store that leaves
// out that flag would lose its current objects.
func (b *Bucket) listVersions(ctx context.Context, prefix string) (old, markers []minio.ObjectInfo, _ error) {
	hasLatest := map[string]bool{}
	all := minio.ListObjectsOptions{Prefix: b.prefix + prefix, Recursive: true, WithVersions: true}
	for v := range b.core.Client.ListObjectsIter(ctx, b.name, all) {
		switch {
		case v.Err != nil:
			return nil, nil, b.wrapError(ctx, "list the versions of", prefix, v.Err)
		case v.VersionID == "": // a request without one would delete the object
			return nil, nil, errors.New("the store lists a version without an ID")
		case !strings.HasPrefix(v.Key, all.Prefix):
			return nil, nil, errors.New("the store ignores the prefix when it lists versions")
		case !v.IsLatest:
			old = append(old, v)
		case v.IsDeleteMarker:
			markers = append(markers, v)
		}
		hasLatest[v.Key] = hasLatest[v.Key] || v.IsLatest
	}
	return slices.DeleteFunc(old, func(v minio.ObjectInfo) bool { return !hasLatest[v.Key] }), markers, ctx.Err()
}

// removeVersions removes versions in their order until one removal fails, and returns those that remain.
func (b *Bucket) removeVersions(ctx context.Context, all []minio.ObjectInfo) (kept []minio.ObjectInfo, _ error) {
	for i, v := range all {
		err := b.core.Client.RemoveObject(ctx, b.name, v.Key, minio.RemoveObjectOptions{VersionID: v.VersionID})
		if err != nil {
			return all[i:], err
		}
	}
	return nil, nil
}
