package buckets

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/support/metric"
)

var storedBytesDesc = prometheus.NewDesc("tempodb_backend_bytes_total",
	"Size of the blocks that queries read, on query-frontends. It is a gauge.", []string{"tenant"}, nil)

// sizeCollector exports the stored bytes of tenants.
type sizeCollector struct{ storage *Storage }

// Describe implements prometheus.Collector.
func (sizeCollector) Describe(out chan<- *prometheus.Desc) { out <- storedBytesDesc }

// Collect implements prometheus.Collector.
func (c sizeCollector) Collect(out chan<- prometheus.Metric) {
	blocks := c.storage.Catalog
	if !c.storage.cfg.Has(config.TargetFrontend) || blocks.Ready() != nil {
		return
	}
	if len(blocks.Tenants()) == 0 { // an empty bucket must not look like an unknown one
		out <- metric.NewConst(storedBytesDesc, prometheus.GaugeValue, 0, "")
	}
	for _, id := range blocks.Tenants() {
		var size int64
		for _, m := range blocks.Blocks(id) {
			size += m.Bytes()
		}
		out <- metric.NewConst(storedBytesDesc, prometheus.GaugeValue, float64(size), id)
	}
}
