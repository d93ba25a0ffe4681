package gossip

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Limits of the connections whose messages are incomplete.
const (
	maxReading        = 2048
	maxReadingPerHost = 256
)

// connections tracks the connections whose messages are incomplete. If a host or the whole port has too many, it closes
// the oldest one, so that idle and slow connections never block others.
type connections struct {
	mu     sync.Mutex
	total  int
	byHost map[string][]net.Conn // oldest first
}

// add registers a connection until the returned function is called.
func (c *connections) add(conn net.Conn) (remove func()) {
	host := hostOf(conn.RemoteAddr())
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byHost == nil {
		c.byHost = map[string][]net.Conn{}
	}
	c.byHost[host] = append(c.byHost[host], conn)
	c.total++
	if len(c.byHost[host]) > maxReadingPerHost {
		c.closeOldest(host)
	} else if c.total > maxReading {
		c.closeOldest(c.largest())
	}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.remove(host, conn)
	}
}

func (c *connections) remove(host string, conn net.Conn) {
	conns := c.byHost[host]
	for i := range conns {
		if conns[i] != conn {
			continue
		}
		c.total--
		if len(conns) == 1 {
			delete(c.byHost, host)
			return
		}
		c.byHost[host] = append(conns[:i:i], conns[i+1:]...)
		return
	}
}

func (c *connections) closeOldest(host string) {
	oldest := c.byHost[host][0]
	c.remove(host, oldest)
	oldest.Close()
}

// largest returns the host with the most connections.
func (c *connections) largest() string {
	var most string
	for host, conns := range c.byHost {
		if len(conns) > len(c.byHost[most]) {
			most = host
		}
	}
	return most
}

func hostOf(a net.Addr) string {
	if a == nil {
		return ""
	}
	host, _, err := net.SplitHostPort(a.String())
	if err != nil {
		return a.String()
	}
	return host
}

// maxReceiving limits the memory of all messages that are being received. Larger clusters receive their states one after
// the other.
const maxReceiving = 24 << 20

var errNoMemory = errors.New("too much memory is in use by other messages")

// memory limits the bytes of messages that are being received.
type memory struct{ used atomic.Int64 }

// reservation is the memory of one message.
type reservation struct {
	of   *memory
	size atomic.Int64
}

// reserve accounts for n further bytes, before they are allocated.
func (r *reservation) reserve(n int) error {
	r.size.Add(int64(n))
	if r.of.used.Add(int64(n)) > maxReceiving {
		return errNoMemory
	}
	return nil
}

// release returns the memory. It may be called more than once.
func (r *reservation) release() { r.of.used.Add(-r.size.Swap(0)) }

// refuse closes a connection whose message was not read completely. It avoids a reset, which would end tunnels such as
// kubectl port-forward.
func refuse(conn net.Conn) {
	defer conn.Close()
	if half, ok := conn.(interface{ CloseWrite() error }); !ok || half.CloseWrite() != nil {
		return
	}
	if conn.SetReadDeadline(time.Now().Add(time.Second)) == nil {
		_, _ = io.CopyN(io.Discard, conn, maxPacket) // ends at the latest with the deadline
	}
}
