package s3

import (
	"context"
	"errors"

	"github.com/minio/minio-go/v7"
)

// RemoveOldVersions removes the old versions and the delete markers below a prefix for good. No object changes.
//
// Removing the last marker of an object would bring its old versions back. So the markers go only after all of these.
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
	var old, markers []version
	all := minio.ListObjectsOptions{Prefix: b.prefix + prefix, Recursive: true, WithVersions: true}
	for v := range b.core.Client.ListObjectsIter(ctx, b.name, all) {
		switch {
		case v.Err != nil:
			return b.wrapError(ctx, "list the versions of", prefix, v.Err)
		case v.VersionID == "": // a request without one would delete the object
			return errors.New("the store lists a version without an ID")
		case !v.IsLatest:
			old = append(old, version{v.Key, v.VersionID})
		case v.IsDeleteMarker:
			markers = append(markers, version{v.Key, v.VersionID})
		}
	}
	for _, v := range append(old, markers...) {
		if err := b.core.Client.RemoveObject(ctx, b.name, v.key, minio.RemoveObjectOptions{VersionID: v.id}); err != nil {
			return b.wrapError(ctx, "remove old versions of", prefix, err)
		}
	}
	return ctx.Err()
}

// version names one version of an object.
type version struct{ key, id string }
