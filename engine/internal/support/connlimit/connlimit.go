// Package connlimit bounds the connections that a listener keeps open for each remote address and in total.
//
// Above a bound, the connections that have been quiet for the longest time are closed. Idle and slow connections
// therefore never keep other clients out, and clients behind one address, such as those of a proxy, only lose
// connections that they can open again.
package connlimit

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"
)

const (
	maxPerHost = 1000
	maxTotal   = 8000
	// closedShare of the connections are closed at once, so that the work per new connection is small.
	closedShare = 8
)

// Wrap bounds the connections of l. They are returned unchanged, because gRPC holds no buffers for idle connections of
// type [net.TCPConn].
func Wrap(l net.Listener) net.Listener { return wrap(l, maxPerHost, maxTotal) }

func wrap(l net.Listener, perHost, total int) *listener {
	return &listener{Listener: l, perHost: perHost, total: total, byHost: map[string][]net.Conn{}}
}

type listener struct {
	net.Listener
	perHost, total int

	mu     sync.Mutex
	byHost map[string][]net.Conn // including closed ones, until the next sweep
	recent int                   // new connections since the last sweep, which follows after perHost
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.add(conn)
	}
	return conn, err
}

func (l *listener) add(conn net.Conn) {
	host := hostOf(conn.RemoteAddr())
	l.mu.Lock()
	defer l.mu.Unlock()
	l.byHost[host] = append(l.byHost[host], conn)
	if len(l.byHost[host]) > l.perHost {
		l.byHost[host] = closeQuietest(l.byHost[host], l.perHost)
	}
	if l.recent++; l.recent >= l.perHost {
		l.recent = 0
		l.sweep()
	}
}

// sweep forgets closed connections, and closes some if there are too many in total.
func (l *listener) sweep() {
	var all []net.Conn
	for _, conns := range l.byHost {
		all = append(all, conns...)
	}
	all = closeQuietest(all, l.total)
	clear(l.byHost)
	for _, conn := range all {
		host := hostOf(conn.RemoteAddr())
		l.byHost[host] = append(l.byHost[host], conn)
	}
}

// closeQuietest returns the open connections. If there are more than limit, it closes a share of them.
func closeQuietest(conns []net.Conn, limit int) []net.Conn {
	type state struct {
		net.Conn
		quiet time.Duration
	}
	open := make([]state, 0, len(conns))
	for _, conn := range conns {
		if quiet, ok := quietFor(conn); ok {
			open = append(open, state{conn, quiet})
		}
	}
	if len(open) > limit {
		slices.SortStableFunc(open, func(a, b state) int { return int(b.quiet/time.Millisecond) - int(a.quiet/time.Millisecond) })
		n := len(open) - limit + limit/closedShare
		for _, c := range open[:n] {
			c.Close()
		}
		open = open[n:]
	}
	kept := make([]net.Conn, len(open))
	for i := range open {
		kept[i] = open[i].Conn
	}
	return kept
}

// quietFor returns the time since a connection carried data, if the system reports it. ok is false for a closed one.
func quietFor(conn net.Conn) (quiet time.Duration, ok bool) {
	c, isSystem := conn.(syscall.Conn)
	if !isSystem {
		return 0, true
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return 0, false
	}
	err = raw.Control(func(fd uintptr) { quiet = sinceData(fd) })
	return quiet, err == nil
}

// ipv6Network is the part of an IPv6 address that belongs to one client, which can choose the rest.
const ipv6Network = 64

func hostOf(a net.Addr) string {
	if a == nil {
		return ""
	}
	addr, err := netip.ParseAddrPort(a.String())
	if err != nil {
		return a.String()
	}
	ip := addr.Addr().Unmap()
	if ip.Is4() {
		return ip.String()
	}
	network, err := ip.WithZone("").Prefix(ipv6Network)
	if err != nil {
		return ip.String()
	}
	return network.String()
}
