package replica

import (
	"github.com/prometheus/client_golang/prometheus"
)

type counters struct {
	missing     prometheus.Gauge
	bytes       prometheus.Counter
	repaired    prometheus.Counter
	unconfirmed prometheus.Counter
	spared      prometheus.Counter
	surveys     prometheus.Counter
	comparisons prometheus.Counter
}

func newMetrics(reg prometheus.Registerer, peersAhead func() float64) *counters {
	m := &counters{
		missing: prometheus.NewGauge(prometheus.GaugeOpts{Name: "tempod_replica_missing_spans",
			Help: "Spans that this replica lacks and is copying from others."}),
		repaired: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_replica_repaired_spans_total",
			Help: "Spans that this replica had missed and copied from others."}),
		bytes: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_replica_reconciliation_bytes_total",
			Help: "Bytes of the requests and responses with which this replica compares and copies spans."}),
		unconfirmed: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_replica_unconfirmed_queries_total",
			Help: "Queries for which this replica could not confirm that it has all spans."}),
		spared: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_replica_spared_blocks_total",
			Help: "Recent blocks that queries did not read, because this replica has their spans in its own."}),
		surveys: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_replica_surveys_total",
			Help: "Surveys in which this replica, as the coordinator, has compared the sums of all replicas."}),
		comparisons: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempod_replica_comparisons_total",
			Help: "Comparisons with one other replica. From five replicas on, they follow only a difference or a start."}),
	}
	if reg != nil {
		reg.MustRegister(m.spared, m.surveys, m.comparisons)
		reg.MustRegister(m.bytes, m.missing, m.repaired, m.unconfirmed, prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "tempod_replica_peers_behind",
			Help: "Other replicas that may have spans which this one has not copied yet."}, peersAhead))
	}
	return m
}
