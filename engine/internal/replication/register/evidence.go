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

// inquiry says why a replica wants to know whether all members have copied their shares since some moment.
type inquiry struct {
	since time.Time
	// hasClosable says that a yes would close the records of absent disks. closes says that it is this member's turn.
	hasClosable, closes bool
	// raises says that a yes would let the own record claim more copies, as after the replication factor has risen.
	raises bool
	// readies says that a yes would let a rollout stop the next replica.
	readies bool
	// isReplaced says that a new disk has come for an absent one, so the members need not wait for its return.
	isReplaced bool
	isMember   bool
}

func (q inquiry) isDue() bool {
	hasReason := q.closes || q.raises || q.readies
	return q.isMember && hasReason
}

// useEvidence closes the records of absent disks and raises the copies in the own record, if there is evidence for
// that.
func (o *Own) useEvidence(ctx context.Context) {
	if o.cfg.Replica.Redundancy().Spread != o.spread { // the ring has changed since the last update
		return
	}
	q := o.prepareInquiry()
	if q.isReplaced {
		o.cfg.Replica.CopyAbsentShares()
	}
	if !q.isDue() || !o.cfg.Replica.AllAreComplete(ctx, q.since) {
		return
	}
	witnesses := o.witnesses()
	o.r.pollAll(ctx, witnesses, nil) // for the last records of the members, and of disks that only they know
	if q.hasClosable {
		o.handOver(ctx)
	}
	if closed := o.concludeInquiry(q.since); len(closed) > 0 {
		o.r.pollAll(ctx, witnesses, closed)
	}
}

// prepareInquiry also lowers the claim of the own record if too few members are left for it. That must come before
// the records of the absent disks are closed, because these disks still count as copies.
func (o *Own) prepareInquiry() (q inquiry) {
	r := o.r
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	absent, since := o.absentPartners(v)
	q.since = since
	q.readies = o.holdsUpRollout(absent)
	q.raises = o.isWeak()
	q.hasClosable = len(closable(absent)) > 0
	hasNewDisk := q.readies || r.newDiskAt.After(since.Add(-o.cfg.LongestExport))
	q.isReplaced = len(absent) > 0 && hasNewDisk

	isOwn := func(i *ring.Instance) bool { return i.ID == o.cfg.Holder.Instance }
	rank := slices.IndexFunc(v.members(&o.cfg.Holder), isOwn)
	q.isMember = rank >= 0
	hasTurn := q.readies || time.Since(since) >= time.Duration(rank)*closerDelay
	q.closes = q.hasClosable && hasTurn
	if q.hasClosable {
		o.claimNoMoreThanRing()
	}
	if (q.raises || q.readies) && o.weakAt.After(since) {
		q.since = o.weakAt
	}
	return q
}

// claimNoMoreThanRing lowers the copies in the own record to what the ring has members for. The caller holds mu.
func (o *Own) claimNoMoreThanRing() {
	h := o.record
	if h.State != ringapi.HolderHolds || o.spread.Has(ringapi.SpreadOf(&h)) {
		return
	}
	o.change(claiming(h, o.spread.Weakest(ringapi.SpreadOf(&h))))
}

// claiming returns a record with another claim of copies.
func claiming(h ringapi.Holder, s ringapi.Spread) ringapi.Holder {
	h.Copies = s.Copies
	h.ZoneAware = s.ZoneAware
	return h
}

// concludeInquiry applies the fact that all members have copied their shares since some moment, and returns the records
// that it has closed. The fact says nothing about a weak push or a departure after that moment.
func (o *Own) concludeInquiry(since time.Time) (closed []entry) {
	r := o.r
	v := r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	absent, lastDeparture := o.absentPartners(v)
	if o.isWeak() && !o.weakAt.After(since) {
		o.change(claiming(o.record, o.spread))
	}
	if lastDeparture.After(since) {
		return nil
	}
	closed = o.closeCopied(v, closable(absent))
	o.isReady = o.isReady || len(closed) > 0 || len(closable(absent)) == 0
	return closed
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
			absent = append(absent, d)
			since = slices.MaxFunc(last, time.Time.Compare)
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
	r := o.r
	state := ringapi.HolderCopied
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
		rec.isDue = true
		closed = append(closed, rec.entry)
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
	r := o.r
	v := o.r.cfg.View()
	r.mu.Lock()
	defer r.mu.Unlock()
	if o.record.State == "" {
		return errors.New("it has not heard the records of the other replicas yet")
	}
	if o.awaitsFirstFence() {
		return errors.New("it has not told most replicas yet that it takes spans")
	}
	absent, _ := o.absentPartners(v)
	if !o.holdsUpRollout(absent) {
		o.isStarted = true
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
