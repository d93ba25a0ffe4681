package tenant_test

import (
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// TestGeneratorOverridesLeaveDefaultsAlone covers slices, maps and switches, which a decoder could change in place.
func TestGeneratorOverridesLeaveDefaultsAlone(t *testing.T) {
	defaults := func() tenant.Limits {
		l := tenant.DefaultLimits()
		g := &l.MetricsGenerator
		g.Processors = []string{"span-metrics", "service-graphs"}
		g.RemoteWriteHeaders = tenant.Headers{"X-Cluster": "one"}
		g.Processor.SpanMetrics.Dimensions = []string{"http.route", "k8s.cluster.name"}
		g.Processor.SpanMetrics.TargetInfo = tenant.On
		return l
	}
	l := defaults()
	o, err := tenant.ParseOverrides([]byte(`
overrides:
  a:
    metrics_generator:
      processors: [host-info]
      remote_write_headers: {X-Team: a}
      processor:
        span_metrics:
          dimensions: [tier]
          enable_target_info: false
          histogram_buckets: [1, 2]
`), l)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(l, defaults()) || !reflect.DeepEqual(o.For("b"), defaults()) {
		t.Fatalf("the entry of one tenant changed the defaults: %+v", l.MetricsGenerator)
	}
	g := o.For("a").MetricsGenerator
	want := l.MetricsGenerator
	want.Processors, want.RemoteWriteHeaders = []string{"host-info"}, tenant.Headers{"X-Team": "a"}
	want.Processor.SpanMetrics.Dimensions = []string{"tier"}
	want.Processor.SpanMetrics.TargetInfo = tenant.Off
	want.Processor.SpanMetrics.HistogramBuckets = []float64{1, 2}
	if !reflect.DeepEqual(g, want) {
		t.Fatalf("got %+v, want %+v", g, want)
	}
}

func TestProcessorsOver(t *testing.T) {
	var base, own tenant.GeneratorProcessors
	base.SpanMetrics.Dimensions = []string{"a"}
	base.SpanMetrics.TargetInfo, base.SpanMetrics.InstanceLabel = tenant.On, tenant.On
	base.ServiceGraphs.HistogramBuckets = []float64{1, 2}
	own.SpanMetrics.TargetInfo = tenant.Off
	own.ServiceGraphs.HistogramBuckets = []float64{}
	got := own.Over(base)
	if got.SpanMetrics.TargetInfo != tenant.Off || got.SpanMetrics.InstanceLabel != tenant.On || len(got.SpanMetrics.Dimensions) != 1 || len(got.ServiceGraphs.HistogramBuckets) != 0 {
		t.Fatalf("got %+v", got)
	}
}

func TestGeneratorLimitsAreValidated(t *testing.T) {
	var l tenant.Limits
	text := `
metrics_generator:
  processors: [span-metrics, spanmetrics]
  generate_native_histograms: sometimes
  native_histogram_bucket_factor: 1
  max_active_series: -1
  processor:
    span_metrics:
      histogram_buckets: [2, 1]
      filter_policies:
        - include: {match_type: regexp, attributes: [{key: kind, value: SPAN_KIND_SERVER}]}
        - exclude: {match_type: regex, attributes: [{key: resource.x, value: "("}, {key: tier, value: a}]}
`
	if err := yaml.Unmarshal([]byte(text), &l); err != nil {
		t.Fatal(err)
	}
	err := l.Validate()
	if err == nil {
		t.Fatal("no error")
	}
	for _, want := range []string{`unknown processor "spanmetrics"`, "classic, native or both", "must be above 1", "max_active_series", "must ascend",
		"strict or regex", "missing closing )", `key "tier"`} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not mention %q:\n%v", want, err)
		}
	}
}
