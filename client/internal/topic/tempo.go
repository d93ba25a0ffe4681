package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/textfile"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// generatorGroup is the consumer group of metrics-generators.
const generatorGroup = "metrics-generator"

// tempoTopic is the Kafka topic of a Tempo cluster.
type tempoTopic struct {
	partitions *model.PartitionRing
	groups     bool // the owners of the partitions are consumer groups
	processes  []*model.Process
}

// tempoSpanLog describes the topic of a Tempo cluster; nil if it is another product or uses none.
func (r *Reader) tempoSpanLog(ctx context.Context, s *model.Snapshot) (*ringapi.SpanLog, error) {
	const op = "read the state of the Kafka topic"
	t := tempoTopic{processes: s.Probes().Processes}
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		described := product.Named(r.Product)
		// During a migration, block-builders follow the ring whose owners read the topic as consumer groups.
		if rules := described.Partitions(r.Key); rules.BlockBuilders && !described.Native && r.Product != "" && !t.groups {
			t.partitions, t.groups = r, rules.OwnersAreGroups
		}
	}
	hasTopic := func(p *model.Process) bool {
		return p.Product == t.partitions.Product && p.Config.Text("ingest.kafka.topic") != ""
	}
	switch {
	case t.partitions == nil:
		return nil, nil
	case r.KafkaConfig != "":
	case len(t.processes) == 0:
		return nil, model.Fail(model.CodeNoView, op, "pass --http-port or --kafka-config",
			"no process has shown its configuration")
	case !slices.ContainsFunc(t.processes, hasTopic):
		return nil, nil
	}
	cfg, reachable := t.brokers()
	if err := readKafkaConfig(r.KafkaConfig, &cfg); err != nil {
		return nil, model.Fail(model.CodeUsage, op, "", "%w", err)
	}
	var l *ringapi.SpanLog
	var err error
	if r.KafkaConfig != "" || (reachable && (r.Net.Tunnel == nil || r.Inside)) {
		l, err = r.describeTopic(ctx, t, cfg)
	}
	switch {
	case err != nil && r.KafkaConfig != "":
		return nil, model.Fail(model.CodeNoView, op, "check "+r.KafkaConfig, "%w", transport.Printable(err))
	case l == nil:
		l = r.lagFromMetrics(ctx, t)
	}
	l.Topic = model.Printable(cfg.Topic)
	// Block-builders are in no ring, so only gossip leads to them.
	for i := 0; len(s.Nodes) == 0 && i < len(l.Partitions); i++ {
		builder := &l.Partitions[i].Consumers[0]
		builder.Instance = cmp.Or(builder.Instance, "unknown")
	}
	for _, p := range t.processes {
		l.BuilderCycle = max(l.BuilderCycle, p.Config.Duration("block_builder.consume_cycle_duration").Seconds())
	}
	return l, nil
}

// brokers returns the settings of the topic that the processes report, and whether they may be enough to connect.
func (t tempoTopic) brokers() (cfg spanlog.Config, reachable bool) {
	cfg = spanlog.DefaultConfig()
	cfg.ClientID, cfg.Topic = "ringctl", ""
	for _, p := range t.processes {
		if topic := p.Config.Text("ingest.kafka.topic"); topic != "" && !reachable {
			cfg.Topic, cfg.Address = topic, transport.FromHere(p.Host, p.Config.Text("ingest.kafka.address"))
			reachable = p.Host != "" && p.Config.Text("ingest.kafka.sasl_username") == ""
		}
	}
	return cfg, reachable
}

// tempoOnlyKeys are the keys of Tempo's ingest.kafka that tune its producers and consumers, of which ringctl has none.
var tempoOnlyKeys = []string{
	"consumer_group_lag_metric_update_interval", "consumer_group_offset_commit_interval", "disable_kafka_telemetry",
	"last_produced_offset_retry_timeout", "max_consumer_lag_at_startup", "producer_compression",
	"target_consumer_lag_at_startup", "api_versions_max_version", "max_decompress_batch_bytes",
	"producer_batch_max_bytes", "producer_linger",
}

// readKafkaConfig overrides settings with those in a file, if one is named. The keys may be below their headings.
func readKafkaConfig(file string, cfg *spanlog.Config) error {
	if file == "" {
		return nil
	}
	text, err := textfile.Read(file)
	if err != nil {
		return err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if len(doc.Content) == 0 {
		return fmt.Errorf("%s is empty", file)
	}
	yamltree.Resolve(doc.Content[0])
	root := doc.Content[0]
	keys := cmp.Or(yamltree.Get(root, "ingest", "kafka"), yamltree.Get(root, "kafka"), root)
	for _, key := range tempoOnlyKeys {
		if yamltree.Get(keys, key) != nil {
			yamltree.Remove(keys, key)
		}
	}
	if choice := yamltree.Get(keys, "tls_enabled"); choice != nil {
		cfg.AllowPlainText = choice.ShortTag() != "!!null"
	}
	if err := cmp.Or(yamltree.Decode(keys, cfg), cfg.Validate()); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// describeTopic reads the offsets from the brokers.
func (r *Reader) describeTopic(ctx context.Context, t tempoTopic, cfg spanlog.Config) (*ringapi.SpanLog, error) {
	timeout := r.Net.Timeout / 2
	if r.Inside { // the guard's timeout is short for the sake of its webhook, which does not wait for this
		timeout = transport.DefaultTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	kafka, err := spanlog.Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer kafka.Close() //nolint:errcheck // nothing was written
	l, err := kafka.Describe(ctx, t.consumers, generatorGroup, r.Net.Now())
	if err != nil {
		return nil, err
	}
	if len(l.Partitions)+len(l.Unavailable) == 0 {
		return nil, errors.New("the brokers have no topic " + cfg.Topic)
	}
	dropUnused(l, *t.partitions)
	printableConsumers(l)
	return l, nil
}

// consumers returns the block-builder of a partition, followed by its live-stores.
func (t tempoTopic) consumers(id int32) []ringapi.LogConsumer {
	out := []ringapi.LogConsumer{{Group: ringapi.BuilderGroup}}
	entry, inRing := t.partitions.Partition(id)
	if !inRing { // block-builders skip it
		return out
	}
	for _, p := range t.processes {
		if builds(p, id) {
			out[0].Instance = p.Config.Text("block_builder.instance_id")
		}
	}
	for _, o := range entry.Owners {
		if !t.groups {
			break
		}
		consumer := ringapi.LogConsumer{}
		if consumer.Group, _ = splitOrdinal(o.Instance); o.Readable() {
			consumer.Instance = o.Instance
		}
		out = append(out, consumer)
	}
	return out
}

// builds reports whether a process is a running block-builder of a partition.
func builds(p *model.Process, partition int32) bool {
	return p.Runs(ringapi.BuilderGroup) && p.NotReady == "" &&
		p.Config.AssignsPartition(p.Config.Text("block_builder.instance_id"), partition)
}

// splitOrdinal splits "live-store-a-3" into "live-store-a" and 3. The ordinal is -1 if there is none.
func splitOrdinal(id string) (string, int) {
	dash := strings.LastIndexByte(id, '-')
	n, err := strconv.Atoi(id[dash+1:])
	if dash < 0 || err != nil {
		return id, -1
	}
	return id[:dash], n
}

// lagFromMetrics describes the topic as far as the metrics of its consumers do.
func (r *Reader) lagFromMetrics(ctx context.Context, t tempoTopic) *ringapi.SpanLog {
	var urls []string
	for _, p := range t.processes {
		if p.Runs(ringapi.BuilderGroup, "live-store") {
			urls = append(urls, p.URL)
		}
	}
	metrics, _ := r.Net.Metrics(ctx, urls) // missing lags are unknown
	lags := byConsumer(metrics, "tempo_ingest_group_partition_lag")
	ages := byConsumer(metrics, "tempo_ingest_group_partition_lag_seconds")
	l := &ringapi.SpanLog{Now: r.Net.Now().UTC(), FromMetrics: true, Partitions: []ringapi.LogPartition{}}
	for _, p := range t.partitions.Partitions {
		consumers := t.consumers(p.ID)
		for i := range consumers {
			key := consumerKey{consumers[i].Group, fmt.Sprint(p.ID)}
			lag, known := lags[key]
			if consumers[i].Lag, consumers[i].LagUnknown = int64(max(lag, 0)), !known || lag < 0; lag > 0 {
				consumers[i].Behind = ages[key]
			}
		}
		l.Partitions = append(l.Partitions, ringapi.LogPartition{ID: p.ID, Consumers: consumers})
	}
	printableConsumers(l)
	return l
}

type consumerKey struct{ group, partition string }

// byConsumer returns the largest value of a metric for each consumer group and partition.
func byConsumer(processes []transport.Metrics, name string) map[consumerKey]float64 {
	out := map[consumerKey]float64{}
	for _, metrics := range processes {
		for _, s := range metrics.Series(name) {
			key := consumerKey{s.Labels["group"], s.Labels["partition"]}
			if old, ok := out[key]; !ok || s.Value > old {
				out[key] = s.Value
			}
		}
	}
	return out
}
