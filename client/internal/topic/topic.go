// Package topic reads the state of the Kafka topic of a cluster and of its consumers.
package topic

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/internal/probe"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// Reader reads the Kafka topic of one cluster.
type Reader struct {
	Net    *transport.Network
	Prober *probe.Prober
	// URLs are base URLs of tempod processes that use Kafka. Without them, they are found in the rings.
	URLs []string
	// KafkaConfig is a file with settings that replace those that Tempo's processes report; "" for none.
	KafkaConfig string
	// Inside is true if the caller runs beside the cluster, so that it reaches the brokers although it has a platform.
	Inside bool

	kept *reading // nil unless the reader is from Once
}

// reading is a result of Describe.
type reading struct {
	done bool
	log  *ringapi.SpanLog
	err  error
}

// Once returns a reader that keeps its first result. That reader is not safe for concurrent use.
func (r *Reader) Once() *Reader {
	once := *r
	once.kept = &reading{}
	return &once
}

// Describe reads the state of the Kafka topic and its consumers from a tempod process. For Tempo it reads the
// brokers, or else the metrics of the consumers. It returns nil if the cluster does not use Kafka.
func (r *Reader) Describe(ctx context.Context, s *model.Snapshot) (*ringapi.SpanLog, error) {
	if r.kept == nil {
		return r.describe(ctx, s)
	}
	if !r.kept.done {
		log, err := r.describe(ctx, s)
		*r.kept = reading{true, log, err}
	}
	return r.kept.log, r.kept.err
}

func (r *Reader) describe(ctx context.Context, s *model.Snapshot) (*ringapi.SpanLog, error) {
	usesKafka := func(p *model.Process) bool { return p.Report != nil && slices.Contains(p.Report.WritePaths, "kafka") }
	// The ring of the block-builders stays behind when a cluster leaves Kafka.
	builders, ok := s.Ring(ringapi.BuilderGroup)
	if (!ok || builders.Unused) && !slices.ContainsFunc(s.Probes().Processes, usesKafka) {
		return r.tempoSpanLog(ctx, s)
	}
	errs := []error{errors.New("no block-builder or live-store is healthy")}
	for i, base := range r.spanLogURLs(s) {
		l, err := r.spanLog(ctx, strings.TrimSuffix(base, "/"))
		if err == nil {
			dropUnused(l, s.PartitionRings...)
			return l, nil
		}
		errs = append(errs[:i], err)
	}
	return nil, &model.Error{Code: model.CodeNoView, Op: "read the state of the Kafka topic", Err: errors.Join(errs...),
		Hint: "set --http-port to the HTTP port of block-builders and live-stores, or name one with --http"}
}

// dropUnused removes the partitions that are in none of the rings, unless they have records that are in no block. A
// topic is created with spare partitions, in Tempo with 1,000. Without a ring it is unknown which are in use.
func dropUnused(l *ringapi.SpanLog, rings ...model.PartitionRing) {
	if len(rings) == 0 {
		return
	}
	l.Partitions = slices.DeleteFunc(l.Partitions, func(p ringapi.LogPartition) bool {
		inRing := func(r model.PartitionRing) bool {
			_, ok := r.Partition(p.ID)
			return ok
		}
		unbuilt := func(c ringapi.LogConsumer) bool { return c.Group == ringapi.BuilderGroup && c.Lag > 0 }
		return !slices.ContainsFunc(rings, inRing) && !slices.ContainsFunc(p.Consumers, unbuilt)
	})
}

func (r *Reader) spanLog(ctx context.Context, base string) (*ringapi.SpanLog, error) {
	ctx, cancel := context.WithTimeout(ctx, transport.DefaultTimeout)
	defer cancel()
	body, err := r.Net.Get(ctx, base+ringapi.PathSpanLog())
	if err != nil {
		return nil, err
	}
	var l ringapi.SpanLog
	if err := json.Unmarshal(body, &l); err != nil {
		return nil, fmt.Errorf("read %s%s: %w", base, ringapi.PathSpanLog(), err)
	}
	l.Topic = naming.Printable(l.Topic)
	printableConsumers(&l)
	return &l, nil
}

// maxSpanLogURLs bounds how many processes are tried, because each may cost a timeout.
const maxSpanLogURLs = 4

// spanLogURLs returns the base URLs of processes that use Kafka: those of the configuration, or block-builders and
// live-stores.
func (r *Reader) spanLogURLs(s *model.Snapshot) []string {
	if len(r.URLs) > 0 {
		return r.URLs
	}
	urls, _ := r.Prober.ServerURLs(s, ringapi.BuilderGroup, "live-store") // any of them knows the state of Kafka
	return urls[:min(len(urls), maxSpanLogURLs)]
}

func printableConsumers(l *ringapi.SpanLog) {
	for _, p := range l.Partitions {
		for i, c := range p.Consumers {
			p.Consumers[i].Group, p.Consumers[i].Instance = naming.Printable(c.Group), naming.Printable(c.Instance)
		}
	}
}

// Built reports whether blocks contain all records of a partition, with the evidence. The text is "" if the ring has
// nothing to do with a topic that ringctl can read. A lag metric may be outdated, so it counts only with trustMetrics.
func (r *Reader) Built(ctx context.Context, v *model.Snapshot, ring string, id int32,
	trustMetrics bool) (text string, built bool) {
	const unknown = "it is unknown whether Kafka has data of the partition that is in no block: "
	if of, ok := v.PartitionRing(ring); ok && !product.Named(of.Product).Partitions(of.Key).BlockBuilders {
		return "", true
	}
	l, err := r.Describe(ctx, v)
	switch {
	case err != nil:
		return strings.TrimSuffix(fmt.Sprintf("%s%v; %s", unknown, err, model.HintOf(err)), "; "), false
	case l == nil:
		return "", true
	case slices.Contains(l.Unavailable, id):
		return unknown + "it has no leader", false
	case l.Unbuilt(id) > 0:
		return fmt.Sprintf("Kafka has %s of partition %d that are in no block yet",
			model.Plural(int(l.Unbuilt(id)), "record"), id), false
	}
	i := slices.IndexFunc(l.Partitions, func(p ringapi.LogPartition) bool { return p.ID == id })
	switch {
	case !l.FromMetrics && i < 0:
		return "the topic has no records for it", true
	case !l.FromMetrics:
		return fmt.Sprintf("block-builders have committed its end offset %d", l.Partitions[i].End), true
	case i < 0 || l.Partitions[i].Consumers[0].LagUnknown:
		return unknown + "the brokers cannot be read (pass --kafka-config), and no block-builder reports its lag", false
	case !trustMetrics:
		return unknown + "the brokers cannot be read; pass --kafka-config, " +
			"or --force to trust the block-builder's last measured lag of 0", false
	}
	return "its block-builder last measured a lag of 0", true
}

// Unwritable returns the partitions of a ring to which Kafka takes no writes, because the topic lacks them or they have
// no leader. It returns none unless the brokers can be read.
func (r *Reader) Unwritable(ctx context.Context, v *model.Snapshot, ring *model.PartitionRing) (ids []int32) {
	described := product.Named(v.Probes().Product()) // the keys alone also fit tempod, which checks its topic by itself
	if described.Native || v.Probes().Product() == "" || !described.Partitions(ring.Key).BlockBuilders {
		return nil
	}
	l, err := r.Describe(ctx, v)
	if err != nil || l == nil || l.FromMetrics {
		return nil
	}
	for _, p := range ring.Partitions {
		isInTopic := slices.ContainsFunc(l.Partitions, func(in ringapi.LogPartition) bool { return in.ID == p.ID })
		if !isInTopic || slices.Contains(l.Unavailable, p.ID) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}
