package distributor

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// SpanLog writes spans to Kafka. It returns when they are replicated.
type SpanLog interface {
	Write(ctx context.Context, tenantID string, records []spanlog.Record) error
	// RecordLimit returns the size of the largest value that the log accepts now.
	RecordLimit() int
	// CheckLeaders returns an error if one of the partitions has no leader.
	CheckLeaders(ctx context.Context, partitions []int32) error
}

// traceFraming bounds what a record adds to the spans of a trace.
const traceFraming = 32

var encoders = sync.Pool{New: func() any { return new(spanlog.Encoder) }}

// storeInLog writes each trace of a batch to the partition that the partition ring assigns to it.
func (d *Distributor) storeInLog(ctx context.Context, tenantID string, l tenant.Limits, b *trace.Batch, out *Outcome) error {
	parts := d.deps.Partitions.Ring()
	if parts == nil {
		return fmt.Errorf("partition ring livestore-partitions: %w", errNoRing)
	}
	if l.Ingestion.TenantShardSize > 0 {
		parts = parts.ShuffleShard(tenantID, l.Ingestion.TenantShardSize)
	}
	for {
		limit := d.deps.SpanLog.RecordLimit()
		records, tooLarge, ofTraces, err := encodeRecords(tenantID, parts, b, limit)
		if err == nil {
			err = d.deps.SpanLog.Write(ctx, tenantID, records)
		}
		if errors.Is(err, spanlog.ErrTooLarge) && d.deps.SpanLog.RecordLimit() < limit {
			continue // the log has learned the limit of its topic
		}
		d.metrics.kafka.count(records, err)
		if err == nil && tooLarge > 0 {
			d.noteRefused(ctx, tenantID, ofTraces)
			d.discard(out, tenantID, "span_too_large", tooLarge, fmt.Sprintf("SPAN_TOO_LARGE: %d spans: a record in Kafka is limited to %d bytes "+
				"(ingest.kafka.producer_max_record_size_bytes, max.message.bytes of the topic)", tooLarge, limit))
		}
		return err
	}
}

// encodeRecords returns the traces of a batch as records of at most limit bytes, and the number of spans that fit
// none, with their traces.
func encodeRecords(
	tenantID string, parts *partition.Ring, b *trace.Batch, limit int,
) (records []spanlog.Record, tooLarge int, ofTraces []trace.ID, err error) {
	open := map[int32]*spanlog.Encoder{} // records that still have room
	add := func(to int32, id trace.ID, otlp []byte) {
		e := open[to]
		if e == nil {
			e = encoders.Get().(*spanlog.Encoder)
			open[to] = e
		}
		if e.Len()+len(otlp)+traceFraming > limit {
			records = append(records, spanlog.Record{Partition: to, Value: e.Take()})
		}
		e.Add(id, otlp)
	}
	var otlp []byte
	for t := range b.Traces() {
		id := b.TraceID(t)
		to, err := parts.ActivePartitionForKey(trace.Token(tenantID, id))
		if err != nil {
			return nil, 0, nil, fmt.Errorf(
				"partition ring livestore-partitions: trace %s: %w; see: ringctl partitions", id, err)
		}
		if otlp = b.AppendTrace(otlp[:0], t); len(otlp)+traceFraming <= limit {
			add(to, id, otlp)
			continue
		}
		split, left, err := trace.Split(otlp, limit-traceFraming)
		if err != nil {
			return nil, 0, nil, err
		}
		tooLarge += left
		if left > 0 {
			ofTraces = append(ofTraces, id)
		}
		for _, part := range split {
			add(to, id, part)
		}
	}
	for to, e := range open {
		records = append(records, spanlog.Record{Partition: to, Value: e.Take()})
		encoders.Put(e)
	}
	return records, tooLarge, ofTraces, nil
}
