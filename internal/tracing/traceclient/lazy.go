package traceclient

import (
	"context"
	"net/url"
	"sync"
	"sync/atomic"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Lazy reads the traces of any tenant for a program that runs for long. It finds the servers at the first request, and again
// after they have failed. It is safe for concurrent use.
type Lazy struct {
	// Open finds the servers.
	Open func(context.Context) (*Client, error)

	opening sync.Mutex // so that concurrent requests find the servers once
	client  atomic.Pointer[Client]
}

// Search is [Client.Search] for a tenant.
func (l *Lazy) Search(ctx context.Context, tenant string, s Search) (*Results, error) {
	return call(ctx, l, tenant, func(c *Client) (*Results, error) { return c.Search(ctx, s) })
}

// Get is [Client.Get] for a tenant.
func (l *Lazy) Get(ctx context.Context, tenant string, id trace.ID) (*tracetree.Trace, error) {
	return call(ctx, l, tenant, func(c *Client) (*tracetree.Trace, error) { return c.Get(ctx, id) })
}

// Query is [Client.Query] for a tenant.
func (l *Lazy) Query(
	ctx context.Context, tenant, path string, params url.Values,
) (body []byte, missing string, _ error) {
	_, err := call(ctx, l, tenant, func(c *Client) (_ *struct{}, err error) {
		body, missing, err = c.Query(ctx, path, params)
		return nil, err
	})
	return body, missing, err
}

// ReadOTLP is [Client.ReadOTLP] for a tenant.
func (l *Lazy) ReadOTLP(
	ctx context.Context, tenant string, id trace.ID, params url.Values,
) (otlp []byte, missing string, _ error) {
	_, err := call(ctx, l, tenant, func(c *Client) (_ *struct{}, err error) {
		otlp, missing, err = c.ReadOTLP(ctx, id, params)
		return nil, err
	})
	return otlp, missing, err
}

func (l *Lazy) open(ctx context.Context) (*Client, error) {
	l.opening.Lock()
	defer l.opening.Unlock()
	if c := l.client.Load(); c != nil {
		return c, nil
	}
	c, err := l.Open(ctx)
	if err == nil {
		l.client.Store(c)
	}
	return c, err
}

func call[T any](ctx context.Context, l *Lazy, tenant string, request func(*Client) (*T, error)) (result *T, err error) {
	c, err := l.open(ctx)
	if err != nil {
		return nil, err
	}
	if c.cfg.Tenant != tenant {
		c = c.ForTenant(tenant)
	}
	if result, err = request(c); model.CodeOf(err) == model.CodeNoView && ctx.Err() == nil {
		c = nil
	}
	l.client.Store(c)
	return result, err
}
