package model

import (
	"slices"
	"strconv"
	"time"
)

// PartitionTimers are the settings by which the owners of partitions change their states without an operator.
type PartitionTimers struct {
	// A PENDING partition becomes ACTIVE when it has had MinOwners for MinOwnersFor.
	MinOwners    int
	MinOwnersFor time.Duration
	// RemoveAfter is the time after its deactivation at which a partition without owners is removed; zero for never.
	RemoveAfter time.Duration
}

// TimersOf reads the timers from the processes of some owners. ok is false if none of them shows its settings, or if
// they differ.
func (s *Snapshot) TimersOf(r *PartitionRing, owners []Owner) (timers PartitionTimers, ok bool) {
	instances, found := s.Ring(r.InstanceRing)
	for n := 0; found && n < len(owners); n++ {
		i, registered := instances.Instance(owners[n].Instance)
		if !registered || i.process == nil {
			continue
		}
		cfg := i.process.Config.Ring(r.Key)
		count, err := strconv.Atoi(cfg.Text("min_partition_owners_count"))
		if err != nil {
			continue
		}
		own := PartitionTimers{count, cfg.Duration("min_partition_owners_duration"),
			cfg.Duration("delete_inactive_partition_after")}
		if ok && own != timers {
			return PartitionTimers{}, false
		}
		timers = own
		ok = true
	}
	return timers, ok
}

// ActiveAt returns the time at which the owners of a PENDING partition will activate it; the zero time if it has too
// few owners, or if their times are unknown.
func (t PartitionTimers) ActiveAt(r *PartitionRing, p *Partition) time.Time {
	if len(p.Owners) < max(t.MinOwners, 1) {
		return time.Time{}
	}
	since := make([]time.Time, len(p.Owners))
	for n := range p.Owners {
		since[n] = p.Owners[n].Since
	}
	slices.SortFunc(since, time.Time.Compare)
	if since[0].IsZero() { // a ring page does not say when an owner has come
		return time.Time{}
	}
	complete := since[max(t.MinOwners, 1)-1]
	if r.native && r.States["ACTIVE"] == 0 { // tempod does not wait while no write can succeed
		return complete
	}
	return complete.Add(t.MinOwnersFor)
}

// HoldsData reports whether requests depend on the owners of the partitions.
func (r *PartitionRing) HoldsData() bool { return !r.sharded && !r.Unused }
