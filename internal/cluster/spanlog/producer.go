package spanlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Record is one write to a partition.
type Record struct {
	Partition int32
	Value     []byte
}

// ErrBusy reports that too many spans wait for Kafka.
var ErrBusy = errors.New("kafka: too many spans wait to be written")

// ErrTooLarge reports records that Kafka has refused for their size. [Client.RecordLimit] may be lower afterwards.
var ErrTooLarge = errors.New("kafka: records are larger than the topic allows")

// Write returns when Kafka has replicated all records. After an error some of them may be written, or still be written later.
func (c *Client) Write(ctx context.Context, tenantID string, records []Record) error {
	if err := c.checkWritable(ctx); err != nil {
		return err
	}
	return c.write(ctx, tenantID, records)
}

// checkWritable returns an error if spans must not go to the topic. It sends requests only until the topic was seen.
func (c *Client) checkWritable(ctx context.Context) error {
	if c.admitted.Load() == nil {
		ctx, cancel := context.WithTimeout(ctx, c.cfg.WriteTimeout)
		defer cancel()
		if _, err := c.admit(ctx, false); err != nil {
			return err
		}
	}
	return cmp.Or(c.refusal(), c.topic.Load().unwritable())
}

func (c *Client) write(ctx context.Context, tenantID string, records []Record) error {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.WriteTimeout)
	defer cancel()
	done := make(chan error, len(records)) // the client cannot always take a record back when ctx ends
	p := c.producer.Load()
	if slices.ContainsFunc(records, func(r Record) bool { return len(r.Value) > p.limit-batchFraming }) {
		return ErrTooLarge
	}
	for _, r := range records {
		p.kafka.TryProduce(context.WithoutCancel(ctx), &kgo.Record{Key: []byte(tenantID), Value: r.Value, Partition: r.Partition},
			func(_ *kgo.Record, err error) { done <- err })
	}
	var failed error
	for range records {
		select {
		case err := <-done:
			switch {
			case errors.Is(err, kgo.ErrMaxBuffered):
				err = ErrBusy
			case errors.Is(err, kerr.MessageTooLarge), errors.Is(err, kerr.RecordListTooLarge):
				err = errors.Join(ErrTooLarge, c.lowerLimit(ctx, p))
			}
			failed = cmp.Or(failed, err)
		case <-ctx.Done():
			return fmt.Errorf("kafka: write to topic %s: no acknowledgement: %w", c.cfg.Topic, context.Cause(ctx))
		}
	}
	if failed != nil {
		return fmt.Errorf("kafka: write to topic %s: %w", c.cfg.Topic, failed)
	}
	return nil
}

const (
	// batchFraming bounds what a batch with one record adds to its value: headers, and the tenant as the key.
	batchFraming = 400
	// defaultTopicLimit is at most the default of max.message.bytes in every version of Kafka.
	defaultTopicLimit = 1_000_000
	// minLimit is the lowest limit of a batch that the client accepts.
	minLimit = 512
	// minGuess is the lowest limit that is assumed of a topic without knowing it.
	minGuess = 16 << 10
)

// producer writes batches up to a size, which a client cannot change while it runs.
type producer struct {
	kafka *kgo.Client
	limit int
}

// RecordLimit returns the size of the largest value of a record, by the configuration and the topic.
func (c *Client) RecordLimit() int { return c.producer.Load().limit - batchFraming }

// replaceProducer directs further writes to a new producer. The caller holds c.mu.
func (c *Client) replaceProducer(topicLimit int) error {
	codec, err := c.cfg.codec()
	if err != nil {
		return err
	}
	limit := min(max(topicLimit, minLimit), c.cfg.MaxRecordBytes)
	kafka, err := kgo.NewClient(append(slices.Clip(c.options),
		kgo.DefaultProduceTopic(c.cfg.Topic), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(codec),
		kgo.ProducerBatchMaxBytes(int32(limit)), kgo.MaxBufferedBytes(c.cfg.MaxBufferedBytes), kgo.ProducerLinger(2*time.Millisecond),
		kgo.RecordDeliveryTimeout(c.cfg.WriteTimeout))...)
	if err != nil {
		return fmt.Errorf("kafka: %w", err)
	}
	if old := c.producer.Swap(&producer{kafka, limit}); old != nil {
		c.retiring.Go(func() {
			select { // writes in progress end within their timeout
			case <-time.After(c.cfg.WriteTimeout):
			case <-c.kafka.Context().Done():
			}
			old.kafka.Close()
		})
	}
	return nil
}

// adopt follows a topic that has changed its settings or was created again.
func (c *Client) adopt(ctx context.Context, topic kadm.TopicDetail, ledgerID string) error {
	now := &topicState{topic, ledgerID, c.describeSettings(ctx)}
	limit := now.settings.number(maxMessageBytes)
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.topic.Load()
	recreated := before != nil && before.ledgerID != ledgerID
	if len(now.settings) == 0 && before != nil && !recreated { // a failed request must not end a refusal
		now.settings = before.settings
	}
	c.topic.Store(now)
	changed := limit != 0 && limit != c.described && min(limit, c.cfg.MaxRecordBytes) != c.producer.Load().limit
	c.described = cmp.Or(limit, c.described)
	switch {
	case recreated:
		c.recreated.Add(1)
		c.log.Error("the Kafka topic was lost and created again", "topic", c.cfg.Topic)
	case changed:
		c.log.Info(
			"adjusted the record size limit to the Kafka topic's max.message.bytes", "topic", c.cfg.Topic, "bytes", limit)
	default:
		return nil
	}
	return c.replaceProducer(cmp.Or(limit, c.cfg.MaxRecordBytes))
}

// lowerLimit replaces a producer whose batch a broker has refused. If the topic names no lower limit, it tries
// Kafka's default, and then half as much each time.
func (c *Client) lowerLimit(ctx context.Context, refused *producer) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.producer.Load() != refused {
		return nil
	}
	limit := c.describeSettings(ctx).number(maxMessageBytes)
	c.described = limit
	switch {
	case limit > 0 && limit < refused.limit:
	case refused.limit > defaultTopicLimit:
		limit = defaultTopicLimit
	case refused.limit > minGuess:
		limit = refused.limit / 2
	default:
		return nil
	}
	c.log.Warn("Kafka has refused records for their size; writing smaller ones", "topic", c.cfg.Topic, "bytes", limit)
	return c.replaceProducer(limit)
}
