package generator

import (
	"time"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Config configures a generator. The limits of a tenant override it.
type Config struct {
	Dir                string // holds the counters of each tenant, so that they continue after a restart
	CollectionInterval time.Duration
	StaleDuration      time.Duration // a series without new spans ends after it
	MaxLabelValue      int           // bytes
	MaxPendingBytes    int64         // memory for the spans that all tenants remember or let wait; 0: unlimited
	MaxSeriesBytes     int64         // memory for the series of all tenants; 0: unlimited
	MaxLabelName       int           // bytes
	Limiter            string        // [LimitSeries] or [LimitEntities] selects one of the two limits; empty: both apply
	Slack              time.Duration // spans that end further from now are left out; 0: none are
	Processor          tenant.GeneratorProcessors
	ExternalLabels     map[string]string // added to the samples of remote write
	Instance           string            // distinguishes the series of generators in remote write
	TenantLabel        string            // the label that names the tenant in remote write; empty: none
	MultiTenant        bool
	Limits             func(tenantID string) tenant.Limits
}

// Values of [Config].Limiter.
const (
	LimitSeries   = "series"
	LimitEntities = "entity"
)

// DefaultProcessors returns the settings of the processors, which are Tempo's but for the time that the spans of a
// request may be apart.
func DefaultProcessors() tenant.GeneratorProcessors {
	var p tenant.GeneratorProcessors
	g, s := &p.ServiceGraphs, &p.SpanMetrics
	g.Wait, g.MaxWait, g.MaxItems = tenant.Duration(10*time.Second), tenant.Duration(10*time.Minute), 200_000
	g.HistogramBuckets = exponentialBuckets(0.1, 8)
	g.PeerAttributes = []string{"peer.service", "db.name", "db.system", "db.system.name"}
	g.DatabaseNameAttributes = []string{"db.namespace", "db.name", "db.system", "db.system.name"}
	s.HistogramBuckets = exponentialBuckets(0.002, 14)
	p.HostInfo = tenant.HostInfo{HostIdentifiers: []string{"k8s.node.name", "host.id"}, MetricName: "traces_host_info"}
	return p
}

// exponentialBuckets returns n bounds, each twice the one before.
func exponentialBuckets(first float64, n int) []float64 {
	out := make([]float64, n)
	for i := range out {
		out[i] = first * float64(int(1)<<i)
	}
	return out
}
