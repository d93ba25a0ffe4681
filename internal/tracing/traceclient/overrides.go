package traceclient

import (
	"context"
	"net/http"
	"net/url"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Overrides lists the temporary blocks and limits of tempod.
func (c *Client) Overrides(ctx context.Context) (*traceapi.OverrideList, error) {
	return c.requestOverrides(ctx, http.MethodGet, traceapi.Overrides, nil)
}

// Override blocks a query or changes limits for a while. The client must have no tenant, because operators name none.
func (c *Client) Override(ctx context.Context, req traceapi.OverrideRequest) (*traceapi.OverrideList, error) {
	return c.requestOverrides(ctx, http.MethodPut, traceapi.Overrides, req)
}

// Lift ends a temporary override early. The client must have no tenant.
func (c *Client) Lift(ctx context.Context, id, reason string) (*traceapi.OverrideList, error) {
	path := traceapi.Overrides + "/" + url.PathEscape(id)
	return c.requestOverrides(ctx, http.MethodDelete, path, traceapi.LiftRequest{Reason: reason})
}

func (c *Client) requestOverrides(ctx context.Context, method, path string, body any) (*traceapi.OverrideList, error) {
	list, err := administer[traceapi.OverrideList](ctx, c, method, path, body)
	for i := range list.Overrides {
		o := &list.Overrides[i]
		printable(&o.ID, &o.Tenant, &o.Key, &o.Value, &o.Form, &o.Reason, &o.Actor)
	}
	printableAll(list.Missing)
	return list, err
}

// Limits lists the limits that are in force in tempod.
func (c *Client) Limits(ctx context.Context) (*traceapi.LimitList, error) {
	list, err := administer[traceapi.LimitList](ctx, c, http.MethodGet, traceapi.Limits, nil)
	printableLimits(list.Shared)
	for _, limits := range list.Tenants {
		printableLimits(limits)
	}
	return list, err
}

func printableLimits(limits []traceapi.Limit) {
	for i := range limits {
		l := &limits[i]
		printable(&l.Key, &l.Value, (*string)(&l.Source), &l.Reason)
	}
}

// Overrides is [Client.Overrides] for all tenants that the token permits.
func (l *Lazy) Overrides(ctx context.Context) (*traceapi.OverrideList, error) {
	return call(ctx, l, "", func(c *Client) (*traceapi.OverrideList, error) { return c.Overrides(ctx) })
}

// Override is [Client.Override].
func (l *Lazy) Override(ctx context.Context, req traceapi.OverrideRequest) (*traceapi.OverrideList, error) {
	return call(ctx, l, "", func(c *Client) (*traceapi.OverrideList, error) { return c.Override(ctx, req) })
}

// Lift is [Client.Lift].
func (l *Lazy) Lift(ctx context.Context, id, reason string) (*traceapi.OverrideList, error) {
	return call(ctx, l, "", func(c *Client) (*traceapi.OverrideList, error) { return c.Lift(ctx, id, reason) })
}
