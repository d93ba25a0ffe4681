package peer

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
)

// network forwards connections to a node until it is cut: then it drops everything without an error, as a frozen process or a
// firewall does.
type network struct {
	net.Listener
	mu sync.Mutex // held while the network is cut
}

func (n *network) forward(to string) {
	for {
		near, err := n.Accept()
		if err != nil {
			return
		}
		far, err := net.Dial("tcp", to)
		if err != nil {
			near.Close()
			continue
		}
		for _, pair := range [][2]net.Conn{{near, far}, {far, near}} {
			go func() {
				defer pair[0].Close()
				defer pair[1].Close()
				buf := make([]byte, 4<<10)
				for {
					k, err := pair[0].Read(buf)
					n.mu.Lock()
					n.mu.Unlock() //nolint:staticcheck // waits for the end of the cut
					if _, failed := pair[1].Write(buf[:k]); err != nil || failed != nil {
						return
					}
				}
			}()
		}
	}
}

// A query does not wait for a node that does not respond, and finds it again afterwards. One that works for long is not silent.
func TestSilentNode(t *testing.T) {
	slow := make(chan struct{})
	replica := &waitingReplica{wait: slow}
	_, addr := serve(t, map[Role]Replica{RoleIngester: replica}, nil)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := &network{Listener: l}
	defer l.Close()
	go n.forward(addr)
	c := NewClient(Config{})
	defer c.Close()
	ask := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := c.Query(ctx, l.Addr().String(), RoleIngester, requests()["search"])
		return err
	}

	time.AfterFunc(probeAfter+patience+time.Second, func() { close(slow) })
	if err := ask(); err != nil {
		t.Fatalf("a slow query: %v", err)
	}
	n.mu.Lock()
	impatient, suspect := context.WithCancel(t.Context())
	defer suspect()
	watched := OnSuspicion(impatient, func(bool) { suspect() })
	_, err = c.Query(watched, l.Addr().String(), RoleIngester, requests()["search"])
	if impatient.Err() == nil {
		t.Errorf("got %v from a node that does not respond, want a suspicion first", err)
	}
	for range 2 { // the second one knows it already
		if err := ask(); status.Code(err) != codes.Unavailable {
			t.Errorf("a node that does not respond: %v", err)
		}
	}
	n.mu.Unlock()
	for deadline := time.Now().Add(time.Minute); ; <-time.After(probeAfter / 2) {
		if err := ask(); err == nil {
			break
		} else if time.Now().After(deadline) {
			t.Fatalf("a node that responds again: %v", err)
		}
	}
}

// waitingReplica responds after wait is closed.
type waitingReplica struct {
	replicaStub
	wait chan struct{}
}

func (r *waitingReplica) Query(ctx context.Context, q *query.Request) (*query.Response, error) {
	select {
	case <-r.wait:
		return response(q), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
