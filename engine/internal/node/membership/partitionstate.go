package membership

import (
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// partitionState is the state of a partition's owner between two writes. It is a value, like instanceState.
type partitionState struct {
	cfg         *PartitionConfig
	create      bool // create the partition if it is missing
	removeOwner bool // remove the owner at shutdown
	retire      bool // remove the partition with its last owner
	unused      bool // see PartitionConfig.Unused
	unreadable  bool // see PartitionConfig.Readable

	seen          bool                // the partition was in the ring before
	last          partition.Partition // as last seen
	saved         savedPartition      // the content of the state file
	owned         bool                // the owner entry was written before
	missingLogged bool                // the missing partition was logged
	wakes         bool                // the partition has been INACTIVE since the start, and is to be activated
	heldBack      bool                // the activation waits only for the partition to be readable

	instances     *ring.Ring           // the owners' instance ring; nil: unknown
	missingOwners map[string]time.Time // owners without instance, with the time of detection; immutable
}

// reconcile ensures that the partition exists and has this owner, and activates it after it has had enough
// owners for long enough. It restores missing entries, because partition rings have no heartbeats that
// would.
func (s partitionState) reconcile(d *partition.Desc, now time.Time) (partitionState, effect, error) {
	var e effect
	id := s.cfg.Partition
	s.heldBack = false
	if ok, err := s.ensurePartition(d, now, &e); !ok || err != nil {
		return s, e, err
	}
	if !s.seen && s.saved.isSet() && s.saved.restore(d, now) {
		p := d.Partitions[id]
		e.changed = true
		e.record(EventChanged, partitionLabel(id), "state", p.State.String(), "was", "lost with the ring",
			"locked", p.StateChangeLocked)
	}
	s.reactivate(d, now, &e)
	s.ensureOwner(d, now, &e)
	s.recordChange(d.Partitions[id], &e)
	if p := d.Partitions[id]; p.State == partition.Pending && !p.StateChangeLocked && s.enoughOwners(d, now) {
		if s.activate(d, now) {
			e.changed = true
			e.record(EventPromoted, partitionLabel(id), "owners", len(ownersOf(d, id)))
		}
	}
	s.seen, s.last = true, d.Partitions[id]
	return s, e, nil
}

// reactivate activates an INACTIVE partition at the start, if so configured.
func (s *partitionState) reactivate(d *partition.Desc, now time.Time, e *effect) {
	id := s.cfg.Partition
	s.wakes = (s.wakes || !s.seen) && s.cfg.ActivateOnStartup && d.Partitions[id].State == partition.Inactive
	if !s.wakes {
		return
	}
	if s.activate(d, now) {
		e.changed = true
		e.record(EventPromoted, partitionLabel(id), "was", partition.Inactive.String())
	}
	s.wakes = s.heldBack
}

// activate makes the partition ACTIVE and returns true, unless it is locked or this owner cannot read it.
func (s *partitionState) activate(d *partition.Desc, now time.Time) bool {
	if s.unreadable {
		s.heldBack = true
		return false
	}
	changed, err := partition.ChangeState(d, s.cfg.Partition, partition.Active, now)
	return err == nil && changed
}

// recordChange records changes that other processes made to the partition: they start and stop its writes.
func (s *partitionState) recordChange(p partition.Partition, e *effect) {
	if s.seen && (p.State != s.last.State || p.StateChangeLocked != s.last.StateChangeLocked) {
		e.record(EventChanged, partitionLabel(p.ID), "state", p.State.String(), "was", s.last.State.String(), "locked", p.StateChangeLocked)
	}
}

// ensurePartition creates a missing partition, in its last known state, and reports whether the partition
// exists. The error concerns partition numbers without tokens.
func (s *partitionState) ensurePartition(d *partition.Desc, now time.Time, e *effect) (bool, error) {
	id := s.cfg.Partition
	if p, ok := d.Partitions[id]; ok && p.State != partition.Deleted {
		s.missingLogged = false
		return true, nil
	}
	if !s.create {
		if !s.missingLogged {
			e.record(EventPartitionMissing, partitionLabel(id), "created_at_start", false)
		}
		s.missingLogged = true
		return false, nil
	}
	state := partition.Pending
	if s.seen && s.last.State != partition.Deleted {
		state = s.last.State
	}
	delete(d.Partitions, id) // a tombstone, in stores that return them
	if _, err := partition.AddPartition(d, id, state, now); err != nil {
		return false, err
	}
	e.changed = true
	e.record(EventCreated, partitionLabel(id), "state", d.Partitions[id].State.String())
	return true, nil
}

// ensureOwner registers the owner if it is missing.
func (s *partitionState) ensureOwner(d *partition.Desc, now time.Time, e *effect) {
	cur, ok := d.Owners[s.cfg.OwnerID]
	if ok && cur.State == partition.OwnerActive && cur.OwnedPartition == s.cfg.Partition {
		s.owned = true
		return
	}
	if changed := partition.AddOwner(d, s.cfg.OwnerID, s.cfg.Partition, partition.OwnerActive, now); !changed {
		return
	}
	kind := EventOwned
	if s.owned {
		kind = EventOwnerReAdded
	}
	s.owned, e.changed = true, true
	e.record(kind, partitionLabel(s.cfg.Partition))
}

// enoughOwners reports whether the partition has had the configured number of owners for the configured time. In a ring without
// an active partition the time does not matter, because no write can succeed before.
func (s *partitionState) enoughOwners(d *partition.Desc, now time.Time) bool {
	since := now.Unix()
	for _, p := range d.Partitions {
		if p.State == partition.Active {
			since = now.Add(-s.cfg.MinOwnersDuration).Unix()
		}
	}
	n := 0
	for _, o := range d.Owners {
		if o.OwnedPartition == s.cfg.Partition && o.State == partition.OwnerActive && o.UpdatedTimestamp <= since {
			n++
		}
	}
	return n >= s.cfg.MinOwners
}

// cleanUp removes other owners without instance, and other partitions without owners that are unused or have been inactive
// for the configured time. It keeps locked partitions.
func (s partitionState) cleanUp(d *partition.Desc, now time.Time) (partitionState, effect, error) {
	var e effect
	s.forgetOwners(d, now, &e)
	for _, id := range slices.Sorted(maps.Keys(d.Partitions)) {
		if id != s.cfg.Partition && s.disposable(d.Partitions[id]) && len(ownersOf(d, id)) == 0 {
			partition.RemovePartition(d, id)
			e.changed = true
			e.record(EventRetired, partitionLabel(id))
		}
	}
	if s.cfg.DeleteInactiveAfter <= 0 {
		return s, e, nil
	}
	since := now.Add(-s.cfg.DeleteInactiveAfter).Unix()
	var doomed []int32
	for id, p := range d.Partitions {
		if id != s.cfg.Partition && p.State == partition.Inactive && !p.StateChangeLocked &&
			p.StateTimestamp < since && len(ownersOf(d, id)) == 0 {
			doomed = append(doomed, id)
		}
	}
	slices.Sort(doomed)
	for _, id := range doomed {
		idle := now.Sub(time.Unix(d.Partitions[id].StateTimestamp, 0)).Truncate(time.Second)
		if partition.RemovePartition(d, id) {
			e.changed = true
			e.record(EventDeleted, partitionLabel(id), "inactive", idle)
		}
	}
	return s, e, nil
}

// forgetUnusedAfter replaces ForgetOwnersAfter for unused partitions and for replaced owners. It covers the gossip
// delay between the two rings.
const forgetUnusedAfter = 15 * time.Second

// disposable reports whether a partition is unused and has no state that an operator has set.
func (s *partitionState) disposable(p partition.Partition) bool {
	return s.unused && !p.StateChangeLocked && (p.State == partition.Active || p.State == partition.Pending)
}

// forgetOwners removes the owners that have been missing in the instance ring for the configured time. If most owners
// are missing, the cause is more likely the view of this process, and the time starts again.
func (s *partitionState) forgetOwners(d *partition.Desc, now time.Time, e *effect) {
	if s.instances == nil || s.cfg.ForgetOwnersAfter <= 0 {
		return
	}
	missing, owners := map[string]time.Time{}, 0
	for name, o := range d.Owners {
		if o.State != partition.OwnerActive {
			continue
		}
		owners++
		instance, _, _ := partition.OwnerInstance(name)
		if _, in := s.instances.InstanceByID(instance); in || name == s.cfg.OwnerID {
			continue
		}
		missing[name] = now
		if since, known := s.missingOwners[name]; known {
			missing[name] = since
		}
	}
	if len(missing) > max(1, owners/2) && !s.unused { // an owner restores an unused partition without loss
		missing = nil
	}
	s.missingOwners = missing
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		id, gone := d.Owners[name].OwnedPartition, now.Sub(missing[name])
		instance, _, _ := partition.OwnerInstance(name)
		isReplaced := s.cfg.replaced != nil && s.cfg.replaced(instance)
		isNeedless := isReplaced || s.disposable(d.Partitions[id])
		if gone >= s.cfg.ForgetOwnersAfter || (isNeedless && gone >= forgetUnusedAfter) {
			partition.RemoveOwner(d, name)
			e.changed = true
			e.record(EventOwnerForgot, name, "partition", id, "missing", gone.Truncate(time.Second))
		}
	}
}

// removeSelf removes the owner, if so configured, and its partition if it is retired or unused and has no other owner. An owner
// dated in the future becomes a tombstone with the same timestamp, because other nodes would ignore one dated now.
func (s partitionState) removeSelf(d *partition.Desc, now time.Time) (partitionState, effect, error) {
	var e effect
	o, ok := d.Owners[s.cfg.OwnerID]
	p := d.Partitions[s.cfg.Partition]
	if !s.removeOwner && !s.disposable(p) || !ok || o.State == partition.OwnerDeleted {
		return s, e, nil
	}
	if o.UpdatedTimestamp > now.Unix() {
		o.State = partition.OwnerDeleted
		d.Owners[s.cfg.OwnerID] = o
	} else {
		partition.RemoveOwner(d, s.cfg.OwnerID)
	}
	s.owned, e.changed = false, true
	e.record(EventOwnerRemoved, partitionLabel(s.cfg.Partition))
	retired := s.retire && p.State == partition.Inactive && !p.StateChangeLocked
	if (retired || s.disposable(p)) && len(ownersOf(d, p.ID)) == 0 {
		partition.RemovePartition(d, p.ID)
		e.record(EventRetired, partitionLabel(p.ID))
	}
	return s, e, nil
}

// ownersOf returns the sorted active owners of a partition.
func ownersOf(d *partition.Desc, id int32) []string {
	var out []string
	for name, o := range d.Owners {
		if o.OwnedPartition == id && o.State == partition.OwnerActive {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}
