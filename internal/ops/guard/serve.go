package guard

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/internal/support/httpserve"
	"github.com/ringctl/ringctl/internal/support/security"
)

// shutdownTimeout lets running decisions finish.
const shutdownTimeout = 20 * time.Second

// Exporter exports the state of the rings. *monitor.Exporter implements it, with the guard as its cluster.
type Exporter interface {
	Poll(ctx context.Context) error
	Handler() http.Handler
}

// ServerTLS returns the TLS configuration of the webhook. It reads the files for each connection, so that a renewed
// certificate needs no restart.
func ServerTLS(certFile, keyFile string) (*tls.Config, error) {
	load := func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		cert, err := security.LoadKeyPair(certFile, keyFile)
		if err != nil {
			return nil, fmt.Errorf("read the certificate of the webhook: %w", err)
		}
		return &cert, nil
	}
	_, err := load(nil)
	return &tls.Config{GetCertificate: load, MinVersion: tls.VersionTLS12}, err
}

// Serve polls, answers evictions on webhook, and serves /metrics and /ready on status, until ctx ends. It closes both
// listeners. The guard is ready even if it cannot read the rings, because it must still let other pods go. hosts are
// the names of the flag --allowed-hosts.
func (g *Guard) Serve(ctx context.Context, webhook, status net.Listener, exporter Exporter, hosts ...string) error {
	reviews := http.NewServeMux()
	pages := http.NewServeMux()
	reviews.Handle("POST /evictions", g)
	pages.HandleFunc("GET /ready", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ready") })
	pages.HandleFunc("GET /metrics", func(w http.ResponseWriter, req *http.Request) {
		exporter.Handler().ServeHTTP(w, req)
		g.WriteMetrics(w)
	})
	defer g.record.sending.Wait()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		g.Run(ctx, func() { _ = exporter.Poll(ctx) }) // Run has logged a failed poll
		return nil
	})
	group.Go(func() error {
		g.cfg.Kubernetes.Watch(ctx, g.wake)
		return nil
	})
	for l, handler := range map[net.Listener]http.Handler{webhook: reviews, status: pages} {
		if httpserve.OnLoopback(l.Addr()) || l == status { // a list for the metrics must not lock out the API server
			handler = httpserve.CheckHosts(l.Addr(), "--allowed-hosts", hosts, handler)
		}
		server := &http.Server{Handler: handler, ReadTimeout: defaultTimeout, IdleTimeout: 2 * time.Minute,
			ErrorLog: slog.NewLogLogger(g.cfg.Log.Handler(), slog.LevelWarn)}
		group.Go(func() error {
			cutOff, err := httpserve.Run(ctx, server, l, shutdownTimeout)
			if cutOff {
				return errors.New("the shutdown cut off requests in progress")
			}
			return err
		})
	}
	return group.Wait()
}
