package peer

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

type namedCluster string

func (n namedCluster) NameInCalls() string { return string(n) }

func (n namedCluster) AdmitCall(_ context.Context, name string) error {
	if name != string(n) {
		return errors.New("another cluster")
	}
	return nil
}

func TestANodeAnswersOnlyItsOwnCluster(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr, there := l.Addr().String(), NewClient(Config{Cluster: namedCluster("prod ä")})
	replica := &replicaStub{err: status.Error(codes.DataLoss, "reached")}
	there.Serve(Components{Addr: addr, Replicas: map[Role]Replica{RoleIngester: replica}})
	srv := grpc.NewServer(append(ServerOptions(), there.RefuseOtherClusters())...)
	Register(srv, there)
	go srv.Serve(l) //nolint:errcheck // it ends with Stop
	defer srv.Stop()
	for cluster, isRefused := range map[namedCluster]bool{"prod ä": false, "staging": true, "": false} {
		c := NewClient(Config{})
		if cluster != "" { // tools name no cluster
			c = NewClient(Config{Cluster: cluster})
		}
		_, digestErr := c.Digest(t.Context(), addr, &peerpb.DigestRequest{Role: RoleIngester})
		for call, err := range map[string]error{
			"push": c.Push(t.Context(), addr, RoleIngester, "t", nil, time.Now(), nil), "digest": digestErr,
			"spans for the generator": c.PushSpans(t.Context(), addr, "t", nil),
		} {
			if (status.Code(err) == codes.Unavailable) != isRefused {
				t.Errorf("%s from %q: got %v, want refused %t", call, cluster, err, isRefused)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}
