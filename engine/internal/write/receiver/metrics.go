package receiver

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

type metrics struct {
	accepted, refused *prometheus.CounterVec // receiver, transport

	// bySource spares each export two lookups by labels, which check and hash their text.
	mu       sync.Mutex
	bySource map[source]spanCounters
}

type spanCounters struct{ accepted, refused prometheus.Counter }

func newMetrics(reg prometheus.Registerer) *metrics {
	counter := func(name, help string) *prometheus.CounterVec {
		return metric.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{"receiver", "transport"})
	}
	m := &metrics{
		accepted: counter("tempo_receiver_accepted_spans", "Spans accepted."),
		refused:  counter("tempo_receiver_refused_spans", "Spans rejected."),
		bySource: map[source]spanCounters{},
	}
	reg.MustRegister(m.accepted, m.refused)
	return m
}

// count adds the spans of an export.
func (m *metrics) count(from source, out Outcome) {
	m.mu.Lock()
	defer m.mu.Unlock()
	c, ok := m.bySource[from]
	if !ok {
		c.accepted = m.accepted.WithLabelValues(from.receiver, from.transport)
		c.refused = m.refused.WithLabelValues(from.receiver, from.transport)
		m.bySource[from] = c
	}
	c.accepted.Add(float64(out.Accepted))
	c.refused.Add(float64(out.Rejected))
}
