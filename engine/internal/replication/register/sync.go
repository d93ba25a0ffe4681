package register

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// lookPeriod is the time between two looks at the rings.
	lookPeriod = time.Second
	// awayPoll is the time between two reads of the bucket while a disk is away, or the bucket lacks a record.
	awayPoll = 10 * time.Second
	// syncTimeout bounds one round of requests to the bucket, and parallelRequests their number at one time.
	syncTimeout      = 10 * time.Second
	parallelRequests = 16
	// keepClosed is the time for which the bucket keeps a record that no longer counts. Until then, it overrules the
	// file of a process that was down while the record was closed.
	keepClosed = 30 * 24 * time.Hour
)

// Run follows the rings and the bucket until ctx ends.
func (r *Register) Run(ctx context.Context) error {
	var background errgroup.Group
	background.Go(func() error { r.followRings(ctx); return nil })
	background.Go(func() error { r.readAhead(ctx); return nil })
	tick := time.NewTicker(lookPeriod)
	defer tick.Stop()
	for failing := false; ctx.Err() == nil; {
		err := r.writeDue(ctx, false)
		if r.isReadDue() {
			err = errors.Join(err, r.read(ctx))
			r.closeBuilt(ctx)
			_ = r.writeDue(ctx, true) // it fails if another process writes the same object, and the next read finds that
		}
		if err != nil && !failing && ctx.Err() == nil {
			r.log.Warn("cannot exchange the records of replicas with the bucket, retrying", "err", err)
		}
		wake := r.wake
		if failing = err != nil; failing {
			wake = nil
		}
		select {
		case <-ctx.Done():
		case <-wake:
		case <-tick.C:
		}
	}
	return background.Wait()
}

// followRings does the work that must go on while the bucket hangs.
func (r *Register) followRings(ctx context.Context) {
	for clock.Sleep(ctx, lookPeriod) == nil {
		v := r.cfg.View()
		r.mu.Lock()
		r.closeOrphans(v)
		r.mu.Unlock()
		r.saveFile()
	}
	r.saveFile()
}

func (r *Register) isReadDue() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	age := time.Since(r.readAt)
	isPollDue := r.cfg.Poll > 0 && age >= r.cfg.Poll
	if r.failure != nil || r.readAt.Before(r.changedAt) || isPollDue {
		return true
	}
	for _, rec := range r.records {
		if age >= awayPoll && rec.isAway() && rec.isUnfinished() {
			return true
		}
	}
	return r.followsOthers(age)
}

// read learns the records that the bucket has at the time of the call, and removes those that have long been closed.
func (r *Register) read(ctx context.Context) error { return r.readSince(ctx, time.Now()) }

// readSince is read for a caller that is content with any read which has begun after some time.
func (r *Register) readSince(ctx context.Context, since time.Time) error {
	called := time.Now()
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if err := r.reading.LockContext(ctx); err != nil {
		return err
	}
	defer r.reading.Unlock()
	r.mu.Lock()
	isShared := r.readAt.After(since)
	began := time.Now()
	r.mu.Unlock()
	if isShared {
		return nil
	}
	found, err := list(ctx, r.cfg.Bucket)
	var requests errgroup.Group
	requests.SetLimit(parallelRequests)
	for _, objects := range found {
		requests.Go(func() error { return r.readDisk(ctx, objects) })
	}
	err = cmp.Or(err, requests.Wait())
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		if ctx.Err() == nil || time.Since(called) >= syncTimeout { // otherwise the caller has given up
			r.failure = err
		}
		return err
	}
	for disk, rec := range r.records {
		isRemoved := found[disk] == nil && (rec.objects != nil || rec.State == ringapi.HolderEmpty)
		if rec.learnedAt.Before(began) || !rec.isStored() { // otherwise this process has written it meanwhile
			rec.objects = found[disk]
		}
		if isRemoved && !r.isOwn(disk) && !r.counts(rec) {
			delete(r.records, disk)
		}
	}
	r.readAt = began
	r.failure = nil
	return nil
}

// readDisk learns the record of a disk from its objects, of which the latest comes last.
func (r *Register) readDisk(ctx context.Context, objects []object) error {
	latest := objects[len(objects)-1]
	if !latest.mayHold() && latest.isOlderThan(keepClosed) {
		r.remove(ctx, objects)
	}
	for _, o := range slices.Backward(r.learnNames(objects)) {
		h, err := read(ctx, r.cfg.Bucket, o)
		if errors.Is(err, bucket.ErrNotFound) {
			return r.readAgain(ctx, latest)
		} else if err != nil {
			return err
		}
		r.mu.Lock()
		r.learn(&h)
		r.mu.Unlock()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if known := r.records[latest.disk]; known != nil {
		known.isRead = true
	}
	return nil
}

// learnNames learns what the names of a disk's objects say, and returns the objects whose content is needed too.
//
// That is usually only the latest object, and only if it is news. But a ring entry lacks the count of its disk, and a
// copy of the disk may have written a later record with a lower count. So the first read takes the earlier objects too.
func (r *Register) learnNames(objects []object) (unread []object) {
	latest := objects[len(objects)-1]
	r.mu.Lock()
	defer r.mu.Unlock()
	known := r.records[latest.disk]
	isFirst := r.readAt.IsZero() && (known == nil || !known.isRead)
	isNews := known == nil || latest.compare(objectOf(&known.Holder)) > 0
	isLongUploaded := !r.isOwn(latest.disk) && states[latest.state] == ringapi.HolderUploaded &&
		latest.isOlderThan(r.cfg.Listed+24*time.Hour) // the clock of the bucket may be far off
	nameSuffices := isLongUploaded || latest.isClosed()
	if isNews && nameSuffices {
		h := ringapi.Holder{Disk: latest.disk, Version: latest.version, State: states[latest.state]}
		if known != nil {
			h.Ring = known.Ring
			h.Instance = known.Instance
		}
		r.learn(&entry{Holder: h})
	}
	if isFirst {
		unread = slices.DeleteFunc(slices.Clone(objects[:len(objects)-1]), object.isClosed)
	}
	if !nameSuffices && (isFirst || isNews) {
		unread = append(unread, latest)
	}
	return unread
}

// readAgain reads the object that has replaced one since it was listed, if there is any.
func (r *Register) readAgain(ctx context.Context, gone object) error {
	found, err := list(ctx, r.cfg.Bucket)
	if objects := found[gone.disk]; err == nil && len(objects) > 0 && objects[len(objects)-1].compare(gone) > 0 {
		return r.readDisk(ctx, objects)
	}
	return err
}

// isStored reports whether the bucket has the record, or needs none. The caller holds mu.
func (rec *record) isStored() bool {
	if len(rec.objects) == 0 {
		return rec.State == ringapi.HolderEmpty
	}
	latest := rec.objects[len(rec.objects)-1]
	return latest.compare(objectOf(&rec.Holder)) >= 0 || (latest.isClosed() && rec.State == ringapi.HolderEmpty)
}

// isUnfinished reports whether the disk may have spans, or the bucket lacks its record. The caller holds mu.
func (rec *record) isUnfinished() bool { return mayHold(&rec.Holder) || !rec.isStored() }

// isAway reports whether no running replica will write the record of a disk. The caller holds mu.
func (rec *record) isAway() bool { return rec.isDown || !mayHold(&rec.Holder) }

// writeDue writes the records of this process that the bucket lacks. With ofOthers, it also writes the records that
// their makers should have written by now, as after an outage of the bucket.
func (r *Register) writeDue(ctx context.Context, ofOthers bool) error {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if err := r.writing.LockContext(ctx); err != nil {
		return err
	}
	defer r.writing.Unlock()
	var due []record
	r.mu.Lock()
	helpsOthers := ofOthers && r.failure == nil
	for _, rec := range r.records {
		isOverdue := helpsOthers && rec.isAway() && time.Since(rec.learnedAt) >= awayPoll/2
		if (rec.isDue || isOverdue) && !rec.isStored() {
			due = append(due, *rec)
		}
	}
	r.mu.Unlock()
	var requests errgroup.Group
	requests.SetLimit(parallelRequests)
	for i := range due {
		requests.Go(func() error {
			rec := &due[i]
			err := write(ctx, r.cfg.Bucket, &rec.entry)
			r.mu.Lock()
			if known := r.records[rec.Disk]; known != nil && err == nil {
				known.objects = []object{objectOf(&rec.Holder)}
			} else if known != nil && !r.isOwn(rec.Disk) && rec.Ring != ringapi.HeldByKafka {
				known.isDue = false // another process may have written it, so a read comes first
			}
			r.mu.Unlock()
			if err == nil {
				r.remove(ctx, rec.objects)
			}
			return err
		})
	}
	return requests.Wait()
}

// remove deletes objects that no longer count, the latest last. One that stays does no harm.
func (r *Register) remove(ctx context.Context, objects []object) {
	for _, o := range objects {
		if err := r.cfg.Bucket.Delete(ctx, o.name()); err != nil {
			r.log.Debug("an outdated record stays in the bucket", "name", o.name(), "err", err)
			return
		}
	}
}

// closeBuilt closes the records of absent live-stores whose spans block-builders have read from Kafka.
func (r *Register) closeBuilt(ctx context.Context) {
	if r.cfg.Built == nil {
		return
	}
	v := r.cfg.View()
	var waiting []ringapi.Holder
	r.mu.Lock()
	for _, rec := range r.records {
		isAbsent := rec.isDown && r.owners[rec.Disk] == nil
		if isAbsent && rec.InKafka && mayHold(&rec.Holder) {
			waiting = append(waiting, rec.Holder)
		}
	}
	r.mu.Unlock()
	for _, h := range waiting {
		state := ringapi.HolderCopied
		if !v.hasOwner(h.Partition, time.Now()) {
			state = ringapi.HolderUploaded
			h.UploadedAt = r.cfg.Built(ctx, h.Partition)
		}
		if state == ringapi.HolderCopied || !h.UploadedAt.IsZero() {
			r.mu.Lock()
			r.close(h, state)
			r.mu.Unlock()
		}
	}
}
