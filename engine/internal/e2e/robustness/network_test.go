package robustness

import (
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

// latency is the time that data takes from one host to another.
const latency = 500 * time.Microsecond

// network connects hosts as TCP does. Data that cannot be delivered waits, and arrives when the fault has ended.
type network struct {
	mu       sync.Mutex
	changed  chan struct{} // is closed and replaced when a fault begins or ends
	ports    map[netip.AddrPort]*listener
	sides    map[netip.Addr]int       // hosts on different sides cannot talk; side 0 talks to all
	dark     map[netip.Addr]bool      // machines without power, which do not even refuse a connection
	gossipAt map[netip.Addr]time.Time // gossip for a machine arrives no earlier
	cuts     map[route]bool           // connections that fail at once, as behind a firewall
	lastPort uint16
}

func newNetwork() *network {
	return &network{
		changed: make(chan struct{}), ports: map[netip.AddrPort]*listener{},
		sides: map[netip.Addr]int{}, dark: map[netip.Addr]bool{}, gossipAt: map[netip.Addr]time.Time{},
		cuts: map[route]bool{},
	}
}

// route stands for the connections from one machine to one port of another.
type route struct {
	from netip.Addr
	to   netip.AddrPort
}

// change applies a fault, and wakes all calls that wait.
func (n *network) change(apply func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	apply()
	close(n.changed)
	n.changed = make(chan struct{})
}

// connects reports whether packets pass between two machines. The caller holds mu.
func (n *network) connects(a, b netip.Addr) bool {
	split := n.sides[a] != 0 && n.sides[b] != 0 && n.sides[a] != n.sides[b]
	return !split && !n.dark[a] && !n.dark[b]
}

// await waits for a change of the network, for a signal, or until a time unless that is zero. The caller holds mu.
func (n *network) await(signal <-chan struct{}, until time.Time) {
	changed := n.changed
	n.mu.Unlock()
	defer n.mu.Lock()
	var expired <-chan time.Time
	if !until.IsZero() {
		timer := time.NewTimer(time.Until(until))
		defer timer.Stop()
		expired = timer.C
	}
	select {
	case <-changed:
	case <-signal:
	case <-expired:
	}
}

// host is the network as one process sees it. A goroutine cannot be killed or paused, so the faults of a process are
// faults of its host: all calls of a dead host fail, and all calls of a frozen host wait.
type host struct {
	*network
	ip           netip.Addr
	dead, frozen bool
}

func socketError(op string, err error) error { return &net.OpError{Op: op, Net: "tcp", Err: err} }

// Listen implements virtual.Environment.
func (h *host) Listen(_ context.Context, addr string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(addr)
	if err != nil {
		return nil, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if other := h.ports[at]; h.dead || (other != nil && !other.host.dead) {
		return nil, socketError("listen", syscall.EADDRINUSE)
	}
	l := &listener{host: h, addr: at, backlog: make(chan *conn, 1024), closed: make(chan struct{})}
	h.ports[at] = l
	return l, nil
}

// Dial implements virtual.Environment.
func (h *host) Dial(ctx context.Context, addr string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(addr)
	if err != nil {
		return nil, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for !h.dead && (h.frozen || !h.connects(h.ip, to.Addr())) {
		if ctx.Err() != nil {
			return nil, socketError("dial", ctx.Err())
		}
		h.await(ctx.Done(), time.Time{})
	}
	l := h.ports[to]
	if h.dead || h.cuts[route{h.ip, to}] || l == nil || l.host.dead || len(l.backlog) == cap(l.backlog) {
		h.await(ctx.Done(), time.Now().Add(2*latency))
		return nil, socketError("dial", os.NewSyscallError("connect", syscall.ECONNREFUSED))
	}
	h.lastPort++
	near := &conn{host: h, addr: netip.AddrPortFrom(h.ip, 32768|h.lastPort), signal: make(chan struct{}, 1)}
	far := &conn{host: l.host, addr: to, signal: make(chan struct{}, 1), peer: near}
	near.peer, near.route, far.route = far, route{h.ip, to}, route{h.ip, to}
	l.backlog <- far
	return near, nil
}

type listener struct {
	host    *host
	addr    netip.AddrPort
	backlog chan *conn
	closed  chan struct{}
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.closed:
		return nil, socketError("accept", net.ErrClosed)
	}
}

func (l *listener) Close() error {
	l.host.mu.Lock()
	defer l.host.mu.Unlock()
	select {
	case <-l.closed:
		return socketError("close", net.ErrClosed)
	default:
	}
	close(l.closed)
	if l.host.ports[l.addr] == l {
		delete(l.host.ports, l.addr)
	}
	for {
		select {
		case c := <-l.backlog:
			c.shut()
		default:
			return nil
		}
	}
}

// conn is one end of a connection. The mutex of the network guards its fields.
type conn struct {
	host            *host
	addr            netip.AddrPort
	route           route
	peer            *conn
	signal          chan struct{} // wakes the reader
	incoming        []segment
	closed, isReset bool
	readBy, writeBy time.Time
}

type segment struct {
	data    []byte
	arrives time.Time
}

func (c *conn) wake() {
	select {
	case c.signal <- struct{}{}:
	default:
	}
}

func hasPassed(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

// failure returns the error of a call that cannot go on, whatever the other end does.
func (c *conn) failure(op string, deadline time.Time) error {
	if c.host.cuts[c.route] {
		c.isReset, c.peer.isReset = true, true
	}
	switch {
	case c.closed:
		return socketError(op, net.ErrClosed)
	case c.host.dead || c.isReset:
		return socketError(op, syscall.ECONNRESET)
	case hasPassed(deadline):
		return socketError(op, os.ErrDeadlineExceeded)
	}
	return nil
}

func (c *conn) Read(p []byte) (int, error) {
	c.host.mu.Lock()
	defer c.host.mu.Unlock()
	for {
		if err := c.failure("read", c.readBy); err != nil {
			c.wake() // another goroutine may read too
			return 0, err
		}
		until := c.readBy
		switch {
		case c.host.frozen || !c.host.connects(c.host.ip, c.peer.host.ip):
		case len(c.incoming) > 0 && hasPassed(c.incoming[0].arrives):
			return c.take(p), nil
		case len(c.incoming) > 0:
			if until.IsZero() || c.incoming[0].arrives.Before(until) {
				until = c.incoming[0].arrives
			}
		case c.peer.host.dead:
			return 0, socketError("read", syscall.ECONNRESET)
		case c.peer.closed && !c.peer.host.frozen:
			return 0, io.EOF
		}
		c.host.await(c.signal, until)
	}
}

func (c *conn) take(p []byte) int {
	first := &c.incoming[0]
	n := copy(p, first.data)
	first.data = first.data[n:]
	if len(first.data) == 0 {
		c.incoming = c.incoming[1:]
	}
	return n
}

// Write never waits for the reader, as if the buffers of the kernel were large enough.
func (c *conn) Write(p []byte) (int, error) {
	c.host.mu.Lock()
	defer c.host.mu.Unlock()
	for c.host.frozen && c.failure("write", c.writeBy) == nil {
		c.host.await(nil, time.Now().Add(time.Second))
	}
	if err := c.failure("write", c.writeBy); err != nil {
		return 0, err
	}
	if len(p) > 0 && !c.peer.closed {
		arrives := time.Now().Add(latency)
		if c.addr.Port() == gossipPort || c.peer.addr.Port() == gossipPort {
			arrives = later(arrives, c.host.gossipAt[c.peer.host.ip])
		}
		c.peer.incoming = append(c.peer.incoming, segment{append([]byte(nil), p...), arrives})
		c.peer.wake()
	}
	return len(p), nil
}

func (c *conn) shut() {
	c.closed, c.incoming = true, nil
	c.wake()
	c.peer.wake()
}

func (c *conn) Close() error {
	c.host.mu.Lock()
	defer c.host.mu.Unlock()
	c.shut()
	return nil
}

func (c *conn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.addr) }
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.peer.addr) }

func (c *conn) SetDeadline(t time.Time) error { return c.setDeadlines(t, &c.readBy, &c.writeBy) }

func (c *conn) SetReadDeadline(t time.Time) error  { return c.setDeadlines(t, &c.readBy) }
func (c *conn) SetWriteDeadline(t time.Time) error { return c.setDeadlines(t, &c.writeBy) }

func (c *conn) setDeadlines(t time.Time, deadlines ...*time.Time) error {
	c.host.mu.Lock()
	defer c.host.mu.Unlock()
	for _, deadline := range deadlines {
		*deadline = t
	}
	c.wake()
	return nil
}
