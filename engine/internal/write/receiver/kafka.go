package receiver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// kafkaReader reads topics as a member of a consumer group. An offset is committed once the spans before it are stored.
type kafkaReader struct {
	r      *Receiver
	cfg    KafkaConfig
	client *kgo.Client
	opened chan struct{} // closed once client is set; the client joins its group before that

	progress       progress
	catchUpOptions []kgo.Opt
	toStart        []string      // tenants whose own reader is due; guarded by the lock of the progress
	wake           chan struct{} // signals that toStart has grown

	turns     *semaphore.Weighted // one for each open reader of a tenant
	wantTurns atomic.Int64        // the tenants that have a turn, or wait for one
}

// fetchBytes bounds the records that wait in memory.
const fetchBytes = 16 << 20

func (r *Receiver) openKafka(cfg KafkaConfig) (server, error) {
	options, err := cfg.client()
	if err != nil {
		return server{}, err
	}
	// The client's default for a lost position fits. If the records at an offset have expired, the oldest records that
	// are left come next. If a new leader cannot confirm the position, the client repeats a minute, not the whole topic.
	options = append(options, kgo.WithHooks(connectionLog{r.refusals}), kgo.MaxConcurrentFetches(1))
	k := &kafkaReader{r: r, cfg: cfg, opened: make(chan struct{}), wake: make(chan struct{}, 1),
		turns:    semaphore.NewWeighted(maxCatchingUp),
		progress: progress{partitions: map[topicPartition]*assignment{}, catchingUp: map[string]bool{}},
		catchUpOptions: append(slices.Clone(options), kgo.FetchMaxBytes(catchUpBytes),
			kgo.FetchMaxPartitionBytes(catchUpBytes), kgo.FetchMaxWait(catchUpPoll))}
	start := kgo.NewOffset().AtEnd()
	if cfg.InitialOffset == "earliest" {
		start = kgo.NewOffset().AtStart()
	}
	options = append(options, kgo.ConsumeTopics(cfg.Traces.Topics...), kgo.ConsumerGroup(cfg.GroupID),
		kgo.ConsumeStartOffset(start),
		kgo.FetchMaxBytes(fetchBytes), kgo.FetchMaxPartitionBytes(fetchBytes/4), kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(), kgo.AdjustFetchOffsetsFn(k.resume), kgo.OnPartitionsRevoked(k.revoked),
		kgo.OnPartitionsLost(k.lost))
	if slices.ContainsFunc(cfg.Traces.Topics, func(t string) bool { return strings.HasPrefix(t, "^") }) {
		options = append(options, kgo.ConsumeRegex())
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
	var background sync.WaitGroup
	background.Go(func() { k.runCatchUps(ctx) })
	background.Go(func() {
		for clock.Sleep(ctx, commitInterval) == nil {
			k.commit(ctx)
		}
	})
	for ctx.Err() == nil {
		fetches := k.client.PollRecords(ctx, 1000)
		k.logErrors(fetches)
		var partitions sync.WaitGroup
		fetches.EachPartition(func(p kgo.FetchTopicPartition) {
			partitions.Go(func() { k.storeAll(ctx, p.Records) })
		})
		partitions.Wait()
		k.client.AllowRebalance()
	}
	background.Wait()
	k.commit(context.WithoutCancel(ctx))
	return nil
}

// runCatchUps runs the readers of the tenants that are behind, until ctx ends.
func (k *kafkaReader) runCatchUps(ctx context.Context) {
	var readers sync.WaitGroup
	defer readers.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-k.wake:
		}
		k.progress.mu.Lock()
		for _, tenantID := range k.toStart {
			readers.Go(func() { k.catchUp(ctx, tenantID) })
		}
		k.toStart = nil
		k.progress.mu.Unlock()
	}
}

func (k *kafkaReader) logErrors(fetches kgo.Fetches) {
	fetches.EachError(func(topic string, partition int32, err error) {
		if !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
			k.r.log.Warn("cannot read from Kafka; retrying", "topic", topic, "partition", partition, "error", err)
		}
	})
}

// storeAll stores consecutive records of a partition. At shutdown, the next reader repeats those that are left.
func (k *kafkaReader) storeAll(ctx context.Context, records []*kgo.Record) {
	for _, record := range records {
		if k.skipsBehind(record) {
			continue
		}
		leaves := func(err error) bool { return status.Code(err) == codes.ResourceExhausted && k.leaveBehind(record) }
		err := k.store(ctx, record, leaves)
		if errors.Is(err, errLeft) {
			continue
		}
		if err != nil {
			return
		}
		k.progress.mu.Lock()
		k.progress.of(record).pass(record)
		k.progress.mu.Unlock()
	}
}

var errLeft = errors.New("the record is left to another reader")

// store pushes a record until it is stored or can never be. It fails when ctx ends, and with errLeft if leaves returns
// true for the error of an attempt.
func (k *kafkaReader) store(ctx context.Context, record *kgo.Record, leaves func(error) bool) error {
	pauses := backoff.Policy{First: 100 * time.Millisecond, Max: 10 * time.Second}
	for retry := 0; ; retry++ {
		err := k.push(ctx, record)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		}
		code := status.Code(err)
		k.r.refusals.turnedAway(code.String(), err)
		k.r.refusals.total.WithLabelValues("kafka", "kafka", code.String()).Inc()
		at := []any{"topic", record.Topic, "partition", record.Partition, "offset", record.Offset, "error", err}
		if code == codes.InvalidArgument {
			k.r.log.Warn("skipped a record from Kafka", at...)
			return nil
		}
		if k.r.refusals.due(refusalKind{source{"kafka", "kafka"}, code.String()}) > 0 {
			k.r.log.Warn("spans from Kafka not stored; retrying", at...)
		}
		if leaves(err) {
			return errLeft
		}
		if err := clock.Sleep(ctx, pauses.Delay(retry)); err != nil {
			return err
		}
	}
}

// orgOf returns the tenant that a record names.
func orgOf(record *kgo.Record) (org string) {
	for _, h := range record.Headers {
		if strings.EqualFold(h.Key, "X-Scope-OrgID") {
			org = string(h.Value)
		}
	}
	return org
}

func (k *kafkaReader) push(ctx context.Context, record *kgo.Record) error {
	tenantID, err := k.r.tenantOf(orgOf(record))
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
