package backendworker

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// runningJob is a job in progress.
type runningJob struct {
	inputs []block.ID
	reads  []block.ID // the inputs, and the neighbours with which settling compares them
}

func newRunningJob(j *compactor.Job) runningJob {
	r := runningJob{inputs: idsOf(j.Inputs), reads: idsOf(j.Inputs)}
	if j.Settling != nil {
		r.reads = append(r.reads, idsOf(j.Settling.Neighbours())...)
	}
	return r
}

func idsOf(blocks []*block.Meta) (ids []block.ID) {
	for _, m := range blocks {
		ids = append(ids, m.ID)
	}
	return ids
}

// disturbs reports whether a job replaces a block that another job reads.
func (r runningJob) disturbs(other runningJob) bool {
	return slices.ContainsFunc(r.inputs, func(id block.ID) bool { return slices.Contains(other.reads, id) })
}

// reserve registers a job, unless it must wait for a job in progress or after a failure.
//
// The jobs of one plan do not disturb each other, but a later plan can divide the blocks differently. Of two outputs
// with a common input, one would be discarded. A block that was settled against a replaced neighbour would have to be
// settled again. Jobs that do not disturb each other do what they would do in turn.
func (w *mergeWorker) reserve(j *compactor.Job, now time.Time) bool {
	r := newRunningJob(j)
	w.mu.Lock()
	defer w.mu.Unlock()
	if b := w.failed[j.Hash()]; b != nil && now.Before(b.until) {
		return false
	}
	if slices.ContainsFunc(w.running, func(other runningJob) bool { return r.disturbs(other) || other.disturbs(r) }) {
		return false
	}
	w.running, w.last = append(w.running, r), j.Tenant
	return true
}

// reserveIfCurrent is reserve for a job that another goroutine may have finished since it was planned. That goroutine
// reads the list again before it releases the job, so the list shows it.
func (w *mergeWorker) reserveIfCurrent(j *compactor.Job, now time.Time) bool {
	if !w.reserve(j, now) {
		return false
	}
	if j.Current(w.tenantBlocks(j.Tenant).Metas()) {
		return true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.release(j)
	return false
}

// release ends the reservation of a job, and wakes the loops that may have waited for it. The caller holds mu.
func (w *mergeWorker) release(j *compactor.Job) {
	inputs := idsOf(j.Inputs)
	w.running = slices.DeleteFunc(w.running, func(r runningJob) bool { return slices.Equal(r.inputs, inputs) })
	w.wakeMerges()
}
