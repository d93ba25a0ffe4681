package connlimit

import (
	"io"
	"net"
	"testing"
)

// TestQuietConnectionsAreClosed opens more connections than allowed. The listener closes those without data, and serves
// the others.
func TestQuietConnectionsAreClosed(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	const limit = 40
	l := wrap(inner, limit, 8*limit)
	defer l.Close()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				io.Copy(conn, conn) //nolint:errcheck // ends with the connection
			}()
		}
	}()
	dial := func() net.Conn {
		conn, err := net.Dial("tcp", inner.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	echo := func(conn net.Conn) error {
		if _, err := conn.Write([]byte{1}); err != nil {
			return err
		}
		_, err := io.ReadFull(conn, make([]byte, 1))
		return err
	}
	var idle []net.Conn
	for range 2 * limit {
		idle = append(idle, dial())
	}
	if err := echo(dial()); err != nil {
		t.Errorf("a new client: %v", err)
	}
	// The server closes a connection before it accepts the next one, so that all reads return at once.
	closed := 0
	for _, conn := range idle[:limit/closedShare] {
		if _, err := conn.Read(make([]byte, 1)); err != nil {
			closed++
		}
	}
	if closed != limit/closedShare {
		t.Errorf("%d of the oldest connections are closed", closed)
	}
}

func TestHostOf(t *testing.T) {
	for addr, want := range map[string]string{
		"10.0.0.1:80":          "10.0.0.1",
		"[::ffff:10.0.0.1]:80": "10.0.0.1",
		"[2001:db8::1]:80":     "2001:db8::/64",
		"[2001:db8::2]:80":     "2001:db8::/64",
		"[fe80::1%eth0]:80":    "fe80::/64",
		"somewhere":            "somewhere",
	} {
		if got := hostOf(address(addr)); got != want {
			t.Errorf("%s: %s, want %s", addr, got, want)
		}
	}
}

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// TestClosedConnectionsAreForgotten checks that the listener does not keep the connections of many clients that have
// left.
func TestClosedConnectionsAreForgotten(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer inner.Close()
	l := wrap(inner, 40, 80)
	for range l.perHost {
		client, err := net.Dial("tcp", inner.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		conn, err := inner.Accept()
		if err != nil {
			t.Fatal(err)
		}
		client.Close()
		conn.Close()
		l.add(conn)
	}
	if len(l.byHost) != 0 {
		t.Errorf("%d hosts", len(l.byHost))
	}
}
