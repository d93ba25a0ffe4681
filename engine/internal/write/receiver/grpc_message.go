package receiver

import (
	"context"
	"encoding/binary"
	"errors"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

// messageStream is implemented by gRPC's streams. Their RecvMsg allocates the size that a message declares, on any number
// of streams at once. gRPC does not promise these methods, so TestGRPCStillProvidesItsStream checks them.
type messageStream interface {
	ReadMessageHeader(header []byte) error
	RecvCompress() string
}

// messageReader reads the payload of a message.
type messageReader struct {
	stream messageStream
	rest   int
}

// Read implements io.Reader. It fills p, and widens the window of the stream by as much. So the sender needs one round
// trip for each call, however large p is, and can never send more than the export has memory for.
func (m *messageReader) Read(p []byte) (int, error) {
	if m.rest == 0 {
		return 0, io.EOF
	}
	p = p[:min(len(p), m.rest)]
	err := m.stream.ReadMessageHeader(p) // despite its name, it reads any bytes, and holds no copy of them
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return 0, err
	}
	m.rest -= len(p)
	return len(p), nil
}

// readMessage reads the next message of the call into the memory of g. The error is a gRPC status.
func (r *Receiver) readMessage(ctx context.Context, g *grant, e Endpoint) ([]byte, error) {
	stream, ok := grpc.ServerTransportStreamFromContext(ctx).(messageStream)
	if !ok {
		return nil, status.Error(codes.Internal, "gRPC does not provide the stream of this call")
	}
	var header [5]byte // compressed, length
	if err := stream.ReadMessageHeader(header[:]); err != nil {
		return nil, status.Errorf(codes.Unavailable, "read message: %v", err)
	}
	size, limit := int(binary.BigEndian.Uint32(header[1:])), r.cfg.limit(e)
	if size > limit || size < 0 {
		return nil, status.Error(codes.ResourceExhausted, r.cfg.nameLimit(e, tooLarge(limit)).Error())
	}
	body, encoding := &arrival{Reader: &messageReader{stream, size}}, ""
	if header[0] != 0 {
		encoding = stream.RecvCompress()
	}
	data, err := r.decompressor.read(ctx, g, encoding, body, size, limit)
	switch {
	case errors.Is(err, errBusy), errors.Is(err, errSlow), err != nil && body.interrupted:
		return nil, status.Error(codes.Unavailable, err.Error())
	case errors.Is(err, errTooLarge):
		return nil, status.Error(codes.ResourceExhausted, r.cfg.nameLimit(e, err).Error())
	case err != nil:
		return nil, status.Errorf(codes.InvalidArgument, "read message: %v", err)
	}
	return data, nil
}

// abortKey is the context key of the function that aborts a call.
type abortKey struct{}

// abortable lets handlers abort calls whose message is still arriving.
func abortable(next tap.ServerInHandle) tap.ServerInHandle {
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		ctx, err := next(ctx, call)
		if err != nil {
			return ctx, err
		}
		ctx, abort := context.WithCancel(ctx) // gRPC cancels its parent after the call
		return context.WithValue(ctx, abortKey{}, abort), nil
	}
}
