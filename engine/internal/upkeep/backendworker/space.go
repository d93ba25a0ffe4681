package backendworker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// A cycle frees the disk of a local bucket in three steps. planSpace chooses the blocks, maintainTenant leaves them out
// of the index, and freeSpace removes them. No step depends on a write, because the disk may have no byte left.
//
// Only retention by free space chooses blocks that would otherwise stay. Without it, a disk that is short of space
// merely ends the delay of blocks that are beyond their retention or size limit. A replaced block always waits until
// every reader knows its replacement, unless that goes too: a reader would otherwise miss spans that are still stored.

const (
	// spacePoll separates the measurements that start a cycle early.
	spacePoll = 100 * time.Millisecond
	// returnWithin is the time that ZFS and Btrfs may take to report the space of a removed file as free.
	returnWithin = 30 * time.Second
)

// spaceState belongs to the maintenance loop. It does not change while tenants are maintained.
type spaceState struct {
	belowTarget, belowFloor bool

	evictions []*eviction // of the tenants that this worker owns, in the order of their choice
	// spared has blocks whose spans could not be added to a pin, with the time at which they may be chosen again.
	spared  map[block.ID]time.Time
	removed bool      // the last cycle has freed space
	warned  time.Time // that merges wait

	// owed is the space of removed blocks that the disk has not reported as free since owedAt, when owedFree bytes
	// were. Removing more blocks for the same lack would empty the bucket within seconds.
	owed     diskspace.Amount
	owedAt   time.Time
	owedFree int64
}

// evicted returns the chosen blocks by their IDs.
func (s *spaceState) evicted() map[block.ID]bool {
	ids := map[block.ID]bool{}
	for _, e := range s.evictions {
		for _, m := range e.blocks {
			ids[m.ID] = true
		}
	}
	return ids
}

// awaitCycle waits for a tick. With retention by free space it returns earlier if the disk is below its floor, because
// a small disk can fill between two ticks. The pause keeps cycles that free nothing from taking a core.
func (w *maintenanceWorker) awaitCycle(ctx context.Context, tick <-chan time.Time, pause time.Duration) {
	var poll <-chan time.Time
	if w.cfg.BucketDisk.Recent().KeepPercent > 0 {
		poll = time.After(max(pause, spacePoll))
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			return
		case <-poll:
			if w.cfg.BucketDisk.Recent().BelowFloor().Any() {
				return
			}
			poll = time.After(spacePoll)
		}
	}
}

// planSpace measures the disk, and chooses the blocks that must go for its target to be free.
func (w *maintenanceWorker) planSpace(now time.Time) {
	s, u := &w.space, w.cfg.BucketDisk.Usage()
	if now.Sub(s.owedAt).Abs() > returnWithin || u.Free.Bytes > s.owedFree+s.owed.Bytes/2 {
		s.owed = diskspace.Amount{}
	}
	u.Free = u.Free.Plus(s.owed)
	s.belowTarget, s.belowFloor = u.BelowTarget().Any(), u.BelowFloor().Any()
	maps.DeleteFunc(s.spared, func(_ block.ID, until time.Time) bool { return now.After(until) })
	// Near the target a choice stands until it is due. Otherwise old spans would vanish from results and return with
	// each merge that takes space. But each cycle proves anew which blocks must go, and the others then return.
	isRoomy := !u.BelowTarget().Plus(u.BelowTarget().Minus(u.BelowFloor())).Any()
	s.evictions = slices.DeleteFunc(s.evictions, func(e *eviction) bool {
		e.needed, e.urgent = false, false
		return isRoomy || w.owned[e.chosen().Tenant] == nil
	})
	if u.KeepPercent > 0 && s.belowTarget {
		w.chooseEvictions(now, u)
	}
	if u.KeepPercent == 0 && w.mergeBytes() <= 0 && now.Sub(s.warned).Abs() >= time.Hour {
		s.warned = now
		w.log.Warn("merges wait until the free disk space is twice the reserve, and queries get slower meanwhile; " +
			"free some space or enlarge the disk")
	}
	w.setEvicted(s.evicted())
}

// chooseEvictions adds evictions until the target is free once all removals are done, and marks as many as urgent as
// the floor needs now. Workers that share the disk see the same blocks, and each takes those of its own tenants.
func (w *maintenanceWorker) chooseEvictions(now time.Time, u diskspace.Usage) {
	s := &w.space
	tenants, expired, replaced := w.holdings(now)
	toFloor, toTarget := u.BelowFloor().Minus(expired), u.BelowTarget().Minus(expired).Minus(replaced)
	for _, e := range s.evictions {
		e.urgent, e.needed = toFloor.Any(), toFloor.Any() || toTarget.Any()
		toFloor, toTarget = toFloor.Minus(spaceOf(e.blocks...)), toTarget.Minus(spaceOf(e.blocks...))
	}
	added := map[string][]*block.Meta{}
	for toFloor.Any() || toTarget.Any() {
		e := evictNext(tenants, diskspace.Amount{Bytes: max(toFloor.Bytes, toTarget.Bytes)})
		if e == nil {
			break
		}
		m := e.chosen()
		e.urgent, e.needed = toFloor.Any(), true
		toFloor, toTarget = toFloor.Minus(spaceOf(e.blocks...)), toTarget.Minus(spaceOf(m))
		if w.owned[m.Tenant] != nil {
			s.evictions, added[m.Tenant] = append(s.evictions, e), append(added[m.Tenant], m)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(added)) {
		w.log.Info("the oldest blocks will be deleted to keep space free",
			append(describeBlocks(id, added[id]), "min_free_disk_percent", u.KeepPercent)...)
	}
}

// holdings returns the blocks that may be evicted, and the space of those that will be removed anyway: expired or
// oversized ones, and replaced ones. Tempo's blocks stay while it may still use them.
func (w *maintenanceWorker) holdings(now time.Time) (tenants []*holding, expired, replaced diskspace.Amount) {
	evicted := w.space.evicted()
	for _, id := range w.tenants() {
		h := w.tenantBlocks(id)
		if h.ReadError != nil {
			continue // with a block missing, other blocks could seem visible
		}
		rules, _ := w.tenantConfig(id)
		leaving := map[block.ID]bool{}
		for _, m := range slices.Concat(compactor.Expired(now, h.Metas(), rules), compactor.Oversized(h.Metas(), rules)) {
			if !leaving[m.ID] && !evicted[m.ID] && w.space.spared[m.ID].IsZero() {
				expired = expired.Plus(spaceOf(m))
			}
			leaving[m.ID] = true
		}
		stored := slices.DeleteFunc(h.Metas(), func(m *block.Meta) bool {
			return leaving[m.ID] || evicted[m.ID] || (m.Format != "" && rules.KeepConverted)
		})
		t := newHolding(stored)
		replaced = replaced.Plus(spaceOf(stored...)).Minus(t.space)
		t.visible = slices.DeleteFunc(t.visible, func(m *block.Meta) bool { return !w.space.spared[m.ID].IsZero() })
		t.space = spaceOf(t.visible...)
		tenants = append(tenants, t)
	}
	return tenants, expired, replaced
}

// removal is a list of blocks of one tenant that freeSpace removes in order.
type removal struct {
	blocks []*block.Meta
	reason string
}

// dueRemovals returns what freeSpace removes in a cycle, and forgets those evictions. It includes only tenants whose
// index the cycle has brought up to date.
func (w *maintenanceWorker) dueRemovals(now time.Time) (due []removal) {
	for _, id := range slices.Sorted(maps.Keys(w.owned)) {
		due, w.owned[id].undelayed = append(due, w.owned[id].undelayed...), nil
	}
	w.space.evictions = slices.DeleteFunc(w.space.evictions, func(e *eviction) bool {
		t := w.owned[e.chosen().Tenant]
		if t == nil || !t.maintained.Equal(now) {
			return false
		}
		if e.unlisted.IsZero() {
			e.unlisted = now
		}
		isDue := (e.urgent && w.space.belowFloor) || now.Sub(e.unlisted) >= w.readerDelay()
		if isDue && e.needed {
			due = append(due, removal{e.blocks, "space"})
		}
		return isDue
	})
	return slices.DeleteFunc(due, func(r removal) bool { return len(r.blocks) == 0 })
}

// freeSpace removes the evicted blocks that are due, and the expired ones that do not wait.
func (w *maintenanceWorker) freeSpace(ctx context.Context, now time.Time) error {
	s, due := &w.space, w.dueRemovals(now)
	s.removed = false
	if len(due) == 0 {
		return nil
	}
	w.cfg.Changed(ctx)
	defer w.cfg.Changed(ctx) // without an index, readers find the blocks until they are gone
	var errs []error
	var freed diskspace.Amount
	before, done := w.cfg.BucketDisk.Usage(), map[block.ID]bool{}
	for _, r := range due {
		if r.reason == "space" && !w.cfg.BucketDisk.Usage().BelowTarget().Any() { // a cycle can take minutes
			continue
		}
		stored := w.tenantBlocks(r.blocks[0].Tenant).Blocks
		for _, m := range r.blocks {
			at := slices.IndexFunc(stored, func(b catalog.StoredBlock) bool { return b.Meta.ID == m.ID })
			if at < 0 || done[m.ID] {
				continue
			}
			if err := w.removeUnpinned(ctx, stored[at], r.reason, false); err != nil {
				errs = append(errs, fmt.Errorf("tenant %s: %w", m.Tenant, err))
				for _, m := range r.blocks {
					s.spared[m.ID] = now.Add(minBackoff)
				}
				break
			}
			freed, done[m.ID] = freed.Plus(spaceOf(m)), true
		}
	}
	s.removed = freed.Any()
	if after := w.cfg.BucketDisk.Usage(); after.Free.Bytes > before.Free.Bytes {
		s.owed = diskspace.Amount{}
	} else if s.removed {
		s.owed, s.owedAt, s.owedFree = s.owed.Plus(freed), now, after.Free.Bytes
	}
	return errors.Join(errs...)
}

// removeUnpinned removes a block after adding its spans to their pins. ApplyMarks does that too, but a block that is
// removed early may not have had its turn. If it has waited for the readers, the last poll knows its pins.
func (w *maintenanceWorker) removeUnpinned(
	ctx context.Context, b catalog.StoredBlock, reason string, hasWaited bool,
) error {
	m := b.Meta
	if w.cfg.Marks != nil {
		marks, err := w.cfg.Marks.Polled(ctx, m.Tenant)
		if !hasWaited {
			marks, err = w.cfg.Marks.Current(ctx, m.Tenant)
		}
		if marks != nil { // a damaged deletion does not concern the pins
			err = nil
			if len(marks.Pins) > 0 {
				_, err = w.pins.examine(ctx, b, marks)
			}
		}
		_, isCorrupt := errors.AsType[*block.CorruptError](err)
		if err != nil && !isCorrupt && !errors.Is(err, bucket.ErrNotFound) { // no later attempt would read these
			return fmt.Errorf("block %s is not deleted, because it may have spans of a pinned trace: %w", m.ID, err)
		}
	}
	if reason != "retention" {
		w.noteAge(m)
	}
	return w.remove(ctx, m.Tenant, m.ID, reason, "end", m.End)
}

// dropIndex removes the index of a tenant after the disk had no room for a new one. The old one would name blocks that
// are about to be removed; without one, readers list the blocks.
func (w *maintenanceWorker) dropIndex(ctx context.Context, t *ownedTenant, now time.Time, cause error) error {
	if !t.lacksIndex {
		w.log.Warn(
			"no disk space for the tenant index, so other processes list the blocks instead", "tenant", t.id, "err", cause)
	}
	t.index, t.lacksIndex = nil, true
	w.compareClock(t, now, w.cfg.BucketDisk.Now)
	return catalog.RemoveIndex(ctx, w.b, t.id)
}

// mergeBytes returns the size of the largest merge that the disks have room for. It holds copies of its inputs and its
// output, and then its output twice. Concurrent merges divide the room.
func (w *workplace) mergeBytes() int64 {
	blocks := w.cfg.BucketDisk.Recent()
	spare := min(w.cfg.ScratchDisk.Recent().Spare(), blocks.Spare())
	return min(spare/2/int64(w.cfg.Merges), blocks.MaxBlock())
}
