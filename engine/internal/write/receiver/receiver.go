// Package receiver accepts spans from senders and passes each export, as OTLP
// protobuf, to a Sink.
//
// Open binds the listeners, so that a port in use is an error at start. Run serves
// until its context ends and then waits for exports in progress. A sender gets its
// response when the Sink has returned.
//
// Protocols: OTLP 1.x, https://opentelemetry.io/docs/specs/otlp/; Jaeger and Zipkin, whose spans package translator
// converts to OTLP; and topics in Kafka with any of these.
package receiver

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/support/connlimit"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/translator"
	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// Outcome reports how many spans of an export were stored.
type Outcome struct {
	Accepted int
	Rejected int    // spans that were not stored; without an error, the sender must not repeat them
	Message  string // the reason for rejections, for the sender's log
}

// Sink stores the spans of one ExportTraceServiceRequest. It must not use otlp
// after it returns. An error without a gRPC status becomes Unavailable, which
// senders retry. Calls run concurrently.
type Sink func(ctx context.Context, tenantID string, otlp []byte) (Outcome, error)

// Names of the protocols, as in the ready line of the process.
const (
	OTLPGRPC      = "otlp-grpc"
	OTLPHTTP      = "otlp-http" // path /v1/traces
	JaegerGRPC    = "jaeger-grpc"
	JaegerHTTP    = "jaeger-http"    // Thrift, path /api/traces
	JaegerCompact = "jaeger-compact" // Thrift over UDP
	JaegerBinary  = "jaeger-binary"  // Thrift over UDP
	Zipkin        = "zipkin"         // paths /api/v1/spans and /api/v2/spans
)

// Endpoint configures the listener of one protocol.
type Endpoint struct {
	Protocol string
	Address  string // host:port; empty disables the protocol
	CORS     CORS   // of a protocol over HTTP
	TLS      *tls.Config
	Wrap     func(net.Listener) net.Listener // replaces the listener of a protocol over TCP; may be nil
	Options  Options
	HTTP     HTTPOptions
	// AllowedHosts are further names under which a protocol over HTTP is served on loopback.
	AllowedHosts []string

	onLoopback bool // known once the port is bound
}

func (e Endpoint) isUDP() bool { return e.Protocol == JaegerCompact || e.Protocol == JaegerBinary }

// Config configures a receiver.
type Config struct {
	Endpoints  []Endpoint
	Kafka      *KafkaConfig // nil: no topic is read
	MaxMessage int          // largest export in bytes after decompression
	// Memory limits the bytes of the exports in each stage: arriving, decompressed, translated, and in the sink. A stage
	// always has room for one export. 0: twice DefaultMaxMessage.
	Memory      int
	MultiTenant bool         // read the tenant from X-Scope-OrgID instead of using tenant.Default
	Tokens      *auth.Tokens // nil: senders need no token
	// Listen opens the port of a protocol over TCP. Nil: net.Listen.
	Listen func(addr string) (net.Listener, error)
	// Stopping reports whether the shutdown of the process has begun. Nil: never.
	Stopping func() bool
}

// DefaultMaxMessage is the default of Config.MaxMessage, the largest record that
// Tempo accepts.
const DefaultMaxMessage = 16 << 20

// Receiver accepts spans. Create one with Open.
type Receiver struct {
	cfg          Config
	sink         Sink
	log          *slog.Logger
	metrics      *metrics
	memory       *memory // of exports as they arrived
	translated   *memory // of exports translated to OTLP
	inSink       *sinkLimit
	translator   *translator.Translator
	decompressor *decompressor
	refusals     *refusals
	servers      []server
}

// server accepts spans with one protocol.
type server struct {
	protocol string
	addr     net.Addr // nil without a listener
	run      func(context.Context) error
	close    func() error // before run
}

// Open binds the listeners. Run serves and closes them.
func Open(cfg Config, sink Sink, log *slog.Logger, reg prometheus.Registerer) (*Receiver, error) {
	if cfg.MaxMessage <= 0 {
		cfg.MaxMessage = DefaultMaxMessage
	}
	r := newReceiver(cfg, sink, log, reg)
	err := r.open()
	if err != nil {
		for _, s := range r.servers {
			err = errors.Join(err, s.close())
		}
		return nil, err
	}
	return r, nil
}

func newReceiver(cfg Config, sink Sink, log *slog.Logger, reg prometheus.Registerer) *Receiver {
	if cfg.Stopping == nil {
		cfg.Stopping = func() bool { return false }
	}
	size := cmp.Or(cfg.Memory, 2*DefaultMaxMessage)
	return &Receiver{cfg: cfg, sink: sink, log: log, metrics: newMetrics(reg), refusals: newRefusals(log, reg),
		memory: &memory{limit: size}, translated: &memory{limit: size}, decompressor: newDecompressor(size),
		inSink: newSinkLimit(size), translator: translator.New()}
}

func (r *Receiver) open() error {
	for _, e := range r.cfg.Endpoints {
		if e.Address == "" {
			continue
		}
		if e.isUDP() && (r.cfg.MultiTenant || r.cfg.Tokens != nil) {
			r.log.Warn("endpoint not opened: its packets carry neither tenant nor token; use Jaeger's gRPC or HTTP protocol",
				"endpoint", e.Protocol)
			continue
		}
		s, err := r.listen(e)
		if err != nil {
			return fmt.Errorf("receiver: %s endpoint: %w", e.Protocol, err)
		}
		r.servers = append(r.servers, s)
	}
	if r.cfg.Kafka == nil {
		return nil
	}
	s, err := r.openKafka(*r.cfg.Kafka)
	if err != nil {
		return fmt.Errorf("receiver: %w", err)
	}
	r.servers = append(r.servers, s)
	return nil
}

func (r *Receiver) listen(e Endpoint) (server, error) {
	if e.isUDP() {
		return r.listenUDP(e)
	}
	listen := r.cfg.Listen
	if listen == nil {
		listen = func(addr string) (net.Listener, error) { return net.Listen("tcp", addr) }
	}
	l, err := listen(e.Address)
	if err != nil {
		return server{}, err
	}
	return r.serverOn(connlimit.Wrap(l), e), nil
}

// serverOn returns the server for a protocol over TCP.
func (r *Receiver) serverOn(l net.Listener, e Endpoint) server {
	l = r.screen(l, e)
	if e.Wrap != nil {
		l = e.Wrap(l)
	}
	s := server{protocol: e.Protocol, addr: l.Addr(), close: l.Close}
	e.onLoopback = httpserve.OnLoopback(s.addr)
	if e.TLS != nil && !e.isGRPC() {
		l = tls.NewListener(l, e.TLS)
	}
	switch e.Protocol {
	case OTLPGRPC:
		s.run = func(ctx context.Context) error {
			return r.grpcServer(e, &traceServiceDesc, r.otlpExports()).Run(ctx, l)
		}
	case JaegerGRPC:
		s.run = func(ctx context.Context) error {
			return r.grpcServer(e, &jaegerServiceDesc, r.jaegerExports()).Run(ctx, l)
		}
	case OTLPHTTP:
		s.run = func(ctx context.Context) error {
			return r.serveHTTP(ctx, r.httpServer(e, "/v1/traces", r.tracesHandler(e)), l)
		}
	case JaegerHTTP:
		s.run = func(ctx context.Context) error {
			return r.serveHTTP(ctx, r.httpServer(e, "/api/traces", r.jaegerHandler(e)), l)
		}
	case Zipkin:
		s.run = func(ctx context.Context) error {
			return r.serveHTTP(ctx, r.httpServer(e, "/api/", r.zipkinHandler(e)), l)
		}
	}
	return s
}

// Addr returns the address at which a protocol is served, nil when it is not.
func (r *Receiver) Addr(protocol string) net.Addr {
	for _, s := range r.servers {
		if s.protocol == protocol {
			return s.addr
		}
	}
	return nil
}

// EachAddr calls f for each protocol with a listener.
func (r *Receiver) EachAddr(f func(protocol string, addr net.Addr)) {
	for _, s := range r.servers {
		if s.addr != nil {
			f(s.protocol, s.addr)
		}
	}
}

// shutdownTimeout bounds the wait for exports in progress at shutdown, and for the handshake of a gRPC connection.
const shutdownTimeout = 10 * time.Second

// Run serves until ctx ends, then refuses new exports and waits for those in
// progress, at most ten seconds. It returns an error only when a server failed.
func (r *Receiver) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan error, len(r.servers))
	for _, s := range r.servers {
		go func() { results <- wrapServer(s.protocol, s.run(ctx)) }()
	}
	if len(r.servers) == 0 {
		<-ctx.Done()
	}
	var failed error
	for range r.servers {
		if err := <-results; err != nil {
			failed = errors.Join(failed, err)
			cancel()
		}
	}
	return failed
}

func wrapServer(protocol string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("receiver: %s server: %w", protocol, err)
}

func (r *Receiver) serveHTTP(ctx context.Context, srv *http.Server, l net.Listener) error {
	cutOff, err := httpserve.Run(ctx, srv, l, shutdownTimeout)
	if cutOff {
		r.log.Warn("shutdown interrupted exports in progress", "address", l.Addr(), "after", shutdownTimeout)
	}
	return err
}

// tenantOf returns the tenant of an export with the given X-Scope-OrgID.
func (r *Receiver) tenantOf(orgID string) (string, error) {
	if !r.cfg.MultiTenant {
		return tenant.Default, nil
	}
	if orgID == "" {
		return "", errors.New("no org id: set the X-Scope-OrgID header (gRPC: x-scope-orgid metadata) to the tenant " +
			"of these spans, because multitenancy_enabled is true")
	}
	return tenant.One(orgID)
}
