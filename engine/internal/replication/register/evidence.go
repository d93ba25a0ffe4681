package register

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// One fact ends both kinds of weakness in a ring: since some moment, each member has copied its share from all other
// members. Every span that a member had then is on all its owners. So the disks that were absent then are no longer
// needed, unless they were a whole quorum, and no earlier span has fewer copies than the ring promises.

// closerDelay staggers the members, so that one of them usually closes a record alone.
const closerDelay = 3 * lookPeriod

// settle closes the records of absent disks and raises the copies in the own record, if there is evidence for that.
func (o *Own) settle(ctx context.Context) {
	if o.cfg.Replica.Redundancy().Spread != o.spread { // the ring has changed since the last update
		return
	}
	r, v := o.r, o.r.cfg.View()
	r.mu.Lock()
	absent, since := o.absentPartners(v)
	isNew, isWeak := o.holdsUpRollout(absent), o.isWeak()
	isReplaced := len(absent) > 0 && (isNew || r.newDiskAt.After(since.Add(-o.cfg.LongestExport)))
	members := v.members(&o.cfg.Holder)
	rank := slices.IndexFunc(members, func(i *ring.Instance) bool { return i.ID == o.cfg.Holder.Instance })
	hasWork := len(closable(absent)) > 0
	if h := o.record; hasWork && h.State == ringapi.HolderHolds && !o.spread.Has(ringapi.SpreadOf(&h)) {
		weakest := o.spread.Weakest(ringapi.SpreadOf(&h)) // too few members are left for the copies that it claims
		h.Copies, h.ZoneAware = weakest.Copies, weakest.ZoneAware
		o.change(h)
	}
	closes := hasWork && (isNew || time.Since(since) >= time.Duration(rank)*closerDelay)
	if (isWeak || isNew) && o.weakAt.After(since) {
		since = o.weakAt
	}
	r.mu.Unlock()
	if isReplaced {
		o.cfg.Replica.CopyAbsentShares()
	}
	isDue := closes || isWeak || isNew
	if rank < 0 || !isDue || !o.cfg.Replica.AllAreComplete(ctx, since) {
		return
	}
	witnesses := o.witnesses()
	r.pollAll(ctx, witnesses, nil) // for the last records of the members, and of disks that only they know
	if hasWork {
		o.handOver(ctx)
	}
	v = r.cfg.View()
	r.mu.Lock()
	absent, latest := o.absentPartners(v)
	if h := o.record; o.isWeak() && !o.weakAt.After(since) {
		h.Copies, h.ZoneAware = o.spread.Copies, o.spread.ZoneAware
		o.change(h)
	}
	var news []entry
	if !latest.After(since) {
		news = o.closeCopied(v, closable(absent))
		o.isReady = o.isReady || len(news) > 0 || len(closable(absent)) == 0
	}
	r.mu.Unlock()
	if len(news) > 0 {
		r.pollAll(ctx, witnesses, news)
	}
}

// isWeak reports whether the record claims fewer copies than the ring promises. The caller holds mu.
func (o *Own) isWeak() bool {
	h := &o.record
	return h.State == ringapi.HolderHolds && !h.InKafka && !ringapi.SpreadOf(h).Has(o.spread)
}

// absentPartners returns the absent disks that may have shared spans with this replica, and the time after which no
// export is acknowledged with a copy on any of them. The caller holds mu.
func (o *Own) absentPartners(v View) (absent []census.Disk, since time.Time) {
	for _, d := range o.r.look(v) {
		if isAbsent(&d) && d.Disk != o.id.disk && isPartner(&d.Holder, &o.cfg.Holder) {
			rec := o.r.records[d.Disk]
			// A push that the disk has stored can reach its partner later, and is acknowledged only then.
			last := []time.Time{since, rec.absentSince.Add(o.cfg.LongestExport), rec.heardAt.Add(o.cfg.LongestExport)}
			absent, since = append(absent, d), slices.MaxFunc(last, time.Time.Compare)
		}
	}
	return absent, since
}

func isAbsent(d *census.Disk) bool { return !d.InRing && mayHold(&d.Holder) && !d.InKafka }

func isPartner(a, b *ringapi.Holder) bool { return a.Ring == b.Ring && a.Partition == b.Partition }

// closable leaves out the absent disks with spans that may be on no member, because copying proves nothing about these
// spans, unless an operator has given them up.
func closable(absent []census.Disk) []census.Disk {
	records := census.Holders(absent)
	mayReturn := func(h ringapi.Holder) bool { return h.State != ringapi.HolderForgotten }
	return slices.DeleteFunc(slices.Clone(absent), func(d census.Disk) bool {
		return slices.ContainsFunc(ringapi.HolderQuorum(&d.Holder, records), mayReturn)
	})
}

// closeCopied closes the records of some absent disks whose spans the members have copied, and returns them. The caller
// holds mu.
func (o *Own) closeCopied(v View, absent []census.Disk) (closed []entry) {
	r, state := o.r, ringapi.HolderCopied
	for _, d := range r.look(v) {
		switch {
		case !isPartner(&d.Holder, &o.cfg.Holder) || d.InKafka:
		case d.State == ringapi.HolderUploaded: // its blocks may have the last copy of a span, so queries must find them
			state = ringapi.HolderUploaded
		case d.InRing && !o.spread.Has(ringapi.SpreadOf(&d.Holder)): // that member is about to claim fewer copies
			return nil
		}
	}
	for _, d := range absent {
		h := d.Holder
		h.State = state
		if ringapi.HolderQuorum(&d.Holder, census.Holders(absent)) != nil {
			h.State = ringapi.HolderLost
		} else {
			h.UploadedAt = time.Now().UTC()
			r.log.Info("the other replicas have all spans of an absent replica", "instance", d.Name)
		}
		rec := r.learn(&entry{Holder: h})
		rec.isDue, closed = true, append(closed, rec.entry)
	}
	nudge(r.wake)
	return closed
}

// closeOrphans closes the records of forgotten disks that have no partner left to copy anything. The caller holds mu.
func (r *Register) closeOrphans(v View) {
	absent := slices.DeleteFunc(r.look(v), func(d census.Disk) bool { return !isAbsent(&d) })
	orphans := slices.DeleteFunc(closable(absent), func(d census.Disk) bool { return len(v.members(&d.Holder)) > 0 })
	for _, h := range ringapi.LostHolders(census.Holders(orphans)) {
		h.State = ringapi.HolderLost
		r.learn(&entry{Holder: h})
	}
}

// holdsUpRollout reports whether this replica is on a new disk, and the next stop of a rollout may destroy the last
// copy of a span. A span has lost a copy if a disk is absent. It may also have lost one on a member that is down, which
// matters if replicas stop without an upload. The caller holds mu.
func (o *Own) holdsUpRollout(absent []census.Disk) bool {
	mayDestroy := len(absent) > 0 || (!o.cfg.UploadsAtEnd && o.r.isUsed())
	return o.id.isNew && !o.isReady && mayDestroy
}

// Ready returns an error until a rollout may stop the next replica.
func (o *Own) Ready() error {
	r, v := o.r, o.r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	if o.record.State == "" {
		return errors.New("it has not heard the records of the other replicas yet")
	}
	absent, _ := o.absentPartners(v)
	if !o.holdsUpRollout(absent) {
		o.isReady = true
		return nil
	}
	of := "each other"
	if len(absent) > 0 {
		of = census.Names(absent)
	}
	return fmt.Errorf("the replicas are still copying the spans of %s, for which all of them must run; "+
		"see: ringctl status", of)
}
