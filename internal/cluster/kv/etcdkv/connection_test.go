package etcdkv_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
)

// emptyEtcd has no keys, and knows one password.
type emptyEtcd struct {
	pb.UnimplementedAuthServer
	pb.UnimplementedKVServer
}

func (*emptyEtcd) Authenticate(_ context.Context, r *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	if r.Password != "right" {
		return nil, rpctypes.ErrGRPCAuthFailed
	}
	return &pb.AuthenticateResponse{Token: "token"}, nil
}

func (*emptyEtcd) Range(context.Context, *pb.RangeRequest) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{Header: &pb.ResponseHeader{}}, nil
}

func TestLoginWaitsForTheServer(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	openAs := func(password string) *etcdkv.Store {
		cfg := etcdkv.DefaultConfig()
		cfg.Endpoints = []string{l.Addr().String()}
		cfg.Username = "tempod"
		cfg.Password = password
		s, err := etcdkv.Open(cfg, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatalf("got %v before the server runs, want a store", err)
		}
		t.Cleanup(func() {
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		})
		return s
	}
	store := openAs("right")
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := store.Get(ended, "key"); !errors.Is(err, context.Canceled) {
		t.Errorf("a call that gives up: got %v, want the error of its context", err)
	}

	server := grpc.NewServer()
	pb.RegisterAuthServer(server, &emptyEtcd{})
	pb.RegisterKVServer(server, &emptyEtcd{})
	go server.Serve(l) //nolint:errcheck // it ends with Stop
	defer server.Stop()
	for range 2 { // the client outlives the call that has created it
		ctx, cancel := context.WithCancel(t.Context())
		if _, err := store.Get(ctx, "key"); err != nil {
			t.Errorf("got %v while the server runs", err)
		}
		cancel()
	}
	if _, err := openAs("wrong").Get(t.Context(), "key"); !errors.Is(err, rpctypes.ErrAuthFailed) {
		t.Errorf("a wrong password: got %v, want the refusal of the server", err)
	}
}
