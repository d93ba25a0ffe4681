package replica

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// conn makes the calls to another replica. Its [link] has what this replica knows of the peer's spans, and the conn
// has what is going on right now.
type conn struct {
	link  *link // guarded by Reconciler.mu, apart from its id
	addr  atomic.Pointer[string]
	rank  uint64 // see rankOf
	bytes prometheus.Counter

	exchanging, backfilling task
	queued                  atomic.Bool // a backlog has it

	// latency is the shorter one of the last two response times, in ns.
	latency, lastLatency atomic.Int64
	failed               atomic.Bool // the last call failed
	// suspect says that the peer has not responded while others did. Queries do without it until it responds again.
	suspect atomic.Bool
	pinged  atomic.Bool // a ping is on its way
	// listsOld says that the peer has lately listed spans as new that are old here, because it has just copied them.
	listsOld atomic.Bool
}

func newConn(l *link, bytes prometheus.Counter) *conn {
	c := &conn{link: l, bytes: bytes, rank: rankOf(l.id)}
	c.exchanging.turn = make(chan struct{}, 1)
	c.backfilling.turn = make(chan struct{}, 1)
	return c
}

// task is a kind of work of which a conn does one at a time.
type task struct {
	turn    chan struct{} // holds one value while it runs
	waiting atomic.Int32  // for the turn
	many    atomic.Bool   // it copies many spans
	// copyBegan is set while a backfill copies spans.
	copyBegan atomic.Pointer[time.Time]
}

// errCopying says that another replica has more spans than can be copied at once.
var errCopying error = gap.New(gap.Copying, "there are many")

// acquire waits for the turn.
func (t *task) acquire(ctx context.Context) error {
	t.waiting.Add(1)
	defer t.waiting.Add(-1)
	select {
	case t.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		if t.many.Load() {
			return errCopying
		}
		return errors.New("an earlier comparison has not ended in time")
	}
}

// tryAcquire takes the turn if it is free.
func (t *task) tryAcquire() bool {
	select {
	case t.turn <- struct{}{}:
		return true
	default:
		return false
	}
}

func (t *task) release() {
	t.many.Store(false)
	t.copyBegan.Store(nil)
	<-t.turn
}

func (t *task) runs() bool { return len(t.turn) > 0 }

// isLong reports whether a query should rather go to another replica than wait for the task.
func (t *task) isLong(now time.Time) bool {
	began := t.copyBegan.Load()
	return t.many.Load() || (began != nil && now.Sub(*began) > longCopy)
}

// call calls another replica and notes whether it can be reached.
func call[Request, Reply proto.Message](
	ctx context.Context, to *conn, timeout time.Duration, f func(context.Context, string, Request) (Reply, error),
	req Request,
) (Reply, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	reply, err := f(peer.To(limited, to.link.id), *to.addr.Load(), req)
	to.bytes.Add(float64(proto.Size(req) + proto.Size(reply)))
	if err == nil || ctx.Err() == nil {
		to.failed.Store(err != nil)
		to.suspect.Store(false)
	}
	return reply, err
}
