package tenant

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// MetricsGenerator selects and limits the metrics that are made of a tenant's spans.
type MetricsGenerator struct {
	// Processors lists the metrics to make; see [ProcessorNames].
	Processors []string `yaml:"processors,omitempty"`
	// RingSize is the number of generators that the tenant's spans are spread over, 0 all.
	RingSize int `yaml:"ring_size"`
	// MaxActiveSeries bounds the series, MaxActiveEntities the label sets and MaxCardinalityPerLabel the values of each
	// label on one generator, 0 unlimited.
	MaxActiveSeries        int `yaml:"max_active_series"`
	MaxActiveEntities      int `yaml:"max_active_entities"`
	MaxCardinalityPerLabel int `yaml:"max_cardinality_per_label"`
	// CollectionInterval is the time between two samples of a series, 0: the generator's.
	CollectionInterval Duration `yaml:"collection_interval"`
	// DisableCollection makes no samples, only the generator's own metrics about the series.
	DisableCollection bool `yaml:"disable_collection"`
	// IngestionTimeRangeSlack leaves out spans that end further from now than this, 0: the generator's.
	IngestionTimeRangeSlack Duration `yaml:"ingestion_time_range_slack"`
	// GenerateNativeHistograms is "classic", "native" or "both"; empty is classic.
	GenerateNativeHistograms       string   `yaml:"generate_native_histograms"`
	NativeHistogramBucketFactor    float64  `yaml:"native_histogram_bucket_factor"`
	NativeHistogramMaxBucketNumber int      `yaml:"native_histogram_max_bucket_number"`
	NativeHistogramMinReset        Duration `yaml:"native_histogram_min_reset_duration"`
	// TraceIDLabelName is the exemplar label with the trace id; empty is "traceID".
	TraceIDLabelName string `yaml:"trace_id_label_name"`
	// RemoteWriteHeaders are added to remote-write requests.
	RemoteWriteHeaders   Headers `yaml:"remote_write_headers,omitempty"`
	SpanNameSanitization string  `yaml:"span_name_sanitization"`
	Forwarder            struct {
		QueueSize int `yaml:"queue_size"`
		Workers   int `yaml:"workers"`
	} `yaml:"forwarder"`
	// Processor holds the settings of each processor; omitted ones default to those of the generator.
	Processor GeneratorProcessors `yaml:"processor"`
}

// Headers are HTTP headers. An entry replaces the headers of the defaults.
type Headers map[string]string

// UnmarshalYAML implements the interface of package yaml: without it, the entry of one tenant would be added to the
// headers of all.
func (h *Headers) UnmarshalYAML(decode func(any) error) error {
	var own map[string]string
	if err := decode(&own); err != nil {
		return err
	}
	*h = own
	return nil
}

// MarshalYAML implements the interface of package yaml. Headers may hold credentials, so their values are not printed.
func (h Headers) MarshalYAML() (any, error) {
	hidden := make(map[string]string, len(h))
	for name := range h {
		hidden[name] = "<secret>"
	}
	return hidden, nil
}

// ProcessorNames lists what [MetricsGenerator.Processors] may hold. The longer names select some metrics of a processor.
func ProcessorNames() []string {
	return []string{"span-metrics", "span-metrics-count", "span-metrics-latency", "span-metrics-size",
		"service-graphs", "service-graphs-request", "service-graphs-latency", "service-graphs-connection-info", "host-info"}
}

// GeneratorProcessors holds the settings of the processors. In all of them a nil value and 0 are not set.
type GeneratorProcessors struct {
	ServiceGraphs ServiceGraphs `yaml:"service_graphs"`
	SpanMetrics   SpanMetrics   `yaml:"span_metrics"`
	HostInfo      HostInfo      `yaml:"host_info"`
}

// ServiceGraphs configures the metrics of requests between services.
type ServiceGraphs struct {
	Wait                   Duration       `yaml:"wait,omitempty"`      // after which a request to a known peer without spans is recorded
	MaxWait                Duration       `yaml:"max_wait,omitempty"`  // after which a span without counterpart is given up
	MaxItems               int            `yaml:"max_items,omitempty"` // spans that wait for their counterpart
	Workers                int            `yaml:"workers,omitempty"`
	HistogramBuckets       []float64      `yaml:"histogram_buckets,omitempty"`
	Dimensions             []string       `yaml:"dimensions,omitempty"`
	PeerAttributes         []string       `yaml:"peer_attributes,omitempty"`
	DatabaseNameAttributes []string       `yaml:"database_name_attributes,omitempty"`
	ClientServerPrefix     Switch         `yaml:"enable_client_server_prefix,omitempty"`
	MessagingLatency       Switch         `yaml:"enable_messaging_system_latency_histogram,omitempty"`
	VirtualNodeLabel       Switch         `yaml:"enable_virtual_node_label,omitempty"`
	SpanMultiplierKey      string         `yaml:"span_multiplier_key,omitempty"`
	TraceStateMultiplier   Switch         `yaml:"enable_tracestate_span_multiplier,omitempty"`
	FilterPolicies         []FilterPolicy `yaml:"filter_policies,omitempty"`
}

// SpanMetrics configures the number, size and latency of spans.
type SpanMetrics struct {
	HistogramBuckets     []float64           `yaml:"histogram_buckets,omitempty"`
	IntrinsicDimensions  IntrinsicDimensions `yaml:"intrinsic_dimensions,omitempty"`
	Dimensions           []string            `yaml:"dimensions,omitempty"`
	DimensionMappings    []DimensionMapping  `yaml:"dimension_mappings,omitempty"`
	TargetInfo           Switch              `yaml:"enable_target_info,omitempty"`
	TargetInfoExcluded   []string            `yaml:"target_info_excluded_dimensions,omitempty"`
	InstanceLabel        Switch              `yaml:"enable_instance_label,omitempty"`
	SpanMultiplierKey    string              `yaml:"span_multiplier_key,omitempty"`
	TraceStateMultiplier Switch              `yaml:"enable_tracestate_span_multiplier,omitempty"`
	FilterPolicies       []FilterPolicy      `yaml:"filter_policies,omitempty"`
}

// IntrinsicDimensions selects the labels that do not come from attributes.
type IntrinsicDimensions struct {
	Service       Switch `yaml:"service,omitempty"`
	SpanName      Switch `yaml:"span_name,omitempty"`
	SpanKind      Switch `yaml:"span_kind,omitempty"`
	StatusCode    Switch `yaml:"status_code,omitempty"`
	StatusMessage Switch `yaml:"status_message,omitempty"`
}

// DimensionMapping makes one label of several attributes.
type DimensionMapping struct {
	Name         string   `yaml:"name"`
	SourceLabels []string `yaml:"source_labels"` // names of attributes
	Join         string   `yaml:"join"`
}

// HostInfo configures the metric that connects hosts with traces.
type HostInfo struct {
	HostIdentifiers []string `yaml:"host_identifiers,omitempty"`
	MetricName      string   `yaml:"metric_name,omitempty"`
}

// FilterPolicy selects spans. A span counts when it matches every Include or any IncludeAny, and no Exclude.
type FilterPolicy struct {
	Include    *PolicyMatch `yaml:"include,omitempty"`
	IncludeAny *PolicyMatch `yaml:"include_any,omitempty"`
	Exclude    *PolicyMatch `yaml:"exclude,omitempty"`
}

// PolicyMatch matches spans that have all Attributes.
type PolicyMatch struct {
	MatchType  string            `yaml:"match_type"` // strict, regex
	Attributes []PolicyAttribute `yaml:"attributes"`
}

// PolicyAttribute names an attribute as TraceQL does (resource.x, span.x), or kind, status or name.
type PolicyAttribute struct {
	Key   string `yaml:"key"`
	Value any    `yaml:"value"`
}

// Over returns p with what it does not set taken from base.
func (p GeneratorProcessors) Over(base GeneratorProcessors) GeneratorProcessors {
	overlay(reflect.ValueOf(&base).Elem(), reflect.ValueOf(p))
	return base
}

// overlay copies the values that are set in src.
func overlay(dst, src reflect.Value) {
	for i := range src.NumField() {
		switch from := src.Field(i); {
		case from.Kind() == reflect.Struct:
			overlay(dst.Field(i), from)
		case !from.IsZero():
			dst.Field(i).Set(from)
		}
	}
}

// Ignored lists the settings that are set and have no meaning here. They are read so that a file of Tempo's can be used.
func (g *MetricsGenerator) Ignored() []string {
	var keys []string
	for key, set := range map[string]bool{
		"processors: local-blocks": slices.Contains(g.Processors, "local-blocks"),
		"span_name_sanitization":   !slices.Contains([]string{"", "disabled", "enabled"}, g.SpanNameSanitization),
		"forwarder":                g.Forwarder.QueueSize != 0 || g.Forwarder.Workers != 0,
	} {
		if set {
			keys = append(keys, "metrics_generator."+key)
		}
	}
	slices.Sort(keys)
	return keys
}

// validate reports mistakes through add, which takes the name of a setting.
func (g *MetricsGenerator) validate(add func(name, format string, args ...any)) {
	for _, p := range g.Processors {
		if !slices.Contains(ProcessorNames(), p) && p != "local-blocks" {
			add("metrics_generator.processors", "unknown processor %q; use one of %s", p, strings.Join(ProcessorNames(), ", "))
		}
	}
	if m := g.GenerateNativeHistograms; !slices.Contains([]string{"", "classic", "native", "both"}, m) {
		add("metrics_generator.generate_native_histograms", "want classic, native or both, got %q", m)
	}
	if f := g.NativeHistogramBucketFactor; f != 0 && f <= 1 {
		add("metrics_generator.native_histogram_bucket_factor", "must be above 1, got %v", f)
	}
	g.Processor.Validate(func(name, format string, args ...any) { add("metrics_generator.processor."+name, format, args...) })
}

// Validate reports mistakes through add, which takes the name of a setting.
func (p *GeneratorProcessors) Validate(add func(name, format string, args ...any)) {
	for name, buckets := range map[string][]float64{"service_graphs": p.ServiceGraphs.HistogramBuckets, "span_metrics": p.SpanMetrics.HistogramBuckets} {
		if !slices.IsSorted(buckets) || len(slices.Compact(slices.Clone(buckets))) < len(buckets) {
			add(name+".histogram_buckets", "must ascend, got %v", buckets)
		}
	}
	validatePolicies(p.ServiceGraphs.FilterPolicies, func(format string, args ...any) { add("service_graphs.filter_policies", format, args...) })
	validatePolicies(p.SpanMetrics.FilterPolicies, func(format string, args ...any) { add("span_metrics.filter_policies", format, args...) })
}

func validatePolicies(policies []FilterPolicy, add func(format string, args ...any)) {
	for _, p := range policies {
		for _, m := range []*PolicyMatch{p.Include, p.IncludeAny, p.Exclude} {
			if m == nil {
				continue
			}
			if m.MatchType != "strict" && m.MatchType != "regex" {
				add("match_type must be strict or regex, got %q", m.MatchType)
			}
			for _, a := range m.Attributes {
				if err := a.validate(m.MatchType); err != nil {
					add("%v", err)
				}
			}
		}
	}
}

func (a *PolicyAttribute) validate(matchType string) error {
	intrinsic := slices.Contains([]string{"kind", "status", "name"}, strings.TrimPrefix(a.Key, "span:"))
	if !intrinsic && !strings.HasPrefix(a.Key, "resource.") && !strings.HasPrefix(a.Key, "span.") {
		return fmt.Errorf("key %q must be kind, status, name, or an attribute such as resource.cluster or span.db.system", a.Key)
	}
	if matchType != "regex" {
		return nil
	}
	text, ok := a.Value.(string)
	if !ok {
		return fmt.Errorf("the value of key %q must be a regular expression, got %v", a.Key, a.Value)
	}
	_, err := regexp.Compile(text)
	return err
}

// Switch is a setting that is on, off, or not set.
type Switch int8

// The values of a [Switch].
const (
	Off Switch = iota - 1
	Unset
	On
)

// UnmarshalYAML implements the interface of package yaml.
func (s *Switch) UnmarshalYAML(decode func(any) error) error {
	var on bool
	if err := decode(&on); err != nil {
		return err
	}
	*s = Off
	if on {
		*s = On
	}
	return nil
}

// MarshalYAML implements the interface of package yaml.
func (s Switch) MarshalYAML() (any, error) {
	if s == Unset {
		return nil, nil
	}
	return s == On, nil
}
