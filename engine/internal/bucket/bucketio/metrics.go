package bucketio

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

type metrics struct {
	duration *prometheus.HistogramVec // operation, status_code
	bytes    *prometheus.CounterVec   // operation
	hedges   prometheus.Counter
	retries  prometheus.Counter
}

func newMetrics(s *Scheduler, reg prometheus.Registerer) *metrics {
	m := &metrics{
		duration: metric.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "tempodb_backend_request_duration_seconds",
			Help:    "Time until object storage responds to a request.",
			Buckets: prometheus.ExponentialBuckets(0.005, 2, 13),
		}, []string{"operation", "status_code"}),
		bytes: metric.NewCounterVec(prometheus.CounterOpts{
			Name: "tempod_backend_bytes_total",
			Help: "Bytes sent to and received from object storage.",
		}, []string{"operation"}),
		hedges: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "tempodb_backend_hedged_roundtrips_total",
			Help: "Requests that were sent because an earlier one was slow.",
		}),
		retries: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "tempod_backend_read_retries_total",
			Help: "Requests that were sent because an earlier one failed.",
		}),
	}
	inFlight := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tempod_backend_reads_in_flight",
		Help: "Reads from object storage that are in progress.",
	}, func() float64 { return float64(s.slots.inUse()) })
	down := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tempod_backend_down",
		Help: "1 while object storage does not respond and reads fail at once.",
	}, func() float64 {
		if s.outages.isDown() {
			return 1
		}
		return 0
	})
	if reg != nil {
		reg.MustRegister(m.duration, m.bytes, m.hedges, m.retries, inFlight, down)
	}
	return m
}
