package backendworker

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// One worker owns all merges of a tenant's window and level, and a large tenant makes more of them than one worker can
// run. An owner that is fully occupied therefore offers its next jobs to the other workers. These rules hold:
//
//  1. The owner keeps a job reserved until the call ends. So one process decides which jobs of a window run at once,
//     and two workers never take the same block because their lists differ.
//  2. A helper takes an offer only if it has nothing of its own to do.
//  3. A helper runs a job only if the job is in the helper's own plan, made from a fresh list. So an offer cannot make
//     a worker do what its settings, its disk or the state of the bucket forbid.
//  4. Whatever goes wrong with a call, the job stays due, and the owner runs it in the end. If a broken call and the
//     owner both finish the job, catalog.Visible hides one output, as after a change of the ring.

// Team reaches the other workers.
type Team interface {
	// Others returns the addresses of the other healthy workers.
	Others() []string
	// Offer calls [Worker.Help] of the worker at an address. It returns [ErrOccupied] if that does.
	Offer(ctx context.Context, addr, tenantID string, inputs []block.ID) error
}

// ErrOccupied says that a worker has no time for an offered job.
var ErrOccupied = errors.New("the backend worker is occupied")

// An offer waits up to idleWithin for a merge loop, because a loop that has just ended a job first looks for another
// job of its own worker.
const idleWithin = time.Second

// offerPauses separate the offers to a worker that has not run the last ones.
var offerPauses = backoff.Policy{First: time.Second, Max: 30 * time.Second, Jitter: 0.25}

// offer is a job of another worker, on its way to an idle merge loop.
type offer struct {
	tenantID  string
	inputs    []block.ID
	withdrawn context.Context // ends with the call
	ended     chan error
}

// Help runs a merge that another worker owns, and returns when the output is in the bucket. The merge stops when ctx
// ends.
func (w *Worker) Help(ctx context.Context, tenantID string, inputs []block.ID) error {
	if !slices.Contains(w.tenants(), tenantID) { // the name comes from the network, and would become a path
		return errObsolete
	}
	o := offer{tenantID, inputs, ctx, make(chan error, 1)}
	select {
	case w.offers <- o:
		return <-o.ended
	case <-time.After(idleWithin):
		return ErrOccupied
	case <-ctx.Done():
		return ctx.Err()
	}
}

// runOffered runs the job of an offer, if it is in this worker's plan.
func (w *Worker) runOffered(ctx context.Context, o offer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(o.withdrawn, cancel)() //nolint:contextcheck // either context ends the job
	if err := w.scanTenants(ctx, o.tenantID)[o.tenantID]; err != nil {
		return err
	}
	now := w.cfg.Now()
	for _, job := range w.plan(o.tenantID, now) {
		if slices.Equal(idsOf(job.Inputs), o.inputs) && w.reserve(&job, now) {
			return w.run(ctx, job, func() bool { return ctx.Err() == nil })
		}
	}
	return errObsolete
}

// occupy runs f in a merge loop that can take no other job meanwhile.
func (w *Worker) occupy(f func()) {
	w.mu.Lock()
	w.occupied++
	w.wakeMerges() // shareLoop waits for this
	w.mu.Unlock()
	f()
	w.mu.Lock()
	w.occupied--
	w.mu.Unlock()
}

// helper holds the offers of shareLoop to another worker.
type helper struct {
	offers   int // in progress, or in the pause after a failure
	failures int // in a row
}

// shareLoop offers jobs to the other workers while all merge loops are occupied, until ctx ends. It assumes that they
// run as many merges at once as this worker.
func (w *Worker) shareLoop(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	helpers := map[string]*helper{} // guarded by w.mu
	for ctx.Err() == nil {
		changed := w.nextChange()
		if addr, h := w.freeHelper(helpers); h != nil {
			if job, ok := w.nextOf(func(j *compactor.Job) bool { return !w.isSmall(j) }); ok {
				w.mu.Lock()
				h.offers++
				w.mu.Unlock()
				wg.Go(func() { w.offerTo(ctx, addr, h, job) })
				continue
			}
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

// freeHelper returns a worker that may get an offer now, or nil. It forgets the workers that have left.
func (w *Worker) freeHelper(helpers map[string]*helper) (string, *helper) {
	others := w.cfg.Team.Others()
	rand.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	w.mu.Lock()
	defer w.mu.Unlock()
	for addr, h := range helpers {
		if h.offers == 0 && !slices.Contains(others, addr) {
			delete(helpers, addr)
		}
	}
	for _, addr := range others {
		if helpers[addr] == nil {
			helpers[addr] = new(helper)
		}
		if w.occupied >= w.cfg.Merges && helpers[addr].offers < w.cfg.Merges {
			return addr, helpers[addr]
		}
	}
	return "", nil
}

// offerTo offers a reserved job to a worker, and releases the job afterwards.
func (w *Worker) offerTo(ctx context.Context, addr string, h *helper, job compactor.Job) {
	err := w.cfg.Team.Offer(ctx, addr, job.Tenant, idsOf(job.Inputs))
	if !errors.Is(err, ErrOccupied) { // the job may be done, also after an error
		_ = w.scanTenants(ctx, job.Tenant) // if this fails, the list is read again before a repetition is uploaded
	}
	w.mu.Lock()
	w.release(&job)
	var pause time.Duration
	if err == nil {
		h.failures = 0
	} else {
		pause = offerPauses.Delay(h.failures)
		h.failures++
	}
	w.mu.Unlock()
	if err != nil {
		w.log.Debug("another worker has not run an offered merge",
			"worker", addr, "tenant", job.Tenant, "job", job.String(), "err", err)
		_ = clock.Sleep(ctx, pause) // shareLoop notices the end of ctx
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	h.offers--
	w.wakeMerges()
}
