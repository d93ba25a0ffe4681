// Package remotewrite sends the samples of generated metrics to Prometheus and everything that speaks its remote-write
// protocol, 1.0 or 2.0.
//
// [Writer.Append] puts the samples of one collection into a queue on disk; there is one queue per tenant and endpoint.
// [Writer.Run] sends them in order and repeats what fails, so that an outage of a receiver or a restart loses nothing
// while the queue has room. The protocol itself is that of Prometheus' client library.
package remotewrite

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/prometheus/client_golang/exp/api/remote"
	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// Config configures a [Writer].
type Config struct {
	Dir           string // holds the queues
	Endpoints     []EndpointConfig
	QueueBytes    int64         // of one tenant and endpoint; beyond it the oldest samples are dropped
	FlushDeadline time.Duration // for sending what is left at shutdown
	TenantHeader  bool          // name the tenant in X-Scope-OrgID
	Headers       func(tenantID string) map[string]string
}

// Writer sends samples. Safe for concurrent use.
type Writer struct {
	cfg     Config
	log     *slog.Logger
	clients []*http.Client // by endpoint
	metrics metrics

	mu     sync.Mutex
	queues map[string][]*sender // by tenant, one per endpoint
	start  func(*sender)        // nil unless Run runs
}

// sender empties the queue of one tenant and endpoint.
type sender struct {
	*queue
	w        *Writer
	tenant   string
	endpoint *EndpointConfig
	url      string // of the endpoint, without credentials
	api      *remote.API
	failing  atomic.Bool // the log says so
}

// Open finds the queues that an earlier process left.
func Open(cfg Config, log *slog.Logger, reg prometheus.Registerer) (*Writer, error) {
	w := &Writer{cfg: cfg, log: log, queues: map[string][]*sender{}}
	w.metrics = newMetrics(w, reg)
	for _, e := range cfg.Endpoints {
		if err := e.validateRelabel(); err != nil {
			return nil, fmt.Errorf("remote write to %s: %w", secret.HideInURLs(e.URL), err)
		}
		client, err := newClient(context.Background(), &e)
		if err != nil {
			return nil, fmt.Errorf("remote write to %s: %w", secret.HideInURLs(e.URL), err)
		}
		w.clients = append(w.clients, client)
	}
	if len(cfg.Endpoints) == 0 {
		return w, nil
	}
	tenants, err := os.ReadDir(cfg.Dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("remote write: %w", err)
	}
	for _, t := range tenants {
		if !t.IsDir() || tenant.Valid(t.Name()) != nil {
			log.Warn(
				"remote write: a file or directory is not a tenant and is skipped", "path", filepath.Join(cfg.Dir, t.Name()))
		} else if err := w.open(t.Name()); err != nil { // each collection of that tenant tries again
			log.Error("remote write: a directory cannot be used and is skipped", "err", err)
		}
	}
	return w, nil
}

// open opens the queues of a tenant.
func (w *Writer) open(tenantID string) error {
	var senders []*sender
	for i := range w.cfg.Endpoints {
		e := &w.cfg.Endpoints[i]
		name := e.Name
		if name == "" {
			h := fnv.New32a()
			h.Write([]byte(e.URL))
			name = fmt.Sprintf("%08x", h.Sum32())
		}
		q, err := openQueue(filepath.Join(w.cfg.Dir, tenantID, url.PathEscape(name)), w.cfg.QueueBytes, w.log)
		if err != nil {
			return fmt.Errorf("remote write: queue of tenant %s: %w", tenantID, err)
		}
		s := &sender{queue: q, w: w, tenant: tenantID, endpoint: e}
		client := *w.clients[i]
		client.Transport = &headers{next: client.Transport, s: s}
		options := []remote.APIOption{remote.WithAPIPath(""), remote.WithAPIHTTPClient(&client),
			remote.WithAPIBackoff(remote.BackoffConfig{Min: e.Queue.MinBackoff, Max: e.Queue.MaxBackoff})}
		if retry := e.Queue.RetryOn429; retry != nil && !*retry {
			options = append(options, remote.WithAPINoRetryOnRateLimit())
		}
		s.url = secret.HideInURLs(e.URL)
		s.api, err = remote.NewAPI(e.URL, options...)
		if err != nil {
			return fmt.Errorf("remote write to %s: %w", secret.HideInURLs(e.URL), err)
		}
		senders = append(senders, s)
	}
	w.queues[tenantID] = senders
	if w.start != nil {
		for _, s := range senders {
			w.start(s)
		}
	}
	return nil
}

// headers adds the headers of a tenant to requests. Those of its overrides replace those of the endpoint, and both
// replace its name.
type headers struct {
	next http.RoundTripper
	s    *sender
}

// RoundTrip implements [http.RoundTripper].
func (h *headers) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if r.Response == nil { // not after a redirect; the library has cleaned the path, which drops a trailing slash
		configured, _ := url.Parse(h.s.endpoint.URL) // the library has parsed it
		r.URL.Path = configured.Path
		r.URL.RawPath = configured.RawPath
	}
	if h.s.w.cfg.TenantHeader {
		r.Header.Set("X-Scope-OrgID", h.s.tenant)
	}
	for name, value := range h.s.endpoint.Headers {
		r.Header.Set(name, string(value))
	}
	for name, value := range h.s.w.cfg.Headers(h.s.tenant) {
		r.Header.Set(name, value)
	}
	return h.next.RoundTrip(r)
}

// Append queues the samples of one collection for every endpoint. They are durable when it returns.
func (w *Writer) Append(tenantID string, s *Samples) error {
	if len(w.cfg.Endpoints) == 0 {
		return nil
	}
	senders, err := w.senders(tenantID)
	if err != nil {
		return err
	}
	var all error
	for _, to := range senders {
		all = errors.Join(all, to.append(s))
	}
	return all
}

func (w *Writer) senders(tenantID string) ([]*sender, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.queues[tenantID] == nil {
		if err := w.open(tenantID); err != nil {
			return nil, err
		}
	}
	return w.queues[tenantID], nil
}

func (s *sender) append(samples *Samples) error {
	version, marshal := "v2", (*writev2.Request).MarshalVT
	if s.endpoint.ProtobufMessage == string(remote.WriteV1MessageType) {
		version, marshal = "v1", marshalV1
	}
	var packed [][]byte
	var failed error
	encode(samples, s.endpoint, func(r *writev2.Request) {
		b, err := marshal(r)
		packed, failed = append(packed, bytes.Clone(s2.EncodeSnappy(nil, checksum.AddToProto(b)))), cmp.Or(failed, err)
	})
	if len(packed) == 0 || failed != nil {
		return failed
	}
	removed, err := s.push(version, packed)
	if removed > 0 {
		s.w.metrics.dropped.WithLabelValues(s.tenant, "queue_full").Add(float64(removed))
		s.w.log.Error("remote-write queue is full, the oldest samples were dropped",
			"tenant", s.tenant, "url", s.url, "collections", removed)
	}
	return err
}

// Run sends queued samples until ctx ends, then flushes the queues until the flush deadline.
func (w *Writer) Run(ctx context.Context) error {
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	var running sync.WaitGroup
	w.mu.Lock()
	w.start = func(s *sender) { running.Go(func() { s.run(ctx, sending) }) }
	for _, senders := range w.queues {
		for _, s := range senders {
			w.start(s)
		}
	}
	w.mu.Unlock()
	<-ctx.Done()
	w.mu.Lock()
	w.start = nil
	w.mu.Unlock()
	defer time.AfterFunc(w.cfg.FlushDeadline, cancel).Stop()
	running.Wait()
	return nil
}
