package peer

import (
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/clock"
)

const (
	// A call that takes longer than probeAfter starts health probes, which show whether the node still responds.
	probeAfter = 500 * time.Millisecond
	// A node that does not answer one of them for patience is silent: it is frozen, or the network drops its packets.
	patience = 2 * time.Second
	// A silent node is probed again after reprobeAfter, and has recheck to answer.
	reprobeAfter = time.Second
	recheck      = patience / 4
)

// errSilent ends calls to nodes that do not respond.
var errSilent = errors.New("node does not respond")

// responsiveness records whether a node responds. The zero value trusts it.
type responsiveness struct {
	mu     sync.Mutex
	silent bool
	asked  time.Time // last, while the node is silent
}

// admit returns an error at once if the node is silent, except for one call per reprobeAfter, which finds out whether it still is.
func (r *responsiveness) admit(now time.Time) (silent bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.silent && now.Sub(r.asked) < reprobeAfter {
		return true, errSilent
	}
	r.asked = now
	return r.silent, nil
}

func (r *responsiveness) set(silent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.silent, r.asked = silent, time.Now()
}

// callResponsive makes a call that may take long, but not to a node that does not respond: a query would wait for it although
// other nodes can answer. The error is then Unavailable.
func (c *Client) callResponsive(ctx context.Context, addr string, call func(context.Context, *grpc.ClientConn) error) error {
	cc, err := c.dial(addr)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	silent, err := cc.responds.admit(time.Now())
	if err == nil {
		var watch sync.WaitGroup
		watch.Go(func() { cc.watch(ctx, cancel, silent) })
		err = call(ctx, cc.ClientConn)
		switch code := status.Code(err); {
		case errors.Is(context.Cause(ctx), errSilent):
			err = errSilent
		case silent && code != codes.Unavailable && code != codes.DeadlineExceeded && code != codes.Canceled:
			cc.responds.set(false)
		}
		cancel(nil)
		watch.Wait()
	}
	cancel(nil)
	if errors.Is(err, errSilent) {
		return status.Errorf(codes.Unavailable, "%s: %v", addr, errSilent)
	}
	return err
}

// watch cancels a call when the node becomes silent, or still is, and returns when the call ends.
func (c *conn) watch(ctx context.Context, cancel context.CancelCauseFunc, silent bool) {
	wait, limit := probeAfter, patience
	if silent {
		wait, limit = 0, recheck
	}
	for {
		if clock.Sleep(ctx, wait) != nil {
			return
		}
		asked, stop := context.WithTimeout(ctx, limit)
		_, err := healthpb.NewHealthClient(c.ClientConn).Check(asked, &healthpb.HealthCheckRequest{})
		stop()
		if status.Code(err) == codes.DeadlineExceeded && ctx.Err() == nil {
			c.responds.set(true)
			cancel(errSilent)
			return
		}
		wait, limit = probeAfter, patience
	}
}
