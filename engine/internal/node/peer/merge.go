package peer

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Merge makes the backend worker at addr run a merge. That can take many minutes, so only the keepalive of the
// connection limits the call.
func (c *Client) Merge(ctx context.Context, addr string, r *peerpb.MergeRequest) error {
	cc, err := c.dial(addr)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for clock.Sleep(ctx, time.Minute) == nil { // [Client.CloseIdle] would end the call
			c.mu.Lock()
			cc.used = time.Now()
			c.mu.Unlock()
		}
	}()
	_, err = peerpb.NewMergerClient(cc).Merge(ctx, r)
	return err
}
