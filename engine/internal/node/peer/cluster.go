package peer

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// Two clusters often have instances of the same name, and one can get an address that the other still has in its rings.
// So every call names its cluster. Calls without the header come from tools, or from nodes whose rings are not in
// gossip, and are accepted.

// clusterKey is the gRPC header with the name of the cluster.
const clusterKey = "tempod-cluster-bin"

// Cluster tells the nodes of one cluster from others. *gossip.Cluster is one.
type Cluster interface {
	NameInCalls() string
	AdmitCall(ctx context.Context, name string) error
}

type nameKey struct{}

// WithClusterName returns a context whose calls carry another name than [Cluster.NameInCalls].
func WithClusterName(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, nameKey{}, name)
}

func (c *Client) nameCluster(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	if name, ok := ctx.Value(nameKey{}).(string); ok {
		ctx = metadata.AppendToOutgoingContext(ctx, clusterKey, name)
	} else if c.cluster != nil {
		ctx = metadata.AppendToOutgoingContext(ctx, clusterKey, c.cluster.NameInCalls())
	}
	return call(ctx, method, req, reply, cc, options...)
}

// RefuseOtherClusters returns an option with which a server refuses the calls of other clusters as unavailable.
func (c *Client) RefuseOtherClusters() grpc.ServerOption {
	return grpc.ChainUnaryInterceptor(func(
		ctx context.Context, req any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler,
	) (any, error) {
		if names := metadata.ValueFromIncomingContext(ctx, clusterKey); len(names) > 0 && c.cluster != nil {
			if err := c.cluster.AdmitCall(ctx, names[len(names)-1]); err != nil {
				return nil, status.Errorf(codes.Unavailable, "its address leads to another process: %v", err)
			}
		}
		return next(ctx, req)
	})
}
