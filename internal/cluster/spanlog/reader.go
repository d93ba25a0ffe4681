package spanlog

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Entry is one record of a partition.
type Entry struct {
	Section Section // that the record belongs to
	Offset  int64
	Time    time.Time
	Tenant  string
	Value   []byte // see Decode
	Closes  bool   // the section ends with this record, which has no spans
	// Missing is the number of records before this one that Kafka no longer has. Unless it is 0, the section before has
	// ended early. It is negative if a broker has said that the log has lost its end. The entry is then no record, and
	// the reader returns no other entry after it. Kafka uses the offsets from Offset on again.
	Missing int64
	Behind  int64 // records that follow in the partition; only a Group knows
}

// fetchBytes bounds what one request fetches of a partition, before decompression. A reader that is behind holds two
// such responses, and spans are often ten times larger than their compressed form. A larger batch still arrives, alone.
const fetchBytes = 1 << 20

// Reader reads a partition in order. It is not safe for concurrent use.
type Reader struct {
	client    *Client
	kafka     *kgo.Client
	partition int32
	next      int64 // offset that is expected next
	section   Section
	closed    bool // the section has ended
	pending   []*kgo.Record
	lostEnd   *Entry // see Entry.Missing
	recreated int64  // of the client when the reader began
	// truncations counts the truncations of the partition before the reader began.
	truncations int
}

// Read returns a reader that starts at the first record of a section, which [Client.Status] has shown. Close it at the
// end.
func (c *Client) Read(partition int32, from int64) (*Reader, error) {
	a := c.admitted.Load()
	if a == nil || a.refusal != nil {
		return nil, cmp.Or(c.refusal(), ErrNoTopic)
	}
	kafka, err := c.consume(partition, from)
	if err != nil {
		return nil, err
	}
	return &Reader{client: c, kafka: kafka, partition: partition, next: from, recreated: c.recreated.Load(),
		truncations: a.ledger.entry(partition).known.Truncations}, nil
}

// consume returns a Kafka client that reads a partition from an offset.
//
// By default, the client steps back whenever a broker cannot confirm its position, for example after a change of the
// leader. That would look like a loss, so the client must stay where it is. It then reports only what brokers say.
func (c *Client) consume(partition int32, from int64) (*kgo.Client, error) {
	kafka, err := kgo.NewClient(append(c.options[:len(c.options):len(c.options)],
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{c.cfg.Topic: {partition: kgo.NewOffset().At(from)}}),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.FetchMaxPartitionBytes(fetchBytes), kgo.FetchMaxWait(time.Second),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		return nil, fmt.Errorf("kafka: read partition %d: %w", partition, err)
	}
	return kafka, nil
}

// Close ends the connections of the reader.
func (r *Reader) Close() { r.kafka.Close() }

// Position returns the offset of the next record.
func (r *Reader) Position() int64 { return r.next }

// Buffered reports whether Next returns without waiting.
func (r *Reader) Buffered() bool { return len(r.pending) > 0 }

// ErrNewTopic reports that the topic was created again, so that the offsets of a reader have no meaning.
var ErrNewTopic = errors.New("kafka: the topic was created again")

// Next returns the next record. It waits until there is one or ctx ends.
func (r *Reader) Next(ctx context.Context) (Entry, error) {
	for len(r.pending) == 0 {
		if r.lostEnd != nil {
			return *r.lostEnd, nil
		}
		if err := r.poll(ctx); err != nil {
			return Entry{}, err
		}
	}
	record := r.pending[0]
	r.pending = r.pending[1:]
	missing := record.Offset - r.next
	if missing != 0 {
		r.client.log.Error("Kafka no longer has the records between these offsets; its retention may be too short",
			"partition", r.partition, "expected", r.next, "found", record.Offset)
	}
	r.next = record.Offset + 1
	closes := bytes.Equal(record.Value, closing)
	tenantID, size := string(record.Key), len(record.Value)+1
	if r.section.bytes == 0 || r.closed || missing != 0 || (!closes && r.section.endsBefore(record.Timestamp, size)) {
		r.section = newSection(&r.client.cfg, r.partition, record.Offset, record.Timestamp)
		r.section.truncations = r.truncations
	}
	r.section.add(tenantID, size)
	r.closed = closes
	return Entry{Section: r.section, Offset: record.Offset, Time: record.Timestamp, Tenant: tenantID, Value: record.Value,
		Closes: closes, Missing: missing}, nil
}

// poll waits for up to a second for records, or for a broker to say that records are lost.
func (r *Reader) poll(ctx context.Context) error {
	wait, cancel := context.WithTimeout(ctx, time.Second)
	fetches := r.kafka.PollFetches(wait)
	isIdle := wait.Err() != nil
	cancel()
	if r.recreated != r.client.recreated.Load() {
		return ErrNewTopic
	}
	if err := r.client.refusal(); err != nil {
		return err
	}
	for _, failed := range fetches.Errors() {
		// The new leader has said where its log departs from the records that the reader has seen.
		if loss, ok := errors.AsType[*kgo.ErrDataLoss](failed.Err); ok {
			r.endAt(loss.ResetTo)
			return nil
		}
	}
	// A later call returns the records if ctx has ended.
	r.pending = slices.DeleteFunc(fetches.Records(), func(record *kgo.Record) bool { return record.Offset < r.next })
	if err := ctx.Err(); err != nil {
		return err
	}
	err := fetches.Err()
	if errors.Is(err, kerr.OffsetOutOfRange) && len(r.pending) == 0 {
		return r.relocate(ctx)
	}
	if err != nil && len(r.pending) == 0 && !isIdle {
		return fmt.Errorf("kafka: read partition %d at offset %d: %w", r.partition, r.next, err)
	}
	return nil
}

// relocate continues after a broker has said that the log does not have the reader's position. Either the retention has
// passed that position, or the log has lost its end.
func (r *Reader) relocate(ctx context.Context) error {
	all, err := r.client.extents(ctx)
	if err != nil {
		return err
	}
	extent, ok := all[r.partition]
	if !ok {
		return fmt.Errorf("kafka: read partition %d at offset %d: %w", r.partition, r.next, kerr.OffsetOutOfRange)
	}
	if extent.Begin <= r.next {
		r.endAt(extent.End)
		return nil
	}
	kafka, err := r.client.consume(r.partition, extent.Begin)
	if err != nil {
		return err
	}
	r.kafka.Close()
	r.kafka = kafka
	return nil
}

// endAt ends the reader because the log has lost the records from an offset on. New records may have filled the log
// up again before the broker named that offset, but at least the last record that the reader has seen was lost.
func (r *Reader) endAt(offset int64) {
	offset = min(offset, r.next-1)
	r.client.log.Error("a broker reports that the partition has lost its last records",
		"partition", r.partition, "read", r.next, "end", offset)
	r.lostEnd = &Entry{Section: Section{Partition: r.partition, Start: -1}, Offset: offset, Missing: offset - r.next}
}
