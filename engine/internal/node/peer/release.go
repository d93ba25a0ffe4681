package peer

import (
	"context"
	"errors"
	"math"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// A node shares a cluster only with nodes of its own release and of the previous one. A still older node follows other
// rules for counting, so this node uses none of its results and sends it no spans.
//
// Such a node is known by a trailer: since release 0.7.0, every response of a method with a twin has envelopeKey.
//
// A node of release 0.7.0 takes a peer for an older one if a message lacks by_content, surveys or times_listed, and
// then compares other keys. So this package sets these fields, although the components do not read them.

const twoWaysOn = "upgrade all nodes to 0.7.0 first, or stop all nodes and then start them with this release"

// errOlderCaller refuses a call that only a release before the previous one makes.
var errOlderCaller = status.Error(codes.FailedPrecondition, "the caller runs a release before 0.7.0; "+twoWaysOn)

func olderRelease(addr string) error {
	return status.Errorf(codes.FailedPrecondition, "the node at %s runs a release before 0.7.0; %s", addr, twoWaysOn)
}

// isOlderRelease sends a push of a protocol version that every tempod refuses without acting on it. Only that refusal
// without the trailer counts: a node that does not respond, or is no tempod, proves nothing.
func isOlderRelease(invoke func(method string, req, reply any) (envelopeState string, err error)) bool {
	req := &peerpb.PushRequest{Version: math.MaxUint32}
	state, err := invoke(peerpb.Replica_Push_FullMethodName, req, new(peerpb.PushResponse))
	return state == "" && status.Code(err) == codes.FailedPrecondition
}

// CheckRelease returns an error if the node at addr proves to run a release before the previous one.
func (c *Client) CheckRelease(ctx context.Context, addr string) error {
	isOlder := isOlderRelease(func(method string, req, reply any) (string, error) {
		cc, err := c.dial(addr)
		if err != nil {
			return "", err
		}
		defer c.closeIfAbandoned(addr, cc)
		var trailer metadata.MD
		err = cc.Invoke(ctx, method, req, reply, grpc.Trailer(&trailer))
		return lastValue(trailer, envelopeKey), err
	})
	if isOlder {
		return errors.New(status.Convert(olderRelease(addr)).Message())
	}
	return nil
}
