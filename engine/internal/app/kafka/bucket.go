package kafka

import (
	"bytes"
	"context"
	"errors"
	"path"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Bucket adapts a bucket to [spanlog.Bucket].
type Bucket struct{ Of bucket.Bucket }

// maxObjectSize is far above the size of the offsets of thousands of partitions.
const maxObjectSize = 1 << 20

// Get implements spanlog.Bucket.
func (b Bucket) Get(ctx context.Context, name string) ([]byte, error) {
	content, err := bucket.ReadAll(ctx, b.Of, name, maxObjectSize)
	if errors.Is(err, bucket.ErrNotFound) {
		return nil, nil
	}
	return content, err
}

// Put implements spanlog.Bucket.
func (b Bucket) Put(ctx context.Context, name string, content []byte) error {
	return b.Of.Put(ctx, name, bytes.NewReader(content), int64(len(content)))
}

// Delete implements spanlog.Bucket.
func (b Bucket) Delete(ctx context.Context, name string) error { return b.Of.Delete(ctx, name) }

// List implements spanlog.Bucket.
func (b Bucket) List(ctx context.Context, prefix string) (names []string, _ error) {
	err := b.Of.List(ctx, prefix, func(o bucket.Object) error {
		names = append(names, o.Name)
		return nil
	})
	return names, err
}

// ClusterIDs implements spanlog.Bucket.
func (b Bucket) ClusterIDs(ctx context.Context) ([]string, error) {
	return bucket.EnsureClusterID(ctx, b.Of, time.Now())
}

var errFound = errors.New("found")

// HasBlocks implements spanlog.Bucket.
func (b Bucket) HasBlocks(ctx context.Context) (bool, error) {
	err := b.Of.List(ctx, "", func(o bucket.Object) error {
		if path.Base(o.Name) == block.DataName {
			return errFound
		}
		return nil
	})
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}
