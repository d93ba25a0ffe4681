package distributor

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/logbucket"
)

// defaultTopic returns a client for a topic with Kafka's default settings, on the brokers in RINGCTL_TEST_KAFKA or on
// a fake one. With hidden, the broker is fake and does not describe the topic.
func defaultTopic(t *testing.T, maxRecord int, hidden bool) *spanlog.Client {
	t.Helper()
	cfg := spanlog.DefaultConfig()
	cfg.Address, cfg.Topic = os.Getenv("RINGCTL_TEST_KAFKA"), fmt.Sprint("sizes-", rand.Uint32())
	cfg.MaxRecordBytes, cfg.Compression, cfg.WriteTimeout = maxRecord, "none", time.Minute
	if cfg.Address == "" || hidden {
		fake, err := kfake.NewCluster(kfake.NumBrokers(1))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(fake.Close)
		fake.ControlKey(kmsg.DescribeConfigs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			return r.ResponseKind(), nil, hidden
		})
		cfg.Address = fake.ListenAddrs()[0]
	}
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(strings.Split(cfg.Address, ",")...))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	_, err = admin.CreateTopic(t.Context(), 1, 1, nil, cfg.Topic)
	in := spanlog.Installation{Bucket: logbucket.New(), InUse: func() bool { return true }}
	log, err2 := in.Open(cfg, slog.New(slog.DiscardHandler))
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	if err := log.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	return log
}

// maxRecord is the default limit of a record, as in Tempo.
const maxRecord = 15_983_616

// TestRecordsFitKafka sends, at once, traces larger than a record, each with one span that fits no record.
func TestRecordsFitKafka(t *testing.T) {
	const senders, spans = 6, 150
	parts := partition.NewDesc()
	if _, err := partition.AddPartition(parts, 0, partition.Active, epoch); err != nil {
		t.Fatal(err)
	}
	for name, limit := range map[string]int{"topic": maxRecord, "hidden": maxRecord, "configured": 100_000} {
		t.Run(name, func(t *testing.T) {
			log := defaultTopic(t, limit, name == "hidden")
			d := newDistributor(t, nil, nil, func(c *Config, deps *Deps) {
				c.Path, deps.Partitions, deps.SpanLog = Kafka, fixedPartitions{partition.New(parts)}, log
			})
			var running sync.WaitGroup
			for n := range senders {
				running.Go(func() {
					var b trace.Builder
					for i, size := range append(slices.Repeat([]int{10_000}, spans), 1_100_000) {
						b.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(n)}, SpanID: trace.SpanID{1, byte(i)}, Name: make([]byte, size)})
					}
					out, err := d.Push(t.Context(), strings.Repeat("t", 150), b.Append(nil))
					if err != nil || out.Accepted != spans || out.Rejected != 1 {
						t.Errorf("got %+v, %v; want %d accepted and 1 rejected", out, err, spans)
					}
				})
			}
			running.Wait()
			if got := spansInLog(t, log, limit); got != senders*spans {
				t.Errorf("the topic has %d spans, want %d", got, senders*spans)
			}
		})
	}
}

func spansInLog(t *testing.T, log *spanlog.Client, limit int) int {
	t.Helper()
	end, err := log.End(t.Context(), 0)
	r, err2 := log.Read(0, 0)
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	var all trace.Builder
	for r.Position() < end {
		e, err := r.Next(t.Context())
		otlp, err2 := spanlog.Decode(nil, e.Value)
		if err := errors.Join(err, err2, all.AddAll(otlp)); err != nil || len(e.Value) > limit {
			t.Fatalf("record of %d bytes with a limit of %d: %v", len(e.Value), limit, err)
		}
	}
	return all.Spans()
}
