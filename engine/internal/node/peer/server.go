package peer

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Register serves the components of this process, see [Client.Serve], on a gRPC server.
func Register(s grpc.ServiceRegistrar, c *Client) {
	s = withTwins{s, c.wire}
	peerpb.RegisterReplicaServer(s, replicaServer{c: c})
	peerpb.RegisterQuerierServer(s, querierServer{c: c})
	peerpb.RegisterMetricsGeneratorServer(s, generatorServer{c: c})
	peerpb.RegisterReconcilerServer(s, reconcilerServer{c: c})
	peerpb.RegisterSurveyorServer(s, surveyorServer{c: c})
	peerpb.RegisterInventoryServer(s, inventoryServer{c: c})
}

// ServerOptions returns the options of a gRPC server for [Register].
func ServerOptions() []grpc.ServerOption {
	return append(panics.ServerOptions(),
		grpc.RPCDecompressor(smallRequests{}), //nolint:staticcheck // the only way to limit decompression alone
		grpc.MaxConcurrentStreams(maxStreams), grpc.MaxRecvMsgSize(maxMessage), grpc.MaxSendMsgSize(maxMessage),
		grpc.InitialWindowSize(1<<20), grpc.InitialConnWindowSize(8<<20),
		grpc.ReadBufferSize(pushBuffer), grpc.NumStreamWorkers(streamWorkers),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 10 * time.Second, PermitWithoutStream: true}))
}

// pushBuffer lets a usual push pass in one system call.
const pushBuffer = 256 << 10

// streamWorkers is the number of goroutines that are reused for calls; a new one would have to grow its stack.
const streamWorkers = 16

// maxStreams bounds the calls in progress on one connection. Further calls of a node wait.
const maxStreams = 5000

// smallRequests decompresses requests of at most maxCompressed bytes. Nodes do not use gRPC's compression; without this
// limit, each small message of an attacker could take maxMessage bytes.
type smallRequests struct{}

const maxCompressed = 1 << 20

// Type implements grpc.Decompressor.
func (smallRequests) Type() string { return "gzip" }

// Do implements grpc.Decompressor.
func (smallRequests) Do(r io.Reader) ([]byte, error) {
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(z, maxCompressed+1))
	if err == nil && len(b) > maxCompressed {
		err = fmt.Errorf("compressed requests are limited to %d bytes", maxCompressed)
	}
	return b, err
}

type replicaServer struct {
	peerpb.UnimplementedReplicaServer
	c *Client
}

// replica returns the replica of this process with a role, for a call from another node.
func (c *Client) replica(ctx context.Context, role Role) (Replica, error) {
	if err := c.checkAddressee(metadata.ValueFromIncomingContext(ctx, addresseeKey)); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if r := c.replicas[role]; r != nil {
		return r, nil
	}
	return nil, status.Errorf(codes.Unimplemented, "this node does not run role %s", role)
}

// Push implements peerpb.ReplicaServer.
func (s replicaServer) Push(ctx context.Context, r *peerpb.PushRequest) (*peerpb.PushResponse, error) {
	if err := checkVersion(r.GetVersion()); err != nil {
		return nil, err
	}
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	received, by := time.Unix(0, r.GetReceived()), decodePlacement(r.GetPlacement())
	return &peerpb.PushResponse{}, replica.Push(ctx, r.GetTenant(), r.GetOtlp(), received, by)
}

// Query implements peerpb.ReplicaServer.
func (s replicaServer) Query(ctx context.Context, r *peerpb.QueryRequest) (*peerpb.QueryResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return s.c.serveQuery(WithTicket(ctx, r.GetTicket()), r, replica.Query)
}

type querierServer struct {
	peerpb.UnimplementedQuerierServer
	c *Client
}

// RunJob implements peerpb.QuerierServer.
func (s querierServer) RunJob(ctx context.Context, r *peerpb.JobRequest) (*peerpb.QueryResponse, error) {
	if s.c.querier == nil {
		return nil, status.Error(codes.Unimplemented, "this node is not a querier")
	}
	return s.c.serveQuery(ctx, r.GetRequest(), func(ctx context.Context, q *query.Request) (*query.Response, error) {
		job := &query.Job{Request: *q, Recent: r.GetRecent(), Blocks: r.GetBlocks(), Summaries: r.GetSummaries()}
		return s.c.querier.RunJob(ctx, job)
	})
}

// serveQuery runs a request from another node within the memory of [Config].
func (c *Client) serveQuery(ctx context.Context, r *peerpb.QueryRequest, run func(context.Context, *query.Request) (*query.Response, error)) (*peerpb.QueryResponse, error) {
	q, err := decodeRequest(r)
	if err != nil {
		return nil, err
	}
	ctx, mem := c.memory.Begin(ctx, q.Tenant)
	defer mem.Release()
	ctx, counter := querycost.Begin(ctx)
	response, err := run(ctx, q)
	if err != nil {
		return nil, StatusOf(err)
	}
	out, err := encodeResponse(response, mem)
	if err != nil {
		return nil, err
	}
	cost := counter.Total()
	out.StorageRequests, out.StorageBytes, out.StorageLatency = cost.Requests, cost.Bytes, int64(cost.Latency)
	return out, nil
}
