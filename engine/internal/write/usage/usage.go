// Package usage attributes the bytes that a distributor receives to the values of some attributes, as Tempo's cost
// attribution does. A [Tracker] serves the counters.
package usage

import (
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/metric"
)

// Config configures the accounting of received bytes.
type Config struct {
	CostAttribution CostAttribution `yaml:"cost_attribution"`
}

// CostAttribution configures a Tracker.
type CostAttribution struct {
	// Enabled serves /usage_metrics for tenants with cost_attribution.dimensions.
	Enabled bool `yaml:"enabled"`
	// MaxCardinality is the number of series of a tenant. Further bytes count in one series whose labels are __overflow__.
	MaxCardinality int `yaml:"max_cardinality"`
	// StaleDuration is the time after which a series without new bytes is removed.
	StaleDuration time.Duration `yaml:"stale_duration"`
}

// DefaultConfig returns Tempo's defaults.
func DefaultConfig() Config {
	return Config{CostAttribution{MaxCardinality: 10_000, StaleDuration: 15 * time.Minute}}
}

// Validate reports settings that cannot work.
func (c *Config) Validate() error {
	if x := c.CostAttribution; x.Enabled && (x.MaxCardinality <= 0 || x.StaleDuration <= 0) {
		return errors.New("cost_attribution: max_cardinality and stale_duration must be positive")
	}
	return nil
}

// The values of labels that stand for no attribute.
const (
	missing  = "__missing__"
	overflow = "__overflow__"
)

// separator joins labels or their values. It occurs in no UTF-8 text.
const separator = "\xff"

// Tracker counts bytes. It is safe for concurrent use.
type Tracker struct {
	cfg    CostAttribution
	now    func() time.Time
	log    *slog.Logger
	errors *prometheus.CounterVec

	mu      sync.Mutex
	tenants map[string]*tenantUsage
	purged  time.Time
}

type tenantUsage struct {
	layout *layout
	series map[seriesKey]*series // also of earlier layouts
}

// layout is the immutable form of a tenant's dimensions.
type layout struct {
	configured tenant.Dimensions
	dimensions []tenant.Dimension
	labels     string           // joined
	desc       *prometheus.Desc // nil if a label is one of those that every series has
	inSpans    bool
}

type seriesKey struct{ labels, values string }

type series struct {
	desc    *prometheus.Desc
	bytes   int64
	updated time.Time
}

// New returns a tracker. Its errors are counted in reg, its bytes only by [Tracker.Handler].
func New(cfg CostAttribution, now func() time.Time, log *slog.Logger, reg prometheus.Registerer) *Tracker {
	t := &Tracker{cfg: cfg, now: now, log: log, tenants: map[string]*tenantUsage{}}
	t.errors = metric.NewCounterVec(prometheus.CounterOpts{Name: "tempo_distributor_usage_tracker_errors_total",
		Help: "Series that /usage_metrics had to leave out."}, []string{"tenant", "reason"})
	reg.MustRegister(t.errors)
	return t
}

// Observe counts the bytes of a valid OTLP export.
func (t *Tracker) Observe(tenantID string, limits tenant.CostAttribution, otlp []byte) {
	if len(limits.Dimensions) == 0 {
		return
	}
	l := t.layoutOf(tenantID, limits.Dimensions)
	bytes, now, most := l.divide(otlp), t.now(), limits.MaxCardinality
	if most == 0 {
		most = t.cfg.MaxCardinality
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Sub(t.purged) >= time.Minute {
		t.purge(now)
	}
	u := t.tenant(tenantID, l)
	for _, share := range bytes {
		key := seriesKey{l.labels, share.values}
		if u.series[key] == nil && len(u.series) >= most {
			key.values = strings.Join(slices.Repeat([]string{overflow}, len(l.dimensions)), separator)
		}
		s := u.series[key]
		if s == nil {
			s = &series{desc: l.desc}
			u.series[key] = s
		}
		s.bytes, s.updated = s.bytes+share.bytes, now
	}
}

// tenant requires t.mu.
func (t *Tracker) tenant(id string, l *layout) *tenantUsage {
	if t.tenants[id] == nil {
		t.tenants[id] = &tenantUsage{layout: l, series: map[seriesKey]*series{}}
	}
	return t.tenants[id]
}

func (t *Tracker) layoutOf(tenantID string, configured tenant.Dimensions) *layout {
	t.mu.Lock()
	defer t.mu.Unlock()
	if u := t.tenants[tenantID]; u != nil && maps.Equal(u.layout.configured, configured) {
		return u.layout
	}
	l := &layout{configured: configured, dimensions: configured.List()}
	var labels []string
	for _, d := range l.dimensions {
		labels, l.inSpans = append(labels, d.Label), l.inSpans || d.Span
	}
	if l.labels = strings.Join(labels, separator); slices.Contains(labels, "tenant") || slices.Contains(labels, "tracker") {
		t.log.Error("cost attribution cannot use the labels tenant and tracker; change cost_attribution.dimensions", "tenant", tenantID)
	} else {
		l.desc = prometheus.NewDesc("tempo_usage_tracker_bytes_received_total", "Bytes of spans received with these attributes.",
			labels, prometheus.Labels{"tenant": tenantID, "tracker": "cost-attribution"})
	}
	t.tenant(tenantID, l).layout = l
	return l
}

// purge removes stale series. It requires t.mu.
func (t *Tracker) purge(now time.Time) {
	t.purged = now
	for id, u := range t.tenants {
		maps.DeleteFunc(u.series, func(_ seriesKey, s *series) bool { return now.Sub(s.updated) >= t.cfg.StaleDuration })
		if len(u.series) == 0 {
			delete(t.tenants, id)
			t.errors.DeletePartialMatch(prometheus.Labels{"tenant": id})
		}
	}
}

// Handler serves the counters in Prometheus' formats.
func (t *Tracker) Handler() http.Handler {
	reg := prometheus.NewRegistry()
	reg.MustRegister(collector{t})
	return promhttp.HandlerFor(reg, promhttp.HandlerOpts{})
}

type collector struct{ *Tracker }

// Describe implements prometheus.Collector. The labels are not known in advance.
func (collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector. It holds the lock only to copy the series.
func (c collector) Collect(to chan<- prometheus.Metric) {
	type sample struct {
		series
		values string
	}
	var samples []sample
	c.mu.Lock()
	c.purge(c.now())
	for id, u := range c.tenants {
		for key, s := range u.series {
			if s.desc == nil {
				c.errors.WithLabelValues(id, "invalid_labels_in_collect").Inc()
				continue
			}
			samples = append(samples, sample{*s, key.values})
		}
	}
	c.mu.Unlock()
	for _, s := range samples {
		to <- metric.NewConst(s.desc, prometheus.CounterValue, float64(s.bytes), strings.Split(s.values, separator)...)
	}
}
