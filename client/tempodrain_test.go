package client_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/internal/cluster/partition"
)

var drains = flag.Uint64("drains", 4, "number of random drains")

// The delays in the settings of startKafkaTempo.
const (
	lookback   = 4 * time.Second
	blockDelay = 2 * time.Second
)

// kafkaTempo is a Tempo with two partitions and a clock that the test advances.
type kafkaTempo struct {
	*tempoCluster
	kafka *kgo.Client
	now   time.Time
}

// startKafkaTempo starts the cluster. With a user, its configuration is not enough to read the brokers.
func startKafkaTempo(t *testing.T, user string) *kafkaTempo {
	t.Helper()
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(3, "spans"))
	must(t, err)
	t.Cleanup(broker.Close)
	kafka, err := kgo.NewClient(kgo.SeedBrokers(broker.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(t, err)
	t.Cleanup(kafka.Close)
	c := startTempo(t, fmt.Sprintf(`ingest: {kafka: {address: %q, topic: spans, sasl_username: %q}}
live_store: {ring: {instance_id: NAME, heartbeat_timeout: 1h}}
block_builder: {instance_id: NAME, partitions_per_instance: 2, consume_cycle_duration: 1m}
query_frontend: {search: {query_backend_after: %s}}
storage: {trace: {blocklist_poll: %s}}`, broker.ListenAddrs()[0], user, lookback, blockDelay/2),
		"live-store-0", "live-store-1", "block-builder-0")
	c.register(t, stores, "live-store", 2)
	d, err := clienttest.Partitions(2, time.Now(), []string{"live-store-0"}, []string{"live-store-1"})
	must(t, err)
	must(t, c.PutPartitions(parts, d))
	return &kafkaTempo{c, kafka, time.Now().Truncate(time.Second)}
}

func (c *kafkaTempo) connect(t *testing.T) *client.Client {
	cfg := c.config()
	cfg.Now = func() time.Time { return c.now }
	return dial(t, cfg)
}

// step makes the next step of a drain with a new client, as after an interruption.
func (c *kafkaTempo) step(t *testing.T, req client.DrainRequest) *client.DrainStatus {
	t.Helper()
	cl := c.connect(t)
	s, err := cl.DrainStep(t.Context(), req, func(ctx context.Context, p *client.Plan) error {
		_, err := cl.Apply(ctx, p, client.ApplyOptions{})
		return err
	})
	must(t, err)
	return s
}

func (c *kafkaTempo) commit(t *testing.T, offset int64) {
	t.Helper()
	var offsets kadm.Offsets
	offsets.AddOffset("spans", 1, offset, -1)
	must(t, kadm.NewClient(c.kafka).CommitAllOffsets(t.Context(), "block-builder", offsets))
}

// TestDrainTrials drains a partition whose block-builder stops for a random time, while its lag metric remains 0. The
// partition must be removed as soon as queries find all its records in blocks, and its owner must run until then.
func TestDrainTrials(t *testing.T) {
	for seed := range *drains {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng, c := rand.New(rand.NewPCG(seed, 0)), startKafkaTempo(t, "")
			c.pages.Store("block-builder-0/metrics", zeroLag)
			records := 1 + rng.Int64N(4)
			for range records {
				must(t, c.kafka.ProduceSync(t.Context(), &kgo.Record{Topic: "spans", Partition: 1, Value: []byte("x")}).FirstErr())
			}
			if built := rng.Int64N(records); built > 0 {
				c.commit(t, built)
			}
			outage := time.Duration(rng.IntN(9)) * time.Second
			req := client.DrainRequest{Partition: 1, Remove: true, Lock: rng.IntN(2) == 0, Window: time.Duration(rng.IntN(8)) * time.Second}
			safeAfter := max(req.Window, lookback+time.Second, outage+blockDelay)
			for passed := time.Duration(0); passed < safeAfter; passed, c.now = passed+time.Second, c.now.Add(time.Second) {
				if passed == outage {
					c.commit(t, records)
				}
				s := c.step(t, req)
				if req.BuiltAt = s.BuiltAt; s.State != "INACTIVE" || !strings.HasPrefix(s.Next, "wait") {
					t.Fatalf("after %s: %s, next: %s; want it to wait for %s", passed, s.State, s.Next, safeAfter)
				}
			}
			checkStop(t, c.connect(t), "no healthy owner", "live-store-1")
			if s := c.step(t, req); s.State != client.StateGone || s.Next != "stop its owners permanently: live-store-1" {
				t.Fatalf("after %s: %s, next: %s; want it removed", safeAfter, s.State, s.Next)
			}
			checkStop(t, c.connect(t), "yes", "live-store-1")
			if p := c.Partitions("live-store-0", parts).Partitions[1]; p.State != partition.Deleted || p.StateChangeLocked {
				t.Errorf("got state %s, locked %t; want a tombstone without a lock", p.State, p.StateChangeLocked)
			}
		})
	}
}

const zeroLag = `# TYPE tempo_ingest_group_partition_lag gauge
tempo_ingest_group_partition_lag{group="block-builder",partition="1"} 0
`

// TestDrainWithoutBrokers checks that a lag metric is no proof.
func TestDrainWithoutBrokers(t *testing.T) {
	c := startKafkaTempo(t, "tempo")
	for _, tc := range []struct {
		metrics string
		force   bool
		want    string
	}{
		{"", true, "no block-builder reports its lag"},
		{strings.Replace(zeroLag, "} 0", "} 7", 1), true, "Kafka has 7 records"},
		{zeroLag, false, "pass --kafka-config"},
		{zeroLag, true, "remove the partition before its owners stop"},
	} {
		c.pages.Store("block-builder-0/metrics", tc.metrics)
		req := client.DrainRequest{Partition: 1, Force: tc.force}
		if s := c.step(t, req); !strings.Contains(fmt.Sprint(s.Blocking, s.Next), tc.want) || s.Finished(req) {
			t.Errorf("%+v: blocked by %q, next %q, finished %t", tc, s.Blocking, s.Next, s.Finished(req))
		}
	}
}

func TestDoctorFindsStoppedBuilder(t *testing.T) {
	for _, user := range []string{"", "tempo"} {
		c := startKafkaTempo(t, user)
		for _, stopped := range []bool{false, true} {
			if stopped {
				must(t, c.Kill("block-builder-0"))
			}
			views := viewsOf(t, c.connect(t))
			l, err := c.connect(t).SpanLog(t.Context(), views[0])
			must(t, err)
			if found := fmt.Sprint(doctor.Diagnose(views, doctor.Options{SpanLog: l})); strings.Contains(found, "kafka-unread") != stopped {
				t.Errorf("user %q: found %s; want kafka-unread: %t", user, found, stopped)
			}
		}
	}
}
