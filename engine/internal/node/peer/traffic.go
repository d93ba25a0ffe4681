package peer

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// zoneKey is the trailer in which a node names its zone.
const zoneKey = "tempod-zone-bin"

// purposes has the purpose of each method. Any other method has the purpose [traffic.Other].
var purposes = map[string]traffic.Purpose{
	peerpb.Replica_Push_FullMethodName:               traffic.Push,
	peerpb.MetricsGenerator_PushSpans_FullMethodName: traffic.Generator,
	peerpb.Replica_Query_FullMethodName:              traffic.Query,
	peerpb.Querier_RunJob_FullMethodName:             traffic.Query,
	peerpb.Reconciler_Digest_FullMethodName:          traffic.Comparison,
	peerpb.Surveyor_Survey_FullMethodName:            traffic.Comparison,
	peerpb.Surveyor_Sums_FullMethodName:              traffic.Comparison,
	peerpb.Register_Exchange_FullMethodName:          traffic.Comparison,
	peerpb.Reconciler_Keys_FullMethodName:            traffic.Repair,
	peerpb.Reconciler_Spans_FullMethodName:           traffic.Repair,
}

// NameZone returns an option with which a server names the zone of the meter in its responses.
func (c *Client) NameZone() grpc.ServerOption {
	zone := c.wire.meter.Zone()
	if zone == "" {
		return grpc.EmptyServerOption{}
	}
	trailer := metadata.MD{zoneKey: {zone}}
	return grpc.ChainUnaryInterceptor(func(
		ctx context.Context, req any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler,
	) (any, error) {
		_ = grpc.SetTrailer(ctx, trailer) // it fails only if the call has ended
		return next(ctx, req)
	})
}

// ledger divides the bytes of a connection among its calls.
//
// The total is counted below TLS, where calls cannot be told apart. A call that ends takes the size of its messages and
// a little more for their framing. The last call in progress takes all that is left, such as handshakes and pings. So
// each byte counts once, and a call that never left the process counts nothing.
type ledger struct {
	unassigned atomic.Int64
	calls      atomic.Int64 // in progress

	mu   sync.Mutex
	zone string // of the other node, as of its last response
}

// end returns the bytes of a call with messages of some size, and the zone of the other node. zone is what the response
// has named.
func (l *ledger) end(messages int64, zone string, responded bool) (bytes int64, _ string) {
	const framing = 512
	l.mu.Lock()
	defer l.mu.Unlock()
	if responded || zone != "" {
		l.zone = zone
	}
	bytes = l.unassigned.Load()
	if l.calls.Add(-1) > 0 {
		bytes = min(bytes, messages+messages/32+framing)
	}
	l.unassigned.Add(-bytes)
	return bytes, l.zone
}

// count is the interceptor that counts the bytes of a call.
func (c *conn) count(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	var trailer metadata.MD
	c.ledger.calls.Add(1)
	err := call(ctx, method, req, reply, cc, append(slices.Clip(options), grpc.Trailer(&trailer))...)
	messages := proto.Size(req.(proto.Message)) + proto.Size(reply.(proto.Message))
	bytes, zone := c.ledger.end(int64(messages), lastValue(trailer, zoneKey), err == nil)
	c.wire.meter.Count(purposes[strings.TrimSuffix(method, twinSuffix)], zone, bytes)
	return err
}

// counting are credentials whose connections add their bytes to a ledger.
type counting struct {
	credentials.TransportCredentials
	ledger *ledger
}

// ClientHandshake implements credentials.TransportCredentials.
func (c counting) ClientHandshake(
	ctx context.Context, authority string, conn net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	watched := traffic.Watch(conn, func(bytes int64) { c.ledger.unassigned.Add(bytes) })
	return c.TransportCredentials.ClientHandshake(ctx, authority, watched)
}

// Clone implements credentials.TransportCredentials.
func (c counting) Clone() credentials.TransportCredentials { return c }
