package receiver

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// sharedTopic is a topic with the records of several tenants, and a sink with a limit for each tenant.
type sharedTopic struct {
	t        *testing.T
	cfg      KafkaConfig
	producer *kgo.Client
	random   *rand.Rand
	tenants  []string
	sent     []*kgo.Record
	changed  chan struct{}

	mu      sync.Mutex
	allowed map[string]int // further records of a tenant; without an entry, any number
	stored  map[string]int // by the value of the record
}

func newSharedTopic(t *testing.T, seed uint64) *sharedTopic {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "otlp_spans"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	s := &sharedTopic{t: t, cfg: KafkaConfig{Brokers: cluster.ListenAddrs(), InitialOffset: "earliest"},
		random: rand.New(rand.NewPCG(seed, 0)), changed: make(chan struct{}, 1), stored: map[string]int{}}
	s.cfg.SetDefaults()
	s.tenants = []string{"a", "b", "quiet"}
	s.producer, err = kgo.NewClient(kgo.SeedBrokers(s.cfg.Brokers...), kgo.DefaultProduceTopic("otlp_spans"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.producer.Close)
	return s
}

func (s *sharedTopic) produce(n int) {
	first := len(s.sent)
	for range n {
		tenantID := s.tenants[s.random.IntN(len(s.tenants))]
		s.sent = append(s.sent, &kgo.Record{Value: fmt.Append(nil, tenantID, " ", len(s.sent)),
			Partition: s.random.Int32N(2), Headers: []kgo.RecordHeader{{Key: "X-Scope-OrgID", Value: []byte(tenantID)}}})
	}
	if err := s.producer.ProduceSync(s.t.Context(), s.sent[first:]...).FirstErr(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *sharedTopic) push(_ context.Context, tenantID string, value []byte) (Outcome, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if left, isLimited := s.allowed[tenantID]; isLimited && left == 0 {
		return Outcome{}, status.Error(codes.ResourceExhausted, "over the limit")
	} else if isLimited {
		s.allowed[tenantID]--
	}
	s.stored[string(value)]++
	select {
	case s.changed <- struct{}{}:
	default:
	}
	return Outcome{Accepted: 1}, nil
}

// await returns when all records of the tenants without a limit are stored.
func (s *sharedTopic) await(t *testing.T) {
	for _, record := range s.sent {
		for s.isDue(record) {
			select {
			case <-s.changed:
			case <-time.After(time.Minute):
				t.Fatalf("the record %q is not stored", record.Value)
			}
		}
	}
}

func (s *sharedTopic) isDue(record *kgo.Record) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	tenantID, _, _ := strings.Cut(string(record.Value), " ")
	_, isLimited := s.allowed[tenantID]
	return !isLimited && s.stored[string(record.Value)] == 0
}

func (s *sharedTopic) limit(allowed map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.allowed = maps.Clone(allowed)
}

// Tenants go over their limits and back, while one receiver follows another. The other tenants never wait, no offset is
// committed beyond a record that waits, and in the end each record was stored once.
func TestATenantOverItsLimitHoldsUpNoOther(t *testing.T) {
	for seed := range uint64(testsize.Of(3)) {
		s := newSharedTopic(t, seed)
		some := func() int { return s.random.IntN(15) }
		for i, limits := range [][]map[string]int{
			{{"a": some(), "b": some()}, {"a": some()}}, {{"a": some(), "b": 0}, {"b": some()}, {"a": 0}}, {{"a": some()}, nil},
		} {
			s.limit(limits[0])
			t.Run(fmt.Sprint("seed ", seed, " receiver ", i), func(t *testing.T) {
				startReceiver(t, Config{Endpoints: []Endpoint{}, Kafka: &s.cfg, MultiTenant: true}, s.push)
				for _, allowed := range limits {
					s.limit(allowed)
					s.produce(60)
					s.await(t)
				}
			})
			commits, err := kadm.NewClient(s.producer).FetchOffsets(t.Context(), s.cfg.GroupID)
			if err != nil {
				t.Fatal(err)
			}
			for _, record := range s.sent {
				commit, _ := commits.Lookup(record.Topic, record.Partition)
				if n := s.stored[string(record.Value)]; n > 1 || (n == 0 && record.Offset < commit.At) {
					t.Errorf("seed %d: the record %q at offset %d was stored %d times, and the commit is %d %s", seed,
						record.Value, record.Offset, n, commit.At, commit.Metadata)
				}
			}
		}
	}
}

// More tenants are over their limits than there are readers for them. The others go on, and so does each tenant whose
// limit is lifted, while enough tenants remain to keep all readers busy.
func TestManyTenantsOverTheirLimitsTakeTurns(t *testing.T) {
	s, limits := newSharedTopic(t, 0), map[string]int{}
	for i := range 2 * maxCatchingUp {
		s.tenants, limits[fmt.Sprint(i)] = append(s.tenants, fmt.Sprint(i)), 1
	}
	s.limit(limits)
	startReceiver(t, Config{Endpoints: []Endpoint{}, Kafka: &s.cfg, MultiTenant: true}, s.push)
	s.produce(600)
	s.await(t)
	for i := range maxCatchingUp {
		delete(limits, fmt.Sprint(i))
	}
	s.limit(limits)
	s.await(t)
	s.limit(nil)
	s.await(t)
	s.mu.Lock()
	defer s.mu.Unlock()
	for value, n := range s.stored {
		if n != 1 {
			t.Errorf("the record %q was stored %d times", value, n)
		}
	}
}
