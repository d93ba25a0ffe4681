package gossip

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/support/security"
)

// The errors of an exchange. Their text suggests the next step.
var (
	// ErrRefused: the node closed the connection, as nodes do for another cluster's label.
	ErrRefused = errors.New("connection closed without a response")
	// ErrNotGossip: the port serves another protocol.
	ErrNotGossip = errors.New("not a gossip port")
	ErrNeedsTLS  = errors.New("the port requires TLS")
	ErrNoTLS     = errors.New("the port does not support TLS")
	ErrTimeout   = errors.New("no response in time")
)

// Dialer exchanges messages with one node without joining the cluster. The zero value works for clusters without
// label and TLS. It is safe for concurrent use.
type Dialer struct {
	Label   string        // the cluster's label
	TLS     *tls.Config   // nil: plain TCP
	Timeout time.Duration // of a whole exchange; 0: 5 s
	// MaxState limits the bytes of a response, compressed or not; 0: 64 MiB.
	MaxState int
	// Dial replaces the network dial, for example to use a tunnel. nil: net.Dialer.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
}

// View is the state of the cluster in the view of one node. Views of other nodes may differ.
type View struct {
	From  string      // the address of the node
	At    time.Time   // local time of the complete response
	Nodes []wire.Node // all nodes, including dead ones
	Pairs []wire.Pair // all keys, with tombstones and unknown codecs, in the order received
	Bytes int         // size of the state
	Took  time.Duration
}

// Pull reads the view of the node at addr ("host:port") in one exchange. It announces no node and no state, so it
// changes nothing in the cluster. For a damaged state it returns the readable part together with the error.
func (d Dialer) Pull(ctx context.Context, addr string) (*View, error) {
	view, _, err := d.PullInto(ctx, addr, nil)
	return view, err
}

// PullInto is [Dialer.Pull] for repeated polls: it reads the state into memory if that is large enough, and the
// values of the view alias it. It returns the memory, possibly reallocated, for the next call, which invalidates the
// view.
func (d Dialer) PullInto(ctx context.Context, addr string, memory []byte) (*View, []byte, error) {
	return d.pull(ctx, addr, wire.AppendPull(nil), memory)
}

func (d Dialer) pull(ctx context.Context, addr string, request, memory []byte) (*View, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout())
	defer cancel()
	start := time.Now()
	conn, err := d.open(ctx, addr, append(request, httpProbe))
	if err != nil {
		return nil, memory, fmt.Errorf("pull from %s: %w", addr, err)
	}
	defer conn.Close()
	defer closeOnCancel(ctx, conn)()
	view, state, err := d.readView(conn, memory)
	if state != nil {
		memory = state
	}
	if view != nil {
		view.From, view.At = addr, time.Now()
		view.Took = view.At.Sub(start)
	}
	if err == nil {
		return view, memory, nil
	}
	return view, memory, fmt.Errorf("pull from %s: %w", addr, d.explain(ctx, err))
}

// Ping checks that a node with this label responds at addr. It is much cheaper than Pull.
func (d Dialer) Ping(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, d.timeout())
	defer cancel()
	conn, err := d.open(ctx, addr, append(wire.AppendPing(nil, 1, "", nil, 0, ""), httpProbe))
	if err != nil {
		return fmt.Errorf("ping %s: %w", addr, err)
	}
	defer conn.Close()
	defer closeOnCancel(ctx, conn)()
	if _, err := readResponse(conn, 64<<10, wire.MsgAck); err != nil {
		return fmt.Errorf("ping %s: %w", addr, d.explain(ctx, err))
	}
	return nil
}

// httpProbe follows a request. Gossip nodes ignore it, and HTTP servers respond to the end of the line with an error that
// identifies them. A second connection with an HTTP request would cause an error in the log of a gossip node, and a reset,
// which ends kubectl port-forward.
const httpProbe = '\n'

// Send sends one pair to the node at addr, which merges it and forwards the changes. There is no response: verify the
// result with Pull, also from other nodes.
func (d Dialer) Send(ctx context.Context, addr string, p wire.Pair) error {
	ctx, cancel := context.WithTimeout(ctx, d.timeout())
	defer cancel()
	body, err := p.MarshalBinary()
	if err != nil {
		return err
	}
	if len(body) > wire.MaxState {
		return fmt.Errorf("send to %s: %d bytes, nodes accept at most %d", addr, len(body), wire.MaxState)
	}
	conn, err := d.open(ctx, addr, wire.AppendUser(nil, body))
	if err != nil {
		return fmt.Errorf("send to %s: %w", addr, err)
	}
	defer conn.Close()
	defer closeOnCancel(ctx, conn)()
	// The node closes the connection after reading the message; an error response or a reset arrives here as well.
	if err := d.awaitClose(conn); err != nil {
		return fmt.Errorf("send to %s: %w", addr, d.explain(ctx, err))
	}
	return nil
}

func (d Dialer) timeout() time.Duration {
	if d.Timeout > 0 {
		return d.Timeout
	}
	return 5 * time.Second
}

func (d Dialer) limit() int {
	if d.MaxState > 0 {
		return d.MaxState
	}
	return 64 << 20
}

// open connects and writes the stream byte, the label and msg.
func (d Dialer) open(ctx context.Context, addr string, msg []byte) (net.Conn, error) {
	return d.openAs(ctx, wire.ConnStream, addr, msg)
}

// openAs connects and writes the kind of the connection, the label and msg.
func (d Dialer) openAs(ctx context.Context, kind byte, addr string, msg []byte) (net.Conn, error) {
	if len(d.Label) > wire.MaxLabel {
		return nil, wire.ErrLabelTooLong
	}
	conn, err := dialStream(ctx, addr, d.TLS, d.Dial)
	if err != nil {
		return nil, d.explain(ctx, err)
	}
	out := wire.AppendLabel([]byte{kind}, d.Label)
	if _, err := conn.Write(append(out, msg...)); err != nil {
		conn.Close()
		return nil, d.explain(ctx, err)
	}
	return conn, nil
}

// closeOnCancel closes conn when ctx is done, until the returned function is called. The deadline alone would delay
// cancellation.
func closeOnCancel(ctx context.Context, conn net.Conn) (stop func() bool) {
	return context.AfterFunc(ctx, func() { conn.Close() })
}

const noTLSHint = "give the node the cluster secret or certificates too, or try without TLS"

// dialStream opens a TCP or TLS connection with the deadline of ctx.
func dialStream(ctx context.Context, addr string, conf *tls.Config, dial func(context.Context, string) (net.Conn, error)) (net.Conn, error) {
	if dial == nil {
		dial = func(ctx context.Context, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", addr)
		}
	}
	conn, err := dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	if t, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(t); err != nil {
			conn.Close()
			return nil, err
		}
	}
	if conf == nil {
		return conn, nil
	}
	sec := tls.Client(conn, tlsFor(conf, addr))
	if err := sec.HandshakeContext(ctx); err != nil {
		conn.Close()
		if isClosed(err) { // as a plain gossip port reacts to a TLS handshake
			//nolint:errorlint // the cause is ErrNoTLS
			return nil, fmt.Errorf("%w: %s (handshake: %v)", ErrNoTLS, noTLSHint, err)
		}
		return nil, fmt.Errorf("tls handshake: %w", security.ExplainHandshake(err))
	}
	return sec, nil
}

// tlsFor returns the configuration for connecting to addr. Each packet of gossip has a connection of its own, so
// handshakes must be cheap: sessions are resumed, and the key exchange is the fastest one. Without a configured server name,
// the dialed host is used.
func tlsFor(conf *tls.Config, addr string) *tls.Config {
	conf = conf.Clone()
	if conf.ServerName == "" && !conf.InsecureSkipVerify {
		conf.ServerName, _, _ = net.SplitHostPort(addr)
	}
	if conf.CurvePreferences == nil {
		conf.CurvePreferences = []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521}
	}
	if conf.ClientSessionCache != nil {
		conf.ClientSessionCache = sessionsOf{conf.ClientSessionCache, addr}
	}
	return conf
}

// sessionsOf stores the TLS session of one address. The usual key is the server name, which all nodes share.
type sessionsOf struct {
	all  tls.ClientSessionCache
	addr string
}

func (s sessionsOf) Get(string) (*tls.ClientSessionState, bool) { return s.all.Get(s.addr) }

func (s sessionsOf) Put(_ string, c *tls.ClientSessionState) { s.all.Put(s.addr, c) }

// readView reads the response to a pull, its state into memory if that is large enough.
func (d Dialer) readView(conn net.Conn, memory []byte) (view *View, state []byte, err error) {
	body, err := readResponse(conn, d.limit(), wire.MsgPushPull)
	if err != nil {
		return nil, nil, err
	}
	nodes, state, err := wire.ReadPushPull(body, d.limit(), memory)
	if err != nil {
		return nil, nil, err
	}
	pairs, err := wire.DecodeStateInPlace(state)
	return &View{Nodes: nodes, Pairs: pairs, Bytes: len(state)}, state, err
}

// awaitClose waits until the node closes the connection, as it does after reading a user message.
func (d Dialer) awaitClose(conn net.Conn) error {
	half, ok := conn.(interface{ CloseWrite() error })
	if ok {
		if err := half.CloseWrite(); err != nil {
			return err
		}
	}
	_, err := readResponse(conn, 64<<10, noMessage)
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// noMessage is not the type of any message.
const noMessage = 0xff

// readResponse reads the type of a response and returns the rest of it.
func readResponse(conn net.Conn, limit int, want byte) (io.Reader, error) {
	body, err := wire.Envelope{Limit: limit}.OpenStream(conn, false)
	if err != nil {
		return nil, err
	}
	kind := make([]byte, 1)
	if _, err := io.ReadFull(body, kind); err != nil {
		return nil, err
	}
	switch kind[0] {
	case want:
		return body, nil
	case wire.MsgError:
		return nil, fmt.Errorf("the node refused: %w", wire.ReadError(body))
	}
	return nil, notGossip(kind[0])
}

// notGossip identifies a protocol by the first byte of a response.
func notGossip(first byte) error {
	switch first {
	case 0x15, 0x16:
		return fmt.Errorf("%w: use TLS for this port, with the cluster secret or certificates", ErrNeedsTLS)
	case 'H':
		return fmt.Errorf("%w: an HTTP server responded; use the gossip port (7946 by default)", ErrNotGossip)
	}
	return fmt.Errorf("%w: the response starts with byte 0x%02x; check that this is the memberlist port", ErrNotGossip, first)
}

// explain adds the likely cause and the next step to an error of an exchange.
func (d Dialer) explain(ctx context.Context, err error) error {
	var record interface{ Timeout() bool }
	var header tls.RecordHeaderError
	switch {
	case errors.As(err, &header):
		return fmt.Errorf("%w: %s (%w)", ErrNoTLS, noTLSHint, err)
	case errors.Is(err, context.Canceled):
		return err
	case errors.Is(context.Cause(ctx), context.Canceled):
		return context.Canceled
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &record) && record.Timeout(), ctx.Err() != nil:
		return fmt.Errorf("%w (%s): check the address and the port; a large state over a slow connection needs a longer timeout (%w)",
			ErrTimeout, d.timeout(), err)
	case errors.Is(err, ErrNoTLS):
		return err
	case isClosed(err):
		return fmt.Errorf("%w: %s", ErrRefused, d.closedHint())
	}
	return err
}

// isClosed reports whether the remote side closed the connection instead of responding.
func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// closedHint returns the likely reasons for which a node closed the connection.
func (d Dialer) closedHint() string {
	label := fmt.Sprintf("the cluster probably has another label than %q", d.Label)
	if d.Label == "" {
		label = "the cluster probably has a label, and none was given"
	} else if d.Label == product.Own().DefaultLabel { // ringctl tries that one unasked
		label = "the cluster probably has a label of its own"
	}
	if d.TLS == nil {
		return label + ", or it requires TLS, with the cluster secret or certificates"
	}
	return label + ", or it requires a client certificate"
}
