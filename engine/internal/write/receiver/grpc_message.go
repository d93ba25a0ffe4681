package receiver

import (
	"context"
	"encoding/binary"
	"errors"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

// messageStream is implemented by gRPC's streams. Their RecvMsg allocates the size that a message declares, on any number
// of streams at once. gRPC does not promise these methods, so TestGRPCStillProvidesItsStream checks them.
type messageStream interface {
	ReadMessageHeader(header []byte) error
	Read(n int) (mem.BufferSlice, error)
	RecvCompress() string
}

// messageReader reads the payload of a message.
type messageReader struct {
	stream messageStream
	rest   int
}

// maxRead bounds the data that a stream collects for one call of Read.
const maxRead = 512 << 10

// Read implements io.Reader.
func (m *messageReader) Read(p []byte) (int, error) {
	if m.rest == 0 {
		return 0, io.EOF
	}
	data, err := m.stream.Read(min(len(p), m.rest, maxRead))
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return 0, err
	}
	defer data.Free()
	n := data.CopyTo(p)
	m.rest -= n
	return n, nil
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
	size := int(binary.BigEndian.Uint32(header[1:]))
	body, encoding := &arrival{Reader: &messageReader{stream, size}}, ""
	if header[0] != 0 {
		encoding = stream.RecvCompress()
	}
	data, err := r.decompressor.read(ctx, g, encoding, body, size, r.cfg.limit(e))
	switch {
	case errors.Is(err, errBusy), err != nil && body.interrupted && ctx.Err() == nil:
		return nil, status.Error(codes.Unavailable, err.Error())
	case errors.Is(err, errTooLarge):
		return nil, status.Error(codes.ResourceExhausted, r.cfg.nameLimit(e, err).Error())
	case ctx.Err() != nil:
		return nil, status.Error(codes.Unavailable, "the export arrived too slowly, and other exports were waiting")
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
