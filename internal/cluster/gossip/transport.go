package gossip

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Network opens the connections of a node. Simulations replace it, see [Config].Network.
type Network interface {
	Listen(ctx context.Context, addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// tcp implements Network.
type tcp struct{}

// Listen implements Network. Connections are short and have deadlines, so keep-alive probes are off.
func (tcp) Listen(ctx context.Context, addr string) (net.Listener, error) {
	return (&net.ListenConfig{KeepAlive: -1}).Listen(ctx, "tcp", addr)
}

// Dial implements Network.
func (tcp) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return (&net.Dialer{KeepAlive: -1}).DialContext(ctx, "tcp", addr)
}

// maxPacket limits one received packet. dskit sends packets of up to 10 MiB.
const maxPacket = 12 << 20

// maxScratch limits the buffers kept for reuse.
const maxScratch = 1 << 20

// transport carries memberlist's packets and streams over TCP or TLS, one connection each, distinguished by their
// first byte. It handles labels, checksums and compression, so that memberlist receives plain messages.
type transport struct {
	net Network
	tls func() *tls.Config // returns nil for plain connections
	// Despite tls, plain connections are accepted or opened.
	acceptPlain, dialPlain bool

	label     string
	algorithm string
	envelope  wire.Envelope
	timeouts  timeouts
	log       *slog.Logger
	metrics   *transportMetrics

	listeners []net.Listener
	reading   connections
	memory    memory
	bindIP    net.IP
	scratch   sync.Pool // of *bytes.Buffer
	packets   chan *memberlist.Packet
	streams   chan net.Conn
	calls     atomic.Pointer[CallHandler]
	silence   *silenceWatch
	cluster   *Cluster // admits messages; nil for a guest

	ctx     context.Context // done at shutdown
	stop    context.CancelFunc
	reads   sync.WaitGroup
	writes  sync.WaitGroup
	writers chan struct{}

	mu        sync.Mutex
	closed    bool
	advertise string          // final "ip:port"
	failing   map[string]bool // destinations whose last write failed
	writing   map[string]int  // writes in progress by destination
}

type timeouts struct {
	packetDial, packetWrite, acquire, stream time.Duration
}

// newTransport listens on all configured addresses. Port 0 selects a free port, the same for all of them.
func newTransport(
	cfg Config, of *Cluster, conf func() *tls.Config, nw Network, log *slog.Logger, m *transportMetrics,
) (*transport, error) {
	ctx, stop := context.WithCancel(context.Background())
	t := &transport{
		net: nw, tls: conf, label: cfg.ClusterLabel, algorithm: cfg.algorithm(), envelope: cfg.envelope(), log: log, metrics: m,
		timeouts: timeouts{cfg.PacketDialTimeout, cfg.PacketWriteTimeout, cfg.AcquireWriterTimeout, cfg.StreamTimeout},
		packets:  make(chan *memberlist.Packet, cfg.ReceivedMessagesQueueSize),
		streams:  make(chan net.Conn), writers: make(chan struct{}, cfg.MaxConcurrentWrites),
		cluster: of, ctx: ctx, stop: stop, failing: map[string]bool{}, writing: map[string]int{},
		silence: newSilenceWatch(),
	}
	t.acceptPlain, t.dialPlain = cfg.AcceptPlain && !cfg.TLSEnabled, cfg.DialPlain && !cfg.TLSEnabled
	addrs := cfg.BindAddr
	if len(addrs) == 0 {
		addrs = []string{"0.0.0.0"}
	}
	t.bindIP = shortIP(net.ParseIP(addrs[0]))
	port := cfg.BindPort
	for _, a := range addrs {
		l, err := nw.Listen(ctx, net.JoinHostPort(a, strconv.Itoa(port)))
		if err != nil {
			return nil, errors.Join(fmt.Errorf("gossip: listen: %w", err), t.Shutdown())
		}
		t.listeners = append(t.listeners, l)
		port = portOf(l.Addr())
	}
	for _, l := range t.listeners {
		t.reads.Go(func() { t.accept(l) })
	}
	return t, nil
}

func portOf(a net.Addr) int {
	_, port, err := net.SplitHostPort(a.String())
	if err != nil {
		return 0
	}
	n, err := strconv.Atoi(port)
	if err != nil {
		return 0
	}
	return n
}

func (t *transport) port() int { return portOf(t.listeners[0].Addr()) }

// accept serves each connection in a goroutine until the listener is closed.
func (t *transport) accept(l net.Listener) {
	for retry := 0; ; {
		conn, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			wait := backoff.Policy{First: 5 * time.Millisecond, Max: time.Second}.Delay(retry)
			retry++
			t.log.Warn("gossip: accept", "err", err, "retry_in", wait)
			select {
			case <-time.After(wait):
			case <-t.ctx.Done():
				return
			}
			continue
		}
		retry = 0
		t.reads.Go(func() { t.serve(conn) })
	}
}

// serve reads the first byte of a connection and handles the rest as a packet or a stream.
func (t *transport) serve(conn net.Conn) {
	defer t.reading.add(conn)()
	defer closeOnCancel(t.ctx, conn)()
	deadline := time.Now().Add(max(t.timeouts.packetWrite, t.timeouts.stream))
	if err := conn.SetDeadline(deadline); err != nil {
		conn.Close()
		return
	}
	kind := make([]byte, 1)
	conn, err := t.secure(conn)
	if err == nil {
		_, err = io.ReadFull(conn, kind)
	}
	if err != nil {
		t.metrics.unknownConnections.Inc()
		t.log.Debug("gossip: connection closed without a message", "from", conn.RemoteAddr(), "err", err)
		conn.Close()
		return
	}
	mem := &reservation{of: &t.memory}
	envelope := t.envelope
	envelope.Reserve = mem.reserve
	in := wire.ReservingReader{Reader: conn, Reserve: mem.reserve}
	switch kind[0] {
	case wire.ConnPacket:
		defer mem.release()
		t.metrics.packetsReceived.Inc()
		in.Reserve = func(n int) error { return mem.reserve(2 * n) } // the buffer grows by doubling
		if err := t.receive(in, envelope); err != nil {
			t.metrics.packetsReceivedErrors.Inc()
			t.log.Debug("gossip: packet dropped", "from", conn.RemoteAddr(), "err", err)
			refuse(conn)
			return
		}
		conn.Close()
	case wire.ConnCall:
		defer mem.release()
		if err := t.serveCall(conn, in, envelope); err != nil {
			t.log.Debug("gossip: call refused", "from", conn.RemoteAddr(), "err", err)
		}
		refuse(conn) // also after a response: the caller may still close TLS
	case wire.ConnStream:
		t.metrics.incomingStreams.Inc()
		msg, err := envelope.ReadRequest(in)
		if err == nil && t.cluster != nil {
			ctx, cancel := context.WithDeadline(t.ctx, deadline)
			err = t.cluster.admitExchange(ctx, msg)
			cancel()
		}
		if err != nil {
			mem.release()
			t.log.Debug("gossip: stream refused", "from", conn.RemoteAddr(), "err", err)
			refuse(conn)
			return
		}
		select {
		case t.streams <- &streamConn{Conn: conn, algorithm: t.algorithm, body: bytes.NewReader(msg), release: mem.release}:
		case <-t.ctx.Done():
			conn.Close()
		}
	default:
		t.metrics.unknownConnections.Inc()
		t.log.Warn("gossip: refused a connection of another protocol", "from", conn.RemoteAddr(), "first_byte", kind[0])
		refuse(conn)
	}
}

// secure returns an accepted connection behind TLS, unless it may be plain.
func (t *transport) secure(conn net.Conn) (_ net.Conn, err error) {
	conf := t.tls()
	secure := conf != nil
	if secure && t.acceptPlain {
		conn, secure, err = security.StartsTLS(conn)
	}
	if secure {
		conn = tls.Server(conn, conf)
	}
	return conn, err
}

// dialTLS returns the configuration for opening a connection; nil for a plain one.
func (t *transport) dialTLS() *tls.Config {
	if t.dialPlain {
		return nil
	}
	return t.tls()
}

// receive reads one packet and hands its message to memberlist.
func (t *transport) receive(conn io.Reader, envelope wire.Envelope) error {
	scratch, ok := t.scratch.Get().(*bytes.Buffer)
	if !ok {
		scratch = new(bytes.Buffer)
	}
	defer func() {
		if scratch.Cap() <= maxScratch {
			t.scratch.Put(scratch)
		}
	}()
	scratch.Reset()
	if _, err := scratch.ReadFrom(io.LimitReader(conn, maxPacket+1)); err != nil {
		return err
	}
	b := scratch.Bytes()
	if len(b) > maxPacket {
		return fmt.Errorf("packet is larger than %d bytes", maxPacket)
	}
	t.metrics.packetsReceivedBytes.Add(float64(len(b)))
	p, err := wire.ParseFrame(b)
	if err != nil {
		return err
	}
	msg, err := envelope.OpenPacket(p.Payload)
	if err != nil {
		return fmt.Errorf("from %s: %w", p.From, err)
	}
	ctx, cancel := context.WithTimeout(t.ctx, t.timeouts.packetWrite)
	defer cancel()
	from, err := t.kin().admitPacket(ctx, p.From)
	if err != nil {
		return err
	}
	// memberlist answers a ping without a source address to From, so it must be the advertised address.
	in := &memberlist.Packet{Buf: bytes.Clone(msg), From: address(from), Timestamp: time.Now()}
	t.silence.notePacket()
	select {
	case t.packets <- in:
		return nil
	case <-t.ctx.Done():
		return t.ctx.Err()
	}
}

func (t *transport) kin() *kin {
	if t.cluster == nil {
		return nil
	}
	return t.cluster.kin
}

// address is an "ip:port" as a net.Addr.
type address string

// Network implements net.Addr.
func (address) Network() string { return "tcp" }

// String implements net.Addr.
func (a address) String() string { return string(a) }

// PacketCh implements memberlist.Transport.
func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }

// StreamCh implements memberlist.Transport.
func (t *transport) StreamCh() <-chan net.Conn { return t.streams }

// WriteTo implements memberlist.Transport. Like a datagram, a packet that cannot be sent is dropped without an error.
func (t *transport) WriteTo(b []byte, addr string) (time.Time, error) {
	now := time.Now()
	release, ok := t.admitWrite(addr)
	if !ok {
		t.metrics.packetsDropped.Inc()
		return now, nil
	}
	payloads := wire.Outgoing(b, t.label, t.algorithm)
	go func() { // Shutdown waits for t.writes, which release counts down
		defer release()
		for _, p := range payloads {
			err := t.write(p, addr)
			t.recordResult(addr, err)
			t.metrics.packetsSent.Inc()
			t.metrics.packetsSentBytes.Add(float64(len(p)))
			if err != nil {
				t.metrics.packetsSentErrors.Inc()
				t.log.Debug("gossip: packet not sent", "to", addr, "err", err)
			}
		}
	}()
	return now, nil
}

func (t *transport) write(payload []byte, addr string) error {
	t.mu.Lock()
	from := t.advertise
	t.mu.Unlock()
	if mark := t.kin().mark(); mark != "" {
		from += markSeparator + mark
	}
	ctx, cancel := context.WithTimeout(t.ctx, t.timeouts.packetDial)
	defer cancel()
	conn, err := dialStream(ctx, addr, t.dialTLS(), t.net.Dial)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(t.timeouts.packetWrite)); err != nil {
		return err
	}
	if _, err = conn.Write(wire.AppendFrame(nil, wire.Packet{From: from, Payload: payload})); err != nil {
		return err
	}
	if c, ok := conn.(*tls.Conn); ok {
		// The other node sends the session that later connections resume, and closes the connection.
		if err := c.CloseWrite(); err != nil {
			return err
		}
		_, _ = io.Copy(io.Discard, c) // the packet has been sent, whatever follows
	}
	return nil
}

// DialTimeout implements memberlist.Transport.
func (t *transport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(t.ctx, timeout)
	defer cancel()
	t.metrics.outgoingStreams.Inc()
	conn, err := dialStream(ctx, addr, t.dialTLS(), t.net.Dial)
	if err == nil {
		_, err = conn.Write(wire.AppendLabel([]byte{wire.ConnStream}, t.label))
		if err != nil {
			conn.Close()
		}
	}
	if err != nil {
		t.metrics.outgoingStreamErrors.Inc()
		return nil, fmt.Errorf("gossip: dial %s: %w", addr, err)
	}
	if err := conn.SetDeadline(time.Time{}); err != nil {
		conn.Close()
		return nil, err
	}
	return &streamConn{Conn: conn, envelope: t.envelope, algorithm: t.algorithm}, nil
}

// FinalAdvertiseAddr implements memberlist.Transport. Port 0 selects the bound port, also with an explicit address.
func (t *transport) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	addr := shortIP(net.ParseIP(ip))
	if ip == "" {
		var err error
		if addr, err = advertiseIP(t.bindIP); err != nil {
			return nil, 0, err
		}
	} else if addr == nil {
		return nil, 0, fmt.Errorf("gossip: advertise address %q is not an IP address", ip)
	}
	if port == 0 {
		port = t.port()
	}
	t.mu.Lock()
	t.advertise = wire.HostPort(addr, port)
	t.mu.Unlock()
	return addr, port, nil
}

// shortIP returns IPv4 addresses in their 4-byte form. Nodes compare addresses byte by byte and would report the
// 16-byte form as a conflict.
func shortIP(ip net.IP) net.IP {
	if v4 := ip.To4(); v4 != nil {
		return v4
	}
	return ip
}

// advertiseIP returns the address to advertise for a bind address: the address itself, or, when listening on every
// interface, the best one of this machine.
func advertiseIP(bind net.IP) (net.IP, error) {
	if !bind.IsUnspecified() {
		return bind, nil
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("gossip: list local addresses: %w", err)
	}
	best := bestAddress(addrs, bind.To4() != nil)
	if best == nil {
		return nil, errors.New("gossip: no private or global address found on this machine; set advertise_addr (127.0.0.1 for a cluster on one machine)")
	}
	return best, nil
}

// shutdownGrace bounds how long Shutdown waits for packets in progress, such as the leave message.
const shutdownGrace = time.Second

// Shutdown implements memberlist.Transport. It returns when all goroutines of the transport have ended.
func (t *transport) Shutdown() error {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	var errs []error
	for _, l := range t.listeners {
		errs = append(errs, l.Close())
	}
	grace := time.AfterFunc(shutdownGrace, t.stop)
	defer grace.Stop()
	t.writes.Wait()
	t.stop()
	t.reads.Wait()
	return errors.Join(errs...)
}
