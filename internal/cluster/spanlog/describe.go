package spanlog

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// ages are the steps in which the age of unread records is reported. Kafka finds the first record after a time, but not the
// time of a record.
var ages = []time.Duration{10 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 30 * time.Minute,
	time.Hour, 3 * time.Hour, 12 * time.Hour}

// Describe returns the partitions of the topic and how far their consumers are. consumers returns those of a partition by
// group and instance. The members of another group, see [Client.Join], are found in Kafka.
func (c *Client) Describe(ctx context.Context, consumers func(partition int32) []ringapi.LogConsumer, group string, now time.Time) (*ringapi.SpanLog, error) {
	topics, err := c.admin.ListTopics(ctx, c.cfg.Topic)
	if err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	begin, err := c.admin.ListStartOffsets(ctx, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	since, err := c.offsetsSince(ctx, now)
	if err != nil {
		return nil, err
	}
	// The end is read before the positions, so that a consumer is never ahead of it.
	end, err := c.admin.ListEndOffsets(ctx, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	readers, err := c.readers(ctx, group)
	if err != nil && !IsDenied(err) {
		return nil, err
	}
	out := &ringapi.SpanLog{Topic: c.cfg.Topic, Now: now.UTC(), Partitions: []ringapi.LogPartition{}}
	groups := map[string]map[int32]Progress{}
	for id := range topics[c.cfg.Topic].Partitions {
		b, known := begin.Lookup(c.cfg.Topic, id)
		e, ok := end.Lookup(c.cfg.Topic, id)
		if !known || !ok || b.Err != nil || e.Err != nil {
			out.Unavailable = append(out.Unavailable, id)
			continue
		}
		p := ringapi.LogPartition{ID: id, Begin: b.Offset, End: e.Offset, Consumers: consumers(id)}
		if reader, ok := readers[id]; ok {
			p.Consumers = append(p.Consumers, ringapi.LogConsumer{Group: group, Instance: reader})
		}
		p.Rate = float64(e.Offset-since.first(c.cfg.Topic, id, time.Minute, e.Offset)) / time.Minute.Seconds()
		for i := range p.Consumers {
			consumer := &p.Consumers[i]
			if groups[consumer.Group] == nil {
				groups[consumer.Group], err = c.positions(ctx, consumer.Group, consumer.Group == group)
				if IsDenied(err) && consumer.Group != BuilderGroup { // the permission for these groups is optional
					consumer.LagUnknown = true
					continue
				}
				if err != nil {
					return nil, err
				}
			}
			progress := groups[consumer.Group][id]
			consumer.Offset, consumer.Committed = progress.Next(), progress.Committed()
			if progress.TopicID == "" { // only blocks can make up for deleted records
				consumer.Offset = max(consumer.Offset, b.Offset)
			}
			consumer.Lag = max(0, e.Offset-consumer.Offset)
			for _, age := range ages {
				unread := consumer.Lag > 0 && consumer.Offset < since.first(c.cfg.Topic, id, age, e.Offset)
				if unread && now.Sub(progress.Idle()) >= age {
					consumer.Behind = age.Seconds()
				}
			}
		}
		out.Partitions = append(out.Partitions, p)
	}
	slices.Sort(out.Unavailable)
	slices.SortFunc(out.Partitions, func(a, b ringapi.LogPartition) int { return int(a.ID - b.ID) })
	return out, nil
}

// positions returns how far a group is in each partition. isWhole says that its name needs no prefix.
func (c *Client) positions(ctx context.Context, group string, isWhole bool) (map[int32]Progress, error) {
	out := map[int32]Progress{}
	if group == BuilderGroup && c.in != nil {
		all, err := c.Status(ctx)
		for id, s := range all {
			out[id] = s.Built
		}
		return out, err
	}
	if !isWhole {
		group = c.groupPrefix + group
	}
	all, err := c.commits(ctx, group)
	if err != nil {
		return nil, err
	}
	for id, committed := range all {
		out[id], _ = committed.position()
	}
	return out, nil
}

// offsetsByAge holds the first offsets that are younger than each of ages.
type offsetsByAge map[time.Duration]kadm.ListedOffsets

func (c *Client) offsetsSince(ctx context.Context, now time.Time) (offsetsByAge, error) {
	found := make([]kadm.ListedOffsets, len(ages))
	errs := make([]error, len(ages))
	var wg sync.WaitGroup
	for i, age := range ages {
		wg.Go(func() { found[i], errs[i] = c.admin.ListOffsetsAfterMilli(ctx, now.Add(-age).UnixMilli(), c.cfg.Topic) })
	}
	wg.Wait()
	out := offsetsByAge{}
	for i, age := range ages {
		if err := unlessPartial(errs[i]); err != nil {
			return nil, fmt.Errorf("kafka: %w", err)
		}
		out[age] = found[i]
	}
	return out, nil
}

// first returns the offset of the first record that is younger than an age, or end if there is none.
func (o offsetsByAge) first(topic string, partition int32, age time.Duration, end int64) int64 {
	if at, ok := o[age].Lookup(topic, partition); ok && at.Err == nil && at.Offset >= 0 {
		return min(at.Offset, end)
	}
	return end
}
