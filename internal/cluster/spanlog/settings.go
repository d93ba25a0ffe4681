package spanlog

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// topicSettings has the configuration of the topic. It is empty if the brokers do not tell, which takes a permission
// of its own.
type topicSettings map[string]string

func (c *Client) describeSettings(ctx context.Context) topicSettings {
	out := topicSettings{}
	topics, _ := c.admin.DescribeTopicConfigs(ctx, c.cfg.Topic) // empty after an error
	for _, topic := range topics {
		for _, setting := range topic.Configs {
			out[setting.Key] = setting.MaybeValue()
		}
	}
	return out
}

// number returns a setting, or 0 if it is unknown.
func (s topicSettings) number(key string) int {
	n, _ := strconv.Atoi(s[key])
	return n
}

// topicState is the topic as this process has last seen it.
type topicState struct {
	kadm.TopicDetail
	ledgerID string // see Client.identify
	settings topicSettings
}

// unwritable returns an error if Kafka may delete any record, because it keeps only the last one of each tenant.
// Readers go on, to save what is left.
func (t *topicState) unwritable() error {
	if t == nil || !strings.Contains(t.settings[cleanupPolicy], "compact") {
		return nil
	}
	return fmt.Errorf("kafka: %w: Kafka compacts the topic %s, which deletes spans; set its cleanup.policy to delete",
		ErrRefused, t.Topic)
}

// Risks returns what will cost spans unless someone acts.
func (c *Client) Risks() (all []ringapi.Risk) {
	add := func(kind, format string, args ...any) {
		all = append(all, ringapi.Risk{Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
	t := c.topic.Load()
	if err := errors.Join(c.refusal(), t.unwritable()); err != nil {
		add(ringapi.RiskKafkaTopic, "%v", err)
	}
	if t == nil || c.refusal() != nil {
		return all
	}
	if text := c.audit.retentionRisk.Load(); text != nil && *text != "" {
		add(ringapi.RiskKafkaRetention, "%s", *text)
	}
	if !c.in.InUse() {
		return all
	}
	var single, outOfSync bool
	least := t.settings.number(minInSync)
	for _, p := range t.Partitions {
		single = single || len(p.Replicas) == 1
		outOfSync = outOfSync || (len(p.Replicas) > 1 && len(p.ISR) < max(2, least))
	}
	if single && !c.cfg.ReplicatedByStorage {
		add(ringapi.RiskKafkaTopic, "the Kafka topic %s has a single copy, so the loss of one broker loses spans; "+
			"raise its replication factor, or set ingest.kafka.replicated_by_storage if the brokers keep their "+
			"records in object storage", t.Topic)
	}
	if outOfSync {
		add(ringapi.RiskKafkaTopic, "partitions of the Kafka topic %s have fewer than %d in-sync replicas; "+
			"bring their brokers back", t.Topic, max(2, least))
	}
	if least == 1 && t.Partitions.NumReplicas() >= replicas {
		add(ringapi.RiskKafkaTopic, "the Kafka topic %s may acknowledge spans that only one broker has; "+
			"set its min.insync.replicas to 2", t.Topic)
	}
	if t.settings[uncleanElection] == "true" {
		add(ringapi.RiskKafkaTopic, "the Kafka topic %s may get a leader that lacks acknowledged spans; "+
			"set its %s to false", t.Topic, uncleanElection)
	}
	return all
}

// leastRetention is the retention below which an ordinary restart of the block-builders can lose spans.
const leastRetention = 10 * time.Minute

// retentionRisk says why the retention is about to overtake the block-builders, or returns "". That is the case when
// their backlog takes half of what Kafka keeps, in time or in records.
func (c *Client) retentionRisk(ctx context.Context, all map[int32]PartitionStatus) string {
	settings := c.topic.Load().settings
	retention := time.Duration(min(settings.number("retention.ms"), 1<<40)) * time.Millisecond
	if retention > 0 && retention < leastRetention && c.in.InUse() {
		return fmt.Sprintf("the Kafka topic %s keeps records for only %s; raise its retention.ms", c.cfg.Topic,
			humanize.Duration(retention))
	}
	if c.audit.backlogAge() < c.cfg.SectionDuration+time.Minute { // spares the brokers the search by time
		return ""
	}
	youngHalf := sync.OnceValue(func() kadm.ListedOffsets {
		found, _ := c.admin.ListOffsetsAfterMilli(ctx, time.Now().Add(-retention/2).UnixMilli(), c.cfg.Topic)
		return found // the next audit asks again
	})
	for id, s := range all {
		if s.Next() >= s.End || s.Unverified {
			continue
		}
		isNear := settings.number("retention.bytes") > 0 && s.Begin > 0 && s.Next()-s.Begin < s.End-s.Next()
		if retention > 0 && !isNear {
			first, ok := youngHalf().Lookup(c.cfg.Topic, id)
			isNear = ok && first.Err == nil && s.Next() < min(first.Offset, s.End)
		}
		if isNear {
			return fmt.Sprintf("the retention of the Kafka topic %s is about to delete spans that are in no block; "+
				"raise its retention.ms and retention.bytes, and see: ringctl partitions --lag", c.cfg.Topic)
		}
	}
	return ""
}
