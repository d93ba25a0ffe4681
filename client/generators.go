package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/internal/transport"
)

// GeneratorTenant describes the metrics that one metrics-generator makes of a tenant's spans, and the spans that a
// process dropped on their way there.
type GeneratorTenant struct {
	Server string `json:"server"`
	Tenant string `json:"tenant"`
	// Series are active now; SeriesLimit is 0 without a limit.
	Series      int64 `json:"series"`
	SeriesLimit int64 `json:"seriesLimit"`
	Spans       int64 `json:"spans"`
	// Dropped are spans that are missing in the metrics, by reason.
	Dropped map[string]int64 `json:"dropped,omitempty"`
	// Limited counts updates that went to an overflow series.
	Limited int64 `json:"limited"`
	// Labels estimates the distinct values of each label.
	Labels map[string]int64 `json:"labels,omitempty"`
}

// Generators reads the metrics of tempod or Tempo processes at their base URLs. Processes that did not answer are in an
// [UnreachableError] beside the others.
func (c *Client) Generators(ctx context.Context, urls []string) ([]GeneratorTenant, error) {
	metrics, failed := c.net.Metrics(ctx, urls)
	var all []GeneratorTenant
	for _, m := range metrics {
		all = append(all, generatorTenantsOf(m)...)
	}
	slices.SortFunc(all, func(a, b GeneratorTenant) int {
		return cmp.Or(cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.Server, b.Server))
	})
	return all, unreachable(failed)
}

func generatorTenantsOf(metrics transport.Metrics) []GeneratorTenant {
	tenants := map[string]*GeneratorTenant{}
	// each calls f for the series of a metric, with the value of one more label.
	each := func(name, label string, f func(t *GeneratorTenant, label string, v int64)) {
		for _, s := range metrics.Series(name) {
			id := s.Labels["tenant"]
			if tenants[id] == nil {
				tenants[id] = &GeneratorTenant{Server: metrics.URL, Tenant: id, Dropped: map[string]int64{},
					Labels: map[string]int64{}}
			}
			f(tenants[id], s.Labels[label], int64(s.Value))
		}
	}
	const generator = "tempo_metrics_generator_"
	each(generator+"registry_active_series", "", func(t *GeneratorTenant, _ string, v int64) { t.Series += v })
	each(generator+"registry_max_active_series", "", func(t *GeneratorTenant, _ string, v int64) { t.SeriesLimit = v })
	each(generator+"registry_series_limited_total", "", func(t *GeneratorTenant, _ string, v int64) { t.Limited += v })
	each(generator+"spans_received_total", "", func(t *GeneratorTenant, _ string, v int64) { t.Spans += v })
	each(generator+"registry_label_cardinality_demand_estimate", "label_name", func(t *GeneratorTenant, l string, v int64) { t.Labels[l] = v })
	drop := func(t *GeneratorTenant, reason string, v int64) {
		if v > 0 && reason != "repeated" { // counted when it came first
			t.Dropped[reason] += v
		}
	}
	each(generator+"spans_discarded_total", "reason", drop)
	each("tempod_distributor_metrics_generator_spans_dropped_total", "reason", drop)
	var out []GeneratorTenant
	for _, t := range tenants {
		out = append(out, *t)
	}
	return out
}
