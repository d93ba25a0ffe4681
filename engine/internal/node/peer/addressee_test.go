package peer

import (
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
)

func TestAReplicaAnswersOnlyForItself(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr, there, remote := l.Addr().String(), NewClient(Config{Instance: "ingester-ä"}), NewClient(Config{})
	replica := &replicaStub{err: status.Error(codes.DataLoss, "reached")}
	there.Serve(Components{Addr: addr, Replicas: map[Role]Replica{RoleIngester: replica}})
	srv := grpc.NewServer(ServerOptions()...)
	Register(srv, there)
	go srv.Serve(l) //nolint:errcheck // it ends with Stop
	defer srv.Stop()
	defer remote.Close()
	var q *query.Request
	for _, q = range requests() {
		break
	}
	for caller, c := range map[string]*Client{"the same process": there, "another process": remote} {
		wanted := map[string]codes.Code{"": codes.DataLoss, "ingester-ä": codes.DataLoss, "other": codes.Unavailable}
		for id, want := range wanted {
			ctx := t.Context()
			if id != "" { // tools name no instance
				ctx = To(ctx, id)
			}
			pushErr := c.Push(ctx, addr, RoleIngester, "t", nil, time.Now(), nil)
			_, queryErr := c.Query(ctx, addr, RoleIngester, q)
			if status.Code(pushErr) != want || status.Code(queryErr) != want {
				t.Errorf("%s calls %q: got %v and %v, want %s", caller, id, pushErr, queryErr, want)
			}
		}
	}
	_, err = remote.Digest(To(t.Context(), "other"), addr, &peerpb.DigestRequest{Role: RoleIngester})
	if status.Code(err) != codes.Unavailable {
		t.Errorf("a digest of another instance: got %v, want Unavailable", err)
	}
}
