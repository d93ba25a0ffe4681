package livestore

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// This file keeps the invariant that a follower gives up a block only after a block-builder has uploaded its records,
// or after the follower has uploaded the block itself. It does that when Kafka no longer has the records.

// unbuilt describes a block of the follower whose records are not known to be in the bucket.
type unbuilt struct {
	from, to int64 // offset of the first record, and the one behind the last
	fate     fate
}

// fate selects the component that brings the records of a block into the bucket.
type fate int

const (
	// awaited blocks have records that a block-builder can still read.
	awaited fate = iota
	// orphaned blocks have records that no block-builder will read. The follower uploads them.
	orphaned
	// displaced blocks are orphaned, and a block-builder may write other records under their ID. So the follower
	// uploads them with a new ID.
	displaced
)

// cut ends the blocks of the current section. isWhole says that the follower has read the section to its end. The
// caller holds f.adding.
func (f *Follower) cut(ctx context.Context, isWhole bool) error {
	f.mu.Lock()
	f.head.isCut = true
	f.head.isPart = f.head.isPart || !isWhole
	f.mu.Unlock()
	if err := f.store.CutAll(ctx); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.head = head{}
	return nil
}

// abandon gives a fate to all records that have been read and are not in the bucket. The caller holds f.adding.
func (f *Follower) abandon(ctx context.Context, to fate) error {
	f.mu.Lock()
	isClosed := f.head.isClosed
	f.mu.Unlock()
	err := f.cut(ctx, isClosed)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dropBuilt()
	for _, b := range f.unbuilt {
		b.fate = max(b.fate, to)
	}
	return err
}

// displace abandons the records of a log that may have gaps. The caller holds f.adding.
func (f *Follower) displace(ctx context.Context) error {
	err := f.abandon(ctx, displaced)
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.unbuilt) > 0 { // a block of a builder may hide a displaced one before queries know its copy
		f.unsureUntil = time.Now().Add(f.cfg.Visible)
	}
	return err
}

// restart prepares for a log whose offsets no longer mean what they did: the topic is new, or Kafka has lost the end of
// the partition. In the second case, block-builders may have passed the offsets that Kafka now uses again, so the
// follower stores these records itself.
func (f *Follower) restart(ctx context.Context, why error) error {
	f.adding.Lock()
	defer f.adding.Unlock()
	isNew := errors.Is(why, spanlog.ErrNewTopic)
	to := displaced
	if isNew {
		to = orphaned
	}
	err := f.abandon(ctx, to)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.reusedBelow = max(f.reusedBelow, f.position.Load())
	if isNew {
		f.reusedBelow = 0
	} else { // a new block of a builder may hide a displaced one before queries know its copy
		f.unsureUntil = time.Now().Add(f.cfg.Visible)
	}
	f.built = spanlog.Progress{}
	f.stopReading = nil
	f.position.Store(0)
	return errors.Join(why, err)
}

var errTruncated = errors.New("the brokers have lost the end of the partition")

// compare learns the state of the partition, and uploads the blocks whose records Kafka has lost. position is the
// follower's offset from before the status was read.
func (f *Follower) compare(ctx context.Context, s spanlog.PartitionStatus, position int64) error {
	f.adding.Lock()
	f.mu.Lock()
	stop := f.stopReading
	reading := f.built
	h := f.head
	f.mu.Unlock()
	var err error
	var rescuedUntil int64
	switch {
	case stop == nil: // no record of this log has been read
	case s.Built.TopicID != reading.TopicID:
		stop(spanlog.ErrNewTopic)
		err = f.abandon(ctx, orphaned)
	case s.End < position || s.Built.Truncations > reading.Truncations:
		stop(errTruncated)
		err = f.abandon(ctx, displaced)
	default:
		isLost := func(from, to int64) bool { return from < max(s.Begin, s.Built.Floor) && !s.Built.Covers(from, to) }
		if s.IsCompacted {
			err = f.displace(ctx)
		} else if h.isOpen && isLost(h.from, f.position.Load()) {
			err = f.cut(ctx, h.isClosed)
		}
		rescuedUntil = f.sort(s, isLost)
	}
	f.adding.Unlock()
	if err = errors.Join(err, f.rescue(ctx)); err != nil || s.Lost() == 0 || rescuedUntil <= s.Next() {
		return err
	}
	return f.spans.CommitRescued(ctx, f.cfg.Partition, s.Built, rescuedUntil, time.Now())
}

// dropBuilt gives up the blocks whose records builders have uploaded. The caller holds f.mu.
func (f *Follower) dropBuilt() {
	maps.DeleteFunc(f.unbuilt, func(_ block.ID, b *unbuilt) bool {
		return b.fate == awaited && f.built.Covers(b.from, b.to)
	})
	f.signal()
}

// sort gives up the blocks that builders have written, and orphans the lost ones. It returns the offset up to which
// the bucket will have all records once the orphans are uploaded, or 0 if the follower lacks some of these records.
func (f *Follower) sort(s spanlog.PartitionStatus, isLost func(from, to int64) bool) (until int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.built = s.Built
	f.dateSkipped()
	f.dropBuilt()
	until = min(s.Begin, f.position.Load())
	for _, b := range f.unbuilt {
		if b.fate == awaited && isLost(b.from, b.to) {
			b.fate = orphaned
			until = max(until, b.to)
		}
	}
	if f.readFrom > s.Next() {
		return 0
	}
	return until
}

// rescue uploads the blocks that no builder will write. The store may be waiting in awaitBuilder for any other block,
// so they do not go through its queue.
func (f *Follower) rescue(ctx context.Context) error {
	fates := map[block.ID]fate{}
	f.mu.Lock()
	for id, b := range f.unbuilt {
		if b.fate != awaited {
			fates[id] = b.fate
		}
	}
	f.mu.Unlock()
	if len(fates) == 0 {
		return nil
	}
	sealed, err := f.store.SealCuts() //nolint:contextcheck // sealing writes local files, and is never interrupted
	upload := func(dir string, m *block.Meta) error { return f.cfg.Upload(ctx, m.Tenant, dir, m) }
	for _, m := range sealed {
		var failed error
		switch fates[m.ID] {
		case awaited:
			continue
		case orphaned:
			failed = upload(f.store.BlockDir(m.Tenant, m.ID), m)
		case displaced:
			failed = f.store.WithCopy(ctx, m, upload)
		}
		if failed != nil {
			return errors.Join(err, failed)
		}
		f.log.Warn("uploaded spans that Kafka may have lost", "tenant", m.Tenant, "block", m.ID, "spans", m.Spans)
		f.mu.Lock()
		delete(f.unbuilt, m.ID)
		f.signal()
		f.mu.Unlock()
	}
	return err
}

// lastLookTimeout bounds the delay of a shutdown while Kafka is down.
const lastLookTimeout = 2 * time.Second

// finish runs before the store is closed, because the next start discards it. Unless Kafka shows that it still has the
// records that are in no block, the follower uploads them.
func (f *Follower) finish(ctx context.Context) error {
	f.mu.Lock()
	hasCopies := len(f.unbuilt) > 0 || f.head.isOpen
	f.mu.Unlock()
	if !hasCopies {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, f.cfg.UploadTimeout)
	defer cancel()
	look, cancelLook := context.WithTimeout(ctx, lastLookTimeout)
	defer cancelLook()
	all, err := f.spans.Status(look)
	if s, ok := all[f.cfg.Partition]; err == nil && ok {
		return f.compare(ctx, s, f.position.Load())
	}
	f.adding.Lock()
	err = f.abandon(ctx, displaced)
	f.adding.Unlock()
	return errors.Join(err, f.rescue(ctx))
}
