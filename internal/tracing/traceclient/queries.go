package traceclient

import (
	"context"
	"net/http"
	"net/url"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// ForTenant returns a client with the same connections for another tenant. With "", its requests name no tenant.
func (c *Client) ForTenant(tenant string) *Client {
	other := &Client{cfg: c.cfg, http: c.http}
	other.cfg.Tenant = tenant
	return other
}

// RunningQueries lists the running queries of tempod.
func (c *Client) RunningQueries(ctx context.Context) (*traceapi.QueryList, error) {
	list, err := administer[traceapi.QueryList](ctx, c, http.MethodGet, traceapi.Queries, nil)
	for i := range list.Queries {
		printableQuery(&list.Queries[i])
	}
	printableAll(list.Missing)
	return list, err
}

// RecentQueries lists the finished queries of tempod by their form.
func (c *Client) RecentQueries(ctx context.Context) (*traceapi.QueryFormList, error) {
	list, err := administer[traceapi.QueryFormList](ctx, c, http.MethodGet, traceapi.RecentQueries, nil)
	for i := range list.Forms {
		f := &list.Forms[i]
		printable(&f.ID, &f.Tenant, &f.Kind, &f.Form, &f.Text)
		printableCaller(&f.Caller)
	}
	printableAll(list.Missing)
	return list, err
}

// CancelQuery ends a running query of tempod, and returns it.
func (c *Client) CancelQuery(ctx context.Context, id, reason string) (*traceapi.Query, error) {
	path, req := traceapi.Queries+"/"+url.PathEscape(id), traceapi.CancelRequest{Reason: reason}
	q, err := administer[traceapi.Query](ctx, c, http.MethodDelete, path, req)
	printableQuery(q)
	if status := Status(err); status == http.StatusUnauthorized || status == http.StatusForbidden {
		err = model.Fail(model.CodeRefused, id, "--token-file must hold a token with admin access to the query's tenant",
			"%w", err)
	}
	return q, err
}

func printableQuery(q *traceapi.Query) {
	printable(&q.ID, &q.FormID, &q.Frontend, &q.Tenant, &q.Kind, &q.Text, &q.Form)
	printableCaller(&q.Caller)
}

func printableCaller(c *traceapi.Caller) {
	printable(&c.Address, &c.ForwardedFor, &c.User, &c.Dashboard, &c.Panel)
}

func printableAll(texts []string) {
	for i := range texts {
		printable(&texts[i])
	}
}

// RunningQueries is [Client.RunningQueries] for a tenant, or for all that the token permits.
func (l *Lazy) RunningQueries(ctx context.Context, tenant string) (*traceapi.QueryList, error) {
	return call(ctx, l, tenant, func(c *Client) (*traceapi.QueryList, error) { return c.RunningQueries(ctx) })
}

// RecentQueries is [Client.RecentQueries] for a tenant, or for all that the token permits.
func (l *Lazy) RecentQueries(ctx context.Context, tenant string) (*traceapi.QueryFormList, error) {
	return call(ctx, l, tenant, func(c *Client) (*traceapi.QueryFormList, error) { return c.RecentQueries(ctx) })
}

// CancelQuery is [Client.CancelQuery] for a tenant.
func (l *Lazy) CancelQuery(ctx context.Context, tenant, id, reason string) (*traceapi.Query, error) {
	return call(ctx, l, tenant, func(c *Client) (*traceapi.Query, error) { return c.CancelQuery(ctx, id, reason) })
}
