package membership

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/metric"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// register registers collectors; reg may be nil.
func register(reg prometheus.Registerer, cs ...prometheus.Collector) error {
	if reg == nil {
		return nil
	}
	var errs []error
	for _, c := range cs {
		errs = append(errs, reg.Register(c))
	}
	return errors.Join(errs...)
}

// instanceMetrics are the metrics of an [Instance].
type instanceMetrics struct {
	heartbeats, failed, forgotten, conflicts prometheus.Counter
	owned, toOwn, readOnly, skipped          prometheus.Gauge
	shutdown                                 *prometheus.HistogramVec
}

func newInstanceMetrics(reg prometheus.Registerer, cfg Config) (*instanceMetrics, error) {
	labels := prometheus.Labels{"name": cfg.name()}
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return prometheus.NewGauge(prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: labels})
	}
	m := &instanceMetrics{
		heartbeats: counter("tempo_ring_member_heartbeats_total", "Heartbeats written to the ring."),
		failed:     counter("tempo_ring_member_heartbeats_failed_total", "Heartbeats that failed to be written to the ring."),
		forgotten:  counter("tempo_ring_auto_forgotten_members_total", "Instances without heartbeats that this one has removed."),
		owned:      gauge("tempo_ring_member_tokens_owned", "Tokens of this instance in the ring."),
		toOwn:      gauge("tempo_ring_member_tokens_to_own", "Configured number of tokens."),
		readOnly:   gauge("tempo_lifecycler_read_only", "1 if this instance is read-only."),
		skipped:    gauge("tempo_ring_auto_forget_spared_members", "Instances without heartbeats that are kept, because the cause may be this instance."),
		conflicts:  counter("tempo_ring_member_id_conflicts_total", "Times that another process used the id of this instance."),
		shutdown: metric.NewHistogramVec(prometheus.HistogramOpts{
			Name: "tempo_shutdown_duration_seconds", Help: "Time to leave the ring.", ConstLabels: labels,
			Buckets: prometheus.ExponentialBuckets(0.01, 4, 8),
		}, []string{"op", "status"}),
	}
	m.toOwn.Set(float64(cfg.NumTokens))
	return m, register(reg, m.heartbeats, m.failed, m.forgotten, m.owned, m.toOwn, m.readOnly, m.skipped, m.conflicts, m.shutdown)
}

// observe records a stored step.
func (m *instanceMetrics) observe(next instanceState, e effect) {
	if e.changed && next.phase != phaseGone {
		m.heartbeats.Inc()
	}
	for _, n := range e.events {
		switch n.Kind {
		case EventForgot:
			m.forgotten.Inc()
		case EventIDConflict:
			m.conflicts.Inc()
		default: // only logged
		}
	}
	m.owned.Set(float64(len(next.tokens)))
	m.skipped.Set(float64(next.skipped))
	m.readOnly.Set(boolFloat(next.readOnly))
}

func (m *instanceMetrics) observeShutdown(d time.Duration, err error) {
	status := "success"
	if err != nil {
		status = "fail"
	}
	m.shutdown.WithLabelValues("leave", status).Observe(d.Seconds())
}

func boolFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// ringMetrics exports the ring of a watcher. It calculates the metrics at each scrape, because instances
// become unhealthy without any event.
type ringMetrics struct {
	w                              *Watcher
	members, zones, oldest, tokens *prometheus.Desc
}

func registerRingMetrics(reg prometheus.Registerer, name string, w *Watcher) error {
	labels := prometheus.Labels{"name": name}
	return register(reg, &ringMetrics{
		w:       w,
		members: prometheus.NewDesc("tempo_ring_members", "Instances by state; Unhealthy are those with an expired heartbeat.", []string{"state"}, labels),
		zones:   prometheus.NewDesc("tempo_ring_zone_members", "Instances by zone.", []string{"zone"}, labels),
		oldest:  prometheus.NewDesc("tempo_ring_oldest_member_timestamp", "Oldest heartbeat by state.", []string{"state"}, labels),
		tokens:  prometheus.NewDesc("tempo_ring_tokens_total", "Tokens in the ring.", nil, labels),
	})
}

// Describe implements prometheus.Collector.
func (m *ringMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.members, m.zones, m.oldest, m.tokens} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (m *ringMetrics) Collect(ch chan<- prometheus.Metric) {
	const unhealthy = "Unhealthy"
	now := time.Now()
	members := map[string]int{unhealthy: 0}
	oldest := map[string]int64{unhealthy: 0}
	for s := ring.Active; s <= ring.Joining; s++ {
		members[s.String()], oldest[s.String()] = 0, 0
	}
	zones := map[string]int{}
	tokens := 0
	for _, inst := range m.w.Ring().Instances() {
		state := inst.State.String()
		if !inst.IsHealthy(ring.Reporting, m.w.cfg.HeartbeatTimeout, now) {
			state = unhealthy
		}
		members[state]++
		zones[naming.Printable(inst.Zone)]++
		tokens += len(inst.Tokens)
		if oldest[state] == 0 || inst.Timestamp < oldest[state] {
			oldest[state] = inst.Timestamp
		}
	}
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- metric.NewConst(d, prometheus.GaugeValue, v, labels...)
	}
	for state, n := range members {
		gauge(m.members, float64(n), state)
		gauge(m.oldest, float64(oldest[state]), state)
	}
	for zone, n := range zones {
		gauge(m.zones, float64(n), zone)
	}
	gauge(m.tokens, float64(tokens))
}

// partitionMetrics are the metrics of a [Partition].
type partitionMetrics struct {
	done, failed *prometheus.CounterVec
}

// The two kinds of reconciliation.
const (
	reconcileMain  = "owned-partition"
	reconcileOther = "other-partitions"
)

func newPartitionMetrics(reg prometheus.Registerer, cfg PartitionConfig) (*partitionMetrics, error) {
	labels := prometheus.Labels{"name": cfg.name()}
	counter := func(name, help string) *prometheus.CounterVec {
		return metric.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels}, []string{"type"})
	}
	m := &partitionMetrics{
		done:   counter("tempo_partition_ring_lifecycler_reconciles_total", "Partition reconciliations."),
		failed: counter("tempo_partition_ring_lifecycler_reconciles_failed_total", "Failed partition reconciliations."),
	}
	for _, kind := range []string{reconcileMain, reconcileOther} {
		m.done.WithLabelValues(kind)
		m.failed.WithLabelValues(kind)
	}
	return m, register(reg, m.done, m.failed)
}

// partitionRingMetrics exports the partition ring of a watcher.
type partitionRingMetrics struct {
	w          *PartitionWatcher
	partitions *prometheus.Desc
}

func registerPartitionRingMetrics(reg prometheus.Registerer, name string, w *PartitionWatcher) error {
	return register(reg, &partitionRingMetrics{w: w, partitions: prometheus.NewDesc("tempo_partition_ring_partitions",
		"Partitions by state.", []string{"state"}, prometheus.Labels{"name": name})})
}

// Describe implements prometheus.Collector.
func (m *partitionRingMetrics) Describe(ch chan<- *prometheus.Desc) { ch <- m.partitions }

// Collect implements prometheus.Collector.
func (m *partitionRingMetrics) Collect(ch chan<- prometheus.Metric) {
	counts := map[string]int{}
	for s := partition.Unknown; s < partition.Deleted; s++ {
		counts[stateLabel(s)] = 0
	}
	for _, p := range m.w.Ring().Partitions() {
		counts[stateLabel(p.State)]++
	}
	for state, n := range counts {
		ch <- metric.NewConst(m.partitions, prometheus.GaugeValue, float64(n), state)
	}
}

func partitionLabel(id int32) string { return strconv.Itoa(int(id)) }

// stateLabel returns the name of a state as Tempo's alerts and autoscalers select it, such as "Active".
func stateLabel(s partition.State) string { return strings.TrimPrefix(s.String(), "Partition") }
