package spanlog

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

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
	// Missing is the number of records before this one that Kafka no longer has. It is negative if Kafka has lost the
	// end of the log, and uses its offsets again. Unless it is 0, the section before has ended early.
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
	recreated int64 // of the client when the reader began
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
	kafka, err := kgo.NewClient(append(c.options[:len(c.options):len(c.options)],
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{c.cfg.Topic: {partition: kgo.NewOffset().At(from)}}),
		kgo.FetchMaxPartitionBytes(fetchBytes), kgo.FetchMaxWait(time.Second),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		return nil, fmt.Errorf("kafka: read partition %d: %w", partition, err)
	}
	return &Reader{client: c, kafka: kafka, partition: partition, next: from, recreated: c.recreated.Load(),
		truncations: a.ledger.entry(partition).known.Truncations}, nil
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
		poll, cancel := context.WithTimeout(ctx, time.Second)
		fetches := r.kafka.PollFetches(poll)
		idle := poll.Err() != nil
		cancel()
		if r.recreated != r.client.recreated.Load() {
			return Entry{}, ErrNewTopic
		}
		if err := r.client.refusal(); err != nil {
			return Entry{}, err
		}
		r.pending = fetches.Records() // a later call returns them if ctx has ended
		if err := ctx.Err(); err != nil {
			return Entry{}, err
		}
		if err := fetches.Err(); err != nil && len(r.pending) == 0 && !idle {
			return Entry{}, fmt.Errorf("kafka: read partition %d at offset %d: %w", r.partition, r.next, err)
		}
	}
	record := r.pending[0]
	r.pending = r.pending[1:]
	missing := record.Offset - r.next
	if missing != 0 {
		r.client.log.Error("Kafka no longer has the records between these offsets; retention is too short or the log was truncated",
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
