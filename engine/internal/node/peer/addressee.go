package peer

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// An address does not identify a replica: addresses are reused, and can be configured alike. A process that answered
// for another instance would acknowledge a write twice, or confirm spans that it never received. So calls name the
// instance that they are meant for.

// addresseeKey is the gRPC header with the ID of the instance. Its suffix allows any bytes in the value.
const addresseeKey = "tempod-instance-bin"

// To returns a context for calls to the replica with an ID. Any other replica refuses them as unavailable.
func To(ctx context.Context, id string) context.Context {
	return context.WithValue(metadata.AppendToOutgoingContext(ctx, addresseeKey, id), localAddressee{}, id)
}

// localAddressee is the key of the ID in a context. Reading it from the headers would copy them all.
type localAddressee struct{}

// checkAddressee returns an error if the values of the header name another instance than this one.
func (c *Client) checkAddressee(ids []string) error {
	if len(ids) == 0 || c.instance == "" || ids[len(ids)-1] == c.instance {
		return nil
	}
	return status.Errorf(codes.Unavailable, "its address leads to %s; give each instance its own instance.addr",
		c.instance)
}

// checkLocalCall is checkAddressee for a call that stays in this process.
func (c *Client) checkLocalCall(ctx context.Context) error {
	if id, ok := ctx.Value(localAddressee{}).(string); ok {
		return c.checkAddressee([]string{id})
	}
	return nil
}
