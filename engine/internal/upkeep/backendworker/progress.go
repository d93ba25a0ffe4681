package backendworker

import (
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// cycleOutcome describes the end of a maintenance cycle.
type cycleOutcome struct {
	ended  time.Time
	failed bool
}

// longestCycle is the time after which a maintenance cycle or a merge counts as hanging.
const longestCycle = 2 * time.Hour

// MaintenanceFails reports whether the last maintenance cycle has failed, or whether the next one hangs. These cycles
// apply the retention.
func (w *maintenanceWorker) MaintenanceFails() bool {
	last := w.lastCycle.Load()
	return last != nil && (last.failed || time.Since(last.ended) > w.cfg.Every+longestCycle)
}

// waitsForSpace reports whether a merge is due, but no merge fits on the disks. A lack that the retention by free space
// is about to end does not count.
func (w *mergeWorker) waitsForSpace() bool {
	if blocks := w.cfg.BucketDisk.Recent(); w.mergeBytes() > 0 || (blocks.KeepPercent > 0 && blocks.Spare() <= 0) {
		return false
	}
	return slices.ContainsFunc(w.tenants(), func(id string) bool {
		due := w.planWithin(math.MaxInt64, id, w.cfg.Now())
		return slices.ContainsFunc(due, func(j compactor.Job) bool { return w.owner.Owns(j.Hash()) })
	})
}

// MergesFail reports whether the merges hang, or whether a needed merge has failed twice or lacks disk space.
func (w *mergeWorker) MergesFail() bool {
	if w.waitsForSpace() {
		return true
	}
	stuck := map[uint32]bool{}
	w.mu.Lock()
	for hash, job := range w.failed {
		if diskFull := job.failures == 0; diskFull || job.failures >= 2 { // finish does not count a full disk
			stuck[hash] = true
		}
	}
	running := len(w.running) > 0
	w.mu.Unlock()
	if began := w.lastMerge.Load(); running && began != nil && time.Since(*began) > longestCycle {
		return true
	}
	return len(stuck) > 0 && slices.ContainsFunc(w.tenants(), func(id string) bool {
		return slices.ContainsFunc(w.jobs(id, w.cfg.Now()), func(j compactor.Job) bool { return stuck[j.Hash()] })
	})
}
