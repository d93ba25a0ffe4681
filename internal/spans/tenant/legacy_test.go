package tenant_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Files with Tempo 2's flat names are read, and limits without a meaning here are named.
func TestFlatOverrides(t *testing.T) {
	o, err := tenant.ParseOverrides([]byte(`
overrides:
  shop:
    ingestion_rate_limit_bytes: 2e+07
    ingestion_burst_size_bytes: 3e+07
    max_traces_per_user: 7
    max_search_duration: 24h
    block_retention: 14d
    forwarders: [otlp]
    metrics_generator_processors: [span-metrics]
    metrics_generator_collection_interval: 5s
    metrics_generator_processor_span_metrics_dimensions: [http.route]
    metrics_generator_processor_service_graphs_histogram_buckets: [1, 2]
    metrics_generator_processor_local_blocks_max_live_traces: 5
`), tenant.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	want := tenant.DefaultLimits()
	want.Ingestion.RateLimitBytes, want.Ingestion.BurstSizeBytes, want.Ingestion.MaxTracesPerUser = 2e7, 3e7, 7
	want.Read.MaxSearchDuration, want.Compaction.BlockRetention = tenant.Duration(24*time.Hour), tenant.Duration(14*24*time.Hour)
	want.Forwarders = []string{"otlp"}
	g := &want.MetricsGenerator
	g.Processors, g.CollectionInterval = []string{"span-metrics"}, tenant.Duration(5*time.Second)
	g.Processor.SpanMetrics.Dimensions, g.Processor.ServiceGraphs.HistogramBuckets = []string{"http.route"}, []float64{1, 2}
	if got := o.For("shop"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	if got := o.Ignored("shop"); !slices.Equal(got, []string{"metrics_generator.processor.local_blocks"}) {
		t.Errorf("ignored: %v", got)
	}
}
