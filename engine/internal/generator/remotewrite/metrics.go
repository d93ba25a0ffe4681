package remotewrite

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

type metrics struct {
	sent, retries *prometheus.CounterVec // tenant
	dropped       *prometheus.CounterVec // tenant, reason
}

func newMetrics(w *Writer, reg prometheus.Registerer) metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return metric.NewCounterVec(prometheus.CounterOpts{Name: "tempod_remote_write_" + name, Help: help}, labels)
	}
	m := metrics{
		sent:    counter("requests_total", "Remote-write requests that were accepted.", "tenant"),
		retries: counter("retries_total", "Remote-write requests that failed and were repeated.", "tenant"),
		dropped: counter("dropped_total", "Remote-write requests, or collections of a full queue, that were dropped.", "tenant", "reason"),
	}
	reg.MustRegister(m.sent, m.retries, m.dropped, queueSize{w})
	return m
}

// queueSize exports the size of the queues.
type queueSize struct{ w *Writer }

var (
	queueBytes = prometheus.NewDesc("tempod_remote_write_queue_bytes", "Bytes of samples that wait to be sent.", []string{"tenant"}, nil)
	queueFiles = prometheus.NewDesc("tempod_remote_write_queue_collections", "Collections that wait to be sent.", []string{"tenant"}, nil)
)

// Describe implements [prometheus.Collector].
func (q queueSize) Describe(ch chan<- *prometheus.Desc) { ch <- queueBytes; ch <- queueFiles }

// Collect implements [prometheus.Collector].
func (q queueSize) Collect(ch chan<- prometheus.Metric) {
	q.w.mu.Lock()
	defer q.w.mu.Unlock()
	for tenantID, senders := range q.w.queues {
		files, bytes := 0, int64(0)
		for _, s := range senders {
			f, b := s.size()
			files, bytes = max(files, f), bytes+b
		}
		ch <- metric.NewConst(queueBytes, prometheus.GaugeValue, float64(bytes), tenantID)
		ch <- metric.NewConst(queueFiles, prometheus.GaugeValue, float64(files), tenantID)
	}
}
