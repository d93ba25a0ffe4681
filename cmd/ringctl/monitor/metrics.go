package monitor

import (
	"io"
	"maps"
	"slices"
	"strings"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"github.com/ringctl/ringctl/client/model"
)

// metric is one family of the Prometheus text format. Of the values of several views it keeps the worst: the highest, or the
// lowest if least is set.
type metric struct {
	name, help string
	least      bool
	counter    bool
	samples    map[string]*dto.Metric // by their labels
}

// add takes the names and the values of the labels in turn. They keep this order, which scripts may rely on.
func (m *metric) add(value float64, pairs ...string) {
	key := strings.Join(pairs, "\x00")
	if have := m.samples[key]; have != nil && (value < have.GetGauge().GetValue()) != m.least {
		return
	}
	sample := &dto.Metric{Gauge: &dto.Gauge{Value: &value}, Counter: &dto.Counter{Value: &value}}
	for pair := range slices.Chunk(pairs, 2) {
		sample.Label = append(sample.Label, &dto.LabelPair{Name: &pair[0], Value: &pair[1]})
	}
	m.samples[key] = sample
}

// families are the metrics in print order.
type families struct{ list []*metric }

func (f *families) get(name, help string) *metric {
	for _, m := range f.list {
		if m.name == name {
			return m
		}
	}
	m := &metric{name: name, help: help, samples: map[string]*dto.Metric{}}
	f.list = append(f.list, m)
	return m
}

// least returns a metric whose lowest value is the worst.
func (f *families) least(name, help string) *metric {
	m := f.get(name, help)
	m.least = true
	return m
}

// Finding is a finding of ringctl doctor.
type Finding struct {
	Rule     string
	Severity model.Verdict
}

// WriteMetrics prints gauges for all rings, each with the value of the worst view that does not lag, the headline, the
// agreement between views, and the number of findings.
func WriteMetrics(w io.Writer, views []*model.Snapshot, failed map[string]error, found []Finding) error {
	f := &families{}
	f.get("ringctl_views", "Members whose view could be read.").add(float64(len(views)))
	f.get("ringctl_views_missing", "Live gossip members that could not be reached.").add(float64(len(failed)))
	f.get("ringctl_islands", "Groups of members that do not know each other; 1 is normal.").add(float64(len(model.Islands(views))))
	for _, a := range model.Agreements(views) {
		f.get("ringctl_ring_versions", "Different versions of a ring among all views; 1 is normal.").add(float64(len(a.Groups)), "ring", a.Name)
	}
	count := map[Finding]int{}
	for _, x := range found {
		count[x]++
	}
	for x, n := range count {
		f.get("ringctl_findings", "Findings of ringctl doctor by rule.").add(float64(n), "rule", x.Rule, "severity", strings.ToLower(string(x.Severity)))
	}
	headlineMetrics(f, model.HeadlineOf(views...))
	for _, s := range model.Current(views) {
		f.get("ringctl_state_bytes", "Size of the gossiped state.").add(float64(s.StateBytes))
		f.get("ringctl_clock_skew_seconds", "Newest heartbeat minus this machine's clock.").add(durationSeconds(s.ClockSkew))
		for i := range s.Rings {
			ringMetrics(f, s, &s.Rings[i])
		}
		for i := range s.PartitionRings {
			partitionMetrics(f, &s.PartitionRings[i])
		}
	}
	return f.write(w)
}

func (f *families) write(w io.Writer) error {
	for _, m := range f.list {
		family := &dto.MetricFamily{Name: &m.name, Help: &m.help, Type: dto.MetricType_GAUGE.Enum()}
		if m.counter {
			family.Type = dto.MetricType_COUNTER.Enum()
		}
		for _, key := range slices.Sorted(maps.Keys(m.samples)) {
			family.Metric = append(family.Metric, m.samples[key])
		}
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return err
		}
	}
	return nil
}

const verdictHelp = "0 OK, 1 WARNING, 2 UNKNOWN, 3 CRITICAL."

func durationSeconds(d model.Duration) float64 { return float64(d) / 1e9 }

func headlineMetrics(f *families, h model.Headline) {
	f.get("ringctl_cluster_verdict", verdictHelp).add(float64(h.Verdict.Rank()))
	f.get("ringctl_cluster_headline_info", "The first line of ringctl status, in the labels.").
		add(1, "verdict", string(h.Verdict), "text", h.Text)
	for requests, state := range map[string]model.Service{"writes": h.Writes, "queries": h.Queries} {
		f.get("ringctl_cluster_requests_failing", "1 if requests fail, 0.5 if they may, otherwise 0.").
			add(map[model.Service]float64{model.Failing: 1, model.MayFail: 0.5}[state], "requests", requests)
	}
}

func ringMetrics(f *families, s *model.Snapshot, r *model.Ring) {
	f.get("ringctl_ring_verdict", verdictHelp).add(float64(r.Verdict.Rank()), "ring", r.Name)
	for _, state := range []string{"ACTIVE", "LEAVING", "PENDING", "JOINING"} {
		f.get("ringctl_ring_members", "Instances by state.").add(float64(r.States[state]), "ring", r.Name, "state", state)
	}
	f.get("ringctl_ring_future_heartbeats", "Instances with a heartbeat in the future.").add(float64(future(r)), "ring", r.Name)
	f.get("ringctl_ring_unhealthy_members", "Instances whose heartbeat is older than the timeout or in the future.").add(float64(len(r.Instances)-r.HealthyCount), "ring", r.Name)
	f.get("ringctl_ring_tombstones", "Tombstones of removed entries.").add(float64(len(r.Tombstones)), "ring", r.Name)
	f.get("ringctl_ring_duplicate_tokens", "Tokens owned by several instances.").add(float64(len(r.DuplicateTokens)), "ring", r.Name)
	f.get("ringctl_ring_bytes", "Size of the ring's value.").add(float64(r.Bytes), "ring", r.Name)
	write, read := s.Margins(r.Key)
	for _, q := range []*model.Quorum{write, read} {
		if q == nil {
			continue
		}
		f.least("ringctl_ring_quorum_margin", "How many more instances can fail; negative if instances are missing.").add(float64(q.Margin), "ring", r.Name, "operation", q.Operation)
		f.get("ringctl_ring_ranges_without_quorum", "Token ranges without a quorum.").add(float64(q.RangesWithout), "ring", r.Name, "operation", q.Operation)
		f.get("ringctl_ring_keys_without_quorum_ratio", "Share of keys without a quorum.").add(q.Without/100, "ring", r.Name, "operation", q.Operation)
	}
	if r.Spread.MaxOverZoneMean > 0 {
		f.get("ringctl_ring_busiest_over_mean", "Share of the busiest instance relative to the mean of its zone.").
			add(r.Spread.MaxOverZoneMean, "ring", r.Name)
	}
}

func future(r *model.Ring) int {
	n := 0
	for i := range r.Instances {
		if r.Instances[i].Health == model.Future {
			n++
		}
	}
	return n
}

func partitionMetrics(f *families, r *model.PartitionRing) {
	f.get("ringctl_ring_verdict", verdictHelp).add(float64(r.Verdict.Rank()), "ring", r.Name)
	for _, state := range []string{"ACTIVE", "INACTIVE", "PENDING"} {
		f.get("ringctl_partitions", "Partitions by state.").add(float64(r.States[state]), "ring", r.Name, "state", state)
	}
	unowned, locked := map[string]int{"ACTIVE": 0, "INACTIVE": 0, "PENDING": 0}, 0
	for i := range r.Partitions {
		if r.Partitions[i].HealthyOwners == 0 {
			unowned[r.Partitions[i].State]++
		}
		if r.Partitions[i].Locked {
			locked++
		}
	}
	for state, n := range unowned {
		f.get("ringctl_partitions_unowned", "Partitions without a healthy owner, by state.").add(float64(n), "ring", r.Name, "state", state)
	}
	f.get("ringctl_partitions_locked", "Partitions whose state is locked.").add(float64(locked), "ring", r.Name)
	f.get("ringctl_partition_owners_orphaned", "Owners of partitions that do not exist.").add(float64(len(r.Orphans)), "ring", r.Name)
}
