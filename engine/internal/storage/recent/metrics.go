package recent

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// storeMetrics counts what the store does.
type storeMetrics struct {
	reg        prometheus.Registerer
	list       []prometheus.Collector
	spans      prometheus.Counter
	rejected   prometheus.Counter
	refused    prometheus.Counter
	sealed     prometheus.Counter
	uploaded   prometheus.Counter
	failed     *prometheus.CounterVec
	replayLost prometheus.Counter
	lostBytes  prometheus.Counter
	compared   prometheus.Counter
}

func newMetrics(s *Store, reg prometheus.Registerer) (*storeMetrics, error) {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: "tempod", Subsystem: "recent", Name: name, Help: help})
	}
	m := &storeMetrics{reg: reg,
		spans:      counter("spans_total", "Spans taken into heads."),
		rejected:   counter("spans_rejected_total", "Spans left out because they could not be decoded."),
		refused:    counter("pushes_refused_total", "Pushes refused because the replica had no room for more spans."),
		sealed:     counter("blocks_sealed_total", "Heads sealed into blocks."),
		uploaded:   counter("blocks_shipped_total", "Blocks sent to the bucket."),
		replayLost: counter("replay_damage_total", "Damaged parts of the WAL that were skipped during a replay."),
		lostBytes:  counter("lost_bytes_total", "Stored bytes of acknowledged spans that were damaged at the start."),
		compared:   counter("compared_spans_total", "Spans whose keys were read to compare them with other replicas."),
		failed: metric.NewCounterVec(prometheus.CounterOpts{Namespace: "tempod", Subsystem: "recent", Name: "failures_total",
			Help: "Failed attempts to cut, write or upload a block, or to clean up. They are retried."}, []string{"step"}),
	}
	held := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "tempod", Subsystem: "recent", Name: "unsealed_bytes",
		Help: "OTLP bytes of spans that are not yet in a block."}, func() float64 { return float64(s.bytes.Load()) })
	m.list = []prometheus.Collector{m.spans, m.rejected, m.refused, m.sealed, m.uploaded, m.replayLost, m.failed, held, newColumnLimitCollector(s)}
	m.list = append(m.list, m.lostBytes, m.compared, newUsageCollector(s))
	if reg == nil {
		return m, nil
	}
	for i, c := range m.list {
		if err := reg.Register(c); err != nil {
			m.list = m.list[:i]
			m.unregister()
			return nil, fmt.Errorf("register metrics: %w", err)
		}
	}
	return m, nil
}

func (m *storeMetrics) unregister() {
	if m.reg == nil {
		return
	}
	for _, c := range m.list {
		m.reg.Unregister(c)
	}
}
