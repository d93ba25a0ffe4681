package receiver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/support/backoff"
)

// kafkaReader reads topics as a member of a consumer group. An offset is committed once the spans before it are stored.
type kafkaReader struct {
	r      *Receiver
	cfg    KafkaConfig
	client *kgo.Client
	opened chan struct{} // closed once client is set; the client joins its group before that
}

// fetchBytes bounds the records that wait in memory.
const fetchBytes = 16 << 20

func (r *Receiver) openKafka(cfg KafkaConfig) (server, error) {
	options, err := cfg.client()
	if err != nil {
		return server{}, err
	}
	start := kgo.NewOffset().AtEnd()
	if cfg.InitialOffset == "earliest" {
		start = kgo.NewOffset().AtStart()
	}
	options = append(options, kgo.ConsumeTopics(cfg.Traces.Topics...), kgo.ConsumerGroup(cfg.GroupID),
		kgo.ConsumeStartOffset(start),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchBytes/4), kgo.MaxConcurrentFetches(1), kgo.AutoCommitMarks(), kgo.BlockRebalanceOnPoll())
	if slices.ContainsFunc(cfg.Traces.Topics, func(t string) bool { return strings.HasPrefix(t, "^") }) {
		options = append(options, kgo.ConsumeRegex())
	}
	options = append(options, kgo.WithHooks(connectionLog{r.refusals}))
	// If the records at the group's offset have expired, the oldest records that are left come next.
	options = append(options, kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	k := &kafkaReader{r: r, cfg: cfg, opened: make(chan struct{})}
	if cfg.hasDefaultGroup {
		options = append(options, kgo.AdjustFetchOffsetsFn(k.continueFormerGroup))
	}
	client, err := kgo.NewClient(append(options, cfg.membership()...)...)
	if err != nil {
		return server{}, fmt.Errorf("kafka: %w", err)
	}
	k.client = client
	close(k.opened)
	return server{protocol: "kafka", run: k.run, close: func() error { client.Close(); return nil }}, nil
}

// connectionLog logs failed connections and logins, as rarely as refusals. The client retries them without returning an
// error from a poll, so a wrong address would otherwise look like an empty topic.
type connectionLog struct{ *refusals }

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (l connectionLog) OnBrokerConnect(broker kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil || errors.Is(err, context.Canceled) || l.due(refusalKind{status: "no connection to Kafka"}) == 0 {
		return
	}
	addr := net.JoinHostPort(broker.Host, strconv.Itoa(int(broker.Port)))
	l.log.Warn("the receiver cannot connect to Kafka; retrying", "broker", addr, "error", err)
}

func (k *kafkaReader) run(ctx context.Context) error {
	defer k.client.CloseAllowingRebalance()
	for ctx.Err() == nil {
		fetches := k.client.PollRecords(ctx, 1000)
		fetches.EachError(func(topic string, partition int32, err error) {
			if ctx.Err() == nil {
				k.r.log.Warn("cannot read from Kafka; retrying", "topic", topic, "partition", partition, "error", err)
			}
		})
		var partitions sync.WaitGroup
		fetches.EachPartition(func(p kgo.FetchTopicPartition) {
			partitions.Go(func() { k.storeAll(ctx, p.Records) })
		})
		partitions.Wait()
		k.client.AllowRebalance()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	if err := k.client.CommitMarkedOffsets(ctx); err != nil {
		k.r.log.Warn("offsets not committed; their spans will be read again", "error", err)
	}
	return nil
}

// storeAll stores consecutive records of a partition. At shutdown, the next reader repeats those that are left.
func (k *kafkaReader) storeAll(ctx context.Context, records []*kgo.Record) {
	for _, record := range records {
		if k.store(ctx, record) != nil {
			return
		}
		k.client.MarkCommitRecords(record)
	}
}

// store pushes a record until it is stored or can never be. It fails only when ctx ends.
func (k *kafkaReader) store(ctx context.Context, record *kgo.Record) error {
	pauses := backoff.Policy{First: 100 * time.Millisecond, Max: 10 * time.Second}
	for retry := 0; ; retry++ {
		err := k.push(ctx, record)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		}
		k.r.refusals.turnedAway(status.Code(err).String(), err)
		k.r.refusals.total.WithLabelValues("kafka", "kafka", status.Code(err).String()).Inc()
		at := []any{slog.String("topic", record.Topic), slog.Int("partition", int(record.Partition)), slog.Int64("offset", record.Offset), slog.Any("error", err)}
		if status.Code(err) == codes.InvalidArgument {
			k.r.log.Warn("skipped a record from Kafka", at...)
			return nil
		}
		k.r.log.Warn("spans from Kafka not stored; retrying", at...)
		select {
		case <-ctx.Done():
		case <-time.After(pauses.Delay(retry)):
		}
	}
}

func (k *kafkaReader) push(ctx context.Context, record *kgo.Record) error {
	org := ""
	for _, h := range record.Headers {
		if strings.EqualFold(h.Key, "X-Scope-OrgID") {
			org = string(h.Value)
		}
	}
	tenantID, err := k.r.tenantOf(org)
	if err != nil {
		return tenantError{err}
	}
	from, value := source{"kafka", "kafka"}, record.Value
	if format := kafkaFormats[k.cfg.Traces.Encoding]; format != nil {
		_, err := k.r.translate(ctx, tenantID, format, value, from)
		return err
	}
	if k.cfg.Traces.Encoding == "otlp_json" {
		_, err = k.r.pushJSON(ctx, tenantID, value, from)
		return err
	}
	_, err = k.r.push(ctx, tenantID, value, from)
	return err
}
