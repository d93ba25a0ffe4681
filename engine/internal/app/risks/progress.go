package risks

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Backlog returns the arrival of the oldest data that is not in the bucket, and the age that such data usually reaches.
type Backlog func() (oldest time.Time, usual time.Duration)

// shortestStall is the least time for which work must be behind before it counts as stalled.
const shortestStall = 30 * time.Second

// stallTimer tells a stall from a delay. Work is behind for a moment after every restart, pause or step of the clock,
// however old its data is. So only the time counts for which this process has seen the work behind without a break.
type stallTimer struct{ since time.Time }

func (s *stallTimer) expired(behind bool, patience time.Duration, now time.Time) bool {
	switch {
	case !behind:
		s.since = time.Time{}
	case s.since.IsZero():
		s.since = now
	}
	return behind && now.Sub(s.since) >= max(patience, shortestStall)
}

// progressCheck observes one kind of work. Its text stays the same during a stall, because each new text is logged.
type progressCheck func(now time.Time) ringapi.Progress

// uploadCheck reports a stall when data stays out of the bucket for twice the usual time.
func uploadCheck(read Backlog) progressCheck {
	const leeway = 20 * time.Second // for writing and uploading a block, however short max_block_duration is
	var timer stallTimer
	return func(now time.Time) ringapi.Progress {
		p := ringapi.Progress{Work: ringapi.WorkUploads}
		oldest, usual := read()
		if late := !oldest.IsZero() && now.Sub(oldest) > usual+max(usual, leeway); timer.expired(late, usual/2, now) {
			p.Stalled = "spans that arrived at " + oldest.UTC().Format("2006-01-02 15:04 MST") +
				" are still not in the bucket; they are normally uploaded after " + humanize.Duration(usual)
		}
		return p
	}
}

// failureCheck reports a stall when periodic work keeps failing.
func failureCheck(work ringapi.Work, fails func() bool, patience time.Duration, what string) progressCheck {
	var timer stallTimer
	return func(now time.Time) ringapi.Progress {
		p := ringapi.Progress{Work: work}
		if timer.expired(fails(), patience, now) {
			p.Stalled = what + " has not succeeded since " + timer.since.UTC().Format(time.RFC3339)
		}
		return p
	}
}

func (w *Watcher) progressChecks() (checks []progressCheck) {
	for _, read := range w.cfg.Backlogs {
		checks = append(checks, uploadCheck(read))
	}
	if w.cfg.ListingFails != nil {
		checks = append(checks,
			failureCheck(ringapi.WorkListing, w.cfg.ListingFails, 4*w.cfg.Poll, "reading the block list"))
	}
	if worker := w.cfg.Worker; worker != nil {
		checks = append(checks, failureCheck(ringapi.WorkMerges, worker.MergesFail, 0, "a merge of blocks"),
			failureCheck(ringapi.WorkRetention, worker.MaintenanceFails, 30*w.cfg.Cycle,
				"the maintenance cycle, which deletes expired blocks,"))
	}
	return checks
}

// watchProgress adds the service that observes the background work, and exports the age of the backlog.
func (w *Watcher) watchProgress(p *lifecycle.Process) {
	p.Metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "tempod_oldest_not_uploaded_seconds",
		Help: "Age of the oldest acknowledged span that this process has yet to upload; 0 if there is none."},
		func() (age float64) {
			for _, read := range w.cfg.Backlogs {
				if oldest, _ := read(); !oldest.IsZero() {
					age = max(age, time.Since(oldest).Seconds())
				}
			}
			return age
		}))
	checks := w.progressChecks()
	p.Add("progress", func(ctx context.Context) error {
		for ctx.Err() == nil {
			all := make([]ringapi.Progress, len(checks))
			for i, check := range checks {
				all[i] = check(time.Now())
			}
			w.progress.Store(&all)
			_ = clock.Sleep(ctx, 5*time.Second) // the loop checks ctx
		}
		return nil
	})
}
