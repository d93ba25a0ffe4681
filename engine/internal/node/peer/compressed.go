package peer

import (
	"context"
	"errors"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/ringctl/ringctl/engine/internal/node/compression"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Each method that carries spans or results has a twin, whose request and response are compressed envelopes of the same
// messages. A client repeats the call of a twin only if the other node lacks the dictionary of the envelope. The node
// then says so in the trailer, and has not acted on the request. So nothing is negotiated in advance.

const (
	twinSuffix = "Compressed"

	// envelopeKey names the trailer in which a node reports whether it could read an envelope.
	envelopeKey = "tempod-envelope"
	// envelopeWelcome is in the response to a plain call that has a twin. Release 0.8.0 refuses a response without it.
	envelopeWelcome  = "welcome"
	envelopeUnpacked = "unpacked"
	envelopeMissed   = "unknown-dictionary"
	envelopeRefused  = "malformed"
)

// hasTwin lists the methods with a compressed twin. Each of their messages belongs to one tenant. Digests and surveys
// mix tenants, and like keys they consist of hashes, which do not shrink.
var hasTwin = map[string]bool{
	peerpb.Replica_Push_FullMethodName:               true,
	peerpb.Replica_Query_FullMethodName:              true,
	peerpb.Querier_RunJob_FullMethodName:             true,
	peerpb.MetricsGenerator_PushSpans_FullMethodName: true,
	peerpb.Reconciler_Spans_FullMethodName:           true,
}

// Compression selects the components to which calls are not compressed. The response is compressed if the call is.
type Compression struct {
	PlainIngesters, PlainLiveStores, PlainGenerators, PlainQueriers bool
	// Memory bounds the bytes of the dictionaries for sending, and also the bytes of the received dictionaries.
	Memory int64
}

// isPlain reports whether the settings exclude a request from compression.
func (c Compression) isPlain(req any) bool {
	switch r := req.(type) {
	case *peerpb.PushSpansRequest:
		return c.PlainGenerators
	case *peerpb.JobRequest:
		return c.PlainQueriers
	case interface{ GetRole() Role }:
		if r.GetRole() == RoleLiveStore {
			return c.PlainLiveStores
		}
	}
	return c.PlainIngesters
}

// compress is the interceptor that calls the twin of a method.
func (c *conn) compress(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	if !hasTwin[method] || c.wire.compression.isPlain(req) {
		return call(ctx, method, req, reply, cc, options...)
	}
	return c.callTwin(req.(proto.Message), reply.(proto.Message), func(req, reply any) (string, error) {
		var trailer metadata.MD
		err := call(ctx, method+twinSuffix, req, reply, cc, append(slices.Clip(options), grpc.Trailer(&trailer))...)
		return lastValue(trailer, envelopeKey), err
	})
}

func lastValue(md metadata.MD, key string) string {
	if values := md[key]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// pushedSpans is a request with spans, for which a dictionary pays.
type pushedSpans interface {
	GetTenant() string
	GetOtlp() []byte
}

// callTwin sends a request in an envelope. invoke returns the value of the trailer envelopeKey.
func (c *conn) callTwin(req, reply proto.Message, invoke func(req, reply any) (string, error)) error {
	var in, out wrapperspb.BytesValue
	report := func(compression.Outcome) {}
	err := withEncoded(req, func(message []byte) {
		if push, ok := req.(pushedSpans); ok {
			in.Value, report = c.wire.codec.PackFor(c.addr, push.GetTenant(), message)
		} else {
			in.Value = c.wire.codec.Pack(message)
		}
		c.wire.meter.CountCompression(len(message), len(in.Value))
	})
	if err != nil {
		return err
	}
	state, err := invoke(&in, &out)
	switch state {
	case envelopeUnpacked:
		report(compression.Unpacked)
	case envelopeMissed:
		report(compression.Missed)
		var again wrapperspb.BytesValue
		if err := withEncoded(req, func(message []byte) { again.Value = c.wire.codec.Pack(message) }); err != nil {
			return err
		}
		c.wire.meter.CountCompression(0, len(again.Value))
		_, err = invoke(&again, &out)
	default:
		report(compression.Unknown)
	}
	if err != nil {
		return err
	}
	size, err := unpack(c.wire.codec, out.Value, reply)
	if err != nil {
		return status.Errorf(codes.Internal, "read the response: %v", err)
	}
	c.wire.meter.CountCompression(size, len(out.Value))
	return nil
}

// maxScratch is the largest buffer that is kept for the next message.
const maxScratch = 4 << 20

// scratch holds buffers for messages before compression, as *[]byte.
var scratch = sync.Pool{New: func() any { return new([]byte) }}

// withEncoded passes the encoding of a message to use, which must not keep it.
func withEncoded(m proto.Message, use func(message []byte)) error {
	buffer := scratch.Get().(*[]byte)
	defer scratch.Put(buffer)
	message, err := proto.MarshalOptions{}.MarshalAppend((*buffer)[:0], m)
	if err != nil {
		return status.Errorf(codes.Internal, "encode the message: %v", err)
	}
	if cap(message) <= maxScratch {
		*buffer = message
	}
	use(message)
	return nil
}

// unpack decodes an envelope into m, and returns the size of the message. It may reuse the memory of
// the envelope later. m gets copies of all bytes.
func unpack(codec *compression.Codec, envelope []byte, m proto.Message) (size int, err error) {
	defer panics.Recover(&err) // a server decodes before its interceptors run
	buffer := scratch.Get().(*[]byte)
	defer scratch.Put(buffer)
	message, err := codec.Unpack(envelope, *buffer)
	if err != nil {
		return 0, err
	}
	if cap(message) > cap(*buffer) && cap(message) <= maxScratch {
		*buffer = message
	}
	return len(message), proto.Unmarshal(message, m)
}

// withTwins registers services together with the twins of their methods.
type withTwins struct {
	grpc.ServiceRegistrar
	wire *wire
}

// RegisterService implements grpc.ServiceRegistrar.
func (w withTwins) RegisterService(desc *grpc.ServiceDesc, service any) {
	extended := *desc
	extended.Methods = nil
	for _, m := range desc.Methods {
		if hasTwin["/"+desc.ServiceName+"/"+m.MethodName] {
			twin := grpc.MethodDesc{MethodName: m.MethodName + twinSuffix, Handler: w.twinOf(m.Handler)}
			extended.Methods = append(extended.Methods, twin)
			m.Handler = welcomeEnvelopes(m.Handler)
		}
		extended.Methods = append(extended.Methods, m)
	}
	w.ServiceRegistrar.RegisterService(&extended, service)
}

func setEnvelopeState(ctx context.Context, state string) {
	_ = grpc.SetTrailer(ctx, metadata.MD{envelopeKey: {state}}) // it fails only if the call has ended
}

// welcomeEnvelopes makes a plain method tell its callers that it has a twin.
func welcomeEnvelopes(plain grpc.MethodHandler) grpc.MethodHandler {
	return func(service any, ctx context.Context, decode func(any) error, next grpc.UnaryServerInterceptor) (any, error) {
		setEnvelopeState(ctx, envelopeWelcome)
		return plain(service, ctx, decode, next)
	}
}

// twinOf returns the twin of a method. Interceptors see the plain messages and the name of the plain method.
func (w withTwins) twinOf(plain grpc.MethodHandler) grpc.MethodHandler {
	return func(service any, ctx context.Context, decode func(any) error, next grpc.UnaryServerInterceptor) (any, error) {
		reply, err := plain(service, ctx, func(req any) error { return w.readEnvelope(ctx, decode, req) }, next)
		if err != nil {
			return nil, err
		}
		var out wrapperspb.BytesValue
		err = withEncoded(reply.(proto.Message), func(message []byte) { out.Value = w.wire.codec.Pack(message) })
		return &out, err
	}
}

// readEnvelope decodes the request of a twin, and sets the trailer.
func (w withTwins) readEnvelope(ctx context.Context, decode func(any) error, req any) error {
	var in wrapperspb.BytesValue
	if err := decode(&in); err != nil {
		return err
	}
	_, err := unpack(w.wire.codec, in.Value, req.(proto.Message))
	switch {
	case errors.Is(err, compression.ErrUnknownDictionary):
		setEnvelopeState(ctx, envelopeMissed)
		return status.Error(codes.Unavailable, err.Error())
	case err != nil:
		setEnvelopeState(ctx, envelopeRefused)
		return status.Errorf(codes.Internal, "read the request: %v", err)
	}
	setEnvelopeState(ctx, envelopeUnpacked)
	return nil
}
