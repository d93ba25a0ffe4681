package load

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// DefaultWindow is the time between two readings. OpenTelemetry's SDKs send a batch as often.
	DefaultWindow = 5 * time.Second
	// ScrapesPerSecond bounds the mean rate of a caller that keeps to [Meter.Interval].
	ScrapesPerSecond = 10

	parallelScrapes = 16
	scrapeTimeout   = 5 * time.Second
	distributor     = "distributor"
)

// ErrUnknown means that no process shows its metrics.
var ErrUnknown = errors.New("the load is unknown, because the metrics of no process can be read")

// Meter reads the load of one cluster. It is safe for concurrent use.
type Meter struct {
	// Open requests a page.
	Open func(ctx context.Context, url string) (io.ReadCloser, error)
	// Overrides reads the limits of tenants if the probes lack them.
	Overrides func(context.Context, *model.Probes) *model.Overrides

	mu       sync.Mutex // held during a reading
	parser   *parser
	readings map[string]*reading // by URL
	began    time.Time
	last     atomic.Pointer[Report]
}

// Last returns the latest report; nil before the first, and after an error.
func (m *Meter) Last() *Report { return m.last.Load() }

// Interval returns the pause between the readings of a caller that follows a cluster.
func (m *Meter) Interval(s *model.Snapshot) time.Duration {
	return max(DefaultWindow, time.Duration(len(targets(s)))*time.Second/ScrapesPerSecond)
}

// Read reads all processes once, and reports the rates since the reading before. It waits for nothing else.
func (m *Meter) Read(ctx context.Context, s *model.Snapshot) (*Report, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.report(ctx, s)
}

// Measure reports the rates in a window from now. It does not wait if nothing was ever written.
func (m *Meter) Measure(ctx context.Context, s *model.Snapshot, window time.Duration) (*Report, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.scrape(ctx, s); err != nil {
		return nil, err
	}
	if !m.everWritten() {
		window = time.Millisecond
	}
	return m.reportAfter(ctx, s, window)
}

// Diagnose is [Meter.Measure] with a second window if the first shows a problem that may be chance.
func (m *Meter) Diagnose(ctx context.Context, s *model.Snapshot, window time.Duration) (*Report, error) {
	r, err := m.Measure(ctx, s, window)
	if err != nil || len(r.suspected) == 0 {
		return r, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.reportAfter(ctx, s, window)
}

func (m *Meter) reportAfter(ctx context.Context, s *model.Snapshot, window time.Duration) (*Report, error) {
	if err := clock.Sleep(ctx, window-time.Since(m.began)); err != nil {
		return nil, err
	}
	return m.report(ctx, s)
}

func (m *Meter) everWritten() bool {
	l := m.parser.described
	counters := []*product.Series{&l.Received, &l.Discarded, &l.Requests.Refused}
	for _, in := range l.Rings {
		counters = append(counters, &in.Taken)
	}
	for _, r := range m.readings {
		for key, c := range r.columns {
			if c.total > 0 && slices.Contains(counters, key.series) {
				return true
			}
		}
	}
	return false
}

func (m *Meter) report(ctx context.Context, s *model.Snapshot) (*Report, error) {
	b, earlier, parser := builder{before: m.readings}, m.began, m.parser
	if err := m.scrape(ctx, s); err != nil {
		m.last.Store(nil)
		return nil, err
	}
	probes := s.Probes()
	b.Report = &Report{At: m.began, view: s, product: product.Named(probes.Product()), overrides: probes.Overrides}
	if b.overrides == nil {
		ctx, cancel := context.WithTimeout(ctx, scrapeTimeout)
		defer cancel()
		b.overrides = m.Overrides(ctx, probes)
	}
	if parser == m.parser && len(b.before) > 0 {
		b.Window = m.began.Sub(earlier)
	} else {
		b.before = nil
	}
	b.now = m.readings
	b.build(m.parser.tenants)
	b.diagnose(m.Last())
	m.last.Store(b.Report)
	return b.Report, nil
}

// targets returns the processes that take or store writes, and one that knows the size of blocks.
func targets(s *model.Snapshot) (out []*model.Process) {
	l := &product.Named(s.Probes().Product()).Load
	roles, wantsStored := append(slices.Collect(maps.Keys(l.Rings)), distributor), l.Stored.Metric != ""
	for _, p := range s.Probes().Processes {
		hasStored := p.Runs("query-frontend")
		if p.URL != "" && l.Unit != "" && (p.Runs(roles...) || (wantsStored && hasStored)) {
			out, wantsStored = append(out, p), wantsStored && !hasStored
		}
	}
	return out
}

// scrape replaces the readings. Each has its own time, so a slow process does not distort the rates of the others.
func (m *Meter) scrape(ctx context.Context, s *model.Snapshot) error {
	if l := &product.Named(s.Probes().Product()).Load; m.parser == nil || m.parser.described != l {
		m.parser = newParser(l)
	}
	m.began, m.readings = time.Now(), map[string]*reading{}
	var mu sync.Mutex
	var g errgroup.Group
	g.SetLimit(parallelScrapes)
	for _, p := range targets(s) {
		g.Go(func() error {
			r, err := m.scrapeOne(ctx, p.URL)
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				r.attribute(p, m.parser.described)
				m.readings[p.URL] = r
			}
			return err
		})
	}
	if err := g.Wait(); len(m.readings) == 0 { // the report names the others
		return errors.Join(ErrUnknown, err)
	}
	return nil
}

func (m *Meter) scrapeOne(ctx context.Context, base string) (*reading, error) {
	ctx, cancel := context.WithTimeout(ctx, scrapeTimeout)
	defer cancel()
	page, err := m.Open(ctx, base+"/metrics")
	if err != nil {
		return nil, err
	}
	defer page.Close()
	return m.parser.parse(page, time.Now())
}

// Measures reports whether the load of the instance ring with a name can be measured and predicted.
func Measures(s *model.Snapshot, ring string) bool {
	return product.Named(s.Probes().Product()).Load.Rings[ring] != nil
}
