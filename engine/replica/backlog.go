package replica

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/clock"
)

const (
	// maxExchanges is the number of exchanges that a replica begins at once. A replica that starts has one to do with
	// every other replica, and many replicas may start together.
	maxExchanges = 4
	// longBacklog is the number of waiting exchanges above which a replica guards against an overload.
	longBacklog = 8
	// restFactor is the pause after a slow call, as a multiple of its duration.
	restFactor = 4
)

// atOnce returns how many of some exchanges begin together. A replica that has many is seldom the only one.
func atOnce(exchanges int) int {
	if exchanges > longBacklog {
		return maxExchanges / 2
	}
	return maxExchanges
}

// backlog runs the exchanges for which no query waits.
//
// After a start or an outage all pairs of a ring have an exchange to do, and that can overload the network or the
// machines. The overload must end by itself, although each call that times out makes another exchange necessary. So a
// long backlog slows down when calls are slow. It follows the order of the coordinators, because a replica that reaches
// none of them runs surveys of its own, which adds to the overload.
type backlog struct {
	wg       *sync.WaitGroup
	exchange func(*conn)

	mu      sync.Mutex
	waiting []*conn
	workers int
}

// add queues the exchanges with some replicas, unless their last exchanges have not ended.
func (b *backlog) add(ctx context.Context, conns []*conn) {
	conns = slices.DeleteFunc(conns, func(l *conn) bool { return len(l.busy) > 0 || l.queued.Swap(true) })
	slices.SortFunc(conns, byRank)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = append(b.waiting, conns...)
	for range min(atOnce(len(b.waiting))-b.workers, len(b.waiting)) {
		b.workers++
		b.wg.Go(func() { b.work(ctx) })
	}
}

func byRank(a, b *conn) int { return cmp.Compare(a.rank, b.rank) }

func (b *backlog) work(ctx context.Context) {
	for l, left := b.next(); l != nil && ctx.Err() == nil; l, left = b.next() {
		began := time.Now()
		b.exchange(l)
		took := time.Duration(l.lastLatency.Load()) // without the time for copying spans
		if l.failed.Load() {
			took = min(time.Since(began), digestTimeout)
		}
		l.queued.Store(false)
		if left > longBacklog && took > slowFrom {
			_ = clock.Sleep(ctx, restFactor*took) // the loop checks ctx
		}
	}
}

// next returns the next replica, and how many others wait. A worker that gets nil must end.
func (b *backlog) next() (l *conn, left int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.waiting) == 0 || b.workers > atOnce(len(b.waiting)) {
		b.workers--
		return nil, 0
	}
	l, b.waiting = b.waiting[0], b.waiting[1:]
	return l, len(b.waiting)
}

// inGrowingWindow runs the exchanges of a query, and returns their errors. Each quick response lets one more exchange
// run at once, so a healthy ring needs few rounds, and queries do not renew an overload. A replica whose turn comes too
// late for ctx counts as unreachable.
func inGrowingWindow(ctx context.Context, conns []*conn, exchange func(*conn) error) []error {
	errs, turns := make([]error, len(conns)), make(chan struct{}, 2*len(conns))
	var wg sync.WaitGroup
	for n, l := range conns {
		waited := n >= atOnce(len(conns))
		if waited {
			<-turns // the running exchanges end with ctx
			if ctx.Err() != nil {
				turns <- struct{}{}
				errs[n] = errUnreachable
				continue
			}
		}
		wg.Go(func() {
			errs[n] = exchange(l)
			if waited && errs[n] != nil && ctx.Err() != nil {
				errs[n] = errUnreachable
			}
			turns <- struct{}{}
			if errs[n] == nil && time.Duration(l.lastLatency.Load()) <= slowFrom {
				turns <- struct{}{}
			}
		})
	}
	wg.Wait()
	return errs
}
