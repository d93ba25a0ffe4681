package bucket

import (
	"context"
	"errors"
)

// Lists reports whether the listing of a bucket has an object.
//
// It decides whether an object is missing when the response to a read leaves that open. A proxy without a route
// responds with status 404 to everything, and Ceph may respond with 403 for a missing object.
func Lists(ctx context.Context, b Bucket, name string) (bool, error) {
	found, enough := false, errors.New("an object is listed before all others that start with its name")
	err := b.List(ctx, name, func(o Object) error {
		found = o.Name == name
		return enough
	})
	if errors.Is(err, enough) {
		err = nil
	}
	return found, err
}
