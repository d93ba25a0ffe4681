package spanlog

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// NothingToRead reports whether the brokers confirm that a partition has no record, apart from those that were in
// blocks at builtBefore. That includes a partition that the topic lacks. Any doubt gives false, such as a missing
// topic or a partition without a leader.
func (c *Client) NothingToRead(ctx context.Context, partition int32, builtBefore time.Time) bool {
	cluster, err := c.admin.Metadata(kadm.WithAuthorizedOps(ctx), c.cfg.Topic) // the option bypasses the client's cache
	topic := cluster.Topics[c.cfg.Topic]
	if err != nil || topic.Err != nil || len(topic.Partitions) == 0 {
		return false
	}
	if _, exists := topic.Partitions[partition]; !exists {
		return true
	}
	all, err := c.Status(ctx)
	s, ok := all[partition]
	hasAll := func(b Boundary) bool {
		return b.Offset == s.End && (b.Unix > 0 || s.Begin == s.End) && b.Unix <= builtBefore.Unix()
	}
	return err == nil && ok && (s.End == 0 || slices.ContainsFunc(s.Built.Boundaries, hasAll))
}
