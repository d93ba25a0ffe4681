package traceclient

import (
	"context"
	"sync/atomic"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/internal/tracetree"
)

// Lazy reads the traces of any tenant for a program that runs for long. It finds the servers at the first request, and again
// after they have failed. It is safe for concurrent use.
type Lazy struct {
	// Open finds the servers.
	Open func(context.Context) (*Client, error)

	client atomic.Pointer[Client]
}

// Search is [Client.Search] for a tenant.
func (l *Lazy) Search(ctx context.Context, tenant string, s Search) (*Results, error) {
	return call(ctx, l, tenant, func(c *Client) (*Results, error) { return c.Search(ctx, s) })
}

// Get is [Client.Get] for a tenant.
func (l *Lazy) Get(ctx context.Context, tenant string, id trace.ID) (*tracetree.Trace, error) {
	return call(ctx, l, tenant, func(c *Client) (*tracetree.Trace, error) { return c.Get(ctx, id) })
}

func call[T any](ctx context.Context, l *Lazy, tenant string, request func(*Client) (*T, error)) (result *T, err error) {
	c := l.client.Load()
	if c == nil {
		if c, err = l.Open(ctx); err != nil {
			return nil, err
		}
	}
	if c.cfg.Tenant != tenant {
		c = &Client{cfg: c.cfg, http: c.http}
		c.cfg.Tenant = tenant
	}
	if result, err = request(c); model.CodeOf(err) == model.CodeNoView && ctx.Err() == nil {
		c = nil
	}
	l.client.Store(c)
	return result, err
}
