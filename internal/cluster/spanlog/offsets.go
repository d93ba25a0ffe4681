package spanlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// BuilderGroup names the consumer group of block-builders. Tempo and tempod 0.7.0 use it as it is. An [Installation]
// puts its prefix before this name, as before the names of the groups of live-stores.
const BuilderGroup = ringapi.BuilderGroup

// commit is an offset of a consumer group. Any tool can change it, but no tool writes the metadata of tempod.
type commit struct {
	offset   int64
	metadata string
}

// position returns the offset, with the times that a reader of tempod, or a block-builder of 0.7.0, has added.
func (c commit) position() (p Progress, isTempod bool) {
	if json.Unmarshal([]byte(c.metadata), &p.Boundaries) != nil || len(p.Boundaries) == 0 || p.Next() != c.offset {
		return Progress{Boundaries: []Boundary{{Offset: c.offset}}}, false
	}
	return p, true
}

// commits reads the offsets of the consumer group with this full name.
func (c *Client) commits(ctx context.Context, group string) (map[int32]commit, error) {
	all, err := c.admin.FetchOffsets(ctx, group)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return nil, fmt.Errorf("kafka: offsets of group %s: %w", group, err)
	}
	out := map[int32]commit{}
	for partition, o := range all[c.cfg.Topic] {
		if o.Err != nil {
			return nil, fmt.Errorf("kafka: offset of group %s, partition %d: %w", group, partition, o.Err)
		}
		if o.At >= 0 {
			out[partition] = commit{o.At, o.Metadata}
		}
	}
	return out, nil
}

// awaitCommits is commits, but waits for the coordinator. A new Kafka cluster creates its topic for offsets at the
// first attempt.
func (c *Client) awaitCommits(ctx context.Context, group string) (map[int32]commit, error) {
	for {
		all, err := c.commits(ctx, group)
		if !errors.Is(err, kerr.CoordinatorNotAvailable) && !errors.Is(err, kerr.NotCoordinator) &&
			!errors.Is(err, kerr.CoordinatorLoadInProgress) {
			return all, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// CommitRead records that a consumer group has read everything before offset. Live-stores do not need it: it shows
// operators how far they are.
func (c *Client) CommitRead(ctx context.Context, group string, partition int32, offset int64, now time.Time) error {
	return c.commit(ctx, c.groupPrefix+group, partition, offset, []Boundary{{offset, now.Unix()}})
}

func (c *Client) commit(ctx context.Context, group string, partition int32, offset int64, metadata any) error {
	text, err := json.Marshal(metadata)
	if err != nil {
		return err
	}
	var o kadm.Offsets
	o.Add(kadm.Offset{Topic: c.cfg.Topic, Partition: partition, At: offset, LeaderEpoch: -1, Metadata: string(text)})
	if err := c.admin.CommitAllOffsets(ctx, group, o); err != nil {
		return fmt.Errorf("kafka: commit offset %d of partition %d, group %s: %w", offset, partition, group, err)
	}
	return nil
}
