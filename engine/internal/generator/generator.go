// Package generator derives metrics from spans: rate, errors and duration of every operation, and the graph of services.
//
// Distributors push the spans that a quorum has stored; see package forwarder. Spans in Kafka are read from there
// (consume.go). [Generator.Push] hands them to the processors of their tenant (package processor), which update series (package registry). [Generator.Run] collects the
// series of each tenant periodically, saves them to disk, and passes them to a [Writer], which sends them to
// Prometheus (package remotewrite). [Generator.ServeHTTP] shows the same series to a Prometheus that scrapes.
//
// Every span counts once, also when it is pushed twice. Counters continue after a restart; after a crash they continue
// from the last collection, so that the spans of at most one interval are missing.
package generator

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// Writer sends samples. They are durable when Append returns.
type Writer interface {
	Append(tenantID string, s *remotewrite.Samples) error
}

// Generator derives metrics from spans. Safe for concurrent use.
type Generator struct {
	cfg      Config
	writer   Writer
	log      *slog.Logger
	metrics  metrics
	memory   *registry.Memory
	scrapers scrapers

	mostSeen, mostWaiting atomic.Int64 // spans of a tenant, 0 for any number; see divideMemory

	committing sync.Mutex // held while offsets of the span log are saved and committed

	mu        sync.Mutex
	tenants   map[string]*instance
	stopped   bool
	read      positions // offsets of the next records of the span log
	committed positions // as the consumer group has them
}

// Open restores the counters that an earlier process saved. w is nil if the series are only scraped.
func Open(cfg Config, w Writer, log *slog.Logger, reg prometheus.Registerer) (*Generator, error) {
	g := &Generator{cfg: cfg, writer: w, log: log, tenants: map[string]*instance{}, read: positions{}, committed: positions{}}
	g.memory = &registry.Memory{Limit: cfg.MaxSeriesBytes}
	g.scrapers.started, g.scrapers.clients = time.Now(), map[scraperKey]scraper{}
	g.metrics = newMetrics(g, reg)
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("metrics-generator: %w", err)
	}
	files, err := os.ReadDir(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("metrics-generator: %w", err)
	}
	for _, f := range files {
		final, ok := durable.Unfinished(f.Name())
		if _, isOwn := tenantOfFile(final); ok && isOwn && os.Remove(filepath.Join(cfg.Dir, f.Name())) == nil {
			continue
		}
		id, ok := tenantOfFile(f.Name())
		if !ok || tenant.Valid(id) != nil || !f.Type().IsRegular() {
			log.Warn(
				"skipped a file or directory that does not hold a tenant's counters", "path", filepath.Join(cfg.Dir, f.Name()))
			continue
		}
		if _, err := g.instance(id); err != nil {
			return nil, err
		}
	}
	return g, nil
}

// ErrStopped is returned by [Generator.Push] once the generator has made its last collection.
var ErrStopped = status.Error(codes.Unavailable, "the metrics-generator is stopping")

const savedSuffix = ".series"

// tenantOfFile returns the tenant of a file with counters, waiting spans or fingerprints.
func tenantOfFile(name string) (tenantID string, ok bool) {
	suffix := filepath.Ext(name)
	return strings.TrimSuffix(name, suffix), suffix == savedSuffix || suffix == waitingSuffix || suffix == seenSuffix
}

func (g *Generator) savedPath(tenantID string) string {
	return filepath.Join(g.cfg.Dir, tenantID+savedSuffix)
}

// instance returns the instance of a tenant, and creates it when it is new.
func (g *Generator) instance(tenantID string) (*instance, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	i := g.tenants[tenantID]
	if i == nil {
		if g.stopped {
			return nil, ErrStopped
		}
		i = newInstance(g, tenantID)
		g.tenants[tenantID] = i
	}
	return i, nil
}

func (g *Generator) instances() []*instance {
	g.mu.Lock()
	defer g.mu.Unlock()
	all := make([]*instance, 0, len(g.tenants))
	for _, i := range g.tenants {
		all = append(all, i)
	}
	slices.SortFunc(all, func(a, b *instance) int { return strings.Compare(a.tenant, b.tenant) })
	return all
}

// Push counts the spans of an OTLP export. otlp is not used afterwards.
func (g *Generator) Push(_ context.Context, tenantID string, otlp []byte) error {
	if err := tenant.Valid(tenantID); err != nil {
		return err
	}
	i, err := g.instance(tenantID)
	if err != nil {
		return err
	}
	return i.push(otlp)
}

// Run collects series until ctx ends, and once more then. It also counts the spans of the span log, unless spans is nil.
func (g *Generator) Run(ctx context.Context, spans SpanLog) error {
	if spans == nil {
		return g.run(ctx, func(context.Context) {})
	}
	defer spans.Close()
	reading := make(chan struct{})
	go func() {
		defer close(reading)
		g.consume(ctx, spans)
	}()
	err := g.run(ctx, func(ctx context.Context) { g.commit(ctx, spans) })
	<-reading
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	g.commit(last, spans)
	return err
}

// commitTimeout bounds the last commit at shutdown.
const commitTimeout = 5 * time.Second

// run collects series until ctx ends, and once more then. It calls saved after each round.
func (g *Generator) run(ctx context.Context, saved func(context.Context)) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return g.stop()
		case <-tick.C:
		}
		instances := g.instances()
		g.divideMemory(instances)
		for _, i := range instances {
			if now := time.Now(); ctx.Err() == nil && i.due(now) { // stop collects the others
				if err := i.collect(now, true); err != nil {
					g.log.Error("collection of generated metrics failed", "tenant", i.tenant, "err", err)
				}
			}
		}
		saved(ctx)
	}
}

// stop refuses further spans and collects all series for the last time.
func (g *Generator) stop() error {
	g.mu.Lock()
	g.stopped = true
	g.mu.Unlock()
	instances := g.instances()
	errs := make([]error, len(instances))
	var group errgroup.Group
	group.SetLimit(lastCollections)
	for n, i := range instances {
		group.Go(func() error {
			i.mu.Lock()
			i.stopped = true
			i.mu.Unlock()
			errs[n] = errors.Join(i.collect(time.Now(), true), i.saveWaiting(), i.saveSeen())
			return nil
		})
	}
	return errors.Join(append(errs, group.Wait())...)
}

// lastCollections is the number of tenants that a shutdown collects at once. Each mostly waits for the disk.
const lastCollections = 8
