package register

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// View has the rings of the replicas at one moment. A ring that this process does not follow is nil.
type View struct {
	Ingesters, LiveStores *ring.Ring
	Partitions            *partition.Ring
	// Failed reports whether a query gets no response from an instance whose heartbeat is still fresh. It may be nil.
	Failed func(ringName, instance string) bool
}

func (v View) ringNamed(name string) *ring.Ring {
	switch name {
	case ringapi.HeldByIngesters:
		return v.Ingesters
	case ringapi.HeldByLiveStores:
		return v.LiveStores
	}
	return nil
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

// peers returns the members that must copy the spans of an absent disk. Members that publish no disk are left out,
// because they cannot say what they have copied.
func (v View) peers(h *ringapi.Holder) (peers []*ring.Instance) {
	if h.Ring == ringapi.HeldByKafka {
		return nil
	}
	all := v.ringNamed(h.Ring).Undrained().Instances()
	for n := range all {
		if i := &all[n]; ringapi.DiskOf(i) != "" && (h.Ring == ringapi.HeldByIngesters || v.owns(h.Partition, i.ID)) {
			peers = append(peers, i)
		}
	}
	return peers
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

// look learns the records in the rings, and returns the disks that may have spans and do not serve, sorted by name.
// The caller holds mu.
func (r *Register) look(v View) (away []ringapi.Absence) {
	now, entries := time.Now(), r.learnPublished(v)
	for _, rec := range r.records {
		members, entry := v.ringNamed(rec.Ring), entries[rec.Disk]
		if members == nil && rec.Ring != ringapi.HeldByKafka {
			continue
		}
		a := ringapi.Absence{Holder: rec.Holder, Name: rec.Instance}
		if entry == nil && members != nil {
			if same, ok := members.InstanceByID(rec.Instance); ok && ringapi.DiskOf(same) == "" {
				entry = same // it has published no disk, and may well have this one
				if same.Drained() && mayHold(&rec.Holder) {
					r.close(rec.Holder, ringapi.HolderEmpty)
				}
			} else if ok {
				a.Name += "@" + rec.Disk
			}
		}
		a.InRing = entry != nil
		serves := a.InRing && isHealthy(members, entry, now) &&
			(rec.Ring != ringapi.HeldByLiveStores || !mayHold(&rec.Holder) || v.owns(rec.Partition, entry.ID))
		rec.wasSilent = rec.wasSilent || (a.InRing && !isHealthy(members, entry, now))
		r.noteServing(rec, serves, now)
		if serves && v.Failed != nil && v.Failed(rec.Ring, entry.ID) {
			serves = false
			r.noteFailure(rec, now)
		}
		if !serves && r.counts(&rec.Holder, v, now) {
			away = append(away, a)
		}
	}
	slices.SortFunc(away, func(a, b ringapi.Absence) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Disk, b.Disk))
	})
	return away
}

// learnPublished learns the records in the rings, and returns the entry of each disk.
func (r *Register) learnPublished(v View) map[string]*ring.Instance {
	entries := map[string]*ring.Instance{}
	for _, name := range []string{ringapi.HeldByIngesters, ringapi.HeldByLiveStores} {
		if v.ringNamed(name) == nil {
			continue
		}
		all := v.ringNamed(name).Instances()
		for n := range all {
			h, ok := ringapi.PublishedHolder(name, &all[n])
			if !ok {
				continue
			}
			known := r.records[h.Disk]
			if known == nil {
				r.newDiskAt = time.Now()
			}
			if known == nil || !known.own {
				r.learn(&h)
			}
			if other := entries[h.Disk]; other == nil || other.Timestamp < all[n].Timestamp { // after a change of its name
				entries[h.Disk] = &all[n]
			}
		}
	}
	return entries
}

func (r *Register) noteServing(rec *record, serves bool, now time.Time) {
	if rec.serves && !serves {
		r.changes, r.changedAt = r.changes+1, now
		r.nudge()
	}
	if serves && rec.wasSilent {
		r.reunions, rec.wasSilent = r.reunions+1, false
	}
	rec.serves = serves
	if serves {
		rec.awaySince = time.Time{}
	} else if rec.awaySince.IsZero() {
		rec.awaySince = now
	}
}

// noteFailure makes sure that the bucket is read now and then while a replica fails, because it may have died before
// its ring entry had its last record.
func (r *Register) noteFailure(rec *record, now time.Time) {
	if now.Sub(rec.failedAt) > awayPoll {
		rec.failedAt, r.changes, r.changedAt = now, r.changes+1, now
		r.nudge()
	}
}

// counts reports whether queries may lack spans while a disk does not serve.
func (r *Register) counts(h *ringapi.Holder, v View, now time.Time) bool {
	if h.InKafka && v.hasOwner(h.Partition, now) { // that owner reads the same records
		return false
	}
	return mayHold(h) || (h.State == ringapi.HolderUploaded && now.Sub(h.UploadedAt) < r.cfg.Visible)
}

// missedHere is look without the disks whose last blocks this process has found at its start.
func (r *Register) missedHere(v View) []ringapi.Absence {
	return slices.DeleteFunc(r.look(v), func(a ringapi.Absence) bool {
		return a.State == ringapi.HolderUploaded && a.UploadedAt.Before(r.started)
	})
}

// judge sets Needed in a list of all disks that are away.
//
// A quorum does not count if all its disks are ingesters in the ring. Queriers and replicas judge these by their
// tokens, which is more precise. A forgotten disk is never needed, because no one can bring it back.
func judge(away []ringapi.Absence) []ringapi.Absence {
	records, byDisk := ringapi.AbsentHolders(away), make(map[string]*ringapi.Absence, len(away))
	for i := range away {
		byDisk[away[i].Disk] = &away[i]
	}
	isUnknownToRing := func(h ringapi.Holder) bool { return h.Ring != ringapi.HeldByIngesters || !byDisk[h.Disk].InRing }
	for i := range away {
		a := &away[i]
		a.Needed = a.State != ringapi.HolderForgotten &&
			slices.ContainsFunc(ringapi.HolderQuorum(&a.Holder, records), isUnknownToRing)
	}
	return away
}

// toCopy returns the absent disks that may have shared spans with a replica. It leaves out those with spans that may be
// on no replica that serves, because copying would prove nothing, unless an operator has given these spans up.
func toCopy(away []ringapi.Absence, of *ringapi.Holder) (absent []ringapi.Absence) {
	records := ringapi.AbsentHolders(away)
	mayReturn := func(h ringapi.Holder) bool { return h.State != ringapi.HolderForgotten }
	for i := range away {
		a := &away[i]
		if a.Ring == of.Ring && a.Partition == of.Partition && !a.InRing && !a.InKafka &&
			!slices.ContainsFunc(ringapi.HolderQuorum(&a.Holder, records), mayReturn) {
			absent = append(absent, *a)
		}
	}
	return absent
}

// proofOf returns the mark with which a replica says that it has copied from all others since some disks have gone.
func proofOf(absent []ringapi.Absence) (proof uint64) {
	for i := range absent {
		proof ^= digest(fmt.Sprint(absent[i].Disk, absent[i].Version))
	}
	return proof >> 16 // so that programs that read JSON numbers as floats keep it
}

func digest(text string) uint64 { return xxhash.Sum64String(text) }

// closeCopied closes the records of the absent disks once all other replicas have copied what is left of their spans.
// The caller holds mu.
func (r *Register) closeCopied(v View, away []ringapi.Absence) {
	if r.readAfter < r.changes { // the bucket may know of more spans
		return
	}
	type group struct {
		ring      string
		partition int32
	}
	seen := map[group]bool{}
	for i := range away {
		h := &away[i].Holder
		if seen[group{h.Ring, h.Partition}] {
			continue
		}
		seen[group{h.Ring, h.Partition}] = true
		absent, peers := toCopy(away, h), v.peers(h)
		proof := proofOf(absent)
		lacksProof := func(i *ring.Instance) bool { return i.Versions[ring.MarkCopied] != proof }
		if slices.ContainsFunc(peers, lacksProof) {
			continue
		}
		for _, a := range absent {
			if ringapi.HolderQuorum(&a.Holder, ringapi.AbsentHolders(absent)) != nil {
				r.close(a.Holder, ringapi.HolderLost)
			} else if len(peers) > 0 {
				r.close(a.Holder, ringapi.HolderCopied)
				r.log.Info("the other replicas have all spans of an absent replica", "instance", a.Name)
			}
		}
	}
}
