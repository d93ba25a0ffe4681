package spanlog

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"
)

// Installation connects a client to the bucket of its cluster.
type Installation struct {
	Bucket Bucket
	// Label is the label of the cluster. It tells installations apart while the bucket is down.
	Label string
	// InUse reports whether the spans of any tenant go to Kafka. IsWriter says that this process writes them.
	InUse    func() bool
	IsWriter bool
	// Visible is the time after which every query reads a block that was uploaded, or a loss that was noted.
	Visible time.Duration
	// RescueTime is the time that live-stores get to upload records that Kafka has deleted, before these count as lost.
	RescueTime time.Duration
	// NoteLoss marks the results that a loss concerns. It is nil in a process that cannot do that.
	NoteLoss func(context.Context, Loss) error
}

// Bucket is the part of the bucket that the span log needs.
type Bucket interface {
	// Get returns nil without an error if the object does not exist.
	Get(ctx context.Context, name string) ([]byte, error)
	Put(ctx context.Context, name string, content []byte) error
	Delete(ctx context.Context, name string) error
	List(ctx context.Context, prefix string) (names []string, _ error)
	// ClusterIDs returns the IDs that stand for this installation. There is at least one.
	ClusterIDs(ctx context.Context) ([]string, error)
	HasBlocks(ctx context.Context) (bool, error)
}

// Loss describes records that may be neither in Kafka nor in a block.
type Loss struct {
	TopicID   string
	Partition int32     // AllPartitions if the whole topic is gone
	From, To  time.Time // bound the times at which the records were written
}

// AllPartitions is the partition of a [Loss] that concerns a whole topic.
const AllPartitions = -1

// Open returns the client of a process of the installation. Call Close at the end.
func (in Installation) Open(cfg Config, log *slog.Logger) (*Client, error) {
	c, err := Open(cfg, log)
	if err == nil {
		c.in, c.groupPrefix = &in, cfg.groupPrefix()
	}
	return c, err
}

// bucketTimeout bounds the requests to the bucket on which writes and reads of the log wait.
const bucketTimeout = 3 * time.Second

// getJSON reads an object into v. A damaged object counts as missing, which never claims that a record is stored.
func getJSON(ctx context.Context, b Bucket, name string, v any) (found bool, _ error) {
	content, err := b.Get(ctx, name)
	if err != nil {
		return false, fmt.Errorf("read %s: %w", name, err)
	}
	return json.Unmarshal(content, v) == nil, nil
}

func putJSON(ctx context.Context, b Bucket, name string, v any) error {
	content, err := json.Marshal(v)
	if err == nil {
		err = b.Put(ctx, name, content)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}
