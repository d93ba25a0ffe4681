package assembly

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/app/kafka"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/replication/livestore"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/write/blockbuilder"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// rescueTime lets a live-store look at the log several times, and upload what it has found missing there.
const rescueTime = 30 * time.Second

// installation describes this cluster to the span log.
func (e *Engine) installation() spanlog.Installation {
	in := spanlog.Installation{
		Bucket: kafka.Bucket{Of: e.storage.Bucket}, Label: e.cfg.Memberlist.ClusterLabel,
		InUse:    func() bool { return slices.Contains(e.limits.WritePaths(), config.PathKafka) },
		IsWriter: e.cfg.Has(config.TargetDistributor), RescueTime: rescueTime,
		Visible: horizon.ListedAfter(e.cfg.Storage.Trace.Poll),
	}
	if e.followsDisks() {
		in.NoteLoss = func(ctx context.Context, l spanlog.Loss) error {
			return e.register.NoteDeleted(ctx, l.TopicID, l.Partition, l.From, l.To)
		}
	}
	return in
}

// openSpanLog connects to Kafka, if a write path uses it.
func (e *Engine) openSpanLog() (err error) {
	e.spans, err = kafka.Open(e.cfg, e.installation(), e.life)
	return err
}

// checkLeftKafka refuses a configuration without Kafka while a topic may have spans that are in no block. Queries would
// lack them without a mark.
func (e *Engine) checkLeftKafka(ctx context.Context) error {
	concerned := []string{config.TargetDistributor, config.TargetLiveStore, config.TargetQuerier}
	if e.cfg.UsesKafka() || e.storage.WasDown || !slices.ContainsFunc(concerned, e.cfg.Has) {
		return nil
	}
	err := e.installation().CheckLeft(ctx, e.cfg.Ingest.Kafka.AbandonTopic)
	if err != nil && !errors.Is(err, spanlog.ErrRefused) {
		e.log.Warn("cannot check whether the cluster has left spans in Kafka", "err", err)
		return nil
	}
	return err
}

// readable returns an error while a live-store cannot read its partition from Kafka. If most tenants write to the
// partitions directly, they must not depend on Kafka.
func (e *Engine) readable(follower replica.Follower) error {
	if f, ok := follower.(*livestore.Follower); ok && e.cfg.Distributor.WritePath != config.PathPartitions {
		return f.Readable()
	}
	return nil
}

// openFollower lets a live-store read its partition of the span log. It returns nil without one.
func (e *Engine) openFollower(owned *membership.Partition, liveStores func() *ring.Ring) (replica.Follower, error) {
	if e.spans == nil {
		return nil, nil
	}
	c, partition := e.cfg.LiveStore.Recent, owned.ID()
	e.pending = &kafka.NewPartitions{
		Kafka: e.spans, Gossip: e.rings.Cluster, Owned: owned, LiveStores: liveStores,
		VisibleAfter: horizon.ListedAfter(e.cfg.Storage.Trace.Poll),
	}
	f, err := livestore.NewFollower(livestore.FollowerConfig{Partition: partition, Visible: horizon.VisibleAfter(e.cfg),
		Uses: func(tenantID string) bool {
			return e.limits.WritePath(tenantID) == config.PathKafka || e.spans.IsDraining()
		},
		Group: livestore.Group(e.cfg.Instance.ID), Lag: spanlog.NewLag(e.life.Metrics), IsUnused: e.pending.OwnIsUnused,
		Upload: e.storage.UploadBesideReserve, UploadTimeout: e.shutdown.UploadTimeout(),
		Store: e.memory.accounted(recent.Config{
			Dir: filepath.Join(e.cfg.Storage.Trace.WAL.Path, "span-log"), TenantBytes: c.MaxTenantBytes,
			NodeBytes: c.MaxNodeBytes, KeepLocal: c.KeepBlocks,
		})}, e.spans, e.log.With("component", "span log"), e.componentMetrics("span-log"))
	if err != nil {
		return nil, fmt.Errorf("live-store: %w", err)
	}
	kafka.RequireIfDefault(e.cfg, e.life, "span log of partition "+strconv.Itoa(int(partition)), f.Ready)
	e.life.Add("span log reader", f.Run)
	return f, nil
}

// openBuilder builds blocks from the span log, if this process is a block-builder.
func (e *Engine) openBuilder() error {
	switch {
	case !e.cfg.Has(config.TargetBuilder):
		return nil
	case e.spans == nil && e.cfg.Has(config.TargetAll):
		return nil
	case e.spans == nil:
		return errors.New("block-builder: set ingest.kafka.address")
	}
	instance, err := e.rings.Join(config.RingBuilder)
	if err != nil {
		return err
	}
	e.rings.AddServices()
	log := e.log.With("component", config.TargetBuilder)
	e.builder = blockbuilder.New(blockbuilder.Config{
		Owns: func(partition int32) bool {
			return kafka.BuilderOf(instance.Ring(), partition, time.Now()) == instance.ID()
		},
		Open: func(partition int32, blockID func(tenantID string) string) (blockbuilder.Store, error) {
			return recent.Open(e.memory.accounted(recent.Config{
				Dir:     filepath.Join(e.cfg.Storage.Trace.WAL.Path, "block-builder", strconv.Itoa(int(partition))),
				BlockID: blockID, Upload: e.storage.UploadBesideReserve, FlushConcurrency: flushConcurrency,
			}), log, nil)
		},
		Concurrency: e.cfg.Builder.Concurrency,
	}, e.spans, log, e.life.Metrics)
	if e.cfg.LiveStore.Recent.FlushOnShutdown {
		e.shutdown.AddBuilder(e.builder)
	}
	e.life.Add(config.TargetBuilder, e.rings.AfterJoin(e.builder.Run))
	return nil
}
