package grpcserve_test

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/ringctl/ringctl/engine/internal/support/grpcserve"
)

// numbered gives each connection an address of its own, as TCP does.
type numbered struct {
	*bufconn.Listener
	accepted int
}

type numberedConn struct {
	net.Conn
	port int
}

func (l *numbered) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	l.accepted++
	return numberedConn{c, l.accepted}, err
}

func (c numberedConn) RemoteAddr() net.Addr { return &net.TCPAddr{Port: c.port} }

// A shutdown waits for calls in progress, up to the grace period, and for nothing else.
func TestShutdown(t *testing.T) {
	const grace, lingering = 10 * time.Second, 1100 * time.Millisecond
	for name, c := range map[string]struct {
		beside string // the bytes that another connection has sent
		takes  time.Duration
	}{
		"beside a silent connection":   {},
		"beside a part of a handshake": {beside: "PRI * HTTP/2.0"},
		"slow call":                    {takes: 2 * time.Second},
		"call that is too slow":        {takes: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				srv := grpcserve.New(grace, grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
					stop()
					select {
					case <-time.After(c.takes):
					case <-call.Context().Done():
					}
					return call.SendMsg(new(emptypb.Empty))
				}))
				l, failed := bufconn.Listen(1<<16), make(chan error, 1)
				go func() { failed <- callBeside(t, l, c.beside) }()

				began := time.Now()
				err := srv.Run(ctx, &numbered{Listener: l})
				if took, want := time.Since(began), min(c.takes, grace); took < want || took > want+lingering || err != nil {
					t.Errorf("the shutdown took %v with the error %v, want about %v and none", took, err, want)
				}
				if err, want := <-failed, c.takes > grace; (err != nil) != want {
					t.Errorf("the client got the error %v, want a failure: %v", err, want)
				}
			})
		})
	}
}

func callBeside(t *testing.T, l *bufconn.Listener, sent string) error {
	unused, err := l.Dial()
	if err != nil {
		return err
	}
	t.Cleanup(func() { unused.Close() })
	if _, err := unused.Write([]byte(sent)); err != nil {
		return err
	}
	client, err := grpc.NewClient("passthrough:///server", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return l.DialContext(ctx) }))
	if err != nil {
		return err
	}
	return errors.Join(client.Invoke(t.Context(), "/any/call", new(emptypb.Empty), new(emptypb.Empty)), client.Close())
}

func TestRunEnds(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := grpcserve.New(time.Second).Run(ended, l); err != nil {
		t.Errorf("with a context that has ended: got %v, want no error", err)
	}
	if err := grpcserve.New(time.Second).Run(t.Context(), l); !errors.Is(err, net.ErrClosed) {
		t.Errorf("with the listener of that run: got %v, want %v", err, net.ErrClosed)
	}
}
