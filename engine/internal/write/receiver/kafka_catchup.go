package receiver

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// When a tenant is over a limit, the group's reader leaves the tenant's records of that partition in Kafka, and goes on
// with the other tenants. A reader of the tenant's own reads the partition again from the refused record, as fast as
// the limit allows. When it has reached the group's reader, that reader takes the tenant's records again. So each
// record belongs to exactly one of the two, and waits in Kafka, and not in memory.

const (
	// maxCatchingUp bounds the readers of tenants that are open at once. Further tenants take turns with them.
	maxCatchingUp = 16
	// catchUpTurn is the time from its first record after which such a reader closes, if another one waits.
	catchUpTurn = time.Second
	// catchUpBytes bounds the records that such a reader fetches at once.
	catchUpBytes = 512 << 10
	// catchUpPoll is the time after which such a reader notices further partitions in which its tenant is behind.
	catchUpPoll = 500 * time.Millisecond
	// catchUpLinger is the time for which it keeps its connections, because a tenant near its limit soon returns.
	catchUpLinger = 30 * time.Second
)

// skipsBehind passes a record if its tenant is behind in the partition.
func (k *kafkaReader) skipsBehind(record *kgo.Record) bool {
	k.progress.mu.Lock()
	defer k.progress.mu.Unlock()
	a := k.progress.of(record)
	if len(a.Behind) == 0 {
		return false
	}
	_, isBehind := a.Behind[orgOf(record)]
	if isBehind {
		a.pass(record)
	}
	return isBehind
}

// leaveBehind hands a refused record, and the later ones of its tenant, to the tenant's own reader. It reports whether
// that is possible.
func (k *kafkaReader) leaveBehind(record *kgo.Record) bool {
	k.progress.mu.Lock()
	defer k.progress.mu.Unlock()
	if !k.r.cfg.MultiTenant {
		return false
	}
	tenantID, a := orgOf(record), k.progress.of(record)
	a.Behind[tenantID] = record.Offset
	a.pass(record)
	k.ensureCatchUp(tenantID)
	return true
}

// ensureCatchUp has [kafkaReader.runCatchUps] start the reader of a tenant. The caller holds the lock of the progress.
func (k *kafkaReader) ensureCatchUp(tenantID string) {
	if k.progress.catchingUp[tenantID] {
		return
	}
	k.progress.catchingUp[tenantID] = true
	k.toStart = append(k.toStart, tenantID)
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// backlog is the part of a partition that the reader of a tenant is reading.
type backlog struct {
	*assignment
	at int64 // the tenant's offset in Behind, as that reader has last seen or set it
}

// catchUp is the reader of one tenant, for one turn.
type catchUp struct {
	k       *kafkaReader
	tenant  string
	client  *kgo.Client
	reading map[topicPartition]*backlog
	began   time.Time // when it took its first record
	hasLeft bool      // it has ended its turn at a refused record, and must take no later one
}

// catchUp reads the records of a tenant until it has not been behind for a while, or ctx ends.
func (k *kafkaReader) catchUp(ctx context.Context, tenantID string) {
	k.r.log.Warn("a tenant is over a limit, so its records wait in Kafka while other tenants go on", "tenant", tenantID)
	for isBehind := true; isBehind && ctx.Err() == nil; {
		k.wantTurns.Add(1)
		if k.turns.Acquire(ctx, 1) == nil {
			c := &catchUp{k: k, tenant: tenantID, reading: map[topicPartition]*backlog{}}
			isBehind = c.run(ctx)
			k.turns.Release(1)
		}
		k.wantTurns.Add(-1)
	}
}

// run reads for one turn. It returns false if it has given up the tenant.
func (c *catchUp) run(ctx context.Context) (isBehind bool) {
	var err error
	c.client, err = kgo.NewClient(c.k.catchUpOptions...)
	if err != nil {
		c.k.r.log.Error("cannot read the waiting records of a tenant; retrying", "tenant", c.tenant, "error", err)
		_ = clock.Sleep(ctx, commitInterval) // the caller checks ctx
		return true
	}
	defer c.client.Close()
	for busy := time.Now(); ctx.Err() == nil && !c.hasLeft && !c.isTurnOver(); {
		if !c.follow(c.othersWait() || time.Since(busy) >= catchUpLinger) {
			return false
		}
		if len(c.reading) > 0 {
			busy = time.Now()
		}
		poll, cancel := context.WithTimeout(ctx, catchUpPoll)
		fetches := c.client.PollFetches(poll)
		cancel()
		c.k.logErrors(fetches)
		fetches.EachPartition(c.reportExpired)
		fetches.EachRecord(func(record *kgo.Record) { c.take(ctx, record) })
	}
	return true
}

func (c *catchUp) othersWait() bool { return c.k.wantTurns.Load() > maxCatchingUp }

func (c *catchUp) isTurnOver() bool {
	return c.othersWait() && !c.began.IsZero() && time.Since(c.began) >= catchUpTurn
}

// follow makes the client read the partitions in which the tenant is behind. With mayEnd, it gives up the tenant and
// returns false if there are none.
func (c *catchUp) follow(mayEnd bool) bool {
	p := &c.k.progress
	ended, begun := map[string][]int32{}, startOffsets{}
	p.mu.Lock()
	for key := range c.reading {
		if c.current(key) == nil {
			delete(c.reading, key)
			ended[key.topic] = append(ended[key.topic], key.partition)
		}
	}
	for key, a := range p.partitions {
		if from, isBehind := a.Behind[c.tenant]; isBehind && c.reading[key] == nil {
			if begun[key.topic] == nil {
				begun[key.topic] = map[int32]kgo.Offset{}
			}
			c.reading[key], begun[key.topic][key.partition] = &backlog{a, from}, kgo.NewOffset().At(from)
		}
	}
	ends := mayEnd && len(c.reading) == 0
	if ends {
		delete(p.catchingUp, c.tenant)
	}
	p.mu.Unlock()
	c.client.RemoveConsumePartitions(ended)
	c.client.AddConsumePartitions(begun)
	return !ends
}

// current returns the backlog of a partition, or nil if it has ended, or is not the one that the client is reading. The
// caller holds the lock of the progress.
func (c *catchUp) current(key topicPartition) *backlog {
	b := c.reading[key]
	if b == nil || c.k.progress.partitions[key] != b.assignment {
		return nil
	}
	if from, isBehind := b.Behind[c.tenant]; !isBehind || from != b.at {
		return nil
	}
	return b
}

// reportExpired logs it if Kafka has deleted records for which the tenant was too slow.
func (c *catchUp) reportExpired(p kgo.FetchTopicPartition) {
	if b := c.reading[topicPartition{p.Topic, p.Partition}]; b != nil && b.at >= 0 && b.at < p.LogStartOffset {
		c.k.r.log.Error("Kafka has deleted records that were waiting for the limit of their tenant; raise the limit, "+
			"or the retention of the topic", "tenant", c.tenant, "topic", p.Topic, "partition", p.Partition,
			"from", b.at, "to", p.LogStartOffset)
	}
}

// take stores a record if it is the tenant's, and moves the tenant's offset past it.
func (c *catchUp) take(ctx context.Context, record *kgo.Record) {
	p, key := &c.k.progress, topicPartition{record.Topic, record.Partition}
	isObsolete := func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		b := c.current(key)
		if b != nil && record.Offset >= b.Next { // the records in between have expired, or were compacted
			c.advance(b, b.Next)
			return true
		}
		return b == nil
	}
	if ctx.Err() != nil || c.hasLeft || isObsolete() {
		return
	}
	if c.began.IsZero() {
		c.began = time.Now()
	}
	leaves := func(error) bool {
		c.hasLeft = c.isTurnOver()
		return c.hasLeft || isObsolete()
	}
	if orgOf(record) == c.tenant && c.k.store(ctx, record, leaves) != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if b := c.current(key); b != nil {
		c.advance(b, record.Offset+1)
	}
}

// advance notes that the tenant's records before an offset are stored.
func (c *catchUp) advance(b *backlog, offset int64) {
	b.at, b.Behind[c.tenant], b.isChanged = offset, offset, true
	if offset >= b.Next {
		b.at = -1 // the client has read further, so it must start anew even if the next record is refused
		delete(b.Behind, c.tenant)
	}
}
