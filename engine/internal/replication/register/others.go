package register

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// The bucket may be a copy, and it cannot prove that a process has died. So the records of another installation never
// make this one join, take over, delete or refuse spans. They concern only the results about the times of its spans,
// until these spans are in the bucket, have expired, or are given up.
//
// Such a result is marked as partial. But Grafana shows no mark, and a newcomer lacks nearly all recent spans. So a
// query fails while a senior process has the spans. That ends by itself when the process uploads them or ends.

// pendingElsewhere returns the records of other installations that have spans outside the bucket, sorted by name. The
// caller holds mu.
func (r *Register) pendingElsewhere() (pending []*record) {
	for _, rec := range r.records {
		hasSpans := rec.State == ringapi.HolderHolds && !rec.Idle && !rec.InKafka
		if hasSpans && r.isForeign(rec) && !r.hasExpired(rec) {
			pending = append(pending, rec)
		}
	}
	slices.SortFunc(pending, func(a, b *record) int {
		return cmp.Or(cmp.Compare(a.Instance, b.Instance), cmp.Compare(a.Disk, b.Disk))
	})
	return pending
}

// pendingOf returns those of them whose processes had one of some standings when the bucket was last read. The caller
// holds mu.
func (r *Register) pendingOf(standings ...standing) []*record {
	return slices.DeleteFunc(r.pendingElsewhere(), func(rec *record) bool {
		return !slices.Contains(standings, r.standingOf(rec, r.readAt))
	})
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
func (r *Register) Foreign() []ringapi.Absence {
	r.mu.Lock()
	defer r.mu.Unlock()
	return absencesOf(r.pendingElsewhere())
}

// Abandoned returns those of them whose processes have ended without uploading their spans.
func (r *Register) Abandoned() []ringapi.Absence {
	r.mu.Lock()
	defer r.mu.Unlock()
	return absencesOf(r.pendingOf(ended))
}

func absencesOf(records []*record) (disks []ringapi.Absence) {
	for _, rec := range records {
		disks = append(disks, ringapi.Absence{Holder: rec.Holder, Name: rec.Instance})
	}
	return disks
}

// uploadWait is the time for which a query of a new process waits for the upload of a senior one. A Deployment stops
// the old process as soon as the new one is ready, so an update then fails no query.
const uploadWait = 4 * time.Second

// Elsewhere returns what a result about a range of time lacks because other installations have it. maxListAge is set if
// they have just uploaded spans, which an older list of blocks lacks.
func (r *Register) Elsewhere(ctx context.Context, from, to time.Time) (gaps []gap.Gap, maxListAge time.Duration) {
	if time.Since(from) <= freshFor { // so the checks of an idle process, which count the next second, cost no request
		return r.gapsElsewhere(from, to), r.ageOfForeignUploads()
	}
	began := time.Now()
	mayWait := began.Sub(r.openedAt) < returnWait
	for {
		r.refresh(ctx)
		gaps = r.gapsElsewhere(from, to)
		wouldFail := slices.ContainsFunc(gaps, func(g gap.Gap) bool { return !g.Code.OnlyMarks() })
		waits := wouldFail && mayWait && time.Since(began) < uploadWait
		if !waits || clock.Sleep(ctx, freshFor) != nil {
			return gaps, r.ageOfForeignUploads()
		}
	}
}

// gapsElsewhere returns a gap for each disk of another installation that has spans of a range of time.
func (r *Register) gapsElsewhere(from, to time.Time) (gaps []gap.Gap) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, rec := range r.pendingElsewhere() {
		if !rec.From.After(to) && !rec.To.Before(from) {
			gaps = append(gaps, gapFor(rec.Holder, r.standingOf(rec, time.Now())))
		}
	}
	return gaps
}

func gapFor(h ringapi.Holder, s standing) gap.Gap {
	const ifRunning = "that process uses this bucket, but is no part of this installation. If this one replaces it, " +
		"stop it. If both should form a cluster, correct memberlist.join_members"
	missing := fmt.Sprintf("spans %s, which %s has not uploaded", ringapi.HolderExtent(h), h.Instance)
	switch s {
	case senior:
		return gap.New(gap.Unreachable, "%s; %s", missing, ifRunning)
	case junior:
		return gap.New(gap.Elsewhere, "%s; %s", missing, ifRunning)
	case ofOriginal:
		return gap.New(gap.Elsewhere, "%s to this bucket, which is a copy of its bucket", missing)
	default:
		return gap.New(gap.Elsewhere, "%s; that process has ended; see: ringctl doctor", missing)
	}
}

// ageOfForeignUploads returns the age of the last upload of another installation that a list of blocks may lack, or 0.
func (r *Register) ageOfForeignUploads() (youngest time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, rec := range r.records {
		age := rec.uploadAge()
		if rec.State == ringapi.HolderHolds { // the range of a single process leaves out what it has just uploaded
			age = max(time.Since(rec.learnedAt), 1)
		}
		mayHaveUploaded := rec.State == ringapi.HolderUploaded || rec.Ring == heldAlone
		if mayHaveUploaded && age < r.cfg.Listed && r.isForeign(rec) {
			youngest = min(age, cmp.Or(youngest, age))
		}
	}
	return youngest
}

// followsOthers reports whether the bucket must be read to learn what has become of another installation. The caller
// holds mu.
func (r *Register) followsOthers(sinceRead time.Duration) bool {
	if len(r.pendingOf(senior, junior)) > 0 {
		return sinceRead >= awayPoll
	}
	return len(r.pendingOf(ended)) > 0 && sinceRead >= r.cfg.Listed
}
