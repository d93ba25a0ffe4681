// Package bucketio schedules the requests of a process to object storage.
//
// A [Scheduler] wraps a bucket. Its reads share a limited number of slots, in turn by query
// (slots.go), are retried and hedged (race.go, hedge.go), and fail at once during an outage
// (outage.go). Large ones are divided (parts.go). Backends send their requests through
// [Transport], which shows the scheduler each response.
package bucketio

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// Defaults of [Config].
const (
	DefaultConcurrency = 128
	defaultAttempts    = 10
	defaultHedgeUpTo   = 4
)

// Config configures a Scheduler. Zero values select the defaults.
type Config struct {
	Concurrency int           // reads in progress
	Attempts    int           // failed requests after which a read fails
	HedgeAt     time.Duration // wait before a request is sent again; 0 follows the store's latency
	HedgeUpTo   int           // requests in flight for one read; 1 disables hedging
}

// Scheduler is a bucket whose reads tolerate slow and failed requests. It only measures other
// operations, which the backend retries. It is safe for concurrent use.
type Scheduler struct {
	cfg     Config
	store   bucket.Bucket
	slots   *slots
	hedges  *hedges
	outages *outages
	broken  brokenObjects
	metrics *metrics
}

// New returns a scheduler. reg may be nil. Call Close after the last operation.
func New(store bucket.Bucket, cfg Config, log *slog.Logger, reg prometheus.Registerer) *Scheduler {
	cfg.Concurrency = cmp.Or(cfg.Concurrency, DefaultConcurrency)
	cfg.Attempts = cmp.Or(cfg.Attempts, defaultAttempts)
	cfg.HedgeUpTo = cmp.Or(cfg.HedgeUpTo, defaultHedgeUpTo)
	s := &Scheduler{cfg: cfg, store: store, slots: newSlots(cfg.Concurrency), hedges: newHedges(cfg.HedgeAt)}
	s.outages = newOutages(s.probe, s.hedges.latency, log)
	s.metrics = newMetrics(s, reg)
	return s
}

// Close stops probing the store.
func (s *Scheduler) Close() error {
	s.outages.close()
	return nil
}

// ReadAt implements bucket.Bucket.
func (s *Scheduler) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	data, err := s.ReadRange(ctx, name, off, int64(len(p)))
	if err == nil && len(data) < len(p) {
		err = io.EOF
	}
	return copy(p, data), err
}

// maxBuffered is the largest object that Get reads into memory, where a read can be repeated.
const maxBuffered = 16 << 20

// Get implements bucket.Bucket. It streams large objects without hedging; read those in ranges.
func (s *Scheduler) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	data, err := s.read(ctx, name, func(ctx context.Context) ([]byte, error) {
		body, err := s.store.Get(ctx, name)
		if err != nil {
			return nil, err
		}
		defer body.Close()
		return io.ReadAll(io.LimitReader(body, maxBuffered+1))
	})
	switch {
	case err != nil:
		return nil, err
	case len(data) > maxBuffered:
		return s.store.Get(s.observe(ctx, ""), name)
	}
	return bucket.Buffered(data), nil
}

// Put implements bucket.Bucket.
func (s *Scheduler) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	return s.store.Put(s.observe(ctx, ""), name, r, size)
}

// List implements bucket.Bucket.
func (s *Scheduler) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	return s.store.List(s.observe(ctx, "LIST"), prefix, f)
}

// Delete implements bucket.Bucket.
func (s *Scheduler) Delete(ctx context.Context, name string) error {
	return s.store.Delete(s.observe(ctx, ""), name)
}

// Stat implements bucket.Bucket.
func (s *Scheduler) Stat(ctx context.Context, name string) (bucket.Object, error) {
	return s.store.Stat(s.observe(ctx, "HEAD"), name)
}

// probeObject does not exist, so a response depends on no stored data.
const probeObject = "~probe"

// probe reports whether the store responds to a read.
func (s *Scheduler) probe(ctx context.Context) bool {
	ctx, a := s.newAttempt(ctx)
	defer a.cancel(nil)
	_, err := s.store.ReadAt(ctx, probeObject, make([]byte, 1), 0)
	return a.final(err)
}

// isRefusal reports whether a working store has refused a request.
func isRefusal(err error) bool {
	return errors.Is(err, bucket.ErrNotFound) || errors.Is(err, bucket.ErrDenied) ||
		errors.Is(err, bucket.ErrNoBucket) || errors.Is(err, bucket.ErrName)
}
