package peer

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
)

// brittleConn breaks instead of sending a request with a text, as long as breaks is positive.
type brittleConn struct {
	net.Conn
	text   string
	breaks *atomic.Int32
}

func (c brittleConn) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(c.text)) && c.breaks.Add(-1) >= 0 {
		return len(p), c.Close()
	}
	return c.Conn.Write(p)
}

// countingReplica counts its calls, and ends them with an error unless that is nil.
type countingReplica struct {
	Replica
	calls atomic.Int32
	err   error
}

func (r *countingReplica) Query(_ context.Context, q *query.Request) (*query.Response, error) {
	r.calls.Add(1)
	return response(q), r.err
}

func (r *countingReplica) Push(context.Context, string, []byte, time.Time, *query.Placement) error {
	r.calls.Add(1)
	return r.err
}

func TestOnlyABrokenConnectionRepeatsACall(t *testing.T) {
	const tenant = "tenant-of-this-test"
	ask := func(c *Client, addr string) error {
		q := *requests()["search"]
		q.Tenant = tenant
		_, err := c.Query(t.Context(), addr, RoleIngester, &q)
		return err
	}
	push := func(c *Client, addr string) error {
		return c.Push(t.Context(), addr, RoleIngester, tenant, nil, time.Now(), nil)
	}
	generate := func(c *Client, addr string) error { return c.PushSpans(t.Context(), addr, tenant, nil) }
	for name, c := range map[string]struct {
		call      func(*Client, string) error
		breaks    int32
		nodeErr   error
		want      codes.Code
		wantCalls int32
	}{
		"a query":               {ask, 1, nil, codes.OK, 1},
		"a push":                {push, 1, nil, codes.OK, 1},
		"two breaks":            {ask, 2, nil, codes.Unavailable, 0},
		"spans for a generator": {generate, 1, nil, codes.Unavailable, 0},
		"an error of the node":  {push, 0, status.Error(codes.Unavailable, "it is stopping"), codes.Unavailable, 1},
	} {
		replica, breaks := &countingReplica{err: c.nodeErr}, new(atomic.Int32)
		breaks.Store(c.breaks)
		_, addr := serve(t, map[Role]Replica{RoleIngester: replica}, nil)
		dial := func(ctx context.Context, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
			return brittleConn{conn, tenant, breaks}, err
		}
		client := newTestClient(t, Config{Compression: Compression{PlainIngesters: true, PlainGenerators: true}, Dial: dial})
		if err := c.call(client, addr); status.Code(err) != c.want || replica.calls.Load() != c.wantCalls {
			t.Errorf("%s: got %v after %d calls of the replica, want %s after %d",
				name, err, replica.calls.Load(), c.want, c.wantCalls)
		}
	}
}
