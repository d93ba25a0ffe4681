package peer

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// Flush makes the process at addr upload recent spans.
func (c *Client) Flush(ctx context.Context, addr string, r *peerpb.FlushRequest) (*peerpb.FlushResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	return peerpb.NewFlusherClient(cc).Flush(ctx, r)
}
