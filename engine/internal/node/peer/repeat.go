package peer

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	grpcpeer "google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// A node may close a connection while the network drops its packets, and a firewall may forget an idle one. The caller
// notices that only in its next call, which can be long after the repair. The node itself is healthy then, so counting
// it as failed would use up the margin of a quorum.

// mayRepeat lists the methods that do no harm if the node has acted on the first call too. A replica counts a span once
// however often it gets it, but a metrics-generator does not.
var mayRepeat = map[string]bool{
	peerpb.Replica_Push_FullMethodName:      true,
	peerpb.Replica_Query_FullMethodName:     true,
	peerpb.Querier_RunJob_FullMethodName:    true,
	peerpb.Reconciler_Digest_FullMethodName: true,
	peerpb.Reconciler_Keys_FullMethodName:   true,
	peerpb.Reconciler_Spans_FullMethodName:  true,
	peerpb.Register_Exchange_FullMethodName: true,
	peerpb.Surveyor_Survey_FullMethodName:   true,
	peerpb.Surveyor_Sums_FullMethodName:     true,
}

// repeatIfBroken is the interceptor that repeats a call once, on a new connection, if its connection has broken.
func repeatIfBroken(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	if !mayRepeat[method] {
		return call(ctx, method, req, reply, cc, options...)
	}
	var reached grpcpeer.Peer // stays empty without a connection
	var trailer metadata.MD   // has at least the content type if the error is from the node
	watched := append([]grpc.CallOption{grpc.Peer(&reached), grpc.Trailer(&trailer)}, options...)
	err := call(ctx, method, req, reply, cc, watched...)
	if status.Code(err) != codes.Unavailable || reached.Addr == nil || len(trailer) > 0 {
		return err
	}
	return call(ctx, method, req, reply, cc, options...)
}
