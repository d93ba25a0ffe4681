package processor

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Subprocessors selects the metrics of a processor.
type Subprocessors struct{ Count, Latency, Size, Info bool }

// SpanMetrics counts spans and measures their size and duration.
type SpanMetrics struct {
	registry   *registry.Registry
	group      *registry.Group
	count      int // index of the metric in the group; -1: not made
	latency    int
	size       int
	intrinsic  []intrinsic
	dimensions attributes
	labels     []label
	values     [][]byte
	joined     []byte
	filter     filter
	multiplier multiplier
	target     *targetInfo
	targetDue  bool // no span of the resource has passed the filter yet
	resource   *Resource
	patterns   namePatterns // nil unless names are sanitized
}

// intrinsic is a label that does not come from an attribute.
type intrinsic uint8

const (
	service intrinsic = iota
	spanName
	spanKind
	statusCode
	statusMessage
	job
	instance
)

// label is made of one or more of the dimensions.
type label struct {
	from []int
	join string
}

// SpanMetricsGroup names the series of [SpanMetrics] in the registry.
const SpanMetricsGroup = "span-metrics"

// NewSpanMetrics declares the selected metrics in r.
func NewSpanMetrics(r *registry.Registry, c tenant.SpanMetrics, sub Subprocessors) *SpanMetrics {
	p := &SpanMetrics{registry: r, filter: newFilter(c.FilterPolicies), multiplier: newMultiplier(c.TraceStateMultiplier == tenant.On, c.SpanMultiplierKey)}
	var metrics []registry.Metric
	add := func(on bool, m registry.Metric) int {
		if !on {
			return -1
		}
		metrics = append(metrics, m)
		return len(metrics) - 1
	}
	p.count = add(sub.Count, registry.Metric{Name: "traces_spanmetrics_calls_total", Help: "Number of spans."})
	p.size = add(sub.Size, registry.Metric{Name: "traces_spanmetrics_size_total", Help: "Bytes of spans."})
	p.latency = add(sub.Latency, registry.Metric{Name: "traces_spanmetrics_latency", Help: "Duration of spans in seconds.", Kind: registry.Histogram, Buckets: c.HistogramBuckets})
	names := p.intrinsicLabels(c)
	names = p.dimensionLabels(c, names)
	p.values = make([][]byte, len(names))
	p.group = r.Group(SpanMetricsGroup, names, metrics...)
	if c.TargetInfo == tenant.On {
		p.target = newTargetInfo(r, c)
	}
	return p
}

func (p *SpanMetrics) intrinsicLabels(c tenant.SpanMetrics) (names []string) {
	d := c.IntrinsicDimensions
	for _, l := range []struct {
		name string
		is   intrinsic
		on   bool
	}{
		{"service", service, d.Service != tenant.Off}, {"span_name", spanName, d.SpanName != tenant.Off}, {"span_kind", spanKind, d.SpanKind != tenant.Off},
		{"status_code", statusCode, d.StatusCode != tenant.Off}, {"status_message", statusMessage, d.StatusMessage == tenant.On},
		{"job", job, c.TargetInfo == tenant.On}, {"instance", instance, c.TargetInfo == tenant.On && c.InstanceLabel != tenant.Off},
	} {
		if l.on {
			names, p.intrinsic = append(names, l.name), append(p.intrinsic, l.is)
		}
	}
	return names
}

// dimensionLabels adds the labels that come from attributes.
func (p *SpanMetrics) dimensionLabels(c tenant.SpanMetrics, names []string) []string {
	var keys []string
	index := func(key string) int {
		if i := slices.Index(keys, key); i >= 0 {
			return i
		}
		keys = append(keys, key)
		return len(keys) - 1
	}
	add := func(name string, l label) {
		name = dimensionName(p.registry, name, c.TargetInfo == tenant.On)
		if i := slices.Index(names, name); i >= 0 {
			p.labels[i-len(p.intrinsic)] = l // the last one with a name counts
			return
		}
		names, p.labels = append(names, name), append(p.labels, l)
	}
	for _, d := range c.Dimensions {
		add(d, label{from: []int{index(d)}})
	}
	for _, m := range c.DimensionMappings {
		l := label{join: m.Join}
		for _, key := range m.SourceLabels {
			l.from = append(l.from, index(key))
		}
		add(m.Name, l)
	}
	p.dimensions = newAttributes(keys)
	return names
}

// SanitizeNames replaces the parts of span names that vary, such as IDs, by a placeholder.
func (p *SpanMetrics) SanitizeNames() { p.patterns = namePatterns{} }

// Resource implements [Processor].
func (p *SpanMetrics) Resource(r *Resource) {
	p.resource = r
	p.dimensions.readResource(r)
	p.targetDue = p.target != nil
}

// Tick implements [Processor].
func (p *SpanMetrics) Tick(time.Time) {}

// Span implements [Processor].
func (p *SpanMetrics) Span(s *Span) {
	if !p.filter.accepts(p.resource, s) {
		return
	}
	if p.targetDue {
		p.target.update(p.resource)
		p.targetDue = false
	}
	for i, is := range p.intrinsic {
		p.values[i] = p.intrinsicValue(is, s)
	}
	p.dimensions.readSpan(s)
	p.joined = p.joined[:0]
	for i := range p.labels {
		p.values[len(p.intrinsic)+i] = p.dimensionValue(&p.labels[i])
	}
	series, weight := p.group.Series(p.values), p.multiplier.of(p.resource, s)
	if p.count >= 0 {
		series.Add(p.count, weight)
	}
	if p.size >= 0 {
		series.Add(p.size, float64(len(s.Raw))) // what was received, also of sampled spans
	}
	if p.latency >= 0 {
		series.Observe(p.latency, s.Seconds(), weight, &s.TraceID)
	}
}

func (p *SpanMetrics) intrinsicValue(is intrinsic, s *Span) []byte {
	switch is {
	case service:
		return p.resource.Service
	case spanName:
		return p.patterns.of(s.Name)
	case spanKind:
		return enumName(kindNames, s.Kind)
	case statusCode:
		return enumName(statusNames, s.StatusCode)
	case statusMessage:
		return s.StatusMessage
	case job:
		return p.resource.Job
	default:
		return p.resource.Instance
	}
}

func (p *SpanMetrics) dimensionValue(l *label) []byte {
	if len(l.from) == 1 {
		return p.dimensions.get(l.from[0])
	}
	from := len(p.joined)
	for _, i := range l.from {
		v := p.dimensions.get(i)
		if len(v) == 0 {
			continue
		}
		if len(p.joined) > from {
			p.joined = append(p.joined, l.join...)
		}
		p.joined = append(p.joined, v...)
	}
	return p.joined[from:len(p.joined):len(p.joined)]
}
