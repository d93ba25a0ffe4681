package register

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// View has the rings of the replicas at one moment. A ring that this process does not follow is nil.
type View struct {
	Ingesters, LiveStores *ring.Ring
	Partitions            *partition.Ring
}

// rings returns the rings that the view has, by name.
func (v View) rings() map[string]*ring.Ring {
	all := map[string]*ring.Ring{ringapi.HeldByIngesters: v.Ingesters, ringapi.HeldByLiveStores: v.LiveStores}
	maps.DeleteFunc(all, func(_ string, r *ring.Ring) bool { return r == nil })
	return all
}

// owns reports whether queries look for the spans of a partition on a live-store.
func (v View) owns(id int32, instance string) bool {
	if v.Partitions == nil {
		return true
	}
	_, exists := v.Partitions.Partition(id)
	return exists && slices.ContainsFunc(v.Partitions.OwnersOf(id), func(owner string) bool {
		name, _, _ := partition.OwnerInstance(owner)
		return name == instance
	})
}

// members returns the members that may share spans with a disk.
func (v View) members(h *ringapi.Holder) (members []*ring.Instance) {
	if h.Ring == ringapi.HeldByKafka {
		return nil
	}
	all := v.rings()[h.Ring].Undrained().Instances()
	for n := range all {
		if i := &all[n]; h.Ring == ringapi.HeldByIngesters || v.owns(h.Partition, i.ID) {
			members = append(members, i)
		}
	}
	return members
}

// hasOwner reports whether a healthy live-store owns a partition.
func (v View) hasOwner(id int32, now time.Time) bool {
	return slices.ContainsFunc(v.LiveStores.Instances(), func(i ring.Instance) bool {
		return isHealthy(v.LiveStores, &i, now) && v.owns(id, i.ID)
	})
}

func isHealthy(r *ring.Ring, i *ring.Instance, now time.Time) bool {
	return i.IsHealthy(ring.Reporting, r.Config().HeartbeatTimeout, now)
}

// look learns the records in the rings, and returns the disks whose records count. The caller holds mu.
func (r *Register) look(v View) (disks []census.Disk) {
	now := time.Now()
	rings := v.rings()
	entries := r.learnPublished(rings)
	for _, rec := range r.records {
		members := rings[rec.Ring]
		member := entries[rec.Disk]
		if !r.counts(rec) || (members == nil && rec.Ring != ringapi.HeldByKafka) {
			rec.serves = false
			rec.isDown = false
			rec.absentSince = time.Time{}
			continue
		}
		d := census.Disk{Absence: ringapi.Absence{Holder: rec.Holder, Name: rec.Instance}}
		d.Mark, _ = strconv.ParseUint(rec.Disk, 16, 64) // every source of records checks the ID
		if member == nil && members != nil {
			if same, ok := members.InstanceByID(rec.Instance); ok && ringapi.DiskOf(same) == "" {
				member = same
				d.Mark = ringapi.MarkOf(same) // a process outside a cluster publishes no disk
			} else if ok {
				d.Name += "@" + rec.Disk
			}
		}
		d.InRing = member != nil
		d.Responds = r.owners[rec.Disk] != nil || rec.responds()
		if d.InRing && isHealthy(members, member, now) {
			d.Serves = rec.Ring != ringapi.HeldByLiveStores || v.owns(rec.Partition, member.ID)
		}
		if rec.State == ringapi.HolderUploaded {
			d.UploadAge = rec.uploadAge()
		}
		if rec.serves && !d.Serves {
			r.changedAt = now
			nudge(r.wake)
		}
		rec.serves = d.Serves
		rec.isDown = !d.Serves
		if d.InRing {
			rec.absentSince = time.Time{}
		} else if rec.absentSince.IsZero() {
			rec.absentSince = now
		}
		disks = append(disks, d)
	}
	return disks
}

// learnPublished learns the records in the rings, and returns the entry of each disk.
func (r *Register) learnPublished(rings map[string]*ring.Ring) map[string]*ring.Instance {
	entries := map[string]*ring.Instance{}
	for name, members := range rings {
		all := members.Instances()
		for n := range all {
			h, ok := ringapi.PublishedHolder(name, &all[n])
			if !ok {
				continue
			}
			if r.owners[h.Disk] == nil {
				r.learn(&entry{Holder: h, Addr: all[n].Addr, installation: r.installation}).memberAddr = all[n].Addr
			}
			if other := entries[h.Disk]; other == nil || other.Timestamp < all[n].Timestamp { // after a change of its name
				entries[h.Disk] = &all[n]
			}
		}
	}
	return entries
}

// counts reports whether a record belongs to this installation, and a query may lack spans without its disk.
func (r *Register) counts(rec *record) bool {
	mayBeUnlisted := rec.State == ringapi.HolderUploaded && rec.uploadAge() < r.cfg.Listed
	return !r.isForeign(rec) && (mayHold(&rec.Holder) || mayBeUnlisted)
}

// responds reports whether the process of a disk has answered a call just now.
func (rec *record) responds() bool { return time.Since(rec.heardAt) < 3*lookPeriod }

// maxSkew bounds the difference between the clocks of two processes.
const maxSkew = time.Minute

// uploadAge returns a time that has certainly passed since the last upload of a disk. It is never 0.
func (rec *record) uploadAge() time.Duration {
	return max(time.Since(rec.learnedAt), time.Since(rec.UploadedAt)-maxSkew, 1)
}
