package receiver

import (
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	grpcgzip "google.golang.org/grpc/encoding/gzip"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// TestGRPCStillProvidesItsStream guards methods that gRPC does not promise. If an update of gRPC removes or changes
// one, the receiver still compiles, but refuses every export over gRPC.
func TestGRPCStillProvidesItsStream(t *testing.T) {
	sent := wrapperspb.String(strings.Repeat("span", streamWindow))
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
		transport := grpc.ServerTransportStreamFromContext(call.Context())
		stream, ok := transport.(messageStream)
		if !ok {
			return fmt.Errorf("%T lacks a method of messageStream; adapt readMessage to this gRPC", transport)
		}
		var header [5]byte
		if err := stream.ReadMessageHeader(header[:]); err != nil {
			return err
		}
		if header[0] != 1 || stream.RecvCompress() != grpcgzip.Name {
			return fmt.Errorf("got the header %x and the compression %q, want gzip", header, stream.RecvCompress())
		}
		plain, err := gzip.NewReader(&messageReader{stream, int(binary.BigEndian.Uint32(header[1:]))})
		if err != nil {
			return err
		}
		if size, err := io.Copy(io.Discard, plain); err != nil || int(size) != proto.Size(sent) {
			return fmt.Errorf("got %d bytes and %v, want %d bytes", size, err, proto.Size(sent))
		}
		return call.SendMsg(new(wrapperspb.StringValue))
	}))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(listener) //nolint:errcheck // a failure makes the call fail
	defer server.Stop()
	conn, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = conn.Invoke(t.Context(), "/test/Export", sent, new(wrapperspb.StringValue), grpc.UseCompressor(grpcgzip.Name))
	if err != nil {
		t.Error(err)
	}
}
