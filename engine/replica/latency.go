package replica

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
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
	ctx context.Context, l *conn, f func(context.Context, string, Request) (Reply, error), req Request,
) (Reply, error) {
	began := time.Now()
	reply, err := call(ctx, l, digestTimeout, f, req)
	if err == nil {
		l.noteLatency(time.Since(began))
	}
	return reply, err
}

func (l *conn) noteLatency(took time.Duration) {
	l.latency.Store(min(int64(took), l.lastLatency.Swap(int64(took))))
}

func (l *conn) isSlowerThan(limit time.Duration) bool { return time.Duration(l.latency.Load()) > limit }

// slowLimit returns the latency above which one of some replicas is slow.
func slowLimit(conns []*conn) time.Duration {
	if !slices.ContainsFunc(conns, func(l *conn) bool { return l.isSlowerThan(slowFrom) }) {
		return slowFrom
	}
	latencies := make([]time.Duration, len(conns))
	for n, l := range conns {
		latencies[n] = time.Duration(l.latency.Load())
	}
	slices.Sort(latencies)
	return max(slowFrom, slowFactor*latencies[(len(latencies)-1)/2])
}
