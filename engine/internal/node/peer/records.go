package peer

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// ExchangeRecords exchanges records of disks with the process at addr.
func (c *Client) ExchangeRecords(ctx context.Context, addr string, ours *peerpb.Records) (*peerpb.Records, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.closeIfAbandoned(addr, cc)
	return peerpb.NewRegisterClient(cc).Exchange(ctx, ours)
}
