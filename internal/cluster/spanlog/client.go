package spanlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/protobuf/encoding/protowire"
)

// Client writes to a topic and manages its offsets. Safe for concurrent use.
type Client struct {
	cfg     Config
	options []kgo.Opt
	kafka   *kgo.Client
	admin   *kadm.Client
	log     *slog.Logger

	producer  atomic.Pointer[producer]
	retiring  sync.WaitGroup // producers that finish their records
	recreated atomic.Int64   // how often the topic was replaced by a new one

	mu        sync.Mutex   // held while the producer is replaced
	topicID   kadm.TopicID // zero until the topic was seen
	described int          // max.message.bytes of the topic as last read; 0: unknown
	warned    sync.Once    // about a topic without replication
}

// Open connects to Kafka when it is needed first. Call Close at the end.
func Open(cfg Config, log *slog.Logger) (*Client, error) {
	options, err := cfg.ClientOptions()
	if err != nil {
		return nil, err
	}
	kafka, err := kgo.NewClient(options...)
	if err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	c := &Client{cfg: cfg, options: options, kafka: kafka, admin: kadm.NewClient(kafka), log: log}
	if err := c.replaceProducer(cfg.MaxRecordBytes); err != nil {
		kafka.Close()
		return nil, err
	}
	return c, nil
}

// Close ends all connections.
func (c *Client) Close() error {
	c.kafka.Close()
	c.producer.Load().kafka.Close()
	c.retiring.Wait()
	return nil
}

// replicas is the number of replicas of a new topic, if there are so many brokers. Two of three must have a record before it is
// acknowledged.
const replicas = 3

// ErrNoTopic reports that the topic does not exist and was not created.
var ErrNoTopic = errors.New("the topic is missing")

// IsDenied reports whether an error is about a missing permission on the topic or on a consumer group.
func IsDenied(err error) bool {
	return errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed)
}

// Prepare is [Client.PrepareTopic] for readers. It also waits until the progress of the block-builders can be read,
// which takes a permission on their group.
func (c *Client) Prepare(ctx context.Context) error {
	if err := c.PrepareTopic(ctx); err != nil {
		return err
	}
	return c.awaitCoordinator(ctx)
}

// PrepareTopic creates the topic if it does not exist, and adopts its limit of size. It changes nothing else on the
// brokers. Calling it again notices a topic that was changed or lost.
func (c *Client) PrepareTopic(ctx context.Context) error {
	cluster, err := c.admin.Metadata(ctx, c.cfg.Topic)
	if err != nil {
		return fmt.Errorf("kafka: %w", err)
	}
	topic := cluster.Topics[c.cfg.Topic]
	if topic.Err == nil && len(topic.Partitions) > 0 {
		if copies := topic.Partitions.NumReplicas(); copies < 2 && len(cluster.Brokers) > 1 {
			c.warned.Do(func() {
				c.log.Warn("each partition of the Kafka topic is on one broker only: losing that broker loses acknowledged spans", "topic", c.cfg.Topic)
			})
		}
		return c.adopt(ctx, topic.ID)
	}
	if !c.cfg.CreateTopic {
		return fmt.Errorf("kafka: topic %s: %w: %w; create it or set ingest.kafka.auto_create_topic_enabled", c.cfg.Topic, ErrNoTopic, topic.Err)
	}
	copies := min(replicas, len(cluster.Brokers))
	settings := map[string]*string{"max.message.bytes": kadm.StringPtr(strconv.Itoa(c.cfg.MaxRecordBytes + 1<<16)), "min.insync.replicas": kadm.StringPtr(strconv.Itoa(max(1, copies-1)))}
	created, err := c.admin.CreateTopic(ctx, c.cfg.Partitions, int16(copies), settings, c.cfg.Topic)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("kafka: %w: create topic %s: %w", ErrNoTopic, c.cfg.Topic, err)
	}
	return c.adopt(ctx, created.ID)
}

// awaitCoordinator waits until offsets can be read. A new Kafka cluster creates its topic for them at the first attempt.
func (c *Client) awaitCoordinator(ctx context.Context) error {
	for {
		_, err := c.progress(ctx, BuilderGroup)
		if !errors.Is(err, kerr.CoordinatorNotAvailable) && !errors.Is(err, kerr.NotCoordinator) && !errors.Is(err, kerr.CoordinatorLoadInProgress) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// CheckLeaders returns an error unless a broker responds, and each of some partitions has a leader.
func (c *Client) CheckLeaders(ctx context.Context, partitions []int32) error {
	cluster, err := c.admin.Metadata(ctx, c.cfg.Topic)
	topic := cluster.Topics[c.cfg.Topic]
	if err = cmp.Or(err, topic.Err); err != nil {
		return fmt.Errorf("kafka: topic %s: %w", c.cfg.Topic, err)
	}
	for _, id := range partitions {
		if p, ok := topic.Partitions[id]; !ok || p.Leader < 0 {
			return fmt.Errorf("kafka: partition %d of topic %s is missing, or has no leader", id, c.cfg.Topic)
		}
	}
	return nil
}

// Grow adds partitions to the topic until it has the given one, if tempod may create the topic.
func (c *Client) Grow(ctx context.Context, partition int32) error {
	if !c.cfg.CreateTopic {
		return fmt.Errorf("kafka: topic %s has no partition %d; add partitions to it", c.cfg.Topic, partition)
	}
	added, err := c.admin.UpdatePartitions(ctx, int(partition)+1, c.cfg.Topic)
	if err == nil {
		err = added.Error()
	}
	if err != nil && !errors.Is(err, kerr.InvalidPartitions) { // another process was faster
		return fmt.Errorf("kafka: add partition %d to topic %s: %w", partition, c.cfg.Topic, err)
	}
	return nil
}

// closing is the value of a record that ends a section: a push request without spans, which consumers of Tempo ignore.
var closing = protowire.AppendVarint(protowire.AppendTag(nil, 5, protowire.VarintType), 1)

// CloseSection ends the current section of a partition, so that its spans get into a block although no others follow.
func (c *Client) CloseSection(ctx context.Context, partition int32, tenantID string) error {
	return c.Write(ctx, tenantID, []Record{{Partition: partition, Value: closing}})
}

// PartitionStatus describes one partition of the topic.
type PartitionStatus struct {
	Begin, End int64    // offsets of the oldest record and behind the newest one
	Built      Progress // of the block-builders
}

// Next returns the offset of the first record that is not in a block.
func (s PartitionStatus) Next() int64 {
	next, _ := s.Built.Next()
	return max(next, s.Begin)
}

// Lost returns the number of records that Kafka deleted before they were in a block.
func (s PartitionStatus) Lost() int64 {
	next, ok := s.Built.Next()
	if !ok {
		return 0
	}
	return max(0, s.Begin-next)
}

// End returns the offset behind the last record of a partition.
func (c *Client) End(ctx context.Context, partition int32) (int64, error) {
	all, err := c.admin.ListEndOffsets(ctx, c.cfg.Topic)
	o, ok := all.Lookup(c.cfg.Topic, partition)
	switch {
	case ok && o.Err == nil:
		return o.Offset, nil
	case ok:
		err = o.Err
	case err == nil:
		err = fmt.Errorf("topic %s has no such partition", c.cfg.Topic)
	}
	return 0, fmt.Errorf("kafka: partition %d: %w", partition, err)
}

// unlessPartial returns nil if some brokers have responded. The partitions of the others are missing in the response.
func unlessPartial(err error) error {
	var some *kadm.ShardErrors
	if errors.As(err, &some) && !some.AllFailed {
		return nil
	}
	return err
}

// Status returns all partitions of the topic that can be reached.
func (c *Client) Status(ctx context.Context) (map[int32]PartitionStatus, error) {
	begin, err := c.admin.ListStartOffsets(ctx, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	end, err := c.admin.ListEndOffsets(ctx, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	built, err := c.progress(ctx, BuilderGroup)
	if err != nil {
		return nil, err
	}
	out := map[int32]PartitionStatus{}
	for partition, e := range end[c.cfg.Topic] {
		if b, ok := begin.Lookup(c.cfg.Topic, partition); ok && b.Err == nil && e.Err == nil {
			out[partition] = PartitionStatus{Begin: b.Offset, End: e.Offset, Built: built[partition]}
		}
	}
	return out, nil
}
