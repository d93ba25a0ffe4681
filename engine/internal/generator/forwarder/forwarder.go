// Package forwarder sends stored spans from distributors to metrics-generators.
//
// The generator ring assigns each trace to one generator, so that it sees both ends of every request.
// [Forwarder.Forward] copies spans into a queue and returns at once. One goroutine per generator sends what is queued,
// many exports in one call. What fails is sent again, to the generator that the ring names then; generators recognize
// spans that they have counted. When the queues are full, spans are dropped and counted: the write path never waits.
// The spans for a generator that has just left wait for its return; see absences.go.
package forwarder

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// Ring publishes the current snapshot of the generator ring.
type Ring interface{ Ring() *ring.Ring }

// Pusher gives spans to the generator at an address. It returns when they are counted, and does not keep them.
// Errors carry gRPC codes.
type Pusher interface {
	PushSpans(ctx context.Context, addr, tenantID string, otlp []byte) error
}

// Config holds the limits of a forwarder.
type Config struct {
	QueueBytes  int64         // spans that wait, for all generators together
	PushTimeout time.Duration // of one call
	Grace       time.Duration // for sending what is left at shutdown
}

// Deps connects a forwarder with its process.
type Deps struct {
	Ring       Ring
	Pusher     Pusher
	Limits     func(tenantID string) tenant.Limits
	Now        func() time.Time
	Log        *slog.Logger
	Registerer prometheus.Registerer
}

// Forwarder sends spans to generators. Safe for concurrent use.
type Forwarder struct {
	cfg     Config
	deps    Deps
	metrics metrics
	stopped chan struct{} // closed when retries end
	closing atomic.Bool   // spans no longer wait for absent generators
	absent  absences

	mu      sync.Mutex
	queues  map[string]*queue // by address
	bytes   int64             // in all queues
	running sync.WaitGroup
}

// queue holds the spans for one generator, oldest first.
type queue struct {
	batches []*batch
	sending bool          // a goroutine works on it
	filled  chan struct{} // tells it that a batch is full
}

// batch holds spans of one tenant: the bytes of several exports, which together are one.
type batch struct {
	tenant string
	otlp   []byte
	spans  int
}

// batches reuses the memory of batches that were sent.
var batches = sync.Pool{New: func() any { return new(batch) }}

// fullBatch is the size from which on a batch takes no more exports.
const fullBatch = 1 << 20

// New returns a forwarder. Close stops it.
func New(cfg Config, deps Deps) *Forwarder {
	return &Forwarder{
		cfg: cfg, deps: deps, metrics: newMetrics(deps.Registerer), queues: map[string]*queue{},
		stopped: make(chan struct{}),
	}
}

// Forward queues the spans of an export, except the traces that omit names. It copies what it keeps.
func (f *Forwarder) Forward(tenantID string, b *trace.Batch, omit func(t int) bool) {
	limits := f.deps.Limits(tenantID).MetricsGenerator
	if len(limits.Processors) == 0 {
		return
	}
	r := f.deps.Ring.Ring()
	if r == nil {
		return
	}
	r = f.absent.ringWith(r, f.deps.Now(), f.hasRoomToWait())
	if len(r.Instances()) == 0 {
		return // the cluster has no generator
	}
	if limits.RingSize > 0 {
		r = r.ShuffleShard(tenantID, limits.RingSize)
	}
	to, addrs := f.assign(r, tenantID, b, omit)
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, addr := range addrs {
		f.enqueue(addr, tenantID, b, func(t int) bool { return to[t] == i })
	}
}

// hasRoomToWait reports whether spans may wait for an absent generator. Waiting must not cause any span to be dropped.
func (f *Forwarder) hasRoomToWait() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.closing.Load() && f.bytes < f.cfg.QueueBytes/2
}

// candidates bounds the generators that are considered for a trace, in the order of the ring.
const candidates = 8

// omitted marks a trace that goes nowhere.
const omitted = -1

// assign returns the address for each trace, as an index into addrs. When no generator is healthy, spans wait for the
// first one.
func (f *Forwarder) assign(r *ring.Ring, tenantID string, b *trace.Batch, omit func(t int) bool) (to []int, addrs []string) {
	to = make([]int, b.Traces())
	now := f.deps.Now()
	var buf [candidates]*ring.Instance
	for t := range to {
		to[t] = omitted
		if omit(t) {
			continue
		}
		token := trace.Token(tenantID, b.TraceID(t))
		var instance *ring.Instance
		if set, err := r.GetRF(token, ring.WriteNoExtend, now, candidates, buf[:0]); err == nil {
			instance = set.Instances[0]
		} else if instance = r.Owner(token); instance == nil {
			continue
		}
		for i, addr := range addrs {
			if addr == instance.Addr {
				to[t] = i
			}
		}
		if to[t] == omitted {
			to[t] = len(addrs)
			addrs = append(addrs, instance.Addr)
		}
	}
	return to, addrs
}

// enqueue adds the chosen traces to the queue of a generator. f.mu is held.
func (f *Forwarder) enqueue(addr, tenantID string, b *trace.Batch, keep func(t int) bool) {
	spans := 0
	for t := range b.Traces() {
		if keep(t) {
			spans += b.TraceSpans(t)
		}
	}
	if f.bytes >= f.cfg.QueueBytes {
		f.metrics.dropped.WithLabelValues(tenantID, "queue_full").Add(float64(spans))
		return
	}
	q := f.queues[addr]
	if q == nil {
		q = &queue{filled: make(chan struct{}, 1)}
		f.queues[addr] = q
	}
	var last *batch
	if n := len(q.batches); n > 0 {
		last = q.batches[n-1]
	}
	if last == nil || last.tenant != tenantID || len(last.otlp) >= fullBatch {
		last = batches.Get().(*batch)
		*last = batch{tenant: tenantID, otlp: last.otlp[:0]}
		q.batches = append(q.batches, last)
	}
	before := len(last.otlp)
	last.otlp = b.AppendSubset(last.otlp, keep)
	last.spans += spans
	f.bytes += int64(len(last.otlp) - before)
	if len(last.otlp) >= fullBatch && len(q.filled) == 0 { // only the holder of f.mu sends
		q.filled <- struct{}{}
	}
	if !q.sending {
		q.sending = true
		f.running.Go(func() { f.send(addr, q) })
	}
}

// next removes the oldest batch. Without one the goroutine of the queue ends.
func (f *Forwarder) next(q *queue) *batch {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(q.batches) == 0 {
		q.sending = false
		return nil
	}
	b := q.batches[0]
	q.batches[0] = nil
	q.batches = q.batches[1:]
	return b
}

// takeAll empties a queue, whose goroutine goes on.
func (f *Forwarder) takeAll(q *queue) []*batch {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := q.batches
	q.batches = nil
	return all
}

// release gives the memory of a batch back to the budget.
func (f *Forwarder) release(b *batch) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.bytes -= int64(len(b.otlp))
}

var resendDelays = backoff.Policy{First: 50 * time.Millisecond, Max: 2 * time.Second}

// linger delays the first call to an idle generator, unless a batch is full. Otherwise each export would get a call of
// its own, which takes about as much CPU time as counting its spans.
const linger = 250 * time.Millisecond

// send empties the queue of one generator.
func (f *Forwarder) send(addr string, q *queue) {
	select {
	case <-q.filled:
	case <-time.After(linger):
	}
	retry := 0
	for b := f.next(q); b != nil; b = f.next(q) {
		ctx, cancel := context.WithTimeout(context.Background(), f.cfg.PushTimeout)
		err := f.deps.Pusher.PushSpans(ctx, addr, b.tenant, b.otlp)
		cancel()
		f.release(b)
		f.metrics.pushes.Inc()
		if err == nil {
			batches.Put(b)
			retry = 0
			continue
		}
		f.metrics.failures.Inc()
		if !isRetryable(err) {
			f.drop(b, "refused", err)
			continue
		}
		f.deps.Log.Debug("spans did not reach the metrics-generator, they are sent again", "addr", addr, "err", err)
		select {
		case <-f.stopped:
			f.drop(b, "shutdown", err)
		case <-time.After(resendDelays.Delay(retry)):
			f.requeue(b)
			for _, rest := range f.takeAll(q) { // each would wait for a failure of its own at an outdated address
				f.release(rest)
				f.requeue(rest)
			}
		}
		retry++
	}
}

// isRetryable reports whether the same call may succeed later. Spans that a generator cannot read would fail forever.
func isRetryable(err error) bool {
	switch status.Code(err) {
	case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled, codes.ResourceExhausted:
		return true
	}
	return false
}

// requeue queues a batch again, using the current ring.
func (f *Forwarder) requeue(b *batch) {
	var index trace.Batch
	if err := index.Reset(b.otlp); err != nil {
		f.drop(b, "refused", err)
		return
	}
	f.Forward(b.tenant, &index, func(int) bool { return false })
}

func (f *Forwarder) drop(b *batch, reason string, err error) {
	f.metrics.dropped.WithLabelValues(b.tenant, reason).Add(float64(b.spans))
	f.deps.Log.Warn("spans are missing in generated metrics", "tenant", b.tenant, "spans", b.spans, "reason", reason, "err", err)
}

// Close sends what is queued, for as long as the grace period allows. No Forward may be called after it.
func (f *Forwarder) Close() {
	f.closing.Store(true)
	t := time.AfterFunc(f.cfg.Grace, func() { close(f.stopped) })
	f.running.Wait()
	t.Stop()
}

type metrics struct {
	pushes, failures prometheus.Counter
	dropped          *prometheus.CounterVec // tenant, reason
}

func newMetrics(reg prometheus.Registerer) metrics {
	m := metrics{
		pushes:   prometheus.NewCounter(prometheus.CounterOpts{Name: "tempo_distributor_metrics_generator_pushes_total", Help: "Calls to metrics-generators."}),
		failures: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempo_distributor_metrics_generator_pushes_failures_total", Help: "Calls to metrics-generators that failed and were repeated."}),
		dropped: metric.NewCounterVec(prometheus.CounterOpts{Name: "tempod_distributor_metrics_generator_spans_dropped_total",
			Help: "Stored spans that did not reach a metrics-generator."}, []string{"tenant", "reason"}),
	}
	reg.MustRegister(m.pushes, m.failures, m.dropped)
	return m
}
