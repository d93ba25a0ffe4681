package backendworker

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/compactor"
)

// runningJob is a job in progress.
type runningJob struct {
	inputs []*block.Meta
	shares bool // it lets other jobs with its hash run
}

// reserve registers a job, unless it must wait for a job in progress or after a failure.
//
// The jobs with one hash merge the blocks of one window and level. Each plan puts a block into at most one of them, but
// a later plan can divide the blocks differently, and of two outputs with a common input one would be discarded. So
// jobs with the same hash run at once only if they have no input in common, and only if all of them allow it by shares.
// Each such job then does what it would do alone, because a plain merge reads nothing but its inputs.
func (w *Worker) reserve(j *compactor.Job, now time.Time, shares bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	h := j.Hash()
	if b := w.failed[h]; b != nil && now.Before(b.until) {
		return false
	}
	for _, other := range w.running[h] {
		if !shares || !other.shares || other.hasInputOf(j) {
			return false
		}
	}
	w.running[h], w.last = append(w.running[h], runningJob{j.Inputs, shares}), j.Tenant
	return true
}

// release ends the reservation of a job. The caller holds mu.
func (w *Worker) release(j *compactor.Job) {
	h := j.Hash()
	w.running[h] = slices.DeleteFunc(w.running[h], func(r runningJob) bool { return r.hasInputOf(j) })
	if len(w.running[h]) == 0 {
		delete(w.running, h)
	}
}

func (r runningJob) hasInputOf(j *compactor.Job) bool {
	return slices.ContainsFunc(r.inputs, func(own *block.Meta) bool {
		return slices.ContainsFunc(j.Inputs, func(m *block.Meta) bool { return m.ID == own.ID })
	})
}
