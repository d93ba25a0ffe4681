package monitor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// Cluster reads the views of all members. *client.Client implements it.
type Cluster interface {
	Views(ctx context.Context) ([]*model.Snapshot, error)
}

// Exporter polls a cluster and serves the latest result. Its methods are safe for concurrent use.
type Exporter struct {
	cluster  Cluster
	interval time.Duration
	logError func(error)
	diagnose func([]*model.Snapshot, map[string]error) []Finding

	mu     sync.Mutex
	page   []byte
	at     time.Time
	failed int
}

// NewExporter returns an exporter that polls at this interval and passes failed polls to logError. It also exports the
// findings of diagnose, which can be nil.
func NewExporter(c Cluster, interval time.Duration, logError func(error), diagnose func([]*model.Snapshot, map[string]error) []Finding) *Exporter {
	return &Exporter{cluster: c, interval: interval, logError: logError, diagnose: diagnose}
}

// Handler serves /metrics and /ready. The latter succeeds while the latest poll is at most three intervals old.
func (e *Exporter) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics", e.metrics)
	mux.HandleFunc("GET /ready", e.ready)
	return mux
}

// Serve polls and serves until ctx ends, and closes l. hosts are the names of the flag --allowed-hosts.
func (e *Exporter) Serve(ctx context.Context, l net.Listener, hosts ...string) error {
	handler := httpserve.CheckHosts(l.Addr(), "--allowed-hosts", hosts, e.Handler())
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 5 * time.Second}
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() { e.run(ctx) })
	if _, err := httpserve.Run(ctx, server, l, 2*time.Second); err != nil {
		return fmt.Errorf("serve: %w", err)
	}
	return nil
}

func (e *Exporter) run(ctx context.Context) {
	ticker := time.NewTicker(e.interval)
	defer ticker.Stop()
	for {
		if err := e.Poll(ctx); err != nil && ctx.Err() == nil {
			e.logError(err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// Poll reads all members once and stores the result for the next scrape.
func (e *Exporter) Poll(ctx context.Context) error {
	views, err := e.cluster.Views(ctx)
	var missing map[string]error
	var some *client.UnreachableError
	if errors.As(err, &some) {
		missing = some.Nodes
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(views) == 0 {
		e.failed++
		return err
	}
	var page bytes.Buffer
	var found []Finding
	if e.diagnose != nil {
		found = e.diagnose(views, missing)
	}
	if err := WriteMetrics(&page, views, missing, found); err != nil {
		return err
	}
	e.page, e.at = page.Bytes(), time.Now()
	return nil
}

// fresh reports whether the latest poll is at most three intervals old. The caller holds the lock.
func (e *Exporter) fresh() bool { return e.page != nil && time.Since(e.at) <= 3*e.interval }

// metrics omits ring metrics when the latest view is too old.
func (e *Exporter) metrics(w http.ResponseWriter, _ *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	f, up := &families{}, 0.0
	if e.fresh() {
		up = 1
	}
	f.get("ringctl_up", "Whether the latest view is at most three intervals old.").add(up)
	failed := f.get("ringctl_looks_failed_total", "Polls that returned no view.")
	failed.counter = true
	failed.add(float64(e.failed))
	if e.page != nil {
		f.get("ringctl_last_look_timestamp_seconds", "Time of the last successful poll.").add(float64(e.at.Unix()))
	}
	if f.write(w) == nil && up == 1 {
		_, _ = w.Write(e.page)
	}
}

func (e *Exporter) ready(w http.ResponseWriter, _ *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.fresh() {
		http.Error(w, "no fresh view", http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}
