package receiver

import (
	"cmp"
	"context"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/ringctl/ringctl/engine/internal/support/grpcserve"
	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/spans/translator"
)

const traceService = "opentelemetry.proto.collector.trace.v1.TraceService"

// traceServer is the handler type of the service.
type traceServer interface {
	export(stream grpc.ServerStream) error
}

// jaegerServiceDesc is Jaeger's service for agents and clients.
var jaegerServiceDesc = grpc.ServiceDesc{
	ServiceName: "jaeger.api_v2.CollectorService",
	HandlerType: (*traceServer)(nil),
	Streams:     []grpc.StreamDesc{{StreamName: "PostSpans", Handler: exportHandler}},
	Metadata:    "collector.proto",
}

var traceServiceDesc = grpc.ServiceDesc{
	ServiceName: traceService,
	HandlerType: (*traceServer)(nil),
	Streams:     []grpc.StreamDesc{{StreamName: "Export", Handler: exportHandler}},
	Metadata:    "opentelemetry/proto/collector/trace/v1/trace_service.proto",
}

// exportHandler serves unary calls like streams, because gRPC reads the message of a unary call before its handler runs.
func exportHandler(srv any, stream grpc.ServerStream) error { return srv.(traceServer).export(stream) }

// The window of a stream bounds what a call can send before its export has memory; [messageReader] then widens it.
// It must stay small: with 512 KiB, a thousand calls at once exhaust a container of 512 MiB.
// The window of a connection bounds no memory, only the bytes in each round trip.
const (
	streamWindow = 64 << 10
	connWindow   = 64 << 20
	readBuffer   = 128 << 10
)

// maxStreams bounds the exports in progress on one connection.
const maxStreams = 256

// streamWorkers is the number of goroutines that are reused for exports; a new one would have to grow its stack each time.
// Further exports get their own. With exports of single spans, dozens wait for one sync of the log.
const streamWorkers = 64

// accessOf returns the access that a gRPC method needs. Everyone may check the health.
func accessOf(method string) auth.Access {
	if strings.HasPrefix(strings.TrimPrefix(method, "/"), healthpb.Health_ServiceDesc.ServiceName+"/") {
		return ""
	}
	return auth.Write
}

func (r *Receiver) grpcServer(e Endpoint, desc *grpc.ServiceDesc, exports grpcExports) *grpcserve.Server {
	opts := []grpc.ServerOption{
		grpc.InitialWindowSize(streamWindow),
		grpc.InitialConnWindowSize(connWindow),
		grpc.ReadBufferSize(readBuffer),
		grpc.MaxConcurrentStreams(cmp.Or(e.Options.MaxStreams, maxStreams)),
		grpc.KeepaliveParams(keepalive.ServerParameters(e.Options.Keepalive.Server)),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy(e.Options.Keepalive.Policy)),
		grpc.NumStreamWorkers(streamWorkers),
		grpc.StatsHandler(unhandled{r.refusals, e.source()}),
		grpc.InTapHandle(abortable(r.screenMethods(e, r.refusals.tap(e.source(), r.cfg.Tokens.Tap(accessOf))))),
	}
	if e.TLS != nil {
		opts = append(opts, grpc.Creds(loggedHandshakes{credentials.NewTLS(e.TLS), r.refusals, e}))
	}
	srv := grpcserve.New(shutdownTimeout, opts...)
	exports.from, exports.e = e.source(), &e
	srv.RegisterService(desc, exports)
	healthpb.RegisterHealthServer(srv, healthServer{health.NewServer(), r.cfg.Stopping})
	return srv
}

// grpcExports serves one method that receives exports.
type grpcExports struct {
	r    *Receiver
	from source
	e    *Endpoint
	push func(ctx context.Context, tenantID string, data []byte) (response []byte, err error)
}

func (r *Receiver) otlpExports() grpcExports {
	return grpcExports{r: r, push: func(ctx context.Context, tenantID string, data []byte) ([]byte, error) {
		out, err := r.push(ctx, tenantID, data, source{"otlp", "grpc"})
		return appendResponse(nil, out), err
	}}
}

func (r *Receiver) jaegerExports() grpcExports {
	return grpcExports{r: r, push: func(ctx context.Context, tenantID string, data []byte) ([]byte, error) {
		out, err := r.translate(ctx, tenantID, translator.JaegerProto, data, source{"jaeger", "grpc"})
		if err == nil && out.Rejected > 0 { // the response has no field for it
			err = status.Errorf(codes.InvalidArgument, "%d spans stored; %s", out.Accepted, out.Message)
			err = outcomes.Reported(err)
		}
		return nil, err
	}}
}

func (s grpcExports) export(stream grpc.ServerStream) error {
	err := s.serve(stream)
	s.r.refusals.addError(s.from, orgID(stream.Context()), err)
	return err
}

func (s grpcExports) serve(stream grpc.ServerStream) error {
	ctx := stream.Context()
	tenantID, err := s.r.tenantOf(orgID(ctx))
	if err != nil {
		return tenantError{err}
	}
	abort, _ := ctx.Value(abortKey{}).(context.CancelFunc)
	g := &grant{m: s.r.memory, abort: abort}
	defer g.release()
	data, err := s.r.readMessage(ctx, g, *s.e)
	if err != nil {
		return err
	}
	response, err := s.push(ctx, tenantID, data)
	if err != nil {
		return err
	}
	encoded := new(emptypb.Empty)
	encoded.ProtoReflect().SetUnknown(response)
	return stream.SendMsg(encoded)
}

func orgID(ctx context.Context) string {
	if v := metadata.ValueFromIncomingContext(ctx, "x-scope-orgid"); len(v) > 0 {
		return v[0]
	}
	return ""
}
