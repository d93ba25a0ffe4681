package assembly

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/support/connlimit"
	"github.com/ringctl/ringctl/engine/internal/support/grpcserve"
	"github.com/ringctl/ringctl/internal/spans/auth"
	"github.com/ringctl/ringctl/internal/support/httpserve"
	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/support/security"
)

// listen binds a port. Its error names the setting to change.
func (e *Engine) listen(what, key, host string, port int) (net.Listener, error) {
	l, err := e.bind(net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return nil, fmt.Errorf("%s (%s): %w", what, key, err)
	}
	return connlimit.Wrap(l), nil
}

// readiness collects the readiness checks of the components.
type readiness struct {
	mu       sync.Mutex
	checks   []readyCheck
	warnings []readyCheck
	draining bool
}

type readyCheck struct {
	name  string
	check func() error
}

func (r *readiness) add(name string, check func() error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checks = append(r.checks, readyCheck{name, check})
}

// addWarning adds a check whose failure appears in the response, while the process stays ready.
func (r *readiness) addWarning(name string, check func() error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.warnings = append(r.warnings, readyCheck{name, check})
}

func (r *readiness) drain() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.draining = true
}

func (r *readiness) stopping() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.draining
}

// err returns nil if the process is ready, and otherwise the reason.
func (r *readiness) err() error {
	r.mu.Lock()
	checks, draining := r.checks, r.draining
	r.mu.Unlock()
	if draining {
		return errors.New("application is stopping")
	}
	return runChecks(checks)
}

func runChecks(checks []readyCheck) error {
	var all error
	for _, c := range checks {
		if err := c.check(); err != nil {
			all = errors.Join(all, fmt.Errorf("%s: %w", c.name, err))
		}
	}
	return all
}

func (r *readiness) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	if err := r.err(); err != nil {
		http.Error(w, "not ready: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
	r.mu.Lock()
	warnings := r.warnings
	r.mu.Unlock()
	if err := runChecks(warnings); err != nil {
		fmt.Fprintln(w, "warning:", err)
	}
}

// baseMux returns a router with the endpoints of every process.
func baseMux(reg *prometheus.Registry, ready *readiness, build BuildInfo) *router {
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "tempo_build_info", Help: "1; the labels are the version of this process.",
		ConstLabels: prometheus.Labels{"version": build.Version, "revision": build.Revision, "goversion": build.GoVersion}}, func() float64 { return 1 }))
	mux := newRouter(newRequestMetrics(reg))
	mux.Handle("GET /ready", ready)
	mux.Handle("GET /metrics", promhttp.HandlerFor(reg, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /api/status/buildinfo", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, build) })
	return mux
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(v); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// shutdownGrace bounds the time for requests in progress when a server shuts down.
// The rest is cut off, which callers handle as the failure of a node.
const shutdownGrace = 10 * time.Second

// newHTTPService returns the service of an HTTP server.
func newHTTPService(name string, l net.Listener, h http.Handler, log *slog.Logger) service {
	return service{name, func(ctx context.Context) error {
		srv := &http.Server{Handler: panics.Handler(h), ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute, IdleTimeout: 2 * time.Minute, Protocols: new(http.Protocols)}
		srv.Protocols.SetHTTP1(true)
		srv.Protocols.SetHTTP2(true)
		srv.Protocols.SetUnencryptedHTTP2(true) // for gRPC
		cutOff, err := httpserve.Run(ctx, srv, l, shutdownGrace)
		if cutOff {
			log.Warn("the shutdown interrupted requests in progress", "server", name, "after", shutdownGrace)
		}
		return err
	}}
}

// withPrefix serves the paths of h also below a prefix, as http_api_prefix of Tempo does.
func withPrefix(prefix string, h http.Handler) http.Handler {
	prefix = strings.Trim(prefix, "/")
	if prefix == "" {
		return h
	}
	below := http.StripPrefix("/"+prefix, h)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/"+prefix+"/") {
			below.ServeHTTP(w, r)
			return
		}
		h.ServeHTTP(w, r)
	})
}

// withStreaming adds the streaming query API to the HTTP port, where Grafana expects it.
func withStreaming(h http.Handler, f *frontend.Frontend) http.Handler {
	if f == nil {
		return h
	}
	streaming := grpc.NewServer(panics.ServerOptions()...)
	f.RegisterStreaming(streaming)
	return withGRPC(h, streaming)
}

// withGRPC passes gRPC calls on an HTTP port to srv, and other requests to h.
func withGRPC(h http.Handler, srv *grpc.Server) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc") {
			srv.ServeHTTP(w, r)
			return
		}
		h.ServeHTTP(w, r)
	})
}

// newGRPCServer returns the server for calls of other nodes and of clients that stream results.
func newGRPCServer(
	certs *security.Source, tokens *auth.Tokens, c *peer.Client, f *frontend.Frontend, more ...grpc.ServerOption,
) *grpcserve.Server {
	creds := peer.Credentials(certs.Nodes)
	if certs.AcceptsPlain() {
		creds = peer.OrPlain(creds, security.StartsTLS)
	}
	options := append(peer.ServerOptions(), grpc.Creds(creds), grpc.InTapHandle(tokens.Tap(accessOfMethod)),
		c.NameZone(), c.RefuseOtherClusters())
	srv := grpcserve.New(shutdownGrace, append(options, more...)...)
	peer.Register(srv, c)
	if f != nil {
		f.RegisterStreaming(srv)
	}
	return srv
}

// newGRPCService returns the service of a gRPC server.
func newGRPCService(l net.Listener, srv *grpcserve.Server) service {
	return service{"grpc server", func(ctx context.Context) error { return srv.Run(ctx, l) }}
}
