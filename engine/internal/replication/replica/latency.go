package replica

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// A confirmation does without a slow replica if the quorum rules allow that. A replica is slow if its last two
// responses each took longer than slowFrom, and slowFactor times as long as is usual among the others. The factor keeps
// an overload of the whole cluster from making every replica slow.
const (
	slowFrom   = 100 * time.Millisecond
	slowFactor = 4
)

// timedCall is call for a request that the other replica answers from its digests, so that its duration is telling.
func timedCall[Request, Reply proto.Message](
	ctx context.Context, to *conn, f func(context.Context, string, Request) (Reply, error), req Request,
) (Reply, error) {
	began := time.Now()
	reply, err := call(ctx, to, digestTimeout, f, req)
	if err == nil {
		to.noteLatency(time.Since(began))
	}
	return reply, err
}

func (c *conn) noteLatency(took time.Duration) {
	c.latency.Store(min(int64(took), c.lastLatency.Swap(int64(took))))
}

func (c *conn) isSlowerThan(limit time.Duration) bool {
	return c.suspect.Load() || time.Duration(c.latency.Load()) > limit
}

// slowLimit returns the latency above which one of some replicas is slow.
func slowLimit(conns []*conn) time.Duration {
	if !slices.ContainsFunc(conns, func(to *conn) bool { return to.isSlowerThan(slowFrom) }) {
		return slowFrom
	}
	latencies := make([]time.Duration, len(conns))
	for n, to := range conns {
		latencies[n] = time.Duration(to.latency.Load())
	}
	slices.Sort(latencies)
	return max(slowFrom, slowFactor*latencies[(len(latencies)-1)/2])
}

// pingAfter is the time after which a query wants to know whether its coordinator is busy or hangs.
const pingAfter = 40 * time.Millisecond

// pingedOthers is the number of other replicas that seemsToHang calls. One of them may hang too, with its zone.
const pingedOthers = 3

// seemsToHang reports whether a replica does not respond to a small call, although another one does so quickly. If all
// are slow, the cause is an overload, and turning to others would make it worse. It returns false when ctx ends.
func (r *Reconciler) seemsToHang(ctx context.Context, to *conn) bool {
	r.ping(ctx, to)
	if clock.Sleep(ctx, pingAfter) != nil || !to.pinged.Load() {
		return false
	}
	others := slices.DeleteFunc(r.reachable(), func(c *conn) bool { return c == to || c.failed.Load() })
	slices.SortFunc(others, byRank) // the next coordinators, so that the query need not wait for these too
	others = others[:min(len(others), pingedOthers)]
	for _, c := range others {
		r.ping(ctx, c)
	}
	waits := func(c *conn) bool { return c.pinged.Load() }
	quick := func(c *conn) bool {
		return !waits(c) && !c.failed.Load() && time.Duration(c.lastLatency.Load()) < slowFrom/slowFactor
	}
	if clock.Sleep(ctx, slowFrom-pingAfter) != nil || !waits(to) || !slices.ContainsFunc(others, quick) {
		return false
	}
	for _, c := range append(others, to) {
		if waits(c) {
			c.suspect.Store(true)
		}
	}
	return true
}

// ping starts a small call, unless the last one is still on its way.
func (r *Reconciler) ping(ctx context.Context, to *conn) {
	if to.pinged.Swap(true) {
		return
	}
	go func() {
		defer to.pinged.Store(false)
		req := &peerpb.DigestRequest{Role: r.cfg.Role, Replica: r.cfg.ID}
		ctx, cancel := r.detach(ctx, 2*digestTimeout)
		defer cancel()
		_, _ = timedCall(ctx, to, r.peers.Digest, req) // the conn has the result
	}()
}
