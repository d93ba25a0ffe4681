// Package forwarders sends copies of received spans to other OTLP receivers, as Tempo's generic forwarders do.
//
// [Set.Forward] queues an export and returns at once. Forwarding is best effort: an export that finds its queue full, or
// that an endpoint refuses, is counted and dropped.
package forwarders

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/ringctl/ringctl/internal/support/metric"
	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Bounds of each endpoint's queue, so that a slow one delays no other.
const (
	maxQueued       = 4096     // exports
	maxTenantQueued = 100      // exports of one tenant
	maxQueuedBytes  = 64 << 20 // unless the queue is empty
	senders         = 4
	sendTimeout     = 10 * time.Second
	drainTimeout    = 5 * time.Second // at shutdown
)

// Set holds the forwarders of a distributor. It is safe for concurrent use.
type Set struct {
	byName map[string][]*endpoint
	log    *slog.Logger

	pushes, refused, failed *prometheus.CounterVec // name, tenant
	length                  *prometheus.GaugeVec   // name, tenant
}

// endpoint is a receiver of a forwarder, with its queue.
type endpoint struct {
	name   string // of the forwarder
	conn   *grpc.ClientConn
	filter *filter
	warned atomic.Int64 // the Unix minute of the last warning

	mu      sync.Mutex
	queue   chan export
	closed  bool
	bytes   int            // queued or being sent
	tenants map[string]int // exports that are queued or being sent
}

type export struct {
	tenant string
	otlp   []byte // read-only
}

// New returns the forwarders of a valid configuration. They connect on first use. Call Run.
func New(list []Config, log *slog.Logger, reg prometheus.Registerer) (*Set, error) {
	labels := []string{"name", "tenant"}
	counter := func(name, help string) *prometheus.CounterVec {
		return metric.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	s := &Set{byName: map[string][]*endpoint{}, log: log,
		pushes:  counter("tempo_distributor_queue_pushes_total", "Exports offered to the endpoints of a forwarder."),
		refused: counter("tempo_distributor_queue_pushes_failures_total", "Exports that were not forwarded because a queue was full."),
		failed:  counter("tempod_distributor_forward_failures_total", "Exports that an endpoint of a forwarder did not accept."),
		length: metric.NewGaugeVec(prometheus.GaugeOpts{Name: "tempo_distributor_queue_length",
			Help: "Exports that wait for the endpoints of a forwarder."}, labels),
	}
	for i := range list {
		if err := s.add(&list[i]); err != nil {
			return nil, errors.Join(fmt.Errorf("forwarder %q: %w", list[i].Name, err), s.disconnect())
		}
	}
	reg.MustRegister(s.pushes, s.refused, s.failed, s.length)
	return s, nil
}

func (s *Set) add(c *Config) error {
	f, err := newFilter(&c.Filter.Traces)
	if err != nil {
		return err
	}
	creds := insecure.NewCredentials()
	if !c.OTLPGRPC.TLS.Insecure {
		secure, err := security.Follow(security.Config{CAPath: c.OTLPGRPC.TLS.CertFile})
		if err != nil {
			return err
		}
		creds = secure.Credentials()
	}
	for _, addr := range c.OTLPGRPC.Endpoints {
		conn, err := grpc.NewClient(addr, grpc.WithTransportCredentials(creds))
		if err != nil {
			return err
		}
		s.byName[c.Name] = append(s.byName[c.Name], &endpoint{name: c.Name, conn: conn, filter: f,
			queue: make(chan export, maxQueued), tenants: map[string]int{}})
	}
	return nil
}

func (s *Set) endpoints(yield func(*endpoint) bool) {
	for _, list := range s.byName {
		for _, e := range list {
			if !yield(e) {
				return
			}
		}
	}
}

func (s *Set) disconnect() (err error) {
	for e := range s.endpoints {
		err = errors.Join(err, e.conn.Close())
	}
	return err
}

// Forward queues a copy of an export for the forwarders with some names. It ignores unknown names.
func (s *Set) Forward(tenantID string, names []string, otlp []byte) {
	var own []byte
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			continue
		}
		for _, e := range s.byName[name] {
			s.pushes.WithLabelValues(name, tenantID).Inc()
			if own == nil {
				own = bytes.Clone(otlp)
			}
			if e.enqueue(export{tenantID, own}) {
				s.length.WithLabelValues(name, tenantID).Inc()
				continue
			}
			s.refused.WithLabelValues(name, tenantID).Inc()
			s.warn(e, tenantID, errors.New("its queue is full"))
		}
	}
}

func (s *Set) warn(e *endpoint, tenantID string, err error) {
	if minute := time.Now().Unix() / 60; e.warned.Swap(minute) != minute {
		s.log.Warn("spans are not forwarded", "forwarder", e.name, "endpoint", e.conn.Target(), "tenant", tenantID, "err", err)
	}
}

func (e *endpoint) enqueue(x export) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	full := len(e.queue) == maxQueued || e.tenants[x.tenant] >= maxTenantQueued || e.bytes > 0 && e.bytes+len(x.otlp) > maxQueuedBytes
	if full || e.closed {
		return false
	}
	e.bytes += len(x.otlp)
	e.tenants[x.tenant]++
	e.queue <- x
	return true
}

func (e *endpoint) done(x export) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.bytes -= len(x.otlp)
	if e.tenants[x.tenant]--; e.tenants[x.tenant] == 0 {
		delete(e.tenants, x.tenant)
	}
}

// Run sends exports until ctx ends, and then those that are queued, for a few seconds.
func (s *Set) Run(ctx context.Context) error {
	sending, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	var wg sync.WaitGroup
	for e := range s.endpoints {
		for range senders {
			wg.Go(func() { s.drain(sending, e) })
		}
	}
	<-ctx.Done()
	for e := range s.endpoints {
		e.mu.Lock()
		e.closed = true
		close(e.queue)
		e.mu.Unlock()
	}
	defer time.AfterFunc(drainTimeout, stop).Stop()
	wg.Wait()
	return s.disconnect()
}

func (s *Set) drain(ctx context.Context, e *endpoint) {
	for x := range e.queue {
		if err := e.send(ctx, x); err != nil {
			s.failed.WithLabelValues(e.name, x.tenant).Inc()
			s.warn(e, x.tenant, err)
		}
		e.done(x)
		s.length.WithLabelValues(e.name, x.tenant).Dec()
	}
}

func (e *endpoint) send(ctx context.Context, x export) (err error) {
	defer panics.Recover(&err)
	if err := ctx.Err(); err != nil {
		return err
	}
	otlp, err := e.filter.apply(x.otlp)
	if len(otlp) == 0 || err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(ctx, "x-scope-orgid", x.tenant), sendTimeout)
	defer cancel()
	return e.conn.Invoke(ctx, "/opentelemetry.proto.collector.trace.v1.TraceService/Export", otlp, nil, grpc.ForceCodec(rawCodec{}))
}

// rawCodec sends bytes that are encoded already, and ignores the response.
type rawCodec struct{}

// Marshal implements encoding.Codec.
func (rawCodec) Marshal(v any) ([]byte, error) {
	otlp, _ := v.([]byte)
	return otlp, nil
}

// Unmarshal implements encoding.Codec.
func (rawCodec) Unmarshal([]byte, any) error { return nil }

// Name implements encoding.Codec.
func (rawCodec) Name() string { return "proto" }
