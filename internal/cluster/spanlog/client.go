package spanlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/slowlock"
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

	topic atomic.Pointer[topicState]

	mu        sync.Mutex // held while the producer is replaced
	described int        // max.message.bytes of the topic as last read; 0: unknown

	in          *Installation // nil in a client that only describes the topic of Tempo
	groupPrefix string
	admitted    atomic.Pointer[admission] // nil until the topic was seen
	audit       auditState
	isClosed    atomic.Bool // see IsDraining

	admitting slowlock.Mutex // guards the fields below
	stranger  string         // the owner for whom this process has refused the topic
	hasBegun  *ledger        // see begin
}

// Open returns a client that belongs to no installation, and can only [Client.Describe] a topic. It connects to Kafka
// when it is needed first. Call Close at the end.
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
	_, err := c.awaitCommits(ctx, c.groupPrefix+BuilderGroup)
	return err
}

// PrepareTopic creates the topic if it does not exist, adopts its settings, and decides whether this process may use
// it. Calling it again notices a topic that was changed or lost.
func (c *Client) PrepareTopic(ctx context.Context) error {
	c.watchClosing(ctx)
	cluster, err := c.admin.Metadata(ctx, c.cfg.Topic)
	if err != nil {
		return fmt.Errorf("kafka: %w", err)
	}
	topic := cluster.Topics[c.cfg.Topic]
	isMissing := topic.Err != nil || len(topic.Partitions) == 0
	if isMissing && !c.cfg.CreateTopic {
		return fmt.Errorf("kafka: topic %s: %w: %w; create it or set ingest.kafka.auto_create_topic_enabled",
			c.cfg.Topic, ErrNoTopic, topic.Err)
	}
	if isMissing {
		if err := c.createTopic(ctx, len(cluster.Brokers)); err != nil {
			return err
		}
	}
	a, err := c.admit(ctx, true)
	for try := 0; isMissing && errors.Is(err, kerr.UnknownTopicOrPartition) && try < 50; try++ {
		_ = clock.Sleep(ctx, 100*time.Millisecond) // brokers learn of a new topic one after the other
		a, err = c.admit(ctx, true)
	}
	if err != nil {
		return err
	}
	if c.in.IsWriter {
		return cmp.Or(a.refusal, c.topic.Load().unwritable())
	}
	return a.refusal
}

// CheckLeaders returns an error unless the topic takes writes: each of some partitions has a leader, and enough
// in-sync replicas.
func (c *Client) CheckLeaders(ctx context.Context, partitions []int32) error {
	if err := c.checkWritable(ctx); err != nil {
		return err
	}
	least := c.topic.Load().settings.number(minInSync)
	cluster, err := c.admin.Metadata(ctx, c.cfg.Topic)
	topic := cluster.Topics[c.cfg.Topic]
	if err = cmp.Or(err, topic.Err); err != nil {
		return fmt.Errorf("kafka: topic %s: %w", c.cfg.Topic, err)
	}
	for _, id := range partitions {
		p, ok := topic.Partitions[id]
		if !ok || p.Leader < 0 {
			return fmt.Errorf("kafka: partition %d of topic %s is missing, or has no leader", id, c.cfg.Topic)
		}
		if len(p.ISR) < min(least, len(p.Replicas)) {
			return fmt.Errorf("kafka: partition %d of topic %s has %d of the %d in-sync replicas that a write needs",
				id, c.cfg.Topic, len(p.ISR), least)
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
		err = withMessage(added.Error(), added[c.cfg.Topic].ErrMessage)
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
	if _, _, err := c.currentLedger(ctx); err != nil {
		return err
	}
	return c.write(ctx, tenantID, []Record{{Partition: partition, Value: closing}})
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

// TopicID returns the ID under which the installation knows the topic that the brokers have now.
func (c *Client) TopicID(ctx context.Context) (string, error) {
	topic, err := c.describeTopic(kadm.WithAuthorizedOps(ctx)) // the option bypasses the client's cache
	if err != nil {
		return "", err
	}
	a := c.admitted.Load()
	if !a.isAbout(topic) {
		if a, err = c.admit(ctx, false); err != nil {
			return "", err
		}
	}
	return a.ledger.topicID, nil
}

// unlessPartial returns nil if some brokers have responded. The partitions of the others are missing in the response.
func unlessPartial(err error) error {
	var some *kadm.ShardErrors
	if errors.As(err, &some) && !some.AllFailed {
		return nil
	}
	return err
}
