package spanlog

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/logbucket"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cluster is an installation. Its processes share only the bucket and Kafka.
type cluster struct {
	t      *testing.T
	fake   *kfake.Cluster
	cfg    Config
	label  string
	bucket *logbucket.Bucket
	inUse  bool
	losses []Loss
}

// newCluster returns an installation on a fake broker of its own, which applies each change at once.
func newCluster(t *testing.T, brokerSettings ...string) *cluster {
	settings := map[string]string{}
	for pair := range slices.Chunk(brokerSettings, 2) {
		settings[pair[0]] = pair[1]
	}
	fake, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.BrokerConfigs(settings))
	must(t, err)
	t.Cleanup(fake.Close)
	cfg := DefaultConfig()
	cfg.Address, cfg.Partitions = strings.Join(fake.ListenAddrs(), ","), 2
	return &cluster{t: t, fake: fake, cfg: cfg, label: "tempod", bucket: logbucket.New(), inUse: true}
}

// neighbour returns another installation with the same settings.
func (c *cluster) neighbour() *cluster {
	return &cluster{t: c.t, cfg: c.cfg, label: c.label, bucket: logbucket.New(), inUse: true}
}

func (c *cluster) installation() Installation {
	return Installation{
		Bucket: c.bucket, Label: c.label, InUse: func() bool { return c.inUse }, IsWriter: true,
		NoteLoss: func(_ context.Context, l Loss) error { c.losses = append(c.losses, l); return nil },
	}
}

// try starts a process, and returns why it is not ready.
func (c *cluster) try() (*Client, error) {
	must(c.t, c.cfg.Validate())
	p, err := c.installation().Open(c.cfg, slog.New(slog.DiscardHandler))
	must(c.t, err)
	c.t.Cleanup(func() { p.Close() })
	return p, p.Prepare(c.t.Context())
}

func (c *cluster) start() *Client {
	c.t.Helper()
	p, err := c.try()
	must(c.t, err)
	return p
}

// tool returns a client that belongs to no installation.
func (c *cluster) tool() *Client {
	p, err := Open(c.cfg, slog.New(slog.DiscardHandler))
	must(c.t, err)
	c.t.Cleanup(func() { p.Close() })
	return p
}

// wantRefusal checks that a new process can neither write nor read.
func (c *cluster) wantRefusal(text string) {
	c.t.Helper()
	p, notReady := c.try()
	_, unread := p.Read(0, 0)
	_, unknown := p.Status(c.t.Context())
	for _, err := range []error{notReady, unread, unknown, p.Write(c.t.Context(), "a", []Record{{Value: []byte("x")}})} {
		if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), text) {
			c.t.Errorf("got %v, want a refusal with %q", err, text)
		}
	}
}

func statusOf(t *testing.T, p *Client, partition int32) PartitionStatus {
	t.Helper()
	all, err := p.Status(t.Context())
	must(t, err)
	return all[partition]
}

// build commits what a block-builder would after it has uploaded the records before an offset.
func build(t *testing.T, p *Client, partition int32, offset int64, at time.Time) {
	t.Helper()
	_, err := p.Commit(t.Context(), partition, statusOf(t, p, partition).Built, offset, at)
	must(t, err)
}

func deleteRecords(t *testing.T, p *Client, partition int32, before int64) {
	var o kadm.Offsets
	o.Add(kadm.Offset{Topic: p.cfg.Topic, Partition: partition, At: before, LeaderEpoch: -1})
	_, err := p.admin.DeleteRecords(t.Context(), o)
	must(t, err)
}

func TestATopicBelongsToOneInstallation(t *testing.T) {
	production := newCluster(t)
	owner := production.start()
	write(t, owner, 0, "a", "one", "two")
	build(t, owner, 0, 2, time.Now())

	staging := production.neighbour()
	staging.wantRefusal("another installation")
	staging.label = "staging"
	staging.bucket.Down.Store(true)
	staging.wantRefusal("another installation")
	staging.bucket.Down.Store(false)

	production.bucket.Down.Store(true)
	write(t, production.start(), 0, "a", "while the bucket is down")
	production.bucket.Down.Store(false)

	staging.cfg.ForeignTopic, staging.cfg.ConsumerGroupPrefix = foreignShare, "staging."
	guest := staging.start()
	if got := statusOf(t, guest, 0).Next(); got != 0 {
		t.Errorf("the guest begins at offset %d, want 0", got)
	}
	build(t, guest, 0, 3, time.Now())
	if got := statusOf(t, production.start(), 0).Next(); got != 2 {
		t.Errorf("the owner continues at offset %d, want 2", got)
	}

	restored := production.neighbour()
	restored.cfg.ForeignTopic = foreignTakeOver
	if got := statusOf(t, restored.start(), 0).Next(); got != 0 {
		t.Errorf("another bucket continues at offset %d, want 0, because it has none of the blocks", got)
	}
	production.wantRefusal("another installation")
}

func TestOffsetsOfEarlierBuilders(t *testing.T) {
	const refused = -1
	for name, tt := range map[string]struct {
		metadata  any
		hasBlocks bool
		setting   string
		want      int64
	}{
		"Tempo":                     {"", true, foreignRefuse, refused},
		"Tempo, shared":             {"", true, foreignShare, 0},
		"Tempo, taken over":         {"", true, foreignTakeOver, 2},
		"0.7.0":                     {[]Boundary{{2, 100}}, true, foreignRefuse, 2},
		"0.7.0 with another bucket": {[]Boundary{{2, 100}}, false, foreignRefuse, refused},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.cfg.ForeignTopic, c.cfg.ConsumerGroupPrefix = tt.setting, "new."
			c.bucket.Blocks.Store(tt.hasBlocks)
			earlier := c.tool()
			must(t, earlier.createTopic(t.Context(), 3))
			must(t, earlier.write(t.Context(), "a", slices.Repeat([]Record{{Value: []byte("x")}}, 3)))
			must(t, earlier.commit(t.Context(), BuilderGroup, 0, 2, tt.metadata))
			if tt.want == refused {
				c.wantRefusal("foreign_topic")
				return
			}
			p := c.start()
			if got := statusOf(t, p, 0).Next(); got != tt.want {
				t.Errorf("got the offset %d, want %d", got, tt.want)
			}
			build(t, p, 0, 3, time.Now())
			if all, err := earlier.commits(t.Context(), BuilderGroup); err != nil || all[0].offset != 2 {
				t.Errorf("the earlier group has %v, %v; want its own offset 2", all, err)
			}
		})
	}
}

// Whatever happens to the log and to the offsets, no record counts as built that is not, and each record that is
// neither built nor in the log is marked.
func TestEachRecordIsBuiltOrInTheLogOrMarked(t *testing.T) {
	for seed := range uint64(testsize.Of(20)) {
		r, c := rand.New(rand.NewPCG(seed, 0)), newCluster(t)
		p := c.start()
		var safe []bool // for each offset: its record is in a block, or is marked
		var steps []string
		for range 25 {
			step := []string{"write", "write", "build", "delete", "reset", "restart", "replace"}[r.IntN(7)]
			steps = append(steps, step)
			s, noted := statusOf(t, p, 0), len(c.losses)
			switch somewhere := s.Begin + r.Int64N(s.End-s.Begin+1); step {
			case "write":
				write(t, p, 0, "a", "x", "y")
				safe = append(safe, false, false)
			case "build":
				for offset := s.Next(); offset < s.End; offset++ {
					safe[offset] = true
				}
				build(t, p, 0, s.End, time.Now())
			case "delete":
				deleteRecords(t, p, 0, somewhere)
			case "reset":
				must(t, p.commit(t.Context(), p.groupPrefix+BuilderGroup, 0, somewhere, ""))
			case "restart":
				p = c.start()
			case "replace":
				_, err := p.admin.DeleteTopic(t.Context(), c.cfg.Topic)
				must(t, err)
				if p, safe = c.start(), nil; len(c.losses) != noted+1 || c.losses[noted].Partition != AllPartitions {
					t.Fatalf("seed %d, %v: got the new losses %v, want the topic", seed, steps, c.losses[noted:])
				}
				continue
			}
			must(t, p.Audit(t.Context()))
			s = statusOf(t, p, 0)
			for offset := range s.Begin {
				safe[offset] = safe[offset] || len(c.losses) > noted
			}
			if slices.Contains(safe[:max(s.Begin, s.Next())], false) || s.Lost() > 0 {
				t.Fatalf("seed %d, %v: got %+v, but only these records are safe: %v", seed, steps, s, safe)
			}
		}
	}
}

func TestTheBucketOutlastsTheConsumerGroup(t *testing.T) {
	c := newCluster(t)
	p := c.start()
	write(t, p, 0, "a", slices.Repeat([]string{"x"}, 20)...)
	before := c.bucket.Requests.Load()
	for offset := range int64(20) {
		build(t, p, 0, offset+1, time.Now())
	}
	if got := c.bucket.Requests.Load() - before; got > 2 {
		t.Errorf("got %d requests to the bucket for 20 sections, want a read and a write", got)
	}
	must(t, p.SaveCommits(t.Context()))
	deleteRecords(t, p, 0, 20)
	_, err := p.admin.DeleteGroups(t.Context(), p.groupPrefix+BuilderGroup)
	must(t, err)
	p = c.start()
	must(t, p.Audit(t.Context()))
	if s := statusOf(t, p, 0); s.Next() != 20 || !s.NeedsCommit || len(c.losses) > 0 {
		t.Errorf("got %+v and the losses %v, want all built, and a new commit due", s, c.losses)
	}
}

func TestALossCoversTheTimeOfItsRecords(t *testing.T) {
	c := newCluster(t)
	began := time.Now()
	p := c.start()
	must(t, p.Audit(t.Context()))
	written := time.Now()
	write(t, p, 1, "a", "x")
	deleteRecords(t, p, 1, 1)
	must(t, c.start().Audit(t.Context()))
	if l := c.losses; len(l) != 1 || l[0].Partition != 1 || l[0].From.Before(began) || l[0].From.After(written) ||
		l[0].To.Before(written) {
		t.Errorf("got %v, want one loss in partition 1 that begins between %s and %s", l, began, written)
	}
}

func TestLeavingKafka(t *testing.T) {
	c := newCluster(t)
	p := c.start()
	expect := func(when string, want error) {
		t.Helper()
		for range 2 { // the second audit sees that nothing has changed
			must(t, p.Audit(t.Context()))
		}
		if err := c.installation().CheckLeft(t.Context(), ""); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", when, err, want)
		}
		must(t, p.Prepare(t.Context()))
		if got := p.IsDraining(); got != (want != nil && !c.inUse) {
			t.Errorf("%s: the topic is draining: %t", when, got)
		}
	}
	expect("while a tenant may write", ErrRefused)
	write(t, p, 0, "a", "x")
	c.inUse = false
	expect("with a record that is in no block", ErrRefused)
	build(t, p, 0, 1, time.Now())
	expect("when all is built", nil)
	write(t, p, 0, "a", "of a distributor with the old settings")
	expect("after a late record", ErrRefused)
	if err := c.installation().CheckLeft(t.Context(), c.cfg.Topic); err != nil || len(c.losses) != 1 {
		t.Errorf("abandoning the topic: got %v and the losses %v, want one loss", err, c.losses)
	}
	must(t, c.installation().CheckLeft(t.Context(), ""))
}

func TestRenamingTheTopic(t *testing.T) {
	c := newCluster(t)
	p := c.start()
	write(t, p, 0, "a", "x")
	c.cfg.Topic = "renamed"
	c.wantRefusal("abandon_topic: " + p.cfg.Topic)
	build(t, p, 0, 1, time.Now())
	write(t, c.start(), 0, "a", "y")
	if len(c.losses) > 0 {
		t.Errorf("got the losses %v, want none, because all was built", c.losses)
	}
	c.cfg.Topic, c.cfg.AbandonTopic = "third", "renamed"
	if c.start(); len(c.losses) != 1 {
		t.Errorf("got the losses %v, want the abandoned topic", c.losses)
	}
}

func TestSettingsOfTheTopic(t *testing.T) {
	for want, tt := range map[string]struct {
		copies   int16
		settings map[string]*string
	}{
		"compacts":            {3, map[string]*string{"cleanup.policy": new("compact,delete")}},
		"single copy":         {1, nil},
		"min.insync.replicas": {3, map[string]*string{"min.insync.replicas": new("1")}},
		"fewer than 3":        {2, map[string]*string{"min.insync.replicas": new("3")}},
		"for only 1m":         {2, map[string]*string{"retention.ms": new("60000")}},
		"about to delete":     {2, map[string]*string{"retention.bytes": new("1000000")}},
	} {
		c := newCluster(t)
		_, err := c.tool().admin.CreateTopic(t.Context(), 1, tt.copies, tt.settings, c.cfg.Topic)
		must(t, err)
		p, _ := c.try()
		err = p.Write(t.Context(), "a", slices.Repeat([]Record{{Value: []byte("x")}}, 9))
		if errors.Is(err, ErrRefused) != (want == "compacts") {
			t.Errorf("%s: a write returns %v", want, err)
		}
		if err == nil {
			build(t, p, 0, 2, time.Now())
			deleteRecords(t, p, 0, 1)
		}
		must(t, p.Audit(t.Context()))
		if got := fmt.Sprint(p.Risks()); strings.Contains(got, "about to delete") {
			t.Errorf("got the risks %s, want none of a backlog that is new", got)
		}
		p.audit.endsAt = time.Now().Add(-time.Hour)
		must(t, p.Audit(t.Context()))
		if got := fmt.Sprint(p.Risks()); !strings.Contains(got, want) {
			t.Errorf("got the risks %s, want %q", got, want)
		}
	}
}

func TestABacklogOfHalfTheRetentionIsARisk(t *testing.T) {
	for age, want := range map[time.Duration]bool{20 * time.Minute: false, 40 * time.Minute: true} {
		c := newCluster(t)
		tool, hour := c.tool(), map[string]*string{"retention.ms": new("3600000")}
		_, err := tool.admin.CreateTopic(t.Context(), 1, 2, hour, c.cfg.Topic)
		must(t, err)
		record := &kgo.Record{Topic: c.cfg.Topic, Timestamp: time.Now().Add(-age)}
		must(t, tool.kafka.ProduceSync(t.Context(), record).FirstErr())
		p := c.start()
		must(t, p.Audit(t.Context()))
		p.audit.endsAt = record.Timestamp
		must(t, p.Audit(t.Context()))
		if got := fmt.Sprint(p.Risks()); strings.Contains(got, "about to delete") != want {
			t.Errorf("a backlog of %s: got the risks %s", age, got)
		}
	}
}

func TestANewTopicIsSafe(t *testing.T) {
	p := open(t, broker(t))
	await.Until(t, "a topic without risks", func() error {
		if err := p.Prepare(t.Context()); err != nil || len(p.Risks()) > 0 {
			return fmt.Errorf("got %v and the error %w", p.Risks(), err)
		}
		return nil
	})
	p = newCluster(t, "log.cleanup.policy", "compact", "cleanup.policy", "compact").start()
	if got := p.describeSettings(t.Context())["cleanup.policy"]; got != "delete" {
		t.Errorf("got the policy %q on brokers that compact by default, want delete", got)
	}
}
