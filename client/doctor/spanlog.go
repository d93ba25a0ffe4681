package doctor

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Limits of the consumers of the Kafka topic. Blocks appear within a minute after their section has ended,
// and live-stores read within a second; the limits leave time for a restart.
const (
	builderBehind   = 5 * time.Minute
	liveStoreBehind = time.Minute
)

// overdue reports whether records that should be processed by now were not, and whether the consumer made no progress for as
// long as that.
func overdue(l *ringapi.SpanLog, c *ringapi.LogConsumer) (late, stuck bool) {
	limit := liveStoreBehind
	if c.Group == ringapi.BuilderGroup {
		limit = builderBehind + time.Duration(2*l.BuilderCycle*float64(time.Second))
	}
	late = c.Behind >= limit.Seconds()
	return late, late && l.Now.Sub(c.Committed) > limit
}

// eachConsumer adds a finding for every consumer of a partition for which bad returns a cause.
func eachConsumer(p *diagnosis, r Rule, bad func(l *ringapi.SpanLog, c *ringapi.LogConsumer) string) {
	l := p.options.SpanLog
	if l == nil {
		return
	}
	for i := range l.Partitions {
		part := &l.Partitions[i]
		for j := range part.Consumers {
			c := &part.Consumers[j]
			cause := bad(l, c)
			if cause == "" {
				continue
			}
			evidence := fmt.Sprintf("group %s: offset %d of %d", c.Group, c.Offset, part.End)
			if l.FromMetrics {
				evidence = fmt.Sprintf("group %s, according to the metrics of the running consumers", c.Group)
			}
			if !c.Committed.IsZero() {
				evidence += ", committed at " + c.Committed.Format(time.RFC3339)
			}
			f := Finding{Ring: "kafka", Subject: strconv.Itoa(int(part.ID)) + " " + c.Group, Cause: cause,
				Evidence: []string{evidence}, Fix: "ringctl partitions --lag"}
			if c.Group != ringapi.BuilderGroup && servesQueries(l, part.Consumers) {
				f.Severity = model.Warning
			}
			p.add(r, nil, f)
		}
	}
}

// servesQueries reports whether a live-store keeps up with a partition. Queries need only that of one zone.
func servesQueries(l *ringapi.SpanLog, consumers []ringapi.LogConsumer) bool {
	return slices.ContainsFunc(consumers, func(c ringapi.LogConsumer) bool {
		late, _ := overdue(l, &c)
		return c.Group != ringapi.BuilderGroup && c.Instance != "" && !late
	})
}

func kafkaUnavailable(p *diagnosis, r Rule) {
	if p.options.SpanLog == nil {
		return
	}
	for _, id := range p.options.SpanLog.Unavailable {
		p.add(r, nil, Finding{Ring: "kafka", Subject: strconv.Itoa(int(id)), Cause: fmt.Sprintf("partition %d of topic %s has no leader", id, p.options.SpanLog.Topic)})
	}
}

// kafkaPartitionMissing compares Tempo's partition ring with its topic. tempod checks its topic by itself.
func kafkaPartitionMissing(p *diagnosis, r Rule, v *model.Snapshot, of *model.PartitionRing) {
	l := p.options.SpanLog
	described := product.Named(v.Probes().Product()) // the keys alone also fit tempod
	writesToKafka := described.Partitions(of.Key).BlockBuilders && !described.Native && v.Probes().Product() != ""
	if l == nil || l.FromMetrics || !writesToKafka {
		return
	}
	eachPartition(p, r, v, of, func(x *model.Partition) (cause, fix string) {
		isThis := func(in ringapi.LogPartition) bool { return in.ID == x.ID }
		if x.State != "ACTIVE" || slices.ContainsFunc(l.Partitions, isThis) || slices.Contains(l.Unavailable, x.ID) {
			return "", ""
		}
		return fmt.Sprintf("topic %s has no partition %d, so the writes to it fail", l.Topic, x.ID), ""
	})
}

func kafkaUnread(p *diagnosis, r Rule) {
	eachConsumer(p, r, func(l *ringapi.SpanLog, c *ringapi.LogConsumer) string {
		// No other block-builder of Tempo takes over, so a missing one is a fault before records arrive.
		assigned := l.BuilderCycle > 0 && c.Group == ringapi.BuilderGroup
		if c.Instance != "" || c.Lag == 0 && !assigned {
			return ""
		}
		return "no instance of " + c.Group + " reads the partition"
	})
}

func kafkaStuck(p *diagnosis, r Rule) {
	eachConsumer(p, r, func(l *ringapi.SpanLog, c *ringapi.LogConsumer) string {
		if _, stuck := overdue(l, c); !stuck || c.Instance == "" {
			return ""
		}
		cause := fmt.Sprintf("%s makes no progress, %s", c.Instance, lagText(c))
		if c.Group == ringapi.BuilderGroup { // it commits an offset only after the bucket has the block
			cause += "; check that it may write to the bucket and to its disk"
		}
		return cause
	})
}

func kafkaLagging(p *diagnosis, r Rule) {
	eachConsumer(p, r, func(l *ringapi.SpanLog, c *ringapi.LogConsumer) string {
		if late, stuck := overdue(l, c); !late || stuck || c.Instance == "" {
			return ""
		}
		return fmt.Sprintf("%s is behind, %s", c.Instance, lagText(c))
	})
}

func lagText(c *ringapi.LogConsumer) string {
	return fmt.Sprintf("%s unread, the oldest for more than %s", model.Plural(int(c.Lag), "record"), model.FormatAge(time.Duration(c.Behind*float64(time.Second))))
}
