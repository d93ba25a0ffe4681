package gossip

import (
	"net"
	"testing"
)

// fakeConn is a connection from a fixed address.
type fakeConn struct {
	net.Conn
	from   address
	closed bool
}

func (c *fakeConn) RemoteAddr() net.Addr { return c.from }
func (c *fakeConn) Close() error         { c.closed = true; return nil }

func TestIdleConnectionsAreReplaced(t *testing.T) {
	var c connections
	other := &fakeConn{from: "10.0.0.2:1"}
	removeOther := c.add(other)
	var idle []*fakeConn
	for range 3 * maxReadingPerHost {
		idle = append(idle, &fakeConn{from: "10.0.0.1:1"})
		c.add(idle[len(idle)-1])
	}
	for i, conn := range idle {
		if want := i < 2*maxReadingPerHost; conn.closed != want {
			t.Fatalf("connection %d of %d: closed = %t", i, len(idle), conn.closed)
		}
	}
	if other.closed {
		t.Error("a connection of another host was closed")
	}
	removeOther()
	if c.total != maxReadingPerHost || len(c.byHost) != 1 {
		t.Errorf("%d connections of %d hosts", c.total, len(c.byHost))
	}
}

// TestIdleConnectionsBlockNobody opens more idle connections than a node serves, and then reads its view.
func TestIdleConnectionsBlockNobody(t *testing.T) {
	c := start(t, loopback("a"), tcp{})
	for range maxReadingPerHost + 50 {
		conn, err := net.Dial("tcp", c.Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	if _, err := (Dialer{Label: "test"}).Pull(t.Context(), c.Addr()); err != nil {
		t.Fatal(err)
	}
}

func TestMemoryOfMessagesIsLimited(t *testing.T) {
	m := &memory{}
	a, b := &reservation{of: m}, &reservation{of: m}
	if err := a.reserve(maxReceiving); err != nil {
		t.Fatal(err)
	}
	if err := b.reserve(1); err == nil {
		t.Error("the limit was exceeded")
	}
	a.release()
	b.release()
	b.release()
	if err := b.reserve(maxReceiving); err != nil || m.used.Load() != maxReceiving {
		t.Errorf("%v, %d bytes in use", err, m.used.Load())
	}
}
