// Package peer calls other nodes: it pushes spans to replicas, queries them, and runs jobs on queriers.
//
// A [Client] keeps one connection per address and closes idle ones. Calls to the node's own address stay in the process:
// its components are registered with [Client.Serve], and [Register] serves the same components to other nodes.
//
// Deadlines come with the context. Failed calls are not retried here, because the caller knows the other replicas.
// Every request carries a protocol version (request.go); the messages are in peerpb/peer.proto. Spans and results are
// compressed (compressed.go).
package peer

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/compression"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Replica is a component that holds recent spans.
type Replica interface {
	// Push returns when the spans are durable. It does not use otlp after that. All replicas get the same time of
	// reception. by has the settings with which the distributor has chosen the replicas, and may be nil.
	Push(ctx context.Context, tenantID string, otlp []byte, received time.Time, by *query.Placement) error
	// Query evaluates a request over the recent spans.
	Query(ctx context.Context, q *query.Request) (*query.Response, error)
	// Inspect reports the stored traces and the losses.
	Inspect(ctx context.Context, r *peerpb.InspectRequest) (*peerpb.InspectResponse, error)

	// Other replicas compare themselves with this one through the remaining methods.
	Digest(ctx context.Context, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error)
	Keys(ctx context.Context, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error)
	Spans(ctx context.Context, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error)
	Survey(ctx context.Context, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error)
	Sums(ctx context.Context, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error)
}

// Querier runs jobs.
type Querier interface {
	RunJob(ctx context.Context, job *query.Job) (*query.Response, error)
}

// Role selects a component of a node.
type Role = peerpb.Role

// The roles of replicas.
const (
	RoleIngester  = peerpb.Role_ROLE_INGESTER
	RoleLiveStore = peerpb.Role_ROLE_LIVE_STORE
)

// maxMessage bounds a message in either direction.
const maxMessage = 100 << 20

// reconnect retries soon, because calls fail at once until the next attempt. A replica that has restarted looks healthy
// meanwhile, so a rollout would stop the next one, and writes would lose their quorum.
var reconnect = backoff.Config{
	BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 250 * time.Millisecond,
}

// Config describes a [Client]. All fields are optional.
type Config struct {
	// Instance is the ID of this process in the rings. Calls that are meant for another instance are refused.
	Instance string
	// Cluster is named in all calls, and checked by [Client.RefuseOtherClusters].
	Cluster Cluster
	// TLS returns the configuration of each new connection, see [Credentials].
	TLS func() *tls.Config
	// QuerierTLS gives jobs connections of their own, with another configuration.
	QuerierTLS func() *tls.Config
	// Dial opens the connections in place of the operating system.
	Dial        func(ctx context.Context, addr string) (net.Conn, error)
	Compression Compression
	// Meter counts the bytes of the calls.
	Meter *traffic.Meter
	// Memory bounds the requests from other nodes.
	Memory budget.Bounds
}

// Components are the parts of this process that nodes call. Each of them may be missing.
type Components struct {
	Addr      string // of this process in the rings
	Replicas  map[Role]Replica
	Querier   Querier
	Generator Generator
}

// Client calls other nodes. Create it with [NewClient]. Safe for concurrent use.
type Client struct {
	creds    credentials.TransportCredentials
	instance string  // own ID
	queriers *Client // see Config.QuerierTLS
	dialer   grpc.DialOption
	cluster  Cluster // may be nil
	wire     *wire

	mu       slowlock.Mutex // held while connections close
	conns    map[string]*conn
	stopped  bool   // see Stop
	self     string // own address
	replicas map[Role]Replica
	querier  Querier
	memory   budget.Bounds // of requests from other nodes

	generator Generator
}

// wire holds what all connections of a process share.
type wire struct {
	compression Compression
	codec       *compression.Codec
	meter       *traffic.Meter // may be nil
}

type conn struct {
	*grpc.ClientConn
	addr   string
	wire   *wire
	used   time.Time
	silent atomic.Bool // see patience
	probes probes
	ledger ledger
}

// NewClient creates a client.
func NewClient(cfg Config) *Client {
	w := &wire{compression: cfg.Compression, codec: compression.New(maxMessage, cfg.Compression.Memory), meter: cfg.Meter}
	c := newClient(&cfg, cfg.TLS, w)
	if cfg.QuerierTLS != nil {
		c.queriers = newClient(&cfg, cfg.QuerierTLS, w)
	}
	return c
}

func newClient(cfg *Config, conf func() *tls.Config, w *wire) *Client {
	c := &Client{
		creds: Credentials(conf), instance: cfg.Instance, dialer: grpc.EmptyDialOption{}, cluster: cfg.Cluster, wire: w,
		conns: map[string]*conn{}, memory: cfg.Memory,
	}
	if cfg.Dial != nil {
		c.dialer = grpc.WithContextDialer(cfg.Dial)
	}
	return c
}

// Serve registers the components of this process. They need the client themselves, so they cannot be a part of its
// configuration. Call Serve once, before the first call.
func (c *Client) Serve(own Components) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.self, c.replicas, c.querier, c.generator = own.Addr, own.Replicas, own.Querier, own.Generator
}

// Local reports whether addr is this process.
func (c *Client) Local(addr string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return addr == c.self && addr != ""
}

// localReplica returns nil if addr is another process.
func (c *Client) localReplica(addr string, role Role) Replica {
	c.mu.Lock()
	defer c.mu.Unlock()
	if addr != c.self {
		return nil
	}
	return c.replicas[role]
}

func (c *Client) dial(addr string) (*conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return nil, errStopped
	}
	if have := c.conns[addr]; have != nil {
		have.used = time.Now()
		return have, nil
	}
	opened := &conn{addr: addr, wire: c.wire, used: time.Now()}
	cc, err := grpc.NewClient("passthrough:///"+addr,
		grpc.WithTransportCredentials(counting{c.creds, &opened.ledger}), c.dialer,
		grpc.WithChainUnaryInterceptor(c.nameCluster, repeatIfBroken, opened.compress, opened.count),
		grpc.WithNoProxy(), // HTTPS_PROXY is the way out of the network, such as to the bucket
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage), grpc.MaxCallSendMsgSize(maxMessage)),
		grpc.WithInitialWindowSize(1<<20), grpc.WithInitialConnWindowSize(8<<20), grpc.WithWriteBufferSize(pushBuffer),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 20 * time.Second, Timeout: 5 * time.Second}),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: 2 * time.Second}))
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", addr, err)
	}
	opened.ClientConn = cc
	c.conns[addr] = opened
	return opened, nil
}

// closeIfAbandoned closes a connection that has failed, unless another call uses it soon. gRPC would otherwise dial a
// dead replica four times a second from every other replica.
func (c *Client) closeIfAbandoned(addr string, cc *conn) {
	if cc.GetState() != connectivity.TransientFailure {
		return
	}
	failed := time.Now()
	time.AfterFunc(reconnect.MaxDelay, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.conns[addr] == cc && cc.used.Before(failed) && cc.GetState() == connectivity.TransientFailure {
			delete(c.conns, addr)
			_ = cc.Close() // it fails only if it is closed already
		}
	})
}

// DigestPeriod is the precision of the time of a push. Replicas compare sums of the spans that distributors received in
// each such period, so all must get a span with a time in the same one.
const DigestPeriod = 250 * time.Millisecond

// Push stores spans at a replica.
func (c *Client) Push(
	ctx context.Context, addr string, role Role, tenantID string, otlp []byte, received time.Time, by *query.Placement,
) (err error) {
	defer panics.Recover(&err)
	if r := c.localReplica(addr, role); r != nil {
		if err := c.checkLocalCall(ctx); err != nil {
			return err
		}
		return r.Push(ctx, tenantID, otlp, received, by)
	}
	cc, err := c.dial(addr)
	if err != nil {
		return err
	}
	_, err = peerpb.NewReplicaClient(cc).Push(ctx, &peerpb.PushRequest{
		Version: protocolVersion, Role: role, Tenant: tenantID, Otlp: otlp, Received: received.UnixNano(),
		Placement: encodePlacement(by),
	})
	return err
}

// Query queries a replica.
func (c *Client) Query(ctx context.Context, addr string, role Role, q *query.Request) (_ *query.Response, err error) {
	defer panics.Recover(&err)
	if r := c.localReplica(addr, role); r != nil {
		if err := c.checkLocalCall(ctx); err != nil {
			return nil, err
		}
		return r.Query(ctx, q)
	}
	var r *peerpb.QueryResponse
	err = c.callResponsive(ctx, addr, func(ctx context.Context, cc *grpc.ClientConn) (err error) {
		req := encodeRequest(q, role)
		req.Ticket = TicketOf(ctx)
		r, err = peerpb.NewReplicaClient(cc).Query(ctx, req)
		return err
	})
	if err != nil {
		return nil, err
	}
	return decodeResponse(ctx, q, r)
}

// RunJob runs a job on the querier at addr.
func (c *Client) RunJob(ctx context.Context, addr string, job *query.Job) (_ *query.Response, err error) {
	defer panics.Recover(&err)
	if c.Local(addr) && c.querier != nil {
		return c.querier.RunJob(ctx, job)
	}
	req := encodeJob(job)
	var r *peerpb.QueryResponse
	err = cmp.Or(c.queriers, c).callResponsive(ctx, addr, func(ctx context.Context, cc *grpc.ClientConn) (err error) {
		r, err = peerpb.NewQuerierClient(cc).RunJob(ctx, req)
		return err
	})
	if err != nil {
		return nil, err
	}
	return decodeResponse(ctx, &job.Request, r)
}

// CloseIdle closes the connections that have not been used since before.
func (c *Client) CloseIdle(before time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var all error
	if c.queriers != nil {
		all = c.queriers.CloseIdle(before)
	}
	for addr, cc := range c.conns {
		if cc.used.Before(before) {
			all = errors.Join(all, cc.Close())
			delete(c.conns, addr)
		}
	}
	return all
}

// Close closes all connections.
func (c *Client) Close() error { return c.CloseIdle(time.Now().Add(time.Hour)) }

var errStopped = status.Error(codes.Unavailable, "this process is shutting down")

// Stop closes all connections, and makes later calls to other nodes fail. A call that outlives its component would
// otherwise open a connection that stays open.
func (c *Client) Stop() error {
	for _, client := range []*Client{c, cmp.Or(c.queriers, c)} {
		client.mu.Lock()
		client.stopped = true
		client.mu.Unlock()
	}
	return c.Close()
}
