package peer

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// A call that takes longer than probeAfter starts health probes, which show whether the node still responds.
	probeAfter = 500 * time.Millisecond
	// A node that does not answer one of them for patience is silent: it is frozen, or the network drops its packets.
	// Calls to a silent node fail at once. Further probes find out when it is back, so that no query has to wait.
	patience = 2 * time.Second
)

// errSilent ends calls to nodes that do not respond.
var errSilent = errors.New("node does not respond")

// callResponsive makes a call that may take long, but not to a node that does not respond: a query would wait for it although
// other nodes can answer. The error is then Unavailable.
func (c *Client) callResponsive(ctx context.Context, addr string, call func(context.Context, *grpc.ClientConn) error) error {
	cc, err := c.dial(addr)
	if err != nil {
		return err
	}
	if !cc.silent.Load() {
		ctx, cancel := context.WithCancelCause(ctx)
		watch := time.AfterFunc(probeAfter, func() { cc.watch(ctx, cancel) })
		if notify := SuspicionOf(ctx); notify != nil {
			defer c.watchClosely(ctx, cc, notify)()
		}
		err = call(ctx, cc.ClientConn)
		watch.Stop()
		cancel(nil)
		if !errors.Is(context.Cause(ctx), errSilent) {
			return err
		}
	}
	return status.Errorf(codes.Unavailable, "%s: %v", addr, errSilent)
}

// watch probes the node during a call, and cancels the call when the node is silent. The first watch that finds it so
// goes on until the node responds or the connection is closed.
func (c *conn) watch(ctx context.Context, cancel context.CancelCauseFunc) {
	for c.probe(ctx) != codes.DeadlineExceeded || ctx.Err() != nil {
		if clock.Sleep(ctx, probeAfter) != nil {
			return
		}
	}
	c.awaitResponse(ctx, func() { cancel(errSilent) })
}

// awaitResponse marks the node as silent, calls marked, and returns when the node responds or the connection is closed.
// It returns at once if another caller waits for that already.
func (c *conn) awaitResponse(ctx context.Context, marked func()) {
	known := c.silent.Swap(true)
	marked()
	if known {
		return
	}
	defer c.silent.Store(false)
	for c.probe(context.WithoutCancel(ctx), grpc.WaitForReady(true)) == codes.DeadlineExceeded {
		continue // each probe has waited for patience
	}
}

func (c *conn) probe(ctx context.Context, options ...grpc.CallOption) codes.Code {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err := healthpb.NewHealthClient(c.ClientConn).Check(ctx, &healthpb.HealthCheckRequest{}, options...)
	return status.Code(err)
}
