package replica

import (
	"math"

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

func newMetrics(reg prometheus.Registerer, peersAhead func() float64, recovery func() Recovery) *counters {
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
		registerRecovery(reg, recovery)
		reg.MustRegister(m.bytes, m.missing, m.repaired, m.unconfirmed, prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "tempod_replica_peers_behind",
			Help: "Other replicas that may have spans which this one has not copied yet."}, peersAhead))
	}
	return m
}

func registerRecovery(reg prometheus.Registerer, recovery func() Recovery) {
	gauge := func(name, help string, value func(Recovery) float64) {
		reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help},
			func() float64 { return value(recovery()) }))
	}
	gauge("tempod_replica_recovery_spans", "Estimated spans that this replica has yet to copy in its running repairs.",
		func(r Recovery) float64 { return float64(r.Spans) })
	gauge("tempod_replica_recovery_seconds", "Estimated time until these spans are copied; 0 while it is not known.",
		func(r Recovery) float64 { return math.Ceil(r.Takes.Seconds()) })
	gauge("tempod_replica_awaited_instances", "Absent instances whose share this replica does not copy yet.",
		func(r Recovery) float64 { return float64(len(r.Awaits)) })
	gauge("tempod_replica_awaiting_seconds", "Time until this replica copies the share of the absent instances.",
		func(r Recovery) float64 { return math.Ceil(r.CopiesIn.Seconds()) })
}
