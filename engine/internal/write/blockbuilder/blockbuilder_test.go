package blockbuilder

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/logbucket"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const partitions = 3

// cluster is a Kafka cluster with a span log, and a bucket.
type cluster struct {
	t       *testing.T
	config  spanlog.Config
	spans   *spanlog.Client
	fake    *kfake.Cluster // nil with a real Kafka
	kafka   *kgo.Client
	bucket  string
	written int // spans
	ledger  *logbucket.Bucket
	losses  atomic.Int64 // that were marked
}

func newCluster(t *testing.T) *cluster {
	var fake *kfake.Cluster
	cfg := spanlog.DefaultConfig()
	cfg.Topic, cfg.Partitions = fmt.Sprintf("spans-%08x", rand.Uint32()), partitions
	if cfg.Address = os.Getenv("RINGCTL_TEST_KAFKA"); cfg.Address == "" {
		var err error
		if fake, err = kfake.NewCluster(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(fake.Close)
		cfg.Address = strings.Join(fake.ListenAddrs(), ",")
	}
	c := &cluster{t: t, config: cfg, fake: fake, bucket: t.TempDir(), ledger: logbucket.New()}
	c.spans = c.open()
	if err := c.spans.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	var err error
	c.kafka, err = kgo.NewClient(kgo.SeedBrokers(strings.Split(cfg.Address, ",")...), kgo.DefaultProduceTopic(cfg.Topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.kafka.Close)
	return c
}

func (c *cluster) open() *spanlog.Client {
	spans, err := spanlog.Installation{
		Bucket: c.ledger, InUse: func() bool { return true },
		NoteLoss: func(context.Context, spanlog.Loss) error { c.losses.Add(1); return nil },
	}.Open(c.config, slog.New(slog.DiscardHandler))
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { spans.Close() })
	return spans
}

// progress returns the progress of partition 0.
func (c *cluster) progress() spanlog.Progress {
	status, err := c.spans.Status(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	return status[0].Built
}

// write adds a record with one trace, dated in the past so that its section is complete.
func (c *cluster) write(partition int32, tenant string, at time.Time, spans int) {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	var id trace.ID
	for i := range id {
		id[i] = byte(rand.Uint32())
	}
	for i := range spans {
		b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{byte(i + 1)}, Name: []byte("step"), Start: uint64(at.UnixNano()), End: uint64(at.UnixNano()) + 1})
	}
	var e spanlog.Encoder
	e.Add(id, b.Append(nil))
	c.raw(partition, tenant, at, e.Take())
	c.written += spans
}

func (c *cluster) raw(partition int32, tenant string, at time.Time, value []byte) {
	if err := c.kafka.ProduceSync(c.t.Context(), &kgo.Record{Partition: partition, Key: []byte(tenant), Timestamp: at, Value: value}).FirstErr(); err != nil {
		c.t.Fatal(err)
	}
}

// builder returns a builder with its own connection and disk.
func (c *cluster) builder(owns func(int32) bool) *Builder {
	dir := c.t.TempDir()
	bucket, err := local.Open(c.bucket)
	if err != nil {
		c.t.Fatal(err)
	}
	open := func(partition int32, blockID func(string) string) (Store, error) {
		return recent.Open(recent.Config{Dir: filepath.Join(dir, fmt.Sprint(partition)), BlockID: blockID,
			Upload: func(ctx context.Context, _, dir string, m *block.Meta) error {
				return block.Upload(ctx, bucket, dir, m)
			}}, slog.New(slog.DiscardHandler), nil)
	}
	cfg := Config{Owns: owns, Concurrency: 2, Interval: 5 * time.Millisecond, Open: open}
	return New(cfg, c.open(), slog.New(slog.DiscardHandler), prometheus.NewRegistry())
}

// behind reports whether the log has records that are in no block.
func (c *cluster) behind() bool {
	status, err := c.spans.Status(c.t.Context())
	if err != nil {
		c.t.Fatal(err)
	}
	for _, s := range status {
		if s.Next() != s.End {
			return true
		}
	}
	return len(status) < partitions
}

// stored returns the number of spans in all blocks of the bucket.
func (c *cluster) stored() (spans int) {
	err := filepath.WalkDir(c.bucket, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Base(path) != block.MetaName {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		var m block.Meta
		if err := json.Unmarshal(text, &m); err != nil {
			return err
		}
		spans += int(m.Spans)
		return nil
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return spans
}

// TestEachSpanIsInOneBlock interrupts builders at random moments, and lets several of them own the same partitions.
func TestEachSpanIsInOneBlock(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 0))
	c := newCluster(t)
	at := time.Now().Add(-2 * time.Hour)
	for range testsize.Of(200) {
		at = at.Add(time.Duration(r.IntN(10_000)) * time.Millisecond)
		c.write(int32(r.IntN(partitions)), []string{"a", "b"}[r.IntN(2)], at, 1+r.IntN(4))
	}
	for round := 0; c.behind(); round++ {
		if round == 200 {
			t.Fatal("the builders make no progress")
		}
		life := time.Duration(r.IntN(150)) * time.Millisecond
		if round > testsize.Of(20) {
			life = 5 * time.Second
		}
		ctx, cancel := context.WithTimeout(t.Context(), life)
		other := make(chan error)
		go func() { other <- c.builder(func(p int32) bool { return p != 1 }).Run(ctx) }()
		if life > time.Second {
			go func() {
				for ctx.Err() == nil && c.behind() {
				}
				cancel()
			}()
		}
		if err := c.builder(func(int32) bool { return true }).Run(ctx); err != nil {
			t.Error(err)
		}
		if err := <-other; err != nil {
			t.Error(err)
		}
		cancel()
	}
	if got := c.stored(); got != c.written {
		t.Errorf("%d spans in blocks, want %d", got, c.written)
	}
}

// buildAll runs a builder until all records are in blocks. meanwhile is called again and again.
func (c *cluster) buildAll(b *Builder, meanwhile func()) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Minute)
	defer cancel()
	go func() {
		for ctx.Err() == nil && c.behind() {
			meanwhile()
		}
		cancel()
	}()
	if err := b.Run(ctx); err != nil {
		c.t.Error(err)
	}
	if c.behind() {
		c.t.Error("records are in no block")
	}
}

// TestFaults causes what goes wrong with a log, and then counts the spans in blocks.
func TestFaults(t *testing.T) {
	for _, tt := range []struct {
		name      string
		marksLoss bool
		cause     func(c *cluster, at time.Time) (lost int, meanwhile func())
	}{
		{"leaders move", false, func(c *cluster, _ time.Time) (int, func()) {
			if c.fake == nil {
				c.t.Skip("the tests of processes kill real brokers")
			}
			return 0, c.fake.ShufflePartitionLeaders
		}},
		{"retention deletes records that are in no block", true, func(c *cluster, _ time.Time) (int, func()) {
			var o kadm.Offsets
			o.Add(kadm.Offset{Topic: c.config.Topic, Partition: 0, At: 4, LeaderEpoch: -1})
			if _, err := kadm.NewClient(c.kafka).DeleteRecords(c.t.Context(), o); err != nil {
				c.t.Fatal(err)
			}
			return 4, func() {}
		}},
		{"the log ends before the committed offset", true, func(c *cluster, _ time.Time) (int, func()) {
			if _, err := c.spans.Commit(c.t.Context(), 0, c.progress(), 1000, time.Now()); err != nil {
				c.t.Fatal(err)
			}
			return 0, func() {}
		}},
		{"a tool moves the offset to the end", false, func(c *cluster, _ time.Time) (int, func()) {
			var o kadm.Offsets
			o.Add(kadm.Offset{Topic: c.config.Topic, Partition: 0, At: 10, LeaderEpoch: -1})
			group := "tempod." + c.config.Topic + "." + spanlog.BuilderGroup
			if err := kadm.NewClient(c.kafka).CommitAllOffsets(c.t.Context(), group, o); err != nil {
				c.t.Fatal(err)
			}
			return 0, func() {}
		}},
		{"compaction leaves a gap", true, func(c *cluster, at time.Time) (int, func()) {
			if c.fake == nil {
				c.t.Skip("a real broker compacts when it likes")
			}
			for _, tenant := range []string{"b", "c", "c", "d"} { // the last record of each tenant stays
				c.write(0, tenant, at, 1)
			}
			policy := []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("compact")}}
			if _, err := kadm.NewClient(c.kafka).AlterTopicConfigs(c.t.Context(), policy, c.config.Topic); err != nil {
				c.t.Fatal(err)
			}
			c.fake.Compact()
			return 10, func() {}
		}},
		{"a clock is ahead", false, func(c *cluster, at time.Time) (int, func()) {
			c.write(0, "a", time.Now().Add(50*time.Minute), 1)
			c.write(0, "a", at, 1)
			return 0, func() {}
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newCluster(t)
			at := time.Now().Add(-time.Hour)
			for range 10 {
				at = at.Add(20 * time.Second)
				c.write(0, "a", at, 1)
			}
			lost, meanwhile := tt.cause(c, at)
			b := c.builder(func(int32) bool { return true })
			c.buildAll(b, meanwhile)
			if got := testutil.ToFloat64(b.metrics.lost.WithLabelValues("0")); got != float64(lost) {
				t.Errorf("%v records counted as lost, want %d", got, lost)
			}
			if got := c.losses.Load(); (got > 0) != tt.marksLoss {
				t.Errorf("%d losses are marked, want some: %t", got, tt.marksLoss)
			}
			if got := c.stored(); got != c.written-lost {
				t.Errorf("%d spans in blocks, want %d", got, c.written-lost)
			}
		})
	}
}

// TestALossIsCountedOnceWhicheverPartOfACommitFails lets first the bucket refuse a commit, and then Kafka.
func TestALossIsCountedOnceWhicheverPartOfACommitFails(t *testing.T) {
	c := newCluster(t)
	if c.fake == nil {
		t.Skip("a real broker cannot be told to refuse a commit")
	}
	for range 5 {
		c.write(0, "a", time.Now().Add(-time.Hour), 1)
	}
	b := c.builder(func(int32) bool { return true })
	skipped, err := b.spans.Skip(t.Context(), 0, c.progress(), 4, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c.fake.ControlKey(kmsg.OffsetCommit.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		c.fake.KeepControl()
		response := request.ResponseKind().(*kmsg.OffsetCommitResponse)
		for _, topic := range request.(*kmsg.OffsetCommitRequest).Topics {
			refused := []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: kerr.GroupAuthorizationFailed.Code}}
			response.Topics = append(response.Topics,
				kmsg.OffsetCommitResponseTopic{Topic: topic.Topic, TopicID: topic.TopicID, Partitions: refused})
		}
		return response, nil, true
	})
	for _, tt := range []struct {
		isBucketDown bool
		want         float64
	}{{true, 0}, {false, 4}} {
		c.ledger.Down.Store(tt.isBucketDown)
		_, err := b.commit(t.Context(), 0, skipped, 5)
		if got := testutil.ToFloat64(b.metrics.lost.WithLabelValues("0")); err == nil || got != tt.want {
			t.Errorf("%+v: got %v lost records and the error %v, want an error", tt, got, err)
		}
	}
	if left := c.progress().Uncounted; left != 0 {
		t.Errorf("the next builder would count %d records again", left)
	}
}

// TestDamagedRecordDoesNotStopThePartition writes records that no decoder accepts between good ones.
func TestDamagedRecordDoesNotStopThePartition(t *testing.T) {
	c := newCluster(t)
	at := time.Now().Add(-time.Hour)
	c.write(0, "a", at, 2)
	c.raw(0, "a", at, []byte("no protobuf"))
	c.raw(0, "../a", at, []byte{0x12, 0x02, 0x0a, 0x00})
	c.write(0, "a", at, 3)
	c.buildAll(c.builder(func(int32) bool { return true }), func() {})
	if got := c.stored(); got != 5 {
		t.Errorf("%d spans in blocks, want 5", got)
	}
}
