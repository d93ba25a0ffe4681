package security

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"time"
)

// The values of [Config].Mode, in the order in which a running cluster passes them.
const (
	// ModeAccept accepts TLS and plain connections, and calls other nodes without TLS.
	ModeAccept = "accept"
	// ModeDial accepts both, and calls other nodes with TLS.
	ModeDial = "dial"
	// ModeRequire uses and accepts only TLS.
	ModeRequire = "require"
)

// AcceptsPlain reports whether listeners with these certificates also accept plain connections.
func (s *Source) AcceptsPlain() bool {
	return s != nil && (s.cfg.Mode == ModeAccept || s.cfg.Mode == ModeDial)
}

// Dialing returns the configuration for calling other nodes, or nil for plain connections.
func (s *Source) Dialing() *tls.Config { return s.callConfigs().others }

// handshakeRecord is the first byte that a TLS client sends. Neither HTTP nor gossip starts with it.
const handshakeRecord = 0x16

// StartsTLS waits for the first byte of an accepted connection and reports whether it starts TLS. The returned connection
// replaces conn, and reads that byte again.
func StartsTLS(conn net.Conn) (net.Conn, bool, error) {
	first := make([]byte, 1)
	if _, err := io.ReadFull(conn, first); err != nil {
		return conn, false, err
	}
	return &peeked{conn, first}, first[0] == handshakeRecord, nil
}

type peeked struct {
	net.Conn
	first []byte // not read yet
}

// Read implements net.Conn.
func (c *peeked) Read(p []byte) (int, error) {
	if len(c.first) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}

// firstByteTimeout closes connections that send nothing.
const firstByteTimeout = 10 * time.Second

// OptionalTLS returns a listener that accepts plain connections, and TLS with conf. Those with TLS are *tls.Conn.
func OptionalTLS(l net.Listener, conf *tls.Config) net.Listener {
	return &optionalTLS{Listener: l, conf: conf, accepted: make(chan acceptance), closed: make(chan struct{})}
}

type optionalTLS struct {
	net.Listener
	conf        *tls.Config
	accepted    chan acceptance
	closed      chan struct{}
	start, stop sync.Once
}

type acceptance struct {
	conn net.Conn
	err  error
}

// Accept implements net.Listener. A connection that sends nothing delays no other.
func (l *optionalTLS) Accept() (net.Conn, error) {
	l.start.Do(func() { go l.acceptAll() }) // ends with the listener
	select {
	case a := <-l.accepted:
		return a.conn, a.err
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *optionalTLS) acceptAll() {
	for {
		conn, err := l.Listener.Accept()
		if err == nil {
			go l.classify(conn) // ends within firstByteTimeout
		} else if !l.deliver(acceptance{err: err}) || errors.Is(err, net.ErrClosed) {
			return
		}
	}
}

func (l *optionalTLS) classify(conn net.Conn) {
	deadlineErr := conn.SetReadDeadline(time.Now().Add(firstByteTimeout))
	conn, secure, err := StartsTLS(conn)
	if secure {
		conn = tls.Server(conn, l.conf)
	}
	if errors.Join(deadlineErr, err, conn.SetReadDeadline(time.Time{})) != nil || !l.deliver(acceptance{conn: conn}) {
		_ = conn.Close() // nothing was served
	}
}

func (l *optionalTLS) deliver(a acceptance) bool {
	select {
	case l.accepted <- a:
		return true
	case <-l.closed:
		return false
	}
}

// Close implements net.Listener.
func (l *optionalTLS) Close() error {
	l.stop.Do(func() { close(l.closed) })
	return l.Listener.Close()
}
