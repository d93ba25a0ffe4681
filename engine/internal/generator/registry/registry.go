// Package registry keeps the series that the metrics-generator makes for one tenant.
//
// [Registry.Group] declares metrics that share their labels, such as the number, size and latency of spans.
// [Group.Series] returns the series of one set of label values, and creates it on first use. [Registry.Gather] copies
// all series in the model of Prometheus' own client library; [Registry.Restore] continues from such a copy after a
// restart, so that counters never go back.
//
// The number of series is bounded. Label values beyond the limit of a label become [OverflowValue]; label sets beyond
// the limit of the tenant share one series per group, labelled [OverflowLabel]. Nothing is dropped: sums stay exact.
//
// A Registry is not safe for concurrent use.
package registry

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	dto "github.com/prometheus/client_model/go"
)

const (
	// OverflowValue replaces label values beyond [Config.MaxLabelValues].
	OverflowValue = "__cardinality_overflow__"
	// OverflowLabel is the only label of the series that collects label sets beyond [Config.MaxSeries].
	OverflowLabel = "metric_overflow"
)

// Config bounds and shapes the series of a tenant. A limit of 0 is no limit.
type Config struct {
	MaxSeries      int // series as Prometheus counts them: each bucket of a histogram is one
	MaxEntities    int // distinct label sets
	MaxLabelValues int // distinct values of one label
	MaxValueLength int // bytes of a label value; longer ones are cut
	MaxNameLength  int // likewise, see [Registry.CutName]
	Memory         *Memory
	StaleAfter     time.Duration
	Histograms     HistogramConfig
	ExemplarLabel  string // name of the exemplar label that holds the trace id
}

// Registry holds the series of one tenant.
type Registry struct {
	cfg    Config
	now    time.Time
	groups []*Group
	saved  map[string]*dto.MetricFamily // from Restore, until a group declares the metric
	labels map[string]*labelUse
	demand demand

	series, entities        int
	added, removed, limited int
	key                     []byte
	changed                 bool // since the last Gather
}

// New returns an empty registry.
func New(cfg Config) *Registry {
	return &Registry{cfg: cfg, labels: map[string]*labelUse{}, saved: map[string]*dto.MetricFamily{}}
}

// Configure replaces the configuration. Series that exist stay, also when they are more than the new limits allow.
func (r *Registry) Configure(cfg Config) {
	if cfg.Histograms != r.cfg.Histograms { // the series have other parts now
		for _, g := range r.groups {
			g.clear()
		}
	}
	r.cfg = cfg
}

// SetTime sets the time of the updates that follow.
func (r *Registry) SetTime(now time.Time) { r.now = now }

// Restore continues the series of an earlier [Registry.Gather]. Groups that are declared until the next call take them over.
func (r *Registry) Restore(families []*dto.MetricFamily) {
	clear(r.saved)
	for _, f := range families {
		r.saved[f.GetName()] = f
	}
}

// Group returns the group that has these labels and metrics, and creates it on first use. When the group existed with
// other labels or metrics, its series are removed. A group without label names has series that bring their own; see
// [Group.Labelled].
func (r *Registry) Group(name string, labels []string, metrics ...Metric) *Group {
	g := &Group{r: r, name: name, names: labels, metrics: metrics, series: map[string]*Series{}}
	for i, have := range r.groups {
		if have.name != name {
			continue
		}
		if slices.Equal(have.names, labels) && reflect.DeepEqual(have.metrics, metrics) {
			return have
		}
		have.clear()
		r.groups[i] = g
		return g
	}
	r.groups = append(r.groups, g)
	g.restore()
	return g
}

// Remove removes groups, with their series, except those named.
func (r *Registry) Remove(except ...string) {
	r.groups = slices.DeleteFunc(r.groups, func(g *Group) bool {
		if slices.Contains(except, g.name) {
			return false
		}
		g.clear()
		return true
	})
}

// Gather copies all series. The copy stays valid while the registry changes.
func (r *Registry) Gather() []*dto.MetricFamily {
	r.changed = false
	var all []*dto.MetricFamily
	for _, g := range r.groups {
		if len(g.all) > 0 {
			all = append(all, g.gather(g.all)...)
		}
	}
	return all
}

// GatherInParts passes the series of [Registry.Gather] to visit, a few at a time, so a family may occur in several
// calls. Their messages take several times the memory of the series themselves.
func (r *Registry) GatherInParts(visit func(...*dto.MetricFamily)) {
	const seriesPerPart = 128
	r.changed = false
	for _, g := range r.groups {
		for series := range slices.Chunk(g.all, seriesPerPart) {
			visit(g.gather(series)...)
		}
	}
}

// Changed reports whether [Registry.Gather] may return other series or values than at its last call.
func (r *Registry) Changed() bool { return r.changed }

// Expire removes the series that were not updated for [Config.StaleAfter] and returns their last values.
func (r *Registry) Expire() []*dto.MetricFamily {
	if r.cfg.StaleAfter <= 0 {
		return nil
	}
	oldest := r.now.Add(-r.cfg.StaleAfter).UnixNano()
	var gone []*dto.MetricFamily
	for _, g := range r.groups {
		if stale := g.expire(oldest); len(stale) > 0 {
			gone = append(gone, g.gather(stale)...)
		}
	}
	r.renewDemand(len(gone) > 0)
	return gone
}

// CutName returns a label name of ASCII characters, cut to [Config.MaxNameLength].
func (r *Registry) CutName(name string) string {
	if most := r.cfg.MaxNameLength; most > 0 && len(name) > most {
		return name[:most]
	}
	return name
}

// ResetCoarse restarts the native histograms that have lost resolution, each at most once in a period; 0 restarts none.
// Call it right after a collection that is sent, so that no observation is lost.
func (r *Registry) ResetCoarse(period time.Duration) {
	if period <= 0 || !r.cfg.Histograms.Native {
		return
	}
	now, schema := r.now.UnixNano(), schemaOf(r.cfg.Histograms.Factor)
	for _, g := range r.groups {
		for _, s := range g.all {
			for i, h := range s.histograms {
				if h != nil && h.native.schema < schema && now-max(s.created, h.reset) >= int64(period) {
					s.histograms[i] = newHistogram(r.cfg.Histograms, len(g.metrics[i].Buckets))
					s.histograms[i].reset, r.changed = now, true
				}
			}
		}
	}
}

// Stats describes the series of a registry.
type Stats struct {
	Series, Entities        int // active now
	Demand                  int // estimate of the label sets there would be without limits
	Added, Removed, Limited int // label sets since the start; Limited counts updates that went to an overflow series
	Labels                  []LabelStats
}

// LabelStats describes one label of a registry.
type LabelStats struct {
	Name    string
	Values  int // estimate of the distinct values that spans have
	Limited int // updates whose value was replaced
}

// Stats returns the labels with the most values first.
func (r *Registry) Stats() Stats {
	s := Stats{Series: r.series, Entities: r.entities, Demand: r.demand.estimate(), Added: r.added, Removed: r.removed, Limited: r.limited}
	for name, l := range r.labels {
		s.Labels = append(s.Labels, LabelStats{Name: name, Values: l.demand.estimate(), Limited: l.limited})
	}
	slices.SortFunc(s.Labels, func(a, b LabelStats) int {
		if a.Values != b.Values {
			return b.Values - a.Values
		}
		return cmp.Compare(a.Name, b.Name)
	})
	return s
}
