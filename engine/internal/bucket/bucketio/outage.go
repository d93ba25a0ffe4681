package bucketio

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// ErrNotResponding is wrapped by errors of reads that a store did not answer in time.
var ErrNotResponding = errors.New("object storage does not respond")

const (
	// probeInterval is the time between two checks of the store.
	probeInterval = 500 * time.Millisecond
	// Probes begin after suspectAfter of silence. After downAfter, which is at least seven probes
	// later, the store is down.
	suspectAfter = time.Second
	downAfter    = 5 * time.Second
)

// outages decides that the store is down: reads were waiting for several seconds, and neither
// they nor any probe got a response. One slow object therefore is no outage.
type outages struct {
	probe   func(context.Context) bool
	latency func() time.Duration
	log     *slog.Logger
	stop    context.CancelFunc
	running sync.WaitGroup

	heard atomic.Bool // a response arrived since the last check

	mu      sync.Mutex
	down    bool
	waiting map[context.Context]context.CancelCauseFunc // reads in progress
}

func newOutages(probe func(context.Context) bool, latency func() time.Duration, log *slog.Logger) *outages {
	ctx, stop := context.WithCancel(context.Background())
	o := &outages{probe: probe, latency: latency, log: log, stop: stop}
	o.waiting = map[context.Context]context.CancelCauseFunc{}
	o.running.Go(func() { o.watch(ctx) })
	return o
}

func (o *outages) close() {
	o.stop()
	o.running.Wait()
}

// begin registers a read. Its context ends with [ErrNotResponding] during an outage.
func (o *outages) begin(ctx context.Context) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.down {
		cancel(ErrNotResponding)
	}
	o.waiting[ctx] = cancel
	return ctx, func() {
		cancel(nil)
		o.mu.Lock()
		defer o.mu.Unlock()
		delete(o.waiting, ctx)
	}
}

// responded records a sign of life.
func (o *outages) responded() { o.heard.Store(true) }

// watch checks the store until ctx ends. It counts checks instead of reading the clock, so that
// a pause of this process is no outage.
func (o *outages) watch(ctx context.Context) {
	var silence time.Duration
	for clock.Sleep(ctx, probeInterval) == nil {
		if o.heard.Swap(false) || silence < suspectAfter && o.idle() {
			silence = 0
			o.setDown(false)
			continue
		}
		if silence += probeInterval; silence >= max(downAfter, 4*o.latency()) {
			o.setDown(true)
		}
		if silence >= suspectAfter {
			o.running.Go(func() { o.sendProbe(ctx) })
		}
	}
}

func (o *outages) sendProbe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maxSilence)
	defer cancel()
	if o.probe(ctx) {
		o.responded()
		o.setDown(false)
	}
}

func (o *outages) setDown(down bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if down == o.down {
		return
	}
	if o.down = down; !down {
		o.log.Info("object storage responds again")
		return
	}
	o.log.Warn("object storage does not respond; reads fail until it does", "reads", len(o.waiting))
	for _, cancel := range o.waiting {
		cancel(ErrNotResponding)
	}
}

func (o *outages) idle() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.waiting) == 0
}

func (o *outages) isDown() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.down
}
