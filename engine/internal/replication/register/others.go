package register

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// An installation is a cluster with its label, or a single process with its disk. Several may use one bucket, as while
// a new process replaces an old one. The bucket cannot tell whether another installation runs, has died, or is only
// there because the bucket is a copy. So its records decide nothing. They mark the results about the times of its
// spans until these spans are in the bucket, have expired, or are given up.

// freshFor is the time for which queries rely on one read of the bucket. A disk that others may not know waits for so
// long between writing its record and acknowledging a span.
const freshFor = time.Second

// isForeign reports whether a record belongs to another installation. The caller holds mu.
func (r *Register) isForeign(rec *record) bool {
	switch {
	case r.isOwn(rec.Disk), rec.Ring == ringapi.HeldByKafka:
		return false
	case r.single != nil, rec.Ring == heldAlone:
		return true
	case rec.memberAddr != "", rec.Label == "", r.cfg.IsOwnLabel == nil:
		return false
	}
	return !r.cfg.IsOwnLabel(rec.Label)
}

// pendingElsewhere returns the disks of other installations that have spans outside the bucket, sorted by name. The
// caller holds mu.
func (r *Register) pendingElsewhere() (pending []ringapi.Holder) {
	for _, rec := range r.records {
		hasSpans := rec.State == ringapi.HolderHolds && !rec.Idle && !rec.InKafka
		if hasSpans && r.isForeign(rec) && !r.hasExpired(rec) {
			pending = append(pending, rec.Holder)
		}
	}
	slices.SortFunc(pending, func(a, b ringapi.Holder) int {
		return cmp.Or(cmp.Compare(a.Instance, b.Instance), cmp.Compare(a.Disk, b.Disk))
	})
	return pending
}

// hasExpired reports whether the retention would have removed the spans of a record by now. It counts from their
// arrival, which was no later than the record.
func (r *Register) hasExpired(rec *record) bool {
	if r.cfg.Retention == nil {
		return false
	}
	retention := r.cfg.Retention()
	return retention > 0 && time.Since(time.UnixMilli(rec.Version)) > retention+2*ringapi.HolderStep
}

// Foreign returns the disks of other installations whose spans results lack.
func (r *Register) Foreign() (disks []ringapi.Absence) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, h := range r.pendingElsewhere() {
		disks = append(disks, ringapi.Absence{Holder: h, Name: h.Instance})
	}
	return disks
}

// Elsewhere returns what a result about a range of time lacks because other installations have it. maxListAge is set if
// they have just uploaded spans, which an older list of blocks lacks.
func (r *Register) Elsewhere(ctx context.Context, from, to time.Time) (gaps []gap.Gap, maxListAge time.Duration) {
	if time.Since(from) > freshFor { // so the checks of an idle process, which count the next second, cost no request
		r.refresh(ctx)
	}
	isOutside := func(h ringapi.Holder) bool { return h.From.After(to) || h.To.Before(from) }
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, rec := range r.records {
		age := rec.uploadAge()
		if rec.State == ringapi.HolderHolds { // the range of a single process leaves out what it has just uploaded
			age = max(time.Since(rec.learnedAt), 1)
		}
		mayHaveUploaded := rec.State == ringapi.HolderUploaded || rec.Ring == heldAlone
		if mayHaveUploaded && age < r.cfg.Listed && r.isForeign(rec) {
			maxListAge = min(age, cmp.Or(maxListAge, age))
		}
	}
	for _, h := range slices.DeleteFunc(r.pendingElsewhere(), isOutside) {
		gaps = append(gaps, gap.New(gap.Elsewhere, "spans %s, which %s has not uploaded; that process uses this bucket, "+
			"but is no part of this installation. If it should be, correct memberlist.join_members. If its disk is lost, "+
			"accept that with: ringctl traces accept-loss %s --reason 'lost disk'",
			ringapi.HolderExtent(h), h.Instance, shell.Quote(h.Instance)))
	}
	return gaps, maxListAge
}

// refresh reads the bucket unless that has just been done. Queries of recent spans work without the bucket, so it waits
// only for a moment, and not at all after a failure.
func (r *Register) refresh(ctx context.Context) {
	r.mu.Lock()
	isDue := r.failure == nil && time.Since(r.readAt) >= freshFor
	r.mu.Unlock()
	if !isDue {
		return
	}
	done := make(chan error, 1)
	go func() { done <- r.read(context.WithoutCancel(ctx)) }() // it ends after syncTimeout, and serves later queries
	select {
	case <-done:
	case <-ctx.Done():
	case <-time.After(patience):
	}
}
