package kafka

import (
	"context"
	"encoding/binary"
	"hash/crc32"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/replication/livestore"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// BuilderOf returns the block-builder of a partition. It is empty without one.
func BuilderOf(r *ring.Ring, partition int32, now time.Time) string {
	return rings.TaskOwner(r, crc32.ChecksumIEEE(binary.BigEndian.AppendUint32(nil, uint32(partition))), now)
}

// logConsumers returns the block-builder and the live-stores that read a partition.
func logConsumers(id int32, builders *ring.Ring, partitions *partition.Ring, now time.Time) []ringapi.LogConsumer {
	out := []ringapi.LogConsumer{{Group: spanlog.BuilderGroup, Instance: BuilderOf(builders, id, now)}}
	if partitions == nil {
		return out
	}
	for _, owner := range partitions.OwnersOf(id) {
		instance, _, _ := partition.OwnerInstance(owner)
		out = append(out, ringapi.LogConsumer{Group: livestore.Group(instance), Instance: instance})
	}
	return out
}

// Describer returns a function that describes the topic and its consumers. It makes the process watch their rings.
func Describer(
	cfg *config.Config, spans *spanlog.Client, r *rings.Rings,
) (func(context.Context) (*ringapi.SpanLog, error), error) {
	builders, err := r.Watch(config.RingBuilder)
	if err != nil {
		return nil, err
	}
	partitions, err := r.WatchPartitions(config.RingPartitions)
	if err != nil {
		return nil, err
	}
	if _, err := r.Watch(config.RingLiveStore); err != nil { // for the page of the partition ring
		return nil, err
	}
	r.AddServices()
	return func(ctx context.Context) (*ringapi.SpanLog, error) {
		now := time.Now()
		return spans.Describe(ctx, func(partition int32) []ringapi.LogConsumer {
			return logConsumers(partition, builders.Ring(), partitions.Ring(), now)
		}, cfg.Ingest.Kafka.GeneratorGroup(), now)
	}, nil
}
