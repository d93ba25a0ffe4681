package replica

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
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
	conns = slices.DeleteFunc(conns, func(to *conn) bool { return to.exchanging.runs() || to.queued.Swap(true) })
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
	for to, left := b.next(); to != nil && ctx.Err() == nil; to, left = b.next() {
		began := time.Now()
		b.exchange(to)
		took := time.Duration(to.lastLatency.Load()) // without the time for copying spans
		if to.failed.Load() {
			took = min(time.Since(began), digestTimeout)
		}
		to.queued.Store(false)
		if left > longBacklog && took > slowFrom {
			_ = clock.Sleep(ctx, restFactor*took) // the loop checks ctx
		}
	}
}

// next returns the next replica, and how many others wait. A worker that gets nil must end.
func (b *backlog) next() (to *conn, left int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.waiting) == 0 || b.workers > atOnce(len(b.waiting)) {
		b.workers--
		return nil, 0
	}
	to = b.waiting[0]
	b.waiting = b.waiting[1:]
	return to, len(b.waiting)
}

// inGrowingWindow runs the exchanges of a query, and calls done with the error of each. Each quick response lets one
// more exchange run at once, so a healthy ring needs few rounds, and queries do not renew an overload. A replica whose
// turn comes too late for ctx counts as unreachable.
func inGrowingWindow(ctx context.Context, conns []*conn, exchange func(*conn) error, done func(*conn, error)) {
	turns := make(chan struct{}, 2*len(conns))
	for n, to := range conns {
		waited := n >= atOnce(len(conns))
		if waited {
			<-turns // the running exchanges end with ctx
			if ctx.Err() != nil {
				turns <- struct{}{}
				done(to, errUnreachable)
				continue
			}
		}
		go func() {
			err := exchange(to)
			if waited && err != nil && ctx.Err() != nil {
				err = errUnreachable
			}
			turns <- struct{}{}
			if err == nil && time.Duration(to.lastLatency.Load()) <= slowFrom {
				turns <- struct{}{}
			}
			done(to, err)
		}()
	}
}
