package spanlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

// auditState holds the results of this process's audits of one topic.
type auditState struct {
	mu     sync.Mutex
	ledger *ledger
	// All records that were written before built are in blocks. ends has the ends of the partitions at endsAt, which
	// becomes built when the blocks have reached them. So no clock of a writer matters.
	built, endsAt time.Time
	ends          map[int32]int64
	busyAt        time.Time // when the topic last had new records, or records that were in no block

	retentionRisk atomic.Pointer[string]

	// Only the caller of Audit uses these.
	synced                topicUse // what the bucket has last been told
	syncedAt, refreshedAt time.Time
}

// topicUse selects whether an audit opens or closes the topic.
type topicUse int

const (
	useUnknown topicUse = iota // other processes decide
	useOpen
	useClosed
)

const (
	// syncPeriod is the time between two looks at the open topics, while nothing changes.
	syncPeriod = time.Minute
	// refreshPeriod is the time after which the note of an open topic gets a later time.
	refreshPeriod = 10 * time.Minute
)

// builtUntil returns the time before which all records are in blocks, or the zero time if this process does not know.
func (a *auditState) builtUntil(l *ledger) time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ledger != l {
		return time.Time{}
	}
	return a.built
}

// backlogAge returns for how long this process has seen records wait for their blocks.
func (a *auditState) backlogAge() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Since(a.endsAt)
}

// observe takes the status that was read at a time. It returns for how long the topic has been without work.
func (a *auditState) observe(l *ledger, all map[int32]PartitionStatus, isWhole bool, at time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ledger != l {
		a.ledger, a.built, a.ends, a.endsAt, a.busyAt = l, time.Time{}, nil, at, at
	}
	hasReached, isBuilt, ends := isWhole, isWhole, map[int32]int64{}
	for id, s := range all {
		hasReached, isBuilt, ends[id] = hasReached && s.Next() >= a.ends[id], isBuilt && s.Next() >= s.End, s.End
	}
	if !isBuilt || (a.ends != nil && !maps.Equal(ends, a.ends)) {
		a.busyAt = at
	}
	switch {
	case isBuilt:
		a.built, a.ends, a.endsAt = at, ends, at
	case hasReached && a.ends != nil:
		a.built, a.ends, a.endsAt = a.endsAt, ends, at
	case isWhole && a.ends == nil:
		a.ends, a.endsAt = ends, at
	}
	return at.Sub(a.busyAt)
}

// Audit compares the log with the blocks. It marks the records that are in neither, and keeps the note in the bucket
// that the topic is open. Every process on the write path calls it every few seconds, from one goroutine, so a loss is
// found whichever component is running.
func (c *Client) Audit(ctx context.Context) error {
	l, topic, err := c.currentLedger(ctx)
	if err != nil {
		return err
	}
	at := time.Now()
	all, err := c.status(ctx, l)
	if err != nil && !IsDenied(err) { // a distributor needs no permission on the group of the block-builders
		return err
	}
	quiet := c.audit.observe(l, all, len(all) >= len(topic.Partitions), at)
	c.audit.retentionRisk.Store(new(c.retentionRisk(ctx, all)))
	use, errs := useUnknown, []error{}
	for id, s := range all {
		errs = append(errs, c.SkipDeleted(ctx, id, s))
		if s.Next() < s.End && !s.Unverified {
			use = useOpen
		}
	}
	if c.writes() {
		use = useOpen
	} else if !c.in.InUse() && quiet > 0 && quiet >= c.in.Visible {
		use = useClosed
	}
	if use == useOpen || c.in.InUse() {
		c.isClosed.Store(false)
	}
	return errors.Join(append(errs, c.tellBucket(ctx, l, use))...)
}

// tellBucket opens or closes the topic. While the processes of a cluster disagree on whether Kafka is in use, each
// repeats its view, so the view that remains after a rolling restart wins.
func (c *Client) tellBucket(ctx context.Context, l *ledger, use topicUse) error {
	a := &c.audit
	if (use == a.synced || use == useUnknown) && time.Since(a.syncedAt) < syncPeriod {
		return nil
	}
	if c.admitted.Load().doubt != nil { // under a wrong ID, the topic would count as another one, and as lost
		if next, err := c.admit(ctx, true); err != nil || next.ledger != l || next.doubt != nil {
			return cmp.Or(err, errNoBucket)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	refresh := use == useOpen && time.Since(a.refreshedAt) > refreshPeriod && !a.builtUntil(l).IsZero()
	if _, err := c.syncOpen(ctx, l, use == useOpen, refresh); err != nil {
		return err
	}
	if use == useClosed {
		if err := c.in.Bucket.Delete(ctx, openPrefix+l.topicID); err != nil {
			return err
		}
		if a.synced != useClosed {
			c.log.Info(closedMessage+", and no tenant writes to it; ingest.kafka can be removed", "topic", c.cfg.Topic)
		}
	}
	if refresh {
		a.refreshedAt = time.Now()
	}
	a.synced, a.syncedAt = use, time.Now()
	return nil
}

// CloseIfBuilt closes the topic if blocks have all its records. Call it only when no other process can write.
func (c *Client) CloseIfBuilt(ctx context.Context) error {
	l, topic, err := c.currentLedger(ctx)
	if err != nil {
		return err
	}
	all, err := c.status(ctx, l)
	if err != nil || !allBuilt(all, topic) {
		return err
	}
	return c.in.Bucket.Delete(ctx, openPrefix+l.topicID)
}

// SkipDeleted moves the progress of a partition past the records that Kafka has deleted before they were in a block,
// and marks them as lost. It does nothing until live-stores have had the time to upload their copies. Meanwhile a
// live-store has the spans for queries, or reports that it lacks them.
func (c *Client) SkipDeleted(ctx context.Context, partition int32, s PartitionStatus) error {
	l := c.admitted.Load().ledger
	e := l.update(partition, func(e *ledgerEntry) {
		if s.Lost() == 0 {
			e.holeAt = time.Time{}
		} else if e.holeAt.IsZero() {
			e.holeAt = time.Now()
		}
	})
	if s.Lost() == 0 || time.Since(e.holeAt) < c.in.RescueTime || c.in.NoteLoss == nil {
		return nil
	}
	if err := l.read(ctx, c.in.Bucket, partition); err != nil || l.entry(partition).known.isAfter(s.Built) {
		return err
	}
	first, err := c.admin.ListOffsetsAfterMilli(ctx, 0, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return fmt.Errorf("kafka: %w", err)
	}
	until := time.Now()
	if o, ok := first.Lookup(c.cfg.Topic, partition); ok && o.Err == nil && o.Timestamp > 0 {
		until = time.UnixMilli(o.Timestamp)
	}
	_, err = c.Skip(ctx, partition, s.Built, s.Begin, until)
	return err
}

// Skip marks the records from the end of a progress up to offset as lost, and returns the progress behind them. They
// were written before a time.
func (c *Client) Skip(
	ctx context.Context, partition int32, p Progress, offset int64, until time.Time,
) (Progress, error) {
	if err := c.noteLoss(ctx, partition, p, until); err != nil {
		return p, err
	}
	lost := offset - p.Next()
	c.log.Error("Kafka has deleted records before they were in a block; see: ringctl traces losses",
		"partition", partition, "records", lost)
	p.Floor, p.Uncounted = offset, p.Uncounted+lost
	return c.saveProgress(ctx, partition, p.with(offset, time.Now()))
}

// Rewind handles a log that ends before its progress, because brokers have lost records and new ones take their
// offsets. Records that were in no block may be among them. Building continues at the last boundary before the end.
func (c *Client) Rewind(ctx context.Context, partition int32, p Progress, end int64) (Progress, error) {
	if err := c.noteLoss(ctx, partition, p, time.Now()); err != nil {
		return p, err
	}
	c.log.Error("Kafka has lost the end of a partition; building continues from an earlier offset",
		"partition", partition, "built", p.Next(), "end", end)
	all, err := c.extents(ctx)
	if err != nil {
		return p, err
	}
	p = p.Until(end)
	from := max(p.Next(), all[partition].Begin)
	p.Truncations, p.Floor = p.Truncations+1, from
	return c.saveProgress(ctx, partition, p.with(from, time.Now()))
}

// noteLoss marks the results of a partition, from the last time at which all was in blocks.
func (c *Client) noteLoss(ctx context.Context, partition int32, p Progress, until time.Time) error {
	l, err := c.sign(ctx, &p)
	if err != nil {
		return err
	}
	from := c.audit.builtUntil(l)
	t, isOpen, err := readOpen(ctx, c.in.Bucket, l.topicID)
	if err != nil {
		return err
	}
	if isOpen && t.BuiltUntil.After(from) {
		from = t.BuiltUntil
	}
	if from.IsZero() || from.After(until) { // the note is younger than the loss, as after an upgrade
		from = time.Unix(0, 0)
		if n := len(p.Boundaries); n > 0 { // the last commit may be a whole section later than the first lost record
			from = time.Unix(min(p.Boundaries[max(0, n-3)].Unix, until.Unix()), 0)
		}
	}
	return c.in.NoteLoss(ctx, Loss{l.topicID, partition, from, until})
}
