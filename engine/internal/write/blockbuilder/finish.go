package blockbuilder

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// statusTimeout bounds the delay of a shutdown while Kafka is down.
const statusTimeout = 3 * time.Second

// Finish ends the open sections of this builder's partitions, and writes all their records into blocks. Call it after
// [Builder.Run] has returned. The records that it does not reach stay in the log for the next builder.
func (b *Builder) Finish(ctx context.Context) error {
	b.finishing.Store(true)
	limited, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	status, err := b.spans.Status(limited)
	if err != nil {
		return err
	}
	var all errgroup.Group
	for partition, s := range status {
		if s.Next() >= s.End || s.Lost() > 0 || s.Unverified || !b.cfg.Owns(partition) {
			continue
		}
		all.Go(func() error {
			if err := b.finishPartition(ctx, partition, s); err != nil {
				return fmt.Errorf("partition %d: %w", partition, err)
			}
			return nil
		})
	}
	return all.Wait()
}

// finishPartition builds the records before s.End. Distributors may go on writing, so it does not wait for later ones.
func (b *Builder) finishPartition(ctx context.Context, partition int32, s spanlog.PartitionStatus) error {
	if err := b.closeOpenSection(ctx, partition, s); err != nil {
		return err
	}
	for {
		status, err := b.spans.Status(ctx)
		if err != nil {
			return err
		}
		current := status[partition]
		if current.Next() >= min(s.End, current.End) || current.Lost() > 0 || current.Unverified ||
			!b.cfg.Owns(partition) {
			return nil
		}
		if _, err := b.build(ctx, partition, current); err != nil {
			return err
		}
	}
}

// closeOpenSection appends the record that ends a section. It needs a tenant, and takes that of the first unbuilt one.
func (b *Builder) closeOpenSection(ctx context.Context, partition int32, s spanlog.PartitionStatus) error {
	r, err := b.spans.Read(partition, s.Next())
	if err != nil {
		return err
	}
	defer r.Close()
	first, err := r.Next(ctx)
	if err != nil {
		return err
	}
	return b.spans.CloseSection(ctx, partition, first.Tenant)
}
