package bucket

import (
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// ClusterIDPrefix precedes each ID in the name of an empty object.
const ClusterIDPrefix = "~cluster/"

var validID = regexp.MustCompile(`^[0-9a-f]{24}$`)

// ClusterIDs returns the IDs of a bucket, the oldest first.
func ClusterIDs(ctx context.Context, b Bucket) ([]string, error) {
	ids, err := IDsAndProbes(ctx, b)
	return slices.DeleteFunc(ids, isProbe), err
}

// IDsAndProbes returns the IDs of a bucket together with those that a [Prober] has written.
func IDsAndProbes(ctx context.Context, b Bucket) (ids []string, _ error) {
	err := b.List(ctx, ClusterIDPrefix, func(o Object) error {
		if id := strings.TrimPrefix(o.Name, ClusterIDPrefix); validID.MatchString(id) {
			ids = append(ids, id)
		}
		return nil
	})
	return ids, err
}

// EnsureClusterID returns the IDs of a bucket, and adds one if there is none.
//
// Buckets have no conditional write, so processes that start together cannot agree on one ID. Each adds its own under
// a new name instead. None is ever overwritten, so whatever a process publishes, the others find it in the list.
func EnsureClusterID(ctx context.Context, b Bucket, now time.Time) ([]string, error) {
	ids, err := ClusterIDs(ctx, b)
	if err != nil || len(ids) > 0 {
		return ids, err
	}
	random := make([]byte, 8)
	rand.Read(random) // never returns an error
	id := fmt.Sprintf("%08x%x", uint32(now.Unix()), random)
	if err := b.Put(ctx, ClusterIDPrefix+id, strings.NewReader(""), 0); err != nil {
		return nil, err
	}
	return []string{id}, nil
}
