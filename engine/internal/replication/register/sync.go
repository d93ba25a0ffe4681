package register

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// lookPeriod is the time between two looks at the rings.
	lookPeriod = time.Second
	// awayPoll is the time between two reads of the bucket while a disk is away. The last record of a replica that
	// stops arrives after it has left its ring, so the bucket is read at every look for freshFor after a change.
	awayPoll = 10 * time.Second
	freshFor = 3 * time.Second
	// syncTimeout bounds one round of requests to the bucket, and parallelRequests their number at one time.
	syncTimeout      = 10 * time.Second
	parallelRequests = 16
	// keepClosed is the time for which the bucket keeps a record that no longer counts. Until then, it overrules the
	// file of a process that was down while the record was closed.
	keepClosed = 30 * 24 * time.Hour
)

// Run follows the rings and the bucket until ctx ends.
func (r *Register) Run(ctx context.Context) error {
	r.mu.Lock()
	r.runningSince, r.changedAt = time.Now(), time.Now() // the waits for the first read begin only now
	r.mu.Unlock()
	var background errgroup.Group
	background.Go(func() error { r.followRings(ctx); return nil })
	tick := time.NewTicker(lookPeriod)
	defer tick.Stop()
	for failing := false; ctx.Err() == nil; {
		err := r.sync(ctx, r.isReadDue())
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
	tick := time.NewTicker(lookPeriod)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-tick.C:
			v := r.cfg.View()
			r.mu.Lock()
			r.closeCopied(v, r.look(v))
			r.mu.Unlock()
		}
		r.saveFile()
	}
}

func (r *Register) isReadDue() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	age := time.Since(r.readAt)
	if r.readAfter < r.changes || (r.cfg.Poll > 0 && age >= r.cfg.Poll) {
		return true
	}
	for _, rec := range r.records {
		if !rec.awaySince.IsZero() && mayHold(&rec.Holder) &&
			(age >= awayPoll || (age >= lookPeriod && time.Since(r.changedAt) < freshFor)) {
			return true
		}
	}
	return false
}

// sync writes the records that the bucket lacks, and reads the bucket if the caller asks for that.
func (r *Register) sync(ctx context.Context, reads bool) error {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	if err := r.syncing.LockContext(ctx); err != nil {
		return err
	}
	defer r.syncing.Unlock()
	err := r.writeDue(ctx, true)
	r.announce(nil, false)
	if reads {
		if unread := r.readAll(ctx); unread != nil {
			r.announce(unread, true)
			return unread
		}
		r.announce(nil, false)
		r.closeBuilt(ctx)
	}
	err = errors.Join(err, r.writeDue(ctx, false))
	r.announce(err, true)
	return err
}

// announce wakes the pushes and queries that wait for the bucket.
func (r *Register) announce(err error, final bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if final {
		r.failure = err
	}
	close(r.synced)
	r.synced = make(chan struct{})
}

// readAll learns the records in the bucket, and removes those that have long been closed.
func (r *Register) readAll(ctx context.Context) error {
	r.mu.Lock()
	changes := r.changes
	r.mu.Unlock()
	found, err := list(ctx, r.cfg.Bucket)
	if err != nil {
		return err
	}
	var requests errgroup.Group
	requests.SetLimit(parallelRequests)
	for _, objects := range found {
		requests.Go(func() error { return r.readDisk(ctx, objects) })
	}
	if err := requests.Wait(); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for disk, rec := range r.records {
		isRemoved := found[disk] == nil && (rec.objects != nil || rec.State == ringapi.HolderEmpty)
		rec.objects = found[disk]
		if isRemoved && !rec.own && !rec.serves && !mayHold(&rec.Holder) {
			delete(r.records, disk)
		}
	}
	r.readAfter, r.readAt = changes, time.Now()
	return nil
}

func (r *Register) readDisk(ctx context.Context, objects []object) error {
	latest := objects[len(objects)-1]
	h := ringapi.Holder{Disk: latest.disk, Version: latest.version, State: states[latest.state]}
	if !mayHold(&h) && !latest.modified.IsZero() && time.Since(latest.modified) > keepClosed {
		r.remove(ctx, objects)
	}
	r.mu.Lock()
	known := r.records[latest.disk]
	isNews := known == nil || latest.compare(objectOf(&known.Holder)) > 0
	if known != nil {
		h.Ring, h.Instance = known.Ring, known.Instance
	}
	r.mu.Unlock()
	if !isNews {
		return nil
	}
	if !latest.isClosed() {
		var err error
		if h, err = read(ctx, r.cfg.Bucket, latest); errors.Is(err, bucket.ErrNotFound) {
			return r.readAgain(ctx, latest)
		} else if err != nil {
			return err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.learn(&h)
	return nil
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

// writeDue writes the records that the bucket lacks, either of this process or of absent disks. The bucket lacks the
// record of an absent disk if its replica has died while the bucket was down.
func (r *Register) writeDue(ctx context.Context, own bool) error {
	var requests errgroup.Group
	requests.SetLimit(parallelRequests)
	var due []record
	r.mu.Lock()
	for _, rec := range r.records {
		isKnown := r.readAfter == r.changes && (!rec.serves || rec.State != ringapi.HolderHolds)
		if rec.own == own && (own || isKnown) && !rec.isStored() {
			due = append(due, *rec)
		}
	}
	r.mu.Unlock()
	for i := range due {
		requests.Go(func() error {
			rec := &due[i]
			if err := write(ctx, r.cfg.Bucket, &rec.Holder); err != nil {
				return err
			}
			r.mu.Lock()
			r.records[rec.Disk].objects = []object{objectOf(&rec.Holder)}
			r.mu.Unlock()
			r.announce(nil, false)
			r.remove(ctx, rec.objects)
			return nil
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
		if rec.InKafka && mayHold(&rec.Holder) && !rec.own && !rec.awaySince.IsZero() {
			waiting = append(waiting, rec.Holder)
		}
	}
	r.mu.Unlock()
	for _, h := range waiting {
		state := ringapi.HolderCopied
		if !v.hasOwner(h.Partition, time.Now()) {
			state, h.UploadedAt = ringapi.HolderUploaded, r.cfg.Built(ctx, h.Partition)
		}
		if state == ringapi.HolderCopied || !h.UploadedAt.IsZero() {
			r.mu.Lock()
			r.close(h, state)
			r.mu.Unlock()
		}
	}
}
