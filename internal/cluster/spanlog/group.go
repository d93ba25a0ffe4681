package spanlog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// memberTimeout is the time after which other members take over the partitions of a crashed one. A member that is back
// earlier keeps them.
const memberTimeout = 30 * time.Second

// GroupConfig configures a member of a consumer group.
type GroupConfig struct {
	Group  string
	Member string // unique in the group, and the same after a restart
	// Former is the group in which release 0.7.0 has done the same work, or empty. See former_group.go.
	Former string
	// Since selects the first record to read in a partition without a committed offset.
	Since time.Time
	// Active reports whether this member takes partitions. Nil: always.
	Active func() bool
	// Assigned is called before partitions are read, with the offsets behind their last records.
	Assigned func(ends map[int32]int64)
	// Release is called before partitions go to another member. It calls commit with the offsets at which that one continues,
	// and may commit those of other partitions, too.
	Release func(partitions []int32, commit func(offsets map[int32]int64))
}

// Group reads the partitions that Kafka assigns to a member of a consumer group. Poll is not safe for concurrent use, the
// other methods are.
type Group struct {
	client    *Client
	cfg       GroupConfig
	kafka     *kgo.Client
	active    atomic.Bool // as last told to the group
	recreated int64       // of the client at the last Poll
}

// Join returns a member of a consumer group. Close it at the end.
func (c *Client) Join(cfg GroupConfig) (*Group, error) {
	g := &Group{client: c, cfg: cfg, recreated: c.recreated.Load()}
	g.active.Store(true)
	kafka, err := kgo.NewClient(append(c.options[:len(c.options):len(c.options)],
		kgo.ConsumerGroup(cfg.Group), kgo.ConsumeTopics(c.cfg.Topic), kgo.InstanceID(cfg.Member), kgo.SessionTimeout(memberTimeout), kgo.Balancers(balancer{kgo.CooperativeStickyBalancer(), g}),
		kgo.ConsumeStartOffset(g.since()), kgo.AdjustFetchOffsetsFn(g.startOffsets),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsAssigned(g.assigned), kgo.OnPartitionsRevoked(g.revoked), kgo.OnPartitionsLost(g.lost),
		kgo.FetchMaxPartitionBytes(fetchBytes), kgo.FetchMaxBytes(4*fetchBytes), kgo.FetchMaxWait(time.Second),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		return nil, fmt.Errorf("kafka: join group %s: %w", cfg.Group, err)
	}
	g.kafka = kafka
	return g, nil
}

func (g *Group) isActive() bool {
	return g.client.isAdmitted() && (g.cfg.Active == nil || g.cfg.Active())
}

func (g *Group) since() kgo.Offset { return kgo.NewOffset().AfterMilli(g.cfg.Since.UnixMilli()) }

// startOffsets chooses where to read partitions without a committed offset. The client would skip the records that arrive in a
// partition without recent ones while it asks for the start.
func (g *Group) startOffsets(ctx context.Context, offsets map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
	partitions := offsets[g.client.cfg.Topic]
	if !slices.Contains(slices.Collect(maps.Values(partitions)), g.since()) {
		return offsets, nil
	}
	ends, err := g.client.admin.ListEndOffsets(ctx, g.client.cfg.Topic) // before it looks for later records
	if err != nil {
		return nil, fmt.Errorf("kafka: ends of partitions: %w", err)
	}
	starts, err := g.client.admin.ListOffsetsAfterMilli(ctx, g.cfg.Since.UnixMilli(), g.client.cfg.Topic)
	if err != nil {
		return nil, fmt.Errorf("kafka: start of group %s: %w", g.cfg.Group, err)
	}
	former, err := g.formerOffsets(ctx)
	if err != nil {
		return nil, err
	}
	for p, at := range partitions {
		if offset, ok := former[p]; ok && at == g.since() {
			partitions[p] = kgo.NewOffset().At(offset)
			continue
		}
		end, _ := ends.Lookup(g.client.cfg.Topic, p)
		if start, ok := starts.Lookup(g.client.cfg.Topic, p); ok && at == g.since() && cmp.Or(end.Err, start.Err) == nil {
			partitions[p] = kgo.NewOffset().At(min(start.Offset, end.Offset))
		}
	}
	return offsets, nil
}

// balancer shares the partitions out evenly among the active members and moves as few as possible.
type balancer struct {
	kgo.GroupBalancer
	g *Group
}

// JoinGroupMetadata implements [kgo.GroupBalancer]. A member that is not active asks for no topic.
func (b balancer) JoinGroupMetadata(topics []string, current map[string][]int32, generation int32) []byte {
	active := b.g.isActive()
	b.g.active.Store(active)
	if !active {
		topics = nil
	}
	return b.GroupBalancer.JoinGroupMetadata(topics, current, generation)
}

func (g *Group) assigned(ctx context.Context, kafka *kgo.Client, topics map[string][]int32) {
	partitions := topics[g.client.cfg.Topic]
	if len(partitions) == 0 {
		return
	}
	g.client.log.Info("reading partitions of the span log", "group", g.cfg.Group, "partitions", partitions)
	all, err := kadm.NewClient(kafka).ListEndOffsets(ctx, g.client.cfg.Topic)
	if err != nil {
		g.client.log.Warn("cannot read the ends of partitions", "err", err)
		return
	}
	ends := map[int32]int64{}
	for _, p := range partitions {
		if o, ok := all.Lookup(g.client.cfg.Topic, p); ok && o.Err == nil {
			ends[p] = o.Offset
		}
	}
	g.cfg.Assigned(ends)
}

func (g *Group) revoked(ctx context.Context, kafka *kgo.Client, topics map[string][]int32) {
	partitions := topics[g.client.cfg.Topic]
	if len(partitions) == 0 {
		return
	}
	g.client.log.Info("another member reads partitions of the span log", "group", g.cfg.Group, "partitions", partitions)
	g.cfg.Release(partitions, func(offsets map[int32]int64) {
		if err := g.commit(ctx, kafka, offsets); err != nil {
			g.client.log.Warn("cannot commit offsets, the next member reads some spans again", "err", err)
		}
	})
}

// lost is called when the group has given the partitions of this member to others without asking it.
func (g *Group) lost(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
	if partitions := topics[g.client.cfg.Topic]; len(partitions) > 0 {
		g.client.log.Warn("lost partitions of the span log, others read them from the last committed offsets", "group", g.cfg.Group, "partitions", partitions)
		g.cfg.Release(partitions, func(map[int32]int64) {}) // too late
	}
}

// Poll returns records of the assigned partitions, of whose sections only the partition is known. It waits for them for up to a
// second. Partitions are not assigned anew before the next call.
//
// Records can come again, because the client steps back by a minute if a new leader cannot confirm its position.
func (g *Group) Poll(ctx context.Context) ([]Entry, error) {
	g.kafka.AllowRebalance()
	if n := g.client.recreated.Load(); n != g.recreated {
		g.recreated = n
		g.kafka.PurgeTopicsFromClient(g.client.cfg.Topic)
		g.kafka.AddConsumeTopics(g.client.cfg.Topic)
	}
	if active := g.isActive(); active != g.active.Load() {
		g.kafka.ForceRebalance()
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	fetches := g.kafka.PollFetches(ctx)
	var out []Entry
	fetches.EachPartition(func(p kgo.FetchTopicPartition) {
		for _, r := range p.Records {
			out = append(out, Entry{Section: Section{Partition: p.Partition}, Offset: r.Offset, Time: r.Timestamp, Tenant: string(r.Key), Value: r.Value,
				Behind: max(0, p.HighWatermark-r.Offset-1)})
		}
	})
	if err := fetches.Err(); err != nil && len(out) == 0 && ctx.Err() == nil {
		return nil, fmt.Errorf("kafka: read as member of group %s: %w", g.cfg.Group, err)
	}
	return out, nil
}

// Commit stores the offsets at which this or another member continues.
func (g *Group) Commit(ctx context.Context, offsets map[int32]int64) error {
	return g.commit(ctx, g.kafka, offsets)
}

func (g *Group) commit(ctx context.Context, kafka *kgo.Client, offsets map[int32]int64) (err error) {
	if len(offsets) == 0 {
		return nil
	}
	commits := map[int32]kgo.EpochOffset{}
	for p, o := range offsets {
		commits[p] = kgo.EpochOffset{Epoch: -1, Offset: o}
	}
	ctx = kgo.PreCommitFnContext(ctx, func(r *kmsg.OffsetCommitRequest) error { return addTimes(r, time.Now()) })
	kafka.CommitOffsetsSync(ctx, map[string]map[int32]kgo.EpochOffset{g.client.cfg.Topic: commits}, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, r *kmsg.OffsetCommitResponse, failed error) {
		if err = failed; r == nil { // no response
			return
		}
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
			}
		}
	})
	if err != nil {
		return fmt.Errorf("kafka: commit offsets of group %s, partitions %v: %w", g.cfg.Group, slices.Sorted(maps.Keys(offsets)), err)
	}
	return nil
}

// addTimes adds the time of a commit as a list of one [Boundary].
func addTimes(r *kmsg.OffsetCommitRequest, now time.Time) error {
	for i := range r.Topics {
		for k := range r.Topics[i].Partitions {
			p := &r.Topics[i].Partitions[k]
			metadata, err := json.Marshal([]Boundary{{p.Offset, now.Unix()}})
			if err != nil {
				return err
			}
			text := string(metadata)
			p.Metadata = &text
		}
	}
	return nil
}

// readers returns the members of a consumer group that read the partitions of the topic.
func (c *Client) readers(ctx context.Context, group string) (map[int32]string, error) {
	all, err := c.admin.DescribeGroups(ctx, group)
	if err != nil {
		return nil, fmt.Errorf("kafka: members of group %s: %w", group, err)
	}
	out := map[int32]string{}
	for _, m := range all[group].Members {
		assigned, ok := m.Assigned.AsConsumer()
		if !ok || m.InstanceID == nil {
			continue
		}
		for _, t := range assigned.Topics {
			for _, p := range t.Partitions {
				if t.Topic == c.cfg.Topic {
					out[p] = *m.InstanceID
				}
			}
		}
	}
	return out, nil
}

// Close ends the connections. The partitions stay with this member for a while, so that a restart moves none.
func (g *Group) Close() { g.kafka.CloseAllowingRebalance() }
