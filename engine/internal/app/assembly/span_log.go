package assembly

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/replication/livestore"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/write/blockbuilder"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/awsauth"
)

// writePath returns the write path of a tenant.
func (e *Engine) writePath(tenantID string) string {
	return cmp.Or(e.limits.limits(tenantID).Ingestion.WritePath, e.cfg.Distributor.WritePath)
}

// openSpanLog connects to Kafka and creates the topic.
func (e *Engine) openSpanLog() (err error) {
	if !e.cfg.UsesKafka() {
		return nil
	}
	kafka := e.cfg.Ingest.Kafka
	if kafka.AWS == nil {
		kafka.AWS = awsauth.NewMSK(kafka.MSKRegion)
	}
	if e.spans, err = spanlog.Open(kafka, e.log.With("component", "span log")); err != nil {
		return err
	}
	e.closers = append(e.closers, e.spans.Close)
	w := &topicWatcher{log: e.log, address: e.cfg.Ingest.Kafka.Address}
	switch {
	case e.cfg.Has(config.TargetLiveStore), e.cfg.Has(config.TargetBuilder):
		w.prepare = e.spans.Prepare
	case e.cfg.Has(config.TargetDistributor), e.cfg.Has(config.TargetGenerator):
		w.prepare = e.spans.PrepareTopic
	default: // the process uses Kafka only to describe it to ringctl
		return nil
	}
	e.readyForKafka("span log", w.ready)
	e.services = append(e.services, service{"span log", w.run})
	return nil
}

// readyForKafka adds a condition of readiness if Kafka is the default write path. Otherwise its loss concerns only some tenants.
func (e *Engine) readyForKafka(name string, check func() error) {
	if e.cfg.Distributor.WritePath == config.PathKafka {
		e.ready.add(name, check)
	}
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
	e.pending = &newPartitions{e: e, owned: owned, liveStores: liveStores}
	f, err := livestore.NewFollower(livestore.FollowerConfig{Partition: partition, Visible: e.visibleAfter(),
		Uses:  func(tenantID string) bool { return e.writePath(tenantID) == config.PathKafka },
		Group: livestore.Group(e.cfg.Instance.ID), Lag: spanlog.NewLag(e.reg), IsUnused: e.pending.ownIsUnused,
		Store: e.accounted(recent.Config{
			Dir: filepath.Join(e.cfg.Storage.Trace.WAL.Path, "span-log"), TenantBytes: c.MaxTenantBytes, NodeBytes: c.MaxNodeBytes, KeepLocal: c.KeepBlocks,
		})}, e.spans, e.log.With("component", "span log"), e.componentMetrics("span-log"))
	if err != nil {
		return nil, fmt.Errorf("live-store: %w", err)
	}
	e.readyForKafka("span log of partition "+strconv.Itoa(int(partition)), f.Ready)
	e.services = append(e.services, service{"span log reader", f.Run})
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
	instance, err := e.rings.join(config.RingBuilder)
	if err != nil {
		return err
	}
	e.takeRingServices()
	log := e.log.With("component", config.TargetBuilder)
	b := blockbuilder.New(blockbuilder.Config{
		Owns: func(partition int32) bool {
			return builderOf(instance.Ring(), partition, time.Now()) == instance.ID()
		},
		Open: func(s spanlog.Section) (blockbuilder.Store, error) {
			return recent.Open(e.accounted(recent.Config{
				Dir:     filepath.Join(e.cfg.Storage.Trace.WAL.Path, "block-builder", strconv.Itoa(int(s.Partition))),
				BlockID: s.BlockID, Upload: e.uploadBesideReserve, FlushConcurrency: flushConcurrency,
			}), log, nil)
		},
		Concurrency: e.cfg.Builder.Concurrency, NoteDeleted: e.register.NoteDeleted,
	}, e.spans, log, e.reg)
	e.risks.backlogs = append(e.risks.backlogs, b.Backlog)
	e.services = append(e.services, service{config.TargetBuilder, b.Run})
	return nil
}

// builderOf returns the block-builder of a partition. It is empty without one.
func builderOf(r *ring.Ring, partition int32, now time.Time) string {
	return taskOwner(r, crc32.ChecksumIEEE(binary.BigEndian.AppendUint32(nil, uint32(partition))), now)
}

// openSpanLogStatus returns a function that describes the topic and its consumers, nil without Kafka.
func (e *Engine) openSpanLogStatus() (func(context.Context) (*ringapi.SpanLog, error), error) {
	if e.spans == nil {
		return nil, nil
	}
	builders, err := e.rings.watch(config.RingBuilder)
	if err != nil {
		return nil, err
	}
	partitions, err := e.rings.watchPartitions(config.RingPartitions)
	if err != nil {
		return nil, err
	}
	if _, err := e.rings.watch(config.RingLiveStore); err != nil { // for the page of the partition ring
		return nil, err
	}
	e.takeRingServices()
	return func(ctx context.Context) (*ringapi.SpanLog, error) {
		now := time.Now()
		return e.spans.Describe(ctx, func(partition int32) []ringapi.LogConsumer {
			return logConsumers(partition, builders.Ring(), partitions.Ring(), now)
		}, generatorGroup(&e.cfg), now)
	}, nil
}

// logConsumers returns the block-builder and the live-stores that read a partition.
func logConsumers(id int32, builders *ring.Ring, partitions *partition.Ring, now time.Time) []ringapi.LogConsumer {
	out := []ringapi.LogConsumer{{Group: spanlog.BuilderGroup, Instance: builderOf(builders, id, now)}}
	if partitions == nil {
		return out
	}
	for _, owner := range partitions.OwnersOf(id) {
		instance, _, _ := partition.OwnerInstance(owner)
		out = append(out, ringapi.LogConsumer{Group: livestore.Group(instance), Instance: instance})
	}
	return out
}
