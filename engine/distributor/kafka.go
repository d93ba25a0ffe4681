package distributor

import (
	"context"
	"fmt"
	"sync"

	"github.com/ringctl/ringctl/engine/spanlog"
	"github.com/ringctl/ringctl/engine/tenant"
	"github.com/ringctl/ringctl/engine/trace"
)

// SpanLog writes spans to Kafka. It returns when they are replicated.
type SpanLog interface {
	Write(ctx context.Context, tenantID string, records []spanlog.Record) error
}

// maxRecord bounds the value of a record. Tempo uses the same limit.
const maxRecord = 15_983_616

var encoders = sync.Pool{New: func() any { return new(spanlog.Encoder) }}

// storeInLog writes each trace of a batch to the partition that the partition ring assigns to it.
func (d *Distributor) storeInLog(ctx context.Context, tenantID string, l tenant.Limits, b *trace.Batch) error {
	parts := d.deps.Partitions.Ring()
	if parts == nil {
		return fmt.Errorf("partition ring livestore-partitions: %w", errNoRing)
	}
	if l.Ingestion.TenantShardSize > 0 {
		parts = parts.ShuffleShard(tenantID, l.Ingestion.TenantShardSize)
	}
	var records []spanlog.Record
	open := map[int32]*spanlog.Encoder{} // records that still have room
	var otlp []byte
	for t := range b.Traces() {
		id := b.TraceID(t)
		partition, err := parts.ActivePartitionForKey(trace.Token(tenantID, id))
		if err != nil {
			return fmt.Errorf("partition ring livestore-partitions: trace %s: %w; see: ringctl partitions", id, err)
		}
		e := open[partition]
		if e == nil {
			e = encoders.Get().(*spanlog.Encoder)
			open[partition] = e
		}
		otlp = b.AppendTrace(otlp[:0], t)
		if e.Len() > 0 && e.Len()+len(otlp)+64 > maxRecord {
			records = append(records, spanlog.Record{Partition: partition, Value: e.Take()})
		}
		e.Add(id, otlp)
	}
	for partition, e := range open {
		records = append(records, spanlog.Record{Partition: partition, Value: e.Take()})
		encoders.Put(e)
	}
	return d.deps.SpanLog.Write(ctx, tenantID, records)
}
